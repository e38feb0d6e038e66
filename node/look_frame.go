package node

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

const (
	// DensityWidth and DensityHeight are the dimensions of Frame.Density, in cells.
	DensityWidth, DensityHeight = 384, 256
	// maxLinks is the maximum length of Frame.Links for one process, and linkSearch the maximum
	// number of events scanned to fill it.
	maxLinks, linkSearch = 4000, 100_000
)

// FrameQuestion asks for the positions of entities. Hidden entities are omitted, and those that are
// not there yet are not counted either.
type FrameQuestion struct {
	Kinds sim.KindSet
	// Published omits the entities that have not published, but no agents.
	Published bool
	// Colour and Size hold an attribute name for each kind, or "" for none.
	Colour, Size []string
	// Box, if not nil, omits the entities that are outside it in x or y.
	Box *sim.Box
	// Limit is the maximum number of dots. With more, the frame holds a density grid instead.
	Limit int
	Links bool
	// Arcs lists, for each network, the arcs whose state is wanted: 2*edge for an edge in the
	// direction in which it was given, and 2*edge + 1 for the other.
	Arcs [][]uint32
	// Figures asks for the figures of the frame's entities, and of the Selected ones in any case.
	Figures  bool
	Selected []sim.EntityID
	// Where omits the entities that do not meet all of its conditions. It leaves fields alone.
	Where []Condition `json:",omitempty"`
	// Heights asks for Frame.Climbs, and for the volumes of figures.
	Heights bool `json:",omitempty"`
}

// Frame is one picture of the live view: a dot for each entity or, if there are more than Limit, a
// density grid.
type Frame struct {
	Dots Dots
	// Density counts the entities in each cell of Box, by rows. It omits fields.
	Density []uint32
	Box     sim.Box
	Limit   int
	// Kinds counts the entities of each kind, including those that the question omits. The counts
	// of agents follow, by the numbers of agents.Set.FirstKind.
	Kinds []int
	// Links are the senders and receivers of some pending events.
	Links [][2]sim.EntityID
	// Arcs omits the arcs that have no state.
	Arcs ArcStates
	// Strides holds, for the kind of each field, the side in cells of the block that one dot stands
	// for. It is 0 for other kinds.
	Strides []int
	// Figures is nil unless they were asked for.
	Figures *Figures
	// Tested counts the entities that Where was applied to, inside the box or not.
	Tested int
	// Passed counts those that met it.
	Passed int
	// Failed lists the Selected ones that did not.
	Failed []sim.EntityID
	// Climbs holds the change of Z per second, for the dots that have one.
	Climbs map[sim.EntityID]float64 `json:",omitempty"`
}

// Dot is an entity as the live view draws it.
type Dot struct {
	ID      sim.EntityID
	X, Y, Z float64
	// DX and DY are the change of X and Y per second, which lasts for Moves seconds.
	DX, DY, Moves float32
	// Colour and Size are NaN without an attribute.
	Colour, Size float32
	Kind         uint32
}

// Dots is a list of dots. It is marshalled as raw memory, since JSON numbers would be slow and
// cannot represent NaN.
type Dots []Dot

// MarshalJSON implements json.Marshaler.
func (d Dots) MarshalJSON() ([]byte, error) { return json.Marshal(memoryOf(d)) }

// UnmarshalJSON implements json.Unmarshaler.
func (d *Dots) UnmarshalJSON(text []byte) (err error) {
	*d, err = unmarshalMemory[Dot](text, "dots")
	return err
}

// memoryOf returns the memory of a list whose elements hold no pointers.
func memoryOf[T any](list []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(list))), len(list)*int(unsafe.Sizeof(*new(T))))
}

// unmarshalMemory decodes the JSON of memoryOf. what names the elements in an error.
func unmarshalMemory[T any](text []byte, what string) ([]T, error) {
	var data []byte
	if err := json.Unmarshal(text, &data); err != nil {
		return nil, err
	}
	size := int(unsafe.Sizeof(*new(T)))
	if len(data)%size != 0 {
		return nil, fmt.Errorf("the %s of a frame are truncated", what)
	}
	list := make([]T, len(data)/size)
	copy(memoryOf(list), data)
	return list, nil
}

func (c *scheduler) frame(q *FrameQuestion, t sim.Time) *Frame {
	w, held := c.w, c.w.declared.Agents
	f := &Frame{Box: Bounds(w.layout().Space, w.scenarioEntities), Limit: q.Limit, Kinds: make([]int, held.FirstKind(len(held)))}
	if q.Box != nil {
		f.Box = *q.Box
	}
	f.Arcs, f.Strides = w.arcStates(q.Arcs, t), strides(w.prog, q)
	entities := 0
	for _, r := range c.own {
		entities += r.ents.len()
	}
	f.Dots = make(Dots, 0, min(entities, q.Limit+1))
	colour, size := w.gaugesOf(q.Colour), w.gaugesOf(q.Size)
	where := newFilter(w.prog, q.Where)
	var figured []sim.EntityID
	for _, r := range c.own {
		v := r.view
		r.ents.each(func(slot uint32, e *entity) {
			if r.isAbsent(e) {
				return
			}
			f.Kinds[e.kind]++
			public := v != nil && v.published(slot)
			if q.Kinds&(1<<e.kind) == 0 || held[e.kind] != nil || (public && !v.shows(slot)) || (q.Published && !public) {
				return
			}
			if w.prog.Kinds[e.kind].Tiles {
				f.addCells(r, e, max(t, r.now), q.Box != nil)
				return
			}
			if w.prog.Kinds[e.kind].Style.Side > 0 && colour[e.kind](r, slot, t) == 0 {
				return // an empty cell of a grid
			}
			if r.isOffGrid(e) {
				return
			}
			if len(q.Where) > 0 {
				f.Tested++
				if !where.passes(r, slot, t) {
					if slices.Contains(q.Selected, e.id) {
						f.Failed = append(f.Failed, e.id)
					}
					return
				}
				f.Passed++
			}
			if w.prog.Kinds[e.kind].Dots() != nil {
				f.addDots(r, e, q)
				return
			}
			at := inspector{r}.drawnAt(slot, t)
			if _, inside := f.cell(at.X, at.Y); !inside && q.Box != nil {
				return
			}
			if q.Figures && len(figured) <= maxFigured && w.prog.Kinds[e.kind].HasFigures() && !slices.Contains(q.Selected, e.id) {
				figured = append(figured, e.id)
			}
			d := Dot{ID: e.id, X: at.X, Y: at.Y, Z: at.Z, Kind: uint32(e.kind)}
			if f.Density == nil {
				d.Colour, d.Size = float32(colour[e.kind](r, slot, t)), float32(size[e.kind](r, slot, t))
				if public {
					d.DX, d.DY, d.Moves = tracks.Drift(w.space, v.latest(slot), at, t)
				}
				if q.Heights && d.Moves > 0 {
					f.climb(d.ID, v.latest(slot).Vel.Z)
				}
			}
			f.add(d)
		})
		if q.Links {
			f.Links = append(f.Links, inspector{r}.links(c.mail.inbox[r.id], len(c.own))...)
		}
	}
	for kind, table := range held {
		if table != nil {
			f.addAgents(c, uint16(kind), q)
		}
	}
	if q.Figures {
		selected := slices.DeleteFunc(slices.Clone(q.Selected), func(id sim.EntityID) bool { return slices.Contains(f.Failed, id) })
		f.Figures = w.figures(selected, figured, t, q.Heights)
	}
	return f
}

// addDots adds the dots of an entity whose kind has called sim.DrawDots.
func (f *Frame) addDots(r *region, e *entity, q *FrameQuestion) {
	dots, state := r.world.prog.Kinds[e.kind].Dots(), r.kinds[e.kind].store.At(e.state)
	dots(state, nameFor(e.kind, q.Colour), nameFor(e.kind, q.Size), func(d sim.Dot) {
		if _, inside := f.cell(d.At.X, d.At.Y); inside || q.Box == nil {
			f.add(Dot{ID: e.id, X: d.At.X, Y: d.At.Y, Z: d.At.Z, Kind: uint32(e.kind),
				Colour: float32(d.Colour), Size: float32(d.Size)})
		}
	})
}

func (f *Frame) climb(id sim.EntityID, rate float64) {
	if rate == 0 {
		return
	}
	if f.Climbs == nil {
		f.Climbs = map[sim.EntityID]float64{}
	}
	f.Climbs[id] = rate
}

// links returns the region's share of Frame.Links.
func (r inspector) links(inbox []*outbox, regions int) (list [][2]sim.EntityID) {
	left := linkSearch / regions
	r.eachPending(inbox, func(m *sim.Message, _ [][]byte) bool {
		if to := r.ents.at(place(m.Dst).slot()).id; to != m.Source() && m.Source() != 0 {
			list = append(list, [2]sim.EntityID{m.Source(), to})
		}
		left--
		return left > 0 && len(list) < maxLinks/regions
	})
	return list
}

func (f *Frame) add(d Dot) {
	if f.Density != nil {
		if i, inside := f.cell(d.X, d.Y); inside && !f.isCell(d) {
			f.Density[i]++
		}
	} else if f.Dots = append(f.Dots, d); len(f.Dots) > f.Limit {
		f.condense()
	}
}

// condense replaces the dots with a density grid.
func (f *Frame) condense() {
	dots := f.Dots
	f.Dots, f.Density = nil, make([]uint32, DensityWidth*DensityHeight)
	for _, d := range dots {
		f.add(d)
	}
}

// cell returns the index in Density of a position, and whether the position is inside f.Box or on
// its edge.
func (f *Frame) cell(x, y float64) (i int, inside bool) {
	x, width := x-f.Box.Min.X, f.Box.Max.X-f.Box.Min.X
	if width < 0 { // across the antimeridian
		width += 360
		if x < 0 {
			x += 360
		}
	}
	x, y = x/width, (y-f.Box.Min.Y)/(f.Box.Max.Y-f.Box.Min.Y)
	if !(x >= 0 && x <= 1 && y >= 0 && y <= 1) {
		return 0, false
	}
	return min(int(y*DensityHeight), DensityHeight-1)*DensityWidth + min(int(x*DensityWidth), DensityWidth-1), true
}

// merge adds g, the frame of another process, to f and returns f. If f is nil, it returns g.
func (f *Frame) merge(g *Frame) *Frame {
	if f == nil {
		return g
	}
	for i := range min(len(f.Kinds), len(g.Kinds)) {
		f.Kinds[i] += g.Kinds[i]
	}
	f.Tested += g.Tested
	f.Passed += g.Passed
	f.Failed = append(f.Failed, g.Failed...)
	f.Arcs, f.Figures = append(f.Arcs, g.Arcs...), f.Figures.merge(g.Figures)
	f.Links = append(f.Links, g.Links...)
	if g.Density != nil && f.Density == nil {
		f.condense()
	}
	for i := range min(len(f.Density), len(g.Density)) {
		f.Density[i] += g.Density[i]
	}
	for _, d := range g.Dots {
		f.add(d)
		f.climb(d.ID, g.Climbs[d.ID])
	}
	return f
}

// ringUpTo is the largest number of entities without a space that are drawn in a ring, where no
// connecting line hides another. More are drawn in a square.
const ringUpTo = 64

// Bounds returns the box that the live view shows initially, for a scenario with the given number
// of entities. Its area is never zero.
func Bounds(s sim.Space, entities int) sim.Box {
	b := s.Bounds
	if s.Kind == sim.NoSpace && b.Min == b.Max {
		side := layoutSide(entities)
		b = sim.Box{Max: sim.Vec{X: side, Y: side}}
	}
	if b.Max.X == b.Min.X {
		b.Min.X, b.Max.X = b.Min.X-1, b.Max.X+1
	}
	if b.Max.Y == b.Min.Y {
		b.Min.Y, b.Max.Y = b.Min.Y-1, b.Max.Y+1
	}
	return b
}

func layoutSide(entities int) float64 { return math.Ceil(math.Sqrt(float64(max(entities, ringUpTo)))) }

// drawnAt returns where to draw an entity: at its position or, without a space, at a point given by
// the model's layout or networks, or derived from its ID.
func (r inspector) drawnAt(slot uint32, t sim.Time) sim.Vec {
	if r.view != nil {
		return r.view.position(slot, t)
	}
	if place := r.world.layout().Place; place != nil {
		return place(r.ents.at(slot).id)
	}
	i, n := uint64(r.ents.at(slot).id)-1, uint64(r.world.scenarioEntities)
	side := layoutSide(r.world.scenarioEntities)
	switch {
	case i >= n: // spawned, so the id is a hash
		return sim.Vec{X: side * float64(uint16(i)) / (1 << 16), Y: side * float64(uint16(i>>16)) / (1 << 16)}
	case n <= ringUpTo:
		sin, cos := fp.Sincos(2 * math.Pi * float64(i) / float64(n))
		return sim.Vec{X: float64(side*0.5) - float64(side*0.4*cos), Y: float64(side*0.5) + float64(side*0.4*sin)}
	}
	return sim.Vec{X: float64(i%uint64(side)) + 0.5, Y: side - float64(i/uint64(side)) - 0.5}
}
