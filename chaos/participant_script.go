package chaos

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/sim"
)

// script is all that a participant means to send. It is drawn before the run, so that the reference
// does not depend on what the cluster makes of it.
type script struct {
	name  string
	steps []scriptStep
}

// scriptStep is a participant's inputs, and the bound that it then moves to.
type scriptStep struct {
	inputs []sim.Input
	bound  sim.Time
}

// upTo returns the change that takes the steps from first to before last.
func (s *script) upTo(first, last int) gate.Change {
	c := gate.Change{Participant: s.name, Next: 1}
	for i, step := range s.steps[:last] {
		if i >= first {
			c.Inputs = append(c.Inputs, step.inputs...)
		}
		c.Next, c.Bound = c.Next+uint64(len(step.inputs)), step.bound
	}
	return c
}

// drawScripts draws the scripts of one to three participants for a program.
func drawScripts(r *stream, program uint64) ([]*script, error) {
	p, err := newProgram(program, -1, sim.NewJournal(nil), nil)
	if err != nil {
		return nil, err
	}
	// The names are not in order, so that the order of simultaneous inputs is not that of the list.
	scripts := []*script{{name: "q"}, {name: "r"}, {name: "p"}}[:1+r.n(3)]
	// Times on a coarse grid coincide with one another, with events, and with cuts.
	grid := sim.Time(pick(r, 1, 100*sim.Millisecond, 500*sim.Millisecond, sim.Second))
	var inputs []sim.Input
	for _, s := range scripts {
		s.draw(r, p, grid)
		inputs = append(inputs, s.upTo(0, len(s.steps)).Inputs...)
	}
	// Only a run shows the IDs of spawned entities. A remark to one changes no later ID.
	var births []birth
	if _, err := runProgram(program, -1, false, sim.NewJournal(inputs), &births); err != nil {
		return nil, err
	}
	for _, s := range scripts {
		s.addressSpawned(r, births)
	}
	return scripts, nil
}

// draw draws steps up to the program's end or beyond it.
func (s *script) draw(r *stream, p *sim.Program, grid sim.Time) {
	stride := float64(p.End) / pick(r, 2.0, 8, 30)
	ahead := func() sim.Time { return grid * sim.Time(r.IntN(int64(sim.Time(2*stride)/grid)+2)) }
	for at, sequence := sim.Time(0), uint64(0); at < p.End; {
		step := scriptStep{bound: at + ahead()}
		if r.Bernoulli(0.1) {
			step.bound = at + sim.Time(r.n(2))
		}
		for range pick(r, 0, 1, 2, 5) * len(p.Inputs) { // not every program has an input
			sequence++
			// Few receivers get most inputs, so that the order of simultaneous ones matters.
			to := sim.EntityID(1 + r.n(pick(r, 2, len(p.EntityKind))))
			step.inputs = append(step.inputs, sim.Input{
				Time: at + pick(r, 0, 0, ahead(), 3*ahead()), Participant: s.name, Sequence: sequence, Entity: to, Name: p.Inputs[0].Name,
				Values: []sim.InputValue{{Whole: int64(pick(r, remark, remark, deed, deed, offspring))}, {Number: r.Float64()}, {Text: fmt.Sprint(s.name, sequence)}},
			})
		}
		s.steps, at = append(s.steps, step), step.bound
	}
}

// addressSpawned redirects remarks to spawned entities: most to one that exists by then, and some
// to one that is born at that time or later.
func (s *script) addressSpawned(r *stream, births []birth) {
	for _, step := range s.steps {
		for i := range step.inputs {
			in := &step.inputs[i]
			if in.Values[0].Whole != int64(remark) || len(births) == 0 || r.Bernoulli(0.3) {
				continue
			}
			born, _ := slices.BinarySearchFunc(births, in.Time, func(b birth, t sim.Time) int { return int(b.at - t) })
			in.Entity = births[r.n(min(born+1, len(births)))].id
		}
	}
}
