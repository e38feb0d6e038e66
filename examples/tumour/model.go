package main

import (
	"math"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// The rules show how to write such a model. They are not calibrated to any tissue.

type params struct {
	Side     float64 `default:"2 mm" unit:"m" min:"0.2 mm" max:"10 mm" doc:"side of the tissue around the tumour"`
	Cycle    int32   `default:"3" min:"1" fork:"yes" doc:"steps with oxygen that a cell needs to divide, on average"`
	Crowding int32   `default:"9" min:"1" fork:"yes" doc:"number of touching cells at which a cell stops dividing"`
	Uptake   float64 `default:"0.0002" above:"0" max:"1" fork:"yes" doc:"share of a full voxel's oxygen that a cell uses in a step"`
	Patience int32   `default:"3" min:"1" fork:"yes" doc:"steps without oxygen, on end, after which a cell dies"`
}

const (
	// diameter is that of a cell, and voxel the side of a cell of the field, in metres.
	diameter = 10e-6
	voxel    = 4 * diameter
	step     = 6 * sim.Hour
)

// The kinds of cells. A dead one only takes up room.
const (
	growing = iota
	resting
	dead
)

type state struct {
	Generation int32
	// Touching is the number of cells that touch this one.
	Touching int32
	// Starved is the number of steps since the cell last had oxygen.
	Starved int32
}

type (
	cell = swarm.Agent[state]
	turn = swarm.Turn[state]
)

func model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "tumour",
		Summary: "cells that push, compete for oxygen, divide and die",
		Version: 1,
	}, setup)
}

// tissue holds the rules of the cells.
type tissue struct {
	*params
	oxygen *sim.CellField
}

// live moves a cell away from those that it overlaps, and claims its oxygen.
func (ts *tissue) live(t *turn, c *cell) {
	var push sim.Vec
	for other := range t.Near() {
		away := c.Position.Plus(other.Position.Times(-1))
		if distance := away.Length(); distance > 0 {
			push = push.Plus(away.Times((diameter - distance) / (2 * distance)))
		}
	}
	c.Position = c.Position.Plus(push)
	c.State.Touching = int32(t.CountNear())
	t.Take(ts.oxygen, ts.inside(c.Position), ts.Uptake)
}

// inside returns the nearest position in the field, for a cell that has outgrown the tissue.
func (ts *tissue) inside(at sim.Vec) sim.Vec {
	most := ts.Side/2 - voxel/2
	return sim.Vec{X: min(max(at.X, -most), most), Y: min(max(at.Y, -most), most), Z: min(max(at.Z, -most), most)}
}

// breathe lets a cell divide if it has got oxygen and has room, and starve if it has got none.
func (ts *tissue) breathe(t *turn, c *cell, oxygen swarm.Answer[state]) {
	c.State.Starved++
	if oxygen.Won {
		c.State.Starved = 0
	}
	switch {
	case c.State.Starved >= ts.Patience:
		t.Become(dead)
	case !oxygen.Won || c.State.Touching >= ts.Crowding:
		t.Become(resting)
	default:
		t.Become(growing)
		if t.Rand().Bernoulli(1 / float64(ts.Cycle)) {
			apart := t.Rand().Direction3().Times(diameter / 4)
			c.State.Generation++
			t.Spawn(growing, c.Position.Plus(apart), c.State)
			c.Position = c.Position.Plus(apart.Times(-1))
		}
	}
}

func setup(b *sim.Builder, p *params) error {
	corner := sim.Vec{X: p.Side / 2, Y: p.Side / 2, Z: p.Side / 2}
	b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 3, Bounds: sim.Box{Min: corner.Times(-1), Max: corner}})
	b.SetSteps(step, sim.AllAtOnce)

	n := int(math.Ceil(p.Side / voxel))
	ts := &tissue{p, sim.DefineField3(b, "oxygen", "share of saturation",
		sim.Lattice3{Width: n, Height: n, Depth: n, Size: voxel, Origin: corner.Times(-1)})}
	ts.oxygen.Fill3(func(sim.Cell3) float64 { return 1 })
	ts.oxygen.SetEdge(1)
	ts.oxygen.Diffuse(sim.DefinePhase(b, "diffuse"), 0.8)

	inTheMiddle := func(_ *turn, c *cell) { c.Position = sim.Vec{} }
	cells, err := swarm.Define(b, swarm.Spec[state]{
		Name:   "cells",
		Sight:  diameter,
		Blocks: swarm.Dividing,
		Kinds: []swarm.Kind[state]{
			{Name: "growing", Count: 1, Start: inTheMiddle, Step: ts.live, Answer: ts.breathe},
			{Name: "resting", Step: ts.live, Answer: ts.breathe},
			{Name: "dead"},
		},
	})
	b.Results(func(f *sim.Final) (map[string]any, error) {
		f.WholeRun() // the results describe only the end
		var counts [3]int
		radius := 0.0
		for c := range cells.All(f) {
			counts[c.Kind()]++
			radius = max(radius, c.Position.Length())
		}
		return map[string]any{
			"cells":     counts[growing] + counts[resting] + counts[dead],
			"dead":      counts[dead],
			"radius_mm": 1000 * radius,
		}, nil
	})
	return err
}
