package playback

import (
	"archive/zip"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The loads of networks come from the final states, which the recorder never sees. So they are
// added to the finished file: a list of intervals, and a member for each network and interval.
const (
	loadsName = "loads.json"
	// A member loadName holds a float32 for each edge: its load, NaN for none, or -Inf if the edge
	// is closed in the middle of the interval.
	loadName = "loads-%d-%d"
	// mostLoads is the number of loads that are held in memory while they are written.
	mostLoads = 64 << 20
)

// intervals are those for which a network has loads.
type intervals struct {
	Start sim.Time
	Every sim.Duration
	Count int
}

// Loads holds the histories of a program's networks, by their index in sim.Program.Networks.
// Each has OfEdge in place of Values.
type Loads map[int]sim.EdgeHistory

// CopyWithLoads writes the recording of program p at path to out, with loads in place of any that
// the recording has.
func CopyWithLoads(out io.Writer, path string, p *sim.Program, loads Loads) error {
	in, err := zip.OpenReader(path)
	if err != nil {
		return err
	}
	defer in.Close()
	w := &Writer{archive: zip.NewWriter(out)}
	for _, member := range in.File {
		if !strings.HasPrefix(member.Name, "loads") {
			w.err = cmp.Or(w.err, w.archive.Copy(member))
		}
	}
	var list []intervals
	for i, n := range p.DrawnNetworks() {
		if !isRecorded(p, n) {
			continue
		}
		h := loads[i]
		// The model gives values by edge, so each batch of intervals takes a pass over all edges.
		batch := max(mostLoads/max(len(n.Edges()), 1), 1)
		for first := 0; first < h.Intervals; first += batch {
			for k, member := range encodeLoads(n, h, first, min(first+batch, h.Intervals)) {
				w.put(fmt.Sprintf(loadName, len(list), first+k), member)
			}
		}
		list = append(list, intervals{h.Start, h.Every, h.Intervals})
	}
	data, err := json.Marshal(list)
	w.put(loadsName, data)
	return errors.Join(err, w.err, w.archive.SetComment(in.Comment), w.archive.Close())
}

// encodeLoads returns the members of a range of intervals.
func encodeLoads(n sim.DrawnNetwork, h sim.EdgeHistory, from, to int) [][]byte {
	members := make([][]byte, to-from)
	for k := range members {
		members[k] = make([]byte, 0, 4*len(n.Edges()))
	}
	values := make([]float32, h.Intervals)
	for _, a := range n.Edges() {
		clear(values)
		h.OfEdge(int(a.Edge), values)
		for k, load := range values[from:to] {
			if math.IsNaN(float64(load)) || math.IsInf(float64(load), 0) {
				load = float32(math.NaN()) // the same bits on every processor
			}
			middle := h.Start.Add(h.Every.Mul(int64(from + k))).Add(h.Every / 2)
			if n.Style != nil && n.Style.Closed != nil && n.Style.Closed(a, middle) {
				load = float32(math.Inf(-1))
			}
			members[k] = binary.LittleEndian.AppendUint32(members[k], math.Float32bits(load))
		}
	}
	return members
}

// loads reads the loads of a File. It keeps the member of each network that was read last.
type loads struct {
	intervals []intervals
	names     []string
	members   [][]byte
}

func (f *File) readIntervals() error {
	text, err := f.member(loadsName)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	f.loads.names = make([]string, len(f.Networks))
	f.loads.members = make([][]byte, len(f.Networks))
	return cmp.Or(err, json.Unmarshal(text, &f.loads.intervals))
}

// loadsAt returns the member that covers a time, or nil if there is none.
func (f *File) loadsAt(network int, t sim.Time) ([]byte, error) {
	l := &f.loads
	if network >= len(l.intervals) {
		return nil, nil
	}
	in := l.intervals[network]
	if in.Every <= 0 || t < in.Start || int64(t.Sub(in.Start)/in.Every) >= int64(in.Count) {
		return nil, nil
	}
	name := fmt.Sprintf(loadName, network, int64(t.Sub(in.Start)/in.Every))
	if name != l.names[network] {
		data, err := f.member(name)
		if err == nil && len(data) != 4*len(f.Networks[network].Edges) {
			err = fmt.Errorf("%s has the wrong size", name)
		}
		if err != nil {
			return nil, f.unreadable(err)
		}
		l.names[network] = name
		l.members[network] = data
	}
	return l.members[network], nil
}

// stateIn returns the state of an arc, given a result of loadsAt.
func stateIn(member []byte, arc uint32) node.ArcState {
	s := node.ArcState{Value: float32(math.NaN())}
	if member == nil {
		return s
	}
	load := math.Float32frombits(binary.LittleEndian.Uint32(member[4*int(arc/2):]))
	if math.IsInf(float64(load), -1) {
		s.Broken = 1
	} else {
		s.Value = load
	}
	return s
}

// arcStates answers node.FrameQuestion.Arcs.
func (f *File) arcStates(arcs [][]uint32, t sim.Time) (states node.ArcStates, _ error) {
	for network, list := range arcs {
		member, err := f.loadsAt(network, t)
		if err != nil {
			return nil, err
		}
		for _, arc := range list {
			s := stateIn(member, arc)
			s.Index = uint32(len(states))
			states = append(states, s)
		}
	}
	return states, nil
}

// arcDetails answers node.Question.Arcs.
func (f *File) arcDetails(arcs []node.ArcNumber, t sim.Time) (list []node.ArcDetails, _ error) {
	for _, arc := range arcs {
		member, err := f.loadsAt(arc.Network, t)
		if err != nil {
			return nil, err
		}
		n := &f.Networks[arc.Network]
		details := n.Roads[n.Edges[arc.Arc/2].road()]
		details.Fields = slices.Clone(details.Fields)
		if s := stateIn(member, arc.Arc); s.Broken == 1 {
			details.Fields = append(details.Fields, sim.Field{Name: "closed", Value: "true"})
		} else if load := float64(s.Value); !math.IsNaN(load) {
			name := "mean " + n.Value + " in this interval"
			details.Fields = append(details.Fields, sim.NumberField(name, math.Round(load*100)/100, n.Unit))
		}
		list = append(list, node.ArcDetails{ArcNumber: arc, DetailGroup: details})
	}
	return list, nil
}
