package playback

import (
	"archive/zip"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// ErrUnreadable marks the errors of a damaged file.
var ErrUnreadable = errors.New("cannot be read")

// File is an open recording. It is safe for concurrent use.
type File struct {
	header
	*zip.ReadCloser
	// Program describes the recorded run to the live view. It has no handlers, and never runs.
	Program *sim.Program
	path    string
	space   *spatial.Space
	agents  agents.Set

	mu sync.Mutex
	// shown holds the entities on the map at the time now.
	shown map[sim.EntityID]*entity
	now   sim.Time
	// counts is node.Frame.Kinds at that time, without the entities.
	counts []int
	// rest holds the later moves of the chunk that covers now.
	rest  wire.Reader
	loads loads
}

// Open reads the header of a recording, which must be closed.
func Open(path string) (_ *File, err error) {
	f := &File{path: path}
	if f.ReadCloser, err = zip.OpenReader(path); err != nil {
		return nil, f.unreadable(err)
	}
	if err := f.checkAndReadHeader(); err != nil {
		_ = f.Close() // it was only read
		return nil, err
	}
	return f, nil
}

// checkAndReadHeader reads the header if the file's version is known.
func (f *File) checkAndReadHeader() error {
	var version int
	if _, err := fmt.Sscanf(f.Comment, versionComment, &version); err != nil {
		return f.unreadable(err)
	}
	if err := fileFormat().Check(f.path, version); err != nil {
		return err
	}
	if err := f.readHeader(); err != nil {
		return f.unreadable(err)
	}
	return f.unreadable(f.readIntervals())
}

func (f *File) unreadable(why error) error {
	if why == nil {
		return nil
	}
	return fmt.Errorf("%s %w (%v): if it is damaged or incomplete, copy it again, or use view --replay",
		f.path, ErrUnreadable, why)
}

func (f *File) member(name string) ([]byte, error) {
	member, err := f.Reader.Open(name)
	if err != nil {
		return nil, err
	}
	defer member.Close()
	if info, err := member.Stat(); err != nil || uint64(info.Size()) > 1<<30 {
		return nil, fmt.Errorf("%s exceeds the limit of 1 GB", name)
	}
	return io.ReadAll(member) // which fails beyond that size
}

func (f *File) readHeader() error {
	text, err := f.member(headerName)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, &f.header); err != nil {
		return err
	}
	validChunks := len(f.Chunks) > 0 && f.Chunks[0] == 0 && slices.IsSorted(f.Chunks)
	if len(f.Kinds) == 0 || !validChunks || slices.Contains(f.Series, nil) {
		return errors.New("its header is invalid")
	}
	model := sim.Define(sim.Model{Name: f.Model}, f.setUp)
	p, invalid := sim.NewProgram(model, new(sim.None), f.Space, f.Seed, f.End)
	if p == nil {
		return invalid
	}
	f.Program, f.agents = p, p.Declared().Agents
	p.Title = f.Title
	p.Start = f.Start
	p.Offsets = f.Offsets
	p.Series = f.Series
	p.Plots = f.Plots
	f.space, err = spatial.New(f.Space)
	return cmp.Or(invalid, err)
}

// setUp declares the model that the header describes, so that the header is validated like any
// other model.
func (f *File) setUp(b *sim.Builder, _ *sim.None) error {
	all := map[string]string{}
	var kind sim.Kind[sim.None]
	for _, k := range f.Kinds {
		kind = sim.DefineKind[sim.None](b, k.Name, k.Doc)
		sim.Add(kind, sim.Vec{}, sim.None{}) // a model needs entities
		maps.Copy(all, k.Units)
		if k.Agents != nil {
			k.defineHolder(kind)
			continue
		}
		var attributes []sim.Computed[sim.None]
		for _, name := range slices.Sorted(maps.Keys(k.Units)) {
			unread := func(sim.EntityID, *sim.None, sim.Time) float64 { return 0 }
			attributes = append(attributes, sim.Computed[sim.None]{
				Name: name,
				Unit: k.Units[name],
				Read: unread,
			})
		}
		s := k.Style
		sim.DefineAttributes(kind, attributes...)
		sim.Draw(kind, sim.Style[sim.None]{
			Colour:   among(k.Units, s.Colour),
			Size:     among(k.Units, s.Size),
			Side:     s.Side,
			Ring:     s.Ring,
			Hidden:   s.Hidden,
			Internal: k.Internal,
		})
	}
	describeAgentUnits(b, f.Kinds)
	for _, a := range f.Named {
		if name := among(all, a.Attribute); name != "" {
			b.DrawCategories(name, a.Categories...)
		}
	}
	b.SetLimits(f.Limits)
	b.Draw(f.Figures...)
	b.DrawBase("", f.Base...)
	for _, credit := range f.Credits {
		b.DrawBase(credit)
	}
	for _, it := range f.Iterations {
		b.DescribeIterations(it)
	}
	for i := range f.Networks {
		if err := f.Networks[i].define(b, kind); err != nil {
			return err
		}
	}
	return nil
}

// among returns the name under which an attribute was recorded, or "" if it was not.
func among(recorded map[string]string, attribute string) string {
	name := strings.TrimPrefix(strings.ToLower(attribute), "public.")
	if _, found := recorded[name]; !found {
		return ""
	}
	return name
}

// chunkAt returns the number of the chunk that holds the moves at time t.
func (f *File) chunkAt(t sim.Time) int {
	after, _ := slices.BinarySearch(f.Chunks, t+1)
	return after - 1
}

// read passes the moves before a time to yield, and leaves the others in r.
func (f *File) read(r *wire.Reader, before sim.Time, yield func(tracks.Move)) error {
	for rest := *r; rest.Len() > 0; *r = rest {
		m, err := tracks.Decode(&sim.Observation{
			Entity: sim.EntityID(rest.Uvarint()),
			Kind:   uint16(rest.Uvarint()),
			Time:   sim.Time(rest.Uvarint()),
			Row:    rest.Bytes(int(rest.Uvarint())),
		})
		if err != nil || int(m.Kind) >= len(f.Kinds) || m.Time < 0 {
			return errors.New("a move is invalid")
		}
		if m.Time >= before {
			break
		}
		yield(m)
	}
	return nil
}

// Moves returns an entity's moves in the chunk that covers from. All the moves are earlier than
// reached, which is the minimum of to and the chunk's end time.
func (f *File) Moves(id sim.EntityID, from, to sim.Time) (moves []tracks.Move, reached sim.Time, _ error) {
	n := f.chunkAt(from)
	if n+1 < len(f.Chunks) {
		to = min(to, f.Chunks[n+1])
	}
	data, err := f.member(fmt.Sprintf(chunkName, n))
	err = cmp.Or(err, f.read(new(wire.NewReader(data)), to, func(m tracks.Move) {
		if m.Entity == id && m.Action != tracks.Leave { // a hidden entity moves on
			moves = append(moves, m)
		}
	}))
	return moves, to, f.unreadable(err)
}

// seek brings shown to the time t. Time 0 includes its own events, since entities get their sides
// with their first publications.
func (f *File) seek(t sim.Time) (err error) {
	if f.shown == nil || t < f.now || f.chunkAt(t) != f.chunkAt(f.now) {
		var data []byte
		data, err = f.member(fmt.Sprintf(chunkName, f.chunkAt(t)))
		f.shown = map[sim.EntityID]*entity{}
		f.counts = make([]int, f.agents.FirstKind(len(f.agents)))
		f.rest = wire.NewReader(data)
	}
	snapshots := map[uint16]tracks.Move{}
	err = cmp.Or(err, f.read(&f.rest, max(t, 1), func(m tracks.Move) {
		if m.Action == tracks.Agents {
			snapshots[m.Kind] = m
			return
		}
		f.shown[m.Entity] = &entity{Move: m}
		if m.Action >= tracks.Leave {
			delete(f.shown, m.Entity)
		}
	}))
	for _, m := range snapshots {
		err = cmp.Or(err, f.showAgents(m))
	}
	f.now = t
	if err != nil {
		f.shown = nil
	}
	return f.unreadable(err)
}

// entity is the last move of an entity on the map.
type entity struct {
	tracks.Move
	fields []sim.Field
}

func (e *entity) published() []sim.Field {
	if e.fields == nil {
		_ = json.Unmarshal(e.Public, &e.fields) // it is empty before the first publication
	}
	return e.fields
}

// Look answers a question for its time, as far as the recording can.
func (f *File) Look(q node.Question) (*node.Answer, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	a := &node.Answer{At: q.At}
	err := f.seek(q.At)
	if q.Frame != nil { // merging applies the limit
		all := f.frame(q.Frame)
		a.Frame = &node.Frame{
			Box:     all.Box,
			Limit:   q.Frame.Limit,
			Kinds:   make([]int, len(all.Kinds)),
			Strides: make([]int, len(f.Kinds)),
		}
		a.Merge("", &node.Answer{Frame: all})
	}
	if err == nil && q.Frame != nil {
		a.Frame.Arcs, err = f.arcStates(q.Frame.Arcs, q.At)
	}
	if err == nil {
		a.Arcs, err = f.arcDetails(q.Arcs, q.At)
	}
	sought := node.Seek(q.Search)
	for id, e := range f.shown {
		if id == q.Entity {
			a.Entity = &node.Inspection{Brief: f.brief(e), Motion: &e.Motion, Public: e.published()}
			if f.agents[e.Kind] != nil { // as in a run, an agent has a state and no motion
				a.Entity = &node.Inspection{Brief: f.brief(e), State: e.fields}
			}
		}
		ownID := id
		if _, agent, isAgent := f.agents.Split(uint64(id)); isAgent {
			ownID = sim.EntityID(agent)
		}
		matches := q.Search != "" && sought.Match(f.Kinds[e.Kind].Name, ownID, e.Label) != node.NoMatch
		if matches || slices.Contains(q.Name, id) {
			a.Briefs = append(a.Briefs, f.brief(e))
		}
	}
	return a, err
}

func (f *File) brief(e *entity) node.Brief {
	return node.Brief{
		ID:       e.Entity,
		Kind:     e.Kind,
		Label:    e.Label,
		Position: f.space.Position(e.Motion, f.now),
	}
}

// value returns an attribute of an entity at a position, or NaN.
func (f *File) value(e *entity, at sim.Vec, attribute string) float64 {
	name := strings.TrimPrefix(strings.ToLower(attribute), strings.ToLower(f.Kinds[e.Kind].Name)+".")
	switch axis := slices.Index([]string{"x", "y", "z", "longitude", "latitude", "altitude"}, name); {
	case among(f.Kinds[e.Kind].Units, name) != "":
		return tracks.Number(e.published(), name)
	case axis >= 0:
		return [...]float64{at.X, at.Y, at.Z}[axis%3]
	case name == "speed" && f.now < e.Motion.Stop:
		return f.space.Speed(e.Motion)
	case name == "speed":
		return 0
	}
	return math.NaN()
}

func (f *File) frame(q *node.FrameQuestion) *node.Frame {
	frame := &node.Frame{
		Box:    node.Bounds(f.Space, 0),
		Kinds:  slices.Clone(f.counts),
		Climbs: map[sim.EntityID]float64{},
	}
	if q.Box != nil {
		frame.Box = *q.Box
	}
	for id, e := range f.shown {
		isAgent := f.agents[e.Kind] != nil
		if !isAgent {
			frame.Kinds[e.Kind]++
		}
		if q.Kinds&(1<<e.Kind) == 0 || (q.Published && e.Action == tracks.Add) {
			continue
		}
		at := f.space.Position(e.Motion, f.now)
		if len(q.Where) > 0 {
			frame.Tested++
		}
		fails := func(c node.Condition) bool {
			return !tracks.Meets(f.value(e, at, c.Attribute), c.Number, c.Less, c.Equal, c.Greater)
		}
		if slices.ContainsFunc(q.Where, fails) {
			if slices.Contains(q.Selected, id) {
				frame.Failed = append(frame.Failed, id)
			}
			continue
		}
		frame.Passed++
		if q.Box != nil && !inside(q.Box, at) {
			continue
		}
		d := node.Dot{ID: id, Kind: uint32(e.Kind), X: at.X, Y: at.Y, Z: at.Z}
		if q.Colour != nil {
			d.Colour = float32(f.value(e, at, q.Colour[e.Kind]))
			d.Size = float32(f.value(e, at, q.Size[e.Kind]))
		}
		if isAgent && (q.Colour == nil || q.Colour[e.Kind] == "") {
			d.Colour = float32(f.value(e, at, "kind"))
		}
		d.DX, d.DY, d.Moves = tracks.Drift(f.space, e.Motion, at, f.now)
		if q.Heights && d.Moves > 0 {
			frame.Climbs[id] = e.Motion.Vel.Z
		}
		frame.Dots = append(frame.Dots, d)
	}
	return frame
}

func inside(b *sim.Box, at sim.Vec) bool {
	east := at.X >= b.Min.X
	west := at.X <= b.Max.X
	acrossAntimeridian := b.Min.X > b.Max.X
	return at.Y >= b.Min.Y && at.Y <= b.Max.Y && ((east && west) || (acrossAntimeridian && (east || west)))
}
