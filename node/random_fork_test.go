package node_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// onFork does all that a fork handler may do.
func (a agent) onFork() {
	if a.space != nil {
		a.foldFloats(a.c.Position().X)
	}
	timer := &a.Timers[a.r.IntN(3)]
	if a.c.Cancel(*timer) {
		*timer = oneOf(a.r, a.notes...).Schedule(a.c, a.r.ExpDuration(a.Step), letter{Hash: a.Hash})
	}
	for range a.r.IntN(3) {
		redraw(a, a.tick)
		redraw(a, a.parcel)
		redraw(a, a.served)
		redraw(a, oneOf(a.r, a.notes...))
		if a.Reach != nil {
			redraw(a, a.story)
		}
	}
}

func redraw[P any](a agent, e sim.Event[P]) {
	for _, was := range e.Withdraw(a.c) {
		a.fold(uint64(was.At))
		e.Schedule(a.c, oneOf(a.r, 0, a.Step, a.r.ExpDuration(a.Step), sim.Forever), was.Payload)
	}
}

// refFork is the engine of fork handlers in the reference.
type refFork struct{ *reference }

func (r refFork) Scheduled() (own []sim.Message) {
	for _, ev := range r.queue {
		if ev.to == r.self.id && ev.Source() == r.self.id {
			own = append(own, ev.Message)
		}
	}
	return own
}

func (r refFork) StateOf(kind uint16, id sim.EntityID) unsafe.Pointer {
	e := r.ents[id]
	if e == nil || e.gone || e.kind != kind {
		return nil
	}
	return e.state.At(0)
}

func (r refFork) Refuse(reason string) { panic(reason) }

// visitInFork reads the entities that an agent knows, if they have its kind. It reads only a field
// that no fork handler changes.
func visitInFork[S any](a agent, k sim.Kind[S], as func(*sim.Context, *S) agent) {
	for _, id := range a.Known {
		if other := sim.StateInFork(a.c, k, id); other != nil {
			a.fold(uint64(id) + uint64(as(a.c, other).Kin))
		}
	}
}

// runReferenceFork runs a program up to a time, and from there with the next seed.
func runReferenceFork(p *sim.Program, at sim.Time) refOutcome {
	r := newReference(p)
	r.runBefore(at)
	r.applyWrites(at) // their lots are those of the old seed
	p.Seed++
	c := sim.NewContext(refFork{r})
	c.Bind(p)
	for _, e := range r.order {
		if e.gone {
			continue
		}
		e.rng, e.chain = p.Stream(e.id), 0
		r.self, r.msg = e, sim.Message{Time: at}
		c.Begin(at, e.id, &e.rng, &r.msg)
		for _, h := range p.Fork.Handlers {
			if h.Kind == e.kind {
				h.Run(c, e.state.At(0))
			}
		}
	}
	r.runBefore(sim.Never)
	return r.finish()
}

func TestRandomModelsEqualReferenceInForks(t *testing.T) {
	t.Parallel()
	first, end := tier.CostlySeeds(60)
	met := map[string]int{}
	for seed := first; seed < end; seed++ {
		draw := []func(uint64) *recipe{drawRecipe, drawLayeredRecipe, drawReachRecipe}[seed%3]
		if err := compareForks(t, draw(seed), met); err != nil {
			t.Errorf("seed %d (repeat with SIMNODE_SEEDS=%d-%d): %v", seed, seed, seed+1, err)
		}
	}
	if met["forks"] < int(end-first)/4 {
		t.Errorf("too few models have come to their fork: %v, want at least %d forks",
			met, (end-first)/4)
	}
}

// In this model, writes become visible between the last event and the fork.
func TestAForkKeepsTheOrderOfEarlierWrites(t *testing.T) {
	if err := compareForks(t, drawReachRecipe(272), map[string]int{}); err != nil {
		t.Error(err)
	}
}

func compareForks(t *testing.T, p *recipe, met map[string]int) error {
	x := &trial{t: t, recipe: p, rand: new(sim.NewRand(p.Seed, 8)), met: met}
	at := oneOf(x.rand, 1, sim.Time(p.Step), sim.Time(2*p.Step), p.End/2)
	before := newReference(p.program(t))
	before.runBefore(at)
	if before.failure != nil || before.end <= at {
		return nil
	}
	met["forks"]++
	past := before.finish().tape.lines
	image, err := imageAt(t, p.program(t), at)
	if err != nil {
		return err
	}
	want := runReferenceFork(p.program(t), at)
	want.tape.lines = want.tape.lines[len(past):]
	layouts := []node.Options{{Regions: 1}}
	if p.Limits.Lookahead > 0 {
		layouts = append(layouts, node.Options{Regions: 5, Sync: lbts.Conservative}, node.Options{Regions: 3, Sync: lbts.Speculative})
	}
	var one ending
	for i, o := range layouts {
		x.got = &tape{}
		o.Restore, o.Sink = image.Fork(), x.got
		o.Trace, o.ChainLimit = true, chainLimit
		program := p.program(t)
		program.Seed++
		out, err := node.RunPatient(t.Context(), program, o)
		if err := sameFailure(err, want.failure); err != nil {
			return err
		}
		got := ending{out: out}
		if err != nil {
			got.failure = err.Error()
		}
		if i == 0 {
			one = got
		}
		if err := x.compare(got, one, &want); err != nil {
			return fmt.Errorf("%d regions, forked at %v: %w", o.Regions, at, err)
		}
	}
	return nil
}

func imageAt(t *testing.T, p *sim.Program, at sim.Time) (*node.Image, error) {
	s, err := node.NewStepper(t.Context(), p, nil, nil)
	if err != nil {
		return nil, err
	}
	if err := s.Advance(at); err != nil {
		return nil, err
	}
	return s.Image()
}

func TestAForkHandlerThatReachesBeyondItsEntityFailsTheFork(t *testing.T) {
	for want, act := range map[string]func(*sim.Context, sim.Event[sim.None]){
		"cannot send":          func(c *sim.Context, e sim.Event[sim.None]) { e.Send(c, 1, sim.Second, sim.None{}) },
		"cannot be removed":    func(c *sim.Context, _ sim.Event[sim.None]) { c.Remove() },
		"may only change":      func(c *sim.Context, _ sim.Event[sim.None]) { c.See(1) },
		"in the past":          func(c *sim.Context, e sim.Event[sim.None]) { e.Schedule(c, -1, sim.None{}) },
		"exited its goroutine": func(*sim.Context, sim.Event[sim.None]) { runtime.Goexit() },
		"Withdraw may only":    func(c *sim.Context, e sim.Event[sim.None]) { e.Schedule(c, 0, sim.None{}) },
	} {
		model := sim.Define(sim.Model{Name: "forked"}, func(b *sim.Builder, _ *sim.None) error {
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			k, e := sim.DefineKind[int](b, "thing", ""), sim.DefineEvent[sim.None](b, "tick", sim.Planned)
			sim.Handle(k, e, func(c *sim.Context, _ *int, _ sim.None) { e.Withdraw(c) })
			sim.OnFork(k, func(c *sim.Context, _ *int) { act(c, e) })
			for range 6 {
				sim.Add(k, sim.Vec{}, 0)
			}
			return nil
		})
		program := func() *sim.Program {
			p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(sim.Minute))
			if err != nil {
				t.Fatal(err)
			}
			return p
		}
		image, err := imageAt(t, program(), sim.Time(sim.Second))
		if err != nil {
			t.Fatal(err)
		}
		mustRun(t, program(), node.Options{Restore: image.Restore()})
		_, err = node.Run(t.Context(), program(), node.Options{Regions: 3, Restore: image.Fork()})
		if text := fmt.Sprint(err); !strings.Contains(text, want) || !strings.Contains(text, "in entity 1 ") {
			t.Errorf("got %v, want %q in entity 1", err, want)
		}
	}
}
