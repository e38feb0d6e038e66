// Package playback writes and reads tracks.play, from which the live view plays a run.
//
// The file is a ZIP archive, which brings an index, compression and checksums. Its comment holds
// the version. One member is a header, and the others are chunks of moves in the order of time. A
// chunk starts with the moves that are still in force, so showing a time takes only one chunk.
package playback

import (
	"archive/zip"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

const (
	versionComment = "simnode playback %d"
	headerName     = "header.json"
	chunkName      = "chunk-%d"
	// A chunk ends once it has at least chunkBytes, and is chunkGrowth times as large as the moves
	// that it repeats at its start.
	chunkBytes  = 1 << 20
	chunkGrowth = 3
)

// fileFormat has the version 2 for the snapshots of swarms. A file without any keeps version 1.
func fileFormat() stored.Format[*header] {
	unchanged := func(*header) error { return nil }
	return stored.Format[*header]{Oldest: 1, Migrations: []func(*header) error{unchanged}}
}

// header holds what the live view needs of a program, and of its run up to the time End.
type header struct {
	Title, Model, Start string
	Offsets             string
	Seed                uint64
	End                 sim.Time
	Space               sim.Space
	Limits              sim.Limits
	Kinds               []kind
	Named               []sim.NamedAttribute
	Series              []*sim.SeriesInfo
	Plots               []sim.Plot
	Figures, Base       []sim.Figure
	Credits             []string
	Terrain             *Relief
	Networks            []network        `json:",omitempty"`
	Iterations          []sim.Iterations `json:",omitempty"`
	// Captions is nil in the recordings of releases before 1.4.
	Captions *Captions `json:",omitempty"`
	// Stretch is nil unless the run has given up detail.
	Stretch *stretched.Account `json:",omitempty"`
	// Records holds the values of the series, in the recorder's own form.
	Records json.RawMessage
	// Chunks holds the time at which each chunk starts. The first is 0.
	Chunks []sim.Time
}

type kind struct {
	Name, Doc string
	Style     sim.KindStyle
	// Units holds, by name in lower case, the units of the numbers that its entities have published.
	Units map[string]string
	// Internal and Meanings are from its legend. The recordings of releases before 1.4 lack them.
	Internal bool                        `json:",omitempty"`
	Meanings map[string]declared.Meaning `json:",omitempty"`
	// Agents is nil unless the kind holds agents, and is tracked.
	Agents *heldAgents `json:",omitempty"`
}

// Writer writes a recording. In a chunk, every move carries its entity's label, and Move.Public
// holds a []sim.Field as JSON.
type Writer struct {
	header
	prog    *sim.Program
	version int
	archive *zip.Writer
	// instant holds the moves at the latest time, which have not been sorted yet.
	instant []tracks.Move
	// latest holds the last move of each entity that exists.
	latest map[sim.EntityID]tracks.Move
	// chunk is the chunk being filled.
	chunk []byte
	// full is the size in bytes from which the chunk may end.
	full int
	err  error
}

// NewWriter begins the recording of a run that has reached the time end.
func NewWriter(out io.Writer, p *sim.Program, titled titles.Set, end sim.Time) *Writer {
	w := &Writer{
		prog:    p,
		version: 1,
		archive: zip.NewWriter(out),
		latest:  map[sim.EntityID]tracks.Move{},
		full:    chunkBytes,
	}
	w.header = header{
		Title:   p.Title,
		Model:   p.Model.Name,
		Start:   p.Start,
		Offsets: p.Offsets,
		Seed:    p.Seed,
		End:     end,
		Space:   p.Space,
		Chunks:  []sim.Time{0},
		Limits:  sim.Limits{Lookahead: p.Limits.Lookahead, Range: p.Limits.Range},
		Named:   p.NamedAttributes(),
		Plots:   p.Plots,
		Figures: p.DrawnFigures(),
		Base:    p.BaseMap().Figures,
		Credits: p.BaseMap().Credits,
		Terrain: SampleRelief(p.Terrain()),

		Networks:   networksOf(p),
		Iterations: p.Iterations(),
		Captions:   CaptionsOf(p, titled),
		Stretch:    stretched.Of(p, end),
	}
	model := p.Declared()
	for i, k := range p.Kinds {
		w.Kinds = append(w.Kinds, kind{Name: k.Name, Doc: k.Doc, Style: k.Style, Units: map[string]string{}})
		w.Kinds[i].Style.Ring = cmp.Or(k.Style.Ring, p.Range(uint16(i)))
		w.Kinds[i].Style.Hidden = !p.Tracks.Kinds[i]
		if k.HasFigures() { // A recording lacks the figures, and a ring would look like coverage.
			w.Kinds[i].Style.Ring = 0
		}
		if t := model.Agents[i]; t != nil && p.Tracks.Kinds[i] {
			w.Kinds[i].describeAgents(t, crowd.ForTracks(p, &model, uint16(i)).Snapshot().Attributes)
			w.version = fileFormat().Version()
		}
	}
	for _, s := range p.Series {
		w.Series = append(w.Series, &sim.SeriesInfo{Name: s.Name, Unit: s.Unit, Doc: s.Doc, Kind: s.Kind})
	}
	return w
}

// Add takes the observations with sim.OpMove, in the order of time.
func (w *Writer) Add(o *sim.Observation) error {
	if _, isSnapshot := tracks.AgentsOf(o); isSnapshot != (w.Kinds[o.Kind].Agents != nil) {
		return nil // the move of a block, or the agents of a kind that no longer holds any
	}
	if len(w.instant) > 0 && o.Time > w.instant[0].Time {
		w.endInstant()
		if len(w.chunk) >= w.full {
			w.endChunk()
			w.Chunks = append(w.Chunks, o.Time)
			w.full = max(chunkBytes, chunkGrowth*len(w.chunk))
		}
	}
	m, err := tracks.Decode(o)
	if m.Action == tracks.Publish {
		fields := m.PublicFields(w.prog)
		for _, f := range fields {
			if f.Number != nil {
				w.Kinds[m.Kind].Units[strings.ToLower(f.Name)] = f.Unit
			}
		}
		m.Public, _ = json.Marshal(fields) // their numbers are finite
	}
	if m.Action == tracks.Agents { // each swarm needs its own place in latest
		m.Entity, m.Public = ^sim.EntityID(m.Kind), slices.Clone(m.Public)
	}
	w.instant = append(w.instant, m)
	return cmp.Or(err, w.err)
}

func (w *Writer) endInstant() {
	slices.SortFunc(w.instant, func(a, b tracks.Move) int {
		return cmp.Or(cmp.Compare(a.Entity, b.Entity), cmp.Compare(a.Seq, b.Seq))
	})
	for _, m := range w.instant {
		m.Label = cmp.Or(m.Label, w.latest[m.Entity].Label)
		m.Seq = 0
		w.latest[m.Entity] = m
		if m.Action == tracks.Remove {
			delete(w.latest, m.Entity)
		}
		w.append(m)
	}
	w.instant = w.instant[:0]
}

func (w *Writer) append(m tracks.Move) {
	row := m.AppendRow(nil)
	for _, n := range [...]uint64{uint64(m.Entity), uint64(m.Kind), uint64(m.Time), uint64(len(row))} {
		w.chunk = binary.AppendUvarint(w.chunk, n)
	}
	w.chunk = append(w.chunk, row...)
}

// endChunk writes the chunk, and starts the next with the moves in force.
func (w *Writer) endChunk() {
	w.put(fmt.Sprintf(chunkName, len(w.Chunks)-1), w.chunk)
	w.chunk = w.chunk[:0]
	for _, id := range slices.Sorted(maps.Keys(w.latest)) {
		w.append(w.latest[id])
	}
}

func (w *Writer) put(name string, data []byte) {
	member, err := w.archive.Create(name)
	if err == nil {
		_, err = member.Write(data)
	}
	w.err = cmp.Or(w.err, err)
}

// Close completes the file with the JSON of records.
func (w *Writer) Close(records any) (err error) {
	w.endInstant()
	w.endChunk()
	for i := range w.Kinds { // only now is it known what each kind has published
		w.Kinds[i].explain(w.prog, uint16(i))
	}
	w.Records, err = json.Marshal(records)
	data, failed := json.Marshal(w.header)
	w.put(headerName, data)
	commentErr := w.archive.SetComment(fmt.Sprintf(versionComment, w.version))
	closeErr := w.archive.Close()
	return cmp.Or(err, failed, w.err, commentErr, closeErr)
}
