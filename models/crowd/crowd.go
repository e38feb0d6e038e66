// Package crowd simulates people who align with their neighbours and gather round drifting centres:
// a model whose load is uneven and moves. Without groups it is the Vicsek model.
package crowd

import (
	"errors"
	"fmt"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Params are the parameters of the model.
type Params struct {
	People      int          `param:"people" default:"40000" min:"1" max:"10000000" doc:"number of people"`
	Width       float64      `param:"width" default:"480 m" unit:"m" min:"1 m" max:"1000 km" doc:"width of the area, which wraps around"`
	Height      float64      `param:"height" default:"360 m" unit:"m" min:"1 m" max:"1000 km" doc:"height of the area, which wraps around"`
	Speed       float64      `param:"speed" default:"1.3 m/s" unit:"m/s" min:"0.001 m/s" max:"1000 m/s" fork:"yes" doc:"speed of every person"`
	Radius      float64      `param:"radius" default:"3 m" unit:"m" min:"0.01 m" fork:"yes" doc:"distance within which people align"`
	Noise       float64      `param:"noise" default:"1" min:"0" max:"6.2832" fork:"yes" doc:"width in radians of the uniform random turn at each step"`
	Groups      int          `param:"groups" default:"5" min:"0" max:"1000" doc:"number of groups; 0 gives the plain Vicsek model"`
	Grouped     float64      `param:"grouped" default:"0.7" min:"0" max:"1" needs:"groups" doc:"fraction of the people who belong to a group"`
	GroupRadius float64      `param:"group_radius" default:"36 m" unit:"m" min:"0.01 m" max:"1000 km" needs:"groups,grouped" doc:"radius of the disc that a group fills"`
	Spacing     float64      `param:"spacing" default:"40 m" unit:"m" min:"0 m" max:"1000 km" needs:"groups,grouped" doc:"distance between groups at the start, and at which they pass a waypoint"`
	Drift       float64      `param:"drift" default:"1.15 m/s" unit:"m/s" min:"0 m/s" needs:"groups,grouped" doc:"speed of the groups' centres; at most that of people"`
	RouteX      []float64    `param:"route_x" default:"[0.68, 0.68, 0.32, 0.32]" needs:"groups,grouped,drift" doc:"waypoints that the groups visit in a loop, as fractions of the width"`
	RouteY      []float64    `param:"route_y" default:"[0.62, 0.25, 0.25, 0.62]" needs:"groups,grouped,drift" doc:"the same waypoints, as fractions of the height"`
	Surveyed    int          `param:"surveyed" default:"300" min:"1" max:"10000000" doc:"number of people sampled for the series"`
	Warmup      sim.Duration `param:"warmup" time:"point" default:"0 s" doc:"time before which nothing is measured"`
}

const (
	// step is the time between two turns of a person.
	step = sim.Second
	// attractionSteps is the distance, in steps, at which a member's place attracts it as strongly
	// as perfectly aligned neighbours do.
	attractionSteps = 2
	// maxNeighbours bounds the work of one turn of a person.
	maxNeighbours = 5000
	// maxWaypoints bounds the work of finding a group's centre.
	maxWaypoints = 100
)

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "crowd",
		Summary: "people who align with their neighbours and gather round drifting centres",
		Doc: "Once a second each person takes the mean heading of everyone within a radius, plus a random turn. " +
			"Members of a group also steer towards their own place in it, while its centre drifts along a route.",
		Source: "T. Vicsek, A. Czirók, E. Ben-Jacob, I. Cohen, O. Shochet, \"Novel type of phase transition in a system of self-driven particles\", Physical Review Letters 75, 1995.",
		Check:  "Without groups, 300 people in a box of 7 m with speed 0.03 m/s, radius 1 m and noise 2 have an order parameter of 0.820 +- 0.006.",
		Limits: fmt.Sprintf("The density of the area, and of a group, may give a person at most %d neighbours. A route has at most %d waypoints. "+
			"The radius and one step are each less than half the shorter side.", maxNeighbours, maxWaypoints),
		Titles:  resultTitles(),
		Version: 1,
	}, setup)
}

// heading is a unit vector, or a sum of them.
type heading struct{ X, Y float64 }

func headingOf(angle float64) heading {
	sin, cos := sim.Sincos(angle)
	return heading{cos, sin}
}

func (h heading) plus(o heading) heading { return heading{h.X + o.X, h.Y + o.Y} }

// from returns the point at a distance from p along h.
func (h heading) from(p sim.Vec, distance float64) sim.Vec {
	return sim.Vec{X: p.X + fp.Unfused(distance*h.X), Y: p.Y + fp.Unfused(distance*h.Y)}
}

type person struct {
	// Pos is where the last step began.
	Pos     sim.Vec
	Heading heading
	Group   int32 `doc:"number of the person's group, or 0 for none"`
	// Place is the person's target relative to the group's centre. Each member has its own, which
	// bounds the density.
	Place sim.Vec
}

// crowd is what the handlers share. It does not change after setup.
type crowd struct {
	Params
	paths  []path
	kind   sim.Kind[person]
	public sim.Public[heading]
	survey *survey
}

func setup(b *sim.Builder, p *Params) error {
	if err := errors.Join(p.check(), p.checkRoute()); err != nil {
		return err
	}
	space := sim.Space{Kind: sim.Torus, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: p.Width, Y: p.Height}}, Periodic: [3]bool{true, true}}
	b.SetSpace(space)
	if b.Space() != space {
		return sim.BadParam("space", "the model defines its own space: omit space and use params.width and params.height")
	}
	b.SetEnd(sim.Time(3 * sim.Minute))
	b.AllowSpeculation()
	b.SetLimits(sim.Limits{Lookahead: step, Range: p.Radius, Speed: p.Speed})

	w := &crowd{Params: *p, public: sim.DefinePublic[heading](b), kind: sim.DefineKind[person](b, "person", "walks at a constant speed")}
	sim.OnFork(w.kind, func(*sim.Context, *person) {}) // Each step draws its own noise.
	for g := range p.Groups {
		w.paths = append(w.paths, p.pathOf(g))
	}
	turn := sim.DefineEvent[sim.None](b, "turn", sim.Planned)
	sim.OnStart(w.kind, func(c *sim.Context, s *person) {
		w.walk(c, s)
		turn.Schedule(c, step, sim.None{})
	})
	sim.Handle(w.kind, turn, w.turn)
	w.populate(b)
	w.survey = newSurvey(b)
	w.draw(b)
	b.Results(w.results)
	b.Pictures(w.pictures)
	return nil
}

// draw declares how the live view shows the model.
func (w *crowd) draw(b *sim.Builder) {
	style := sim.Style[person]{
		Label: func(_ sim.EntityID, s *person) string {
			if s.Group == 0 {
				return "in no group"
			}
			return fmt.Sprint("in group ", s.Group)
		},
		Derived: map[string]func(*person) float64{
			"course": func(s *person) float64 {
				return wrap(fp.Unfused(sim.Atan2(s.Heading.X, s.Heading.Y)*(180/math.Pi)), 360)
			},
		},
		Colour: "course",
	}
	if w.members() > 0 {
		style.Colour = "Group"
	}
	sim.Draw(w.kind, style)
	b.DescribeAttribute("course", "deg", "direction of walking, clockwise from north")
	b.Plot("Alignment of headings", "order")
	b.Plot("Neighbours of a person", "neighbours")
}

func (p *Params) check() error {
	half, sight := min(p.Width, p.Height)/2, p.Radius*p.Radius
	switch neighbours := float64(p.People) * math.Pi * sight / (p.Width * p.Height); {
	case p.Radius >= half:
		return sim.BadParam("params.radius", "%g m wraps around the area: use less than half its shorter side, %g m", p.Radius, half)
	case p.Speed*step.Seconds() >= half:
		return sim.BadParam("params.speed", "%g m/s crosses half the area in one step: use less than %g m/s", p.Speed, half/step.Seconds())
	case neighbours > maxNeighbours:
		return sim.BadParam("params.people", "each would have about %.0f neighbours, and the limit is %d: use a larger area or a smaller radius", neighbours, maxNeighbours)
	case p.members() == 0:
		return nil
	}
	if n := float64(p.members()/p.Groups) * min(sight/(p.GroupRadius*p.GroupRadius), 1); n > maxNeighbours {
		return sim.BadParam("params.group_radius", "each member would have about %.0f neighbours, and the limit is %d: "+
			"use wider groups or more groups", n, maxNeighbours)
	}
	if p.Drift > p.Speed {
		return sim.BadParam("params.drift", "people cannot keep up with %g m/s: use at most params.speed, %g m/s", p.Drift, p.Speed)
	}
	return nil
}

// members is how many people belong to a group.
func (p *Params) members() int {
	if p.Groups == 0 {
		return 0
	}
	return int(math.Round(p.Grouped * float64(p.People)))
}

// populate adds group members and other people in mixed order, so that the lowest IDs are a fair
// sample for the survey.
func (w *crowd) populate(b *sim.Builder) {
	r, left := b.Stream("people"), w.members()
	for i := range w.People {
		s := person{Pos: sim.Vec{X: r.Uniform(0, w.Width), Y: r.Uniform(0, w.Height)}, Heading: headingOf(r.Uniform(-math.Pi, math.Pi))}
		if r.IntN(int64(w.People-i)) < int64(left) {
			left--
			s.Group = int32(1 + left%w.Groups)
			s.Place = headingOf(r.Uniform(-math.Pi, math.Pi)).from(sim.Vec{}, w.GroupRadius*math.Sqrt(r.Float64()))
			at := w.place(&s, 0)
			s.Pos = sim.Vec{X: wrap(at.X, w.Width), Y: wrap(at.Y, w.Height)}
		}
		sim.Add(w.kind, s.Pos, s)
	}
}

// wrap brings x into [0, period).
func wrap(x, period float64) float64 { return math.Mod(math.Mod(x, period)+period, period) }

// shortest returns the shortest way to move by d along an axis that wraps.
func shortest(d, period float64) float64 { return d - fp.Unfused(period*math.RoundToEven(d/period)) }

// place returns where a member wants to be at time t, not wrapped.
func (w *crowd) place(s *person, t sim.Time) sim.Vec {
	centre := w.paths[s.Group-1].at(fp.Unfused(w.Drift * t.Seconds()))
	return sim.Vec{X: centre.X + s.Place.X, Y: centre.Y + s.Place.Y}
}

func (w *crowd) turn(c *sim.Context, s *person, _ sim.None) {
	s.Pos = c.Position()
	near, sum := c.Near(w.Radius, w.kind.Set()), s.Heading
	for i := range near {
		sum = sum.plus(w.public.Of(&near[i]))
	}
	if s.Group > 0 {
		to, pull := w.place(s, c.Now()), float64(len(near)+1)/(attractionSteps*w.Speed*step.Seconds())
		sum = sum.plus(heading{fp.Unfused(pull * shortest(to.X-s.Pos.X, w.Width)), fp.Unfused(pull * shortest(to.Y-s.Pos.Y, w.Height))})
	}
	s.Heading = headingOf(sim.Atan2(sum.Y, sum.X) + fp.Unfused(w.Noise*c.Rand().Uniform(-0.5, 0.5)))
	w.walk(c, s)
	if c.Self() <= sim.EntityID(w.Surveyed) && c.Now() >= sim.Time(w.Warmup) {
		w.survey.send(c, s.Heading, len(near))
	}
	c.Again(step)
}

func (w *crowd) walk(c *sim.Context, s *person) {
	w.public.Publish(c, sim.Motion{Start: c.Now(), Stop: c.Now().Add(step), From: s.Pos, Vel: s.Heading.from(sim.Vec{}, w.Speed)}, s.Heading)
}
