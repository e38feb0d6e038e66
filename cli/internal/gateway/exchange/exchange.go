// Package exchange is what the gateways to other simulators share: it reads the entities that a run
// has published, and makes the inputs by which theirs come in. docs/reference/platform-inputs.md says what a
// model must declare for that.
package exchange

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const degree = math.Pi / 180

// State is what simulators tell each other of an entity.
type State struct {
	// Side is the name of one of Description.Sides, or empty.
	Side string
	// Position is on the earth the longitude, latitude and altitude.
	Position sim.Vec
	// Velocity is in metres a simulated second: along the axes, or east, north and up.
	Velocity sim.Vec
}

// After returns the position some time later: along a straight line or, on the earth, along a great
// circle with a steady climb.
func (s State) After(d sim.Duration, onEarth bool) sim.Vec {
	p := s.Position
	v := s.Velocity
	seconds := d.Seconds()
	if !onEarth || d == 0 {
		return sim.Vec{X: p.X + fp.Unfused(v.X*seconds), Y: p.Y + fp.Unfused(v.Y*seconds), Z: p.Z + fp.Unfused(v.Z*seconds)}
	}
	v.X, v.Y = fp.Atan2(v.X, v.Y)*(180/math.Pi), fp.Norm(v.X, v.Y)
	return earth().Position(sim.Motion{From: p, Vel: v, Stop: sim.Never}, sim.Time(d))
}

// Distance returns how far apart two positions are over the ground.
func Distance(a, b sim.Vec, onEarth bool) float64 {
	if onEarth {
		return earth().Distance(a, b)
	}
	return fp.Norm(a.X-b.X, a.Y-b.Y)
}

func earth() *spatial.Space {
	whole := sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}
	s, _ := spatial.New(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: whole}) // it is valid
	return s
}

// Entity is an entity that has published and is not hidden.
type Entity struct {
	State
	ID sim.EntityID
	// Kind is an index of Description.Kinds.
	Kind int
	// Name is its name or else its label. It may be empty, and need not be unique.
	Name string
	// Key is that of its reports if it came through an Inlet, and otherwise 0. HLA has the negative
	// keys and DIS those from 1e10 on, so that each knows which entities not to send back.
	Key int64
	// Strength is the attribute of that name, or 0.
	Strength float64
	// Notices is the distance within which it notices shots, after Reader.AskWhatEntitiesNotice.
	Notices float64
}

// Kinds returns the numbers of the kinds whose entities may publish.
func Kinds(d *participant.Description) (kinds []int) {
	for i, k := range d.Kinds {
		if d.Space != "" && len(k.Attributes) > 0 && k.Swarm == "" { // tiles have no attributes
			kinds = append(kinds, i)
		}
	}
	return kinds
}

// Reader reads the published entities.
type Reader struct {
	// Question is for participant.Client.AdvanceTo. Its Kinds may be narrowed.
	Question *node.ReadQuestion

	earth bool
	sides map[float64]string
	names map[sim.EntityID]string
	// side is the index of the attribute side, and the attribute strength comes next. keys holds
	// the index of the attribute key for each inlet's kind.
	side int
	keys map[int]int
	// notices holds the indices of the attributes notices_within.
	notices []int
}

// NewReader returns a reader that also asks for some attributes, as the first of Readings.Values.
func NewReader(d *participant.Description, attributes ...string) *Reader {
	q := &node.ReadQuestion{Attributes: append(slices.Clone(attributes), "side", "strength"), Shown: true, Published: true}
	r := &Reader{Question: q, earth: d.Space == "earth", side: len(attributes),
		sides: map[float64]string{}, names: map[sim.EntityID]string{}, keys: map[int]int{}}
	for _, kind := range Kinds(d) {
		q.Kinds |= 1 << kind
	}
	for _, side := range d.Sides {
		r.sides[side.Value] = side.Name
	}
	for name, id := range d.Names {
		r.names[id] = max(r.names[id], name) // it may have several
	}
	for _, in := range Inlets(d) {
		if !slices.Contains(q.Attributes, in.keyAttribute) {
			q.Attributes = append(q.Attributes, in.keyAttribute)
		}
		r.keys[in.Kind] = slices.Index(q.Attributes, in.keyAttribute)
	}
	return r
}

// AskWhatEntitiesNotice makes the reader fill Entity.Notices.
func (r *Reader) AskWhatEntitiesNotice(d *participant.Description) {
	q := r.Question
	for _, kind := range d.Kinds {
		for _, name := range kind.Attributes {
			if strings.HasSuffix(name, ".notices_within") && !slices.Contains(q.Attributes, name) {
				r.notices = append(r.notices, len(q.Attributes))
				q.Attributes = append(q.Attributes, name)
			}
		}
	}
}

// attribute returns the full name of a kind's attribute, or "". If a variable and a part's
// attribute have the same short name, the part's attribute wins.
func attribute(k *participant.Kind, short string) string {
	for _, name := range slices.Backward(k.Attributes) {
		if strings.HasSuffix("."+strings.ToLower(name), "."+short) {
			return name
		}
	}
	return ""
}

// Entities returns one entity for each ID of the answer to Question, in their ascending order.
func (r *Reader) Entities(x *node.Readings) ([]Entity, error) {
	n := len(r.Question.Attributes)
	if x == nil || len(x.Values) != n+6 || len(x.Labels) != len(x.IDs) {
		return nil, errors.New("the run has not reported how its entities move: use the same version of simnode on all machines")
	}
	list := make([]Entity, len(x.IDs))
	for i, id := range x.IDs {
		vec := func(at int) sim.Vec { return sim.Vec{X: x.Values[at][i], Y: x.Values[at+1][i], Z: x.Values[at+2][i]} }
		e := Entity{State: State{r.sides[x.Values[r.side][i]], vec(n), vec(n + 3)}, ID: id, Kind: int(x.Kinds[i]), Name: cmp.Or(r.names[id], x.Labels[i])}
		if r.earth {
			sin, cos := fp.Sincos(e.Velocity.X * degree)
			e.Velocity.X, e.Velocity.Y = e.Velocity.Y*sin, e.Velocity.Y*cos
		}
		if at, ok := r.keys[e.Kind]; ok && math.Abs(x.Values[at][i]) <= MaxKey {
			e.Key = int64(x.Values[at][i])
		}
		if strength := x.Values[r.side+1][i]; !math.IsNaN(strength) {
			e.Strength = strength
		}
		for _, at := range r.notices {
			if x.Values[at][i] > e.Notices { // NaN is not
				e.Notices = x.Values[at][i]
			}
		}
		list[i] = e
	}
	return list, nil
}
