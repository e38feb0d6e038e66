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

	mu sync.Mutex
	// shown holds the entities on the map at the time now, and rest the later moves of that chunk.
	shown map[sim.EntityID]*entity
	now   sim.Time
	rest  wire.Reader
}

// Open reads the header of a recording, which must be closed.
func Open(path string) (_ *File, err error) {
	f, version := &File{path: path}, 0
	if f.ReadCloser, err = zip.OpenReader(path); err != nil {
		return nil, f.unreadable(err)
	}
	_, err = fmt.Sscanf(f.Comment, versionComment, &version)
	if err = cmp.Or(f.unreadable(err), fileFormat().Check(path, version), f.unreadable(f.readHeader())); err != nil {
		return nil, cmp.Or(err, f.Close())
	}
	return f, nil
}

func (f *File) unreadable(why error) error {
	if why == nil {
		return nil
	}
	return fmt.Errorf("%s %w (%v): if it is damaged or incomplete, copy it again, or use view --replay", f.path, ErrUnreadable, why)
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
	if err = cmp.Or(err, json.Unmarshal(text, &f.header)); err != nil {
		return err
	}
	if len(f.Kinds) == 0 || slices.Index(f.Chunks, 0) != 0 || !slices.IsSorted(f.Chunks) || slices.Contains(f.Series, nil) {
		return errors.New("its header is invalid")
	}
	p, invalid := sim.NewProgram(sim.Define(sim.Model{Name: f.Model}, f.setUp), new(sim.None), f.Space, f.Seed, f.End)
	f.Program, p.Title, p.Start, p.Series, p.Plots = p, f.Title, f.Start, f.Series, f.Plots
	f.space, err = spatial.New(f.Space)
	return cmp.Or(invalid, err)
}

// setUp declares what the header describes, and so has it checked like any model.
func (f *File) setUp(b *sim.Builder, _ *sim.None) error {
	all := map[string]string{}
	for _, k := range f.Kinds {
		var attributes []sim.Computed[sim.None]
		for _, name := range slices.Sorted(maps.Keys(k.Units)) {
			unread := func(sim.EntityID, *sim.None, sim.Time) float64 { return 0 }
			attributes = append(attributes, sim.Computed[sim.None]{Name: name, Unit: k.Units[name], Read: unread})
		}
		kind, s := sim.DefineKind[sim.None](b, k.Name, k.Doc), k.Style
		sim.DefineAttributes(kind, attributes...)
		sim.Draw(kind, sim.Style[sim.None]{Colour: among(k.Units, s.Colour), Size: among(k.Units, s.Size), Side: s.Side, Ring: s.Ring, Hidden: s.Hidden})
		sim.Add(kind, sim.Vec{}, sim.None{}) // a model needs entities
		maps.Copy(all, k.Units)
	}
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
			Entity: sim.EntityID(rest.Uvarint()), Kind: uint16(rest.Uvarint()), Time: sim.Time(rest.Uvarint()), Row: rest.Bytes(int(rest.Uvarint()))})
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

// Moves returns the moves of an entity before the time to, as far as the chunk of from has them.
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

// seek shows the time t. As sides come with the first publications, time 0 includes its events.
func (f *File) seek(t sim.Time) (err error) {
	if f.shown == nil || t < f.now || f.chunkAt(t) != f.chunkAt(f.now) {
		var data []byte
		data, err = f.member(fmt.Sprintf(chunkName, f.chunkAt(t)))
		f.shown, f.rest = map[sim.EntityID]*entity{}, wire.NewReader(data)
	}
	err = cmp.Or(err, f.read(&f.rest, max(t, 1), func(m tracks.Move) {
		if f.shown[m.Entity] = (&entity{Move: m}); m.Action >= tracks.Leave {
			delete(f.shown, m.Entity)
		}
	}))
	if f.now = t; err != nil {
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
	a, err := &node.Answer{At: q.At}, f.seek(q.At)
	if q.Frame != nil { // merging applies the limit
		all := f.frame(q.Frame)
		a.Frame = &node.Frame{Box: all.Box, Limit: q.Frame.Limit, Kinds: make([]int, len(f.Kinds)), Strides: make([]int, len(f.Kinds))}
		a.Merge("", &node.Answer{Frame: all})
	}
	text := strings.ToLower(q.Search)
	for id, e := range f.shown {
		if id == q.Entity {
			a.Entity = &node.Inspection{Brief: f.brief(e), Motion: &e.Motion, Public: e.published()}
		}
		if slices.Contains(q.Name, id) || text != "" && strings.Contains(strings.ToLower(e.Label+"\n"+f.Kinds[e.Kind].Name), text) {
			a.Briefs = append(a.Briefs, f.brief(e))
		}
	}
	return a, err
}

func (f *File) brief(e *entity) node.Brief {
	return node.Brief{ID: e.Entity, Kind: e.Kind, Label: e.Label, Position: f.space.Position(e.Motion, f.now)}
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
	frame := &node.Frame{Box: node.Bounds(f.Space, 0), Kinds: make([]int, len(f.Kinds)), Climbs: map[sim.EntityID]float64{}}
	if q.Box != nil {
		frame.Box = *q.Box
	}
	for id, e := range f.shown {
		if frame.Kinds[e.Kind]++; q.Kinds&(1<<e.Kind) == 0 || q.Published && e.Action == tracks.Add {
			continue
		}
		at := f.space.Position(e.Motion, f.now)
		frame.Tested += min(len(q.Where), 1)
		if slices.ContainsFunc(q.Where, func(c node.Condition) bool {
			return !tracks.Meets(f.value(e, at, c.Attribute), c.Number, c.Less, c.Equal, c.Greater)
		}) {
			if slices.Contains(q.Selected, id) {
				frame.Failed = append(frame.Failed, id)
			}
			continue
		}
		if frame.Passed++; q.Box != nil && !inside(q.Box, at) {
			continue
		}
		d := node.Dot{ID: id, Kind: uint32(e.Kind), X: at.X, Y: at.Y, Z: at.Z}
		if q.Colour != nil {
			d.Colour, d.Size = float32(f.value(e, at, q.Colour[e.Kind])), float32(f.value(e, at, q.Size[e.Kind]))
		}
		if d.DX, d.DY, d.Moves = tracks.Drift(f.space, e.Motion, at, f.now); q.Heights && d.Moves > 0 {
			frame.Climbs[id] = e.Motion.Vel.Z
		}
		frame.Dots = append(frame.Dots, d)
	}
	return frame
}

func inside(b *sim.Box, at sim.Vec) bool {
	east, west, acrossAntimeridian := at.X >= b.Min.X, at.X <= b.Max.X, b.Min.X > b.Max.X
	return at.Y >= b.Min.Y && at.Y <= b.Max.Y && (east && west || acrossAntimeridian && (east || west))
}
