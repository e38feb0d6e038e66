package harness_test

import (
	"fmt"
	"math"
	"math/bits"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// sends says what a load declares about its sends, which all go to walkers that are in sight.
type sends string

const (
	local      sends = "local"
	expected   sends = "expected nearby"
	undeclared sends = "undeclared"
)

// load gives each core the same share of a model whose lookahead or step is a second.
type load struct {
	// workers is the number on each node; 0 means 1.
	workers int
	// work is the time in handlers for each core and lookahead, and deviation its relative standard
	// deviation between nodes and lookaheads.
	work      time.Duration
	deviation float64
	sends     sends
	// births is the probability that a walker is replaced by its child in a lookahead.
	births float64
	// isSwarm replaces the walkers by birds, and hasTotal lets those count their turns.
	isSwarm, hasTotal bool
	seed              uint64
	// lookaheads is the measured span. If it is 0, the span holds two cuts.
	lookaheads int
}

func (l load) String() string {
	if l.isSwarm {
		return fmt.Sprintf("swarm of %v varied by %.2f, total %t", l.work, l.deviation, l.hasTotal)
	}
	return fmt.Sprintf("walkers of %v varied by %.2f, %s sends, births %v", l.work, l.deviation, l.sends, l.births)
}

func seconds(n int) sim.Time { return sim.Time(sim.Second.Mul(int64(n))) }

// span returns the lookaheads between which the load is measured. Before them, the horizon widens.
func (l load) span() (from, to int) {
	from, length := 20, 80
	if l.isSwarm {
		from, length = 40, 32
	}
	if l.lookaheads > 0 {
		length = l.lookaheads
	}
	return from, from + length
}

func (l load) run(t *testing.T, nodes int, costs harness.Costs) harness.Result {
	from, to := l.span()
	return harness.Run(t, harness.Job{
		Nodes: nodes, Workers: max(l.workers, 1), Balance: "off", Costs: costs,
		From: seconds(from), To: seconds(to), Grain: l.work / 110,
		Program: func(member int, pay harness.Pay) *sim.Program { return l.program(t, nodes, member, pay) },
	})
}

// program returns the model for so many nodes, as a member runs it.
func (l load) program(t *testing.T, nodes, member int, pay harness.Pay) *sim.Program {
	cores := nodes * max(l.workers, 1)
	payShare := func(now sim.Time, share float64) {
		r := sim.NewRand(uint64(now/seconds(1))+l.seed<<32, sim.EntityID(member+1))
		factor := 1 + l.deviation*math.Sqrt(3)*r.Uniform(-1, 1)
		pay(now, time.Duration(float64(l.work)*share*factor+0.5))
	}
	model := sim.Define(sim.Model{Name: "load"}, func(b *sim.Builder, _ *struct{}) error {
		if l.isSwarm {
			return l.defineBirds(b, cores, payShare)
		}
		l.defineWalkers(b, cores, payShare)
		return nil
	})
	_, to := l.span()
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, l.seed+1, seconds(to+3))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

type walker struct {
	Sum     uint64
	IsChild bool
}

// defineWalkers gives each core a square kilometre with 100 walkers. Once in a lookahead, each looks
// around, perhaps sends an event to one that it sees, and publishes a new motion. One in ten also
// records a value. Cuts are 40 lookaheads apart.
func (l load) defineWalkers(b *sim.Builder, cores int, pay func(now sim.Time, share float64)) {
	const each, sight, speed = 100, 80, 0.5
	rows := 1 << ((bits.Len(uint(cores)) - 1) / 2)
	size := sim.Vec{X: 1000 * float64(cores/rows), Y: 1000 * float64(rows)}
	b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: size}})
	b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: sight, Speed: speed, LocalSends: l.sends == local})
	if l.sends == expected {
		b.ExpectNearbySends(sight)
	}
	kind := sim.DefineKind[walker](b, "walker", "walks at random")
	tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
	hello := sim.DefineEvent[uint64](b, "hello", sim.Interaction)
	company := sim.DefineSample(b, "company", "1", "walkers in sight")
	sim.OnStart(kind, func(c *sim.Context, w *walker) {
		c.Publish(sim.At(c.Position()))
		if w.IsChild {
			tick.Schedule(c, sim.Second, sim.None{})
		} else {
			tick.Schedule(c, sim.FromSeconds(c.Rand().Float64()), sim.None{})
		}
	})
	sim.Handle(kind, hello, func(_ *sim.Context, w *walker, x uint64) { w.Sum = w.Sum*31 + x })
	sim.Handle(kind, tick, func(c *sim.Context, w *walker, _ sim.None) {
		pay(c.Now(), 1.0/each)
		seen := c.Near(sight, kind.Set())
		for i := range seen {
			w.Sum = w.Sum*31 + uint64(seen[i].ID) + math.Float64bits(seen[i].Distance)
		}
		if len(seen) > 0 && c.Rand().Bernoulli(0.2) {
			hello.Send(c, seen[c.Rand().IntN(int64(len(seen)))].ID, sim.Second, w.Sum)
		}
		if c.Self()%10 == 0 {
			company.Observe(c, float64(len(seen)))
		}
		if c.Rand().Bernoulli(l.births) {
			sim.Spawn(c, kind, c.Position(), walker{w.Sum, true})
			c.Remove()
			return
		}
		x, y := sim.Sincos(c.Rand().Uniform(0, 2*math.Pi))
		c.Publish(sim.Motion{Start: c.Now(), Stop: sim.Never, From: c.Position(), Vel: sim.Vec{X: x, Y: y}.Times(0.98 * speed)})
		c.Again(sim.Second)
	})
	r := b.Stream("walkers")
	for range cores * each {
		sim.Add(kind, sim.Vec{X: r.Uniform(0, size.X), Y: r.Uniform(0, size.Y)}, walker{})
	}
}

// defineBirds gives each core 8,000 birds with the density, sight, speed and blocks of vicsek. To save
// real time, one agent stands for 20 birds, and is as large.
func (l load) defineBirds(b *sim.Builder, cores int, pay func(now sim.Time, share float64)) error {
	const each, birdsPerAgent = 8000, 20
	type flock [116]float64
	all := each * cores
	side := 30 * math.Sqrt(float64(all))
	b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: side, Y: side}}})
	b.SetSteps(sim.Second, sim.AllAtOnce)
	count := func(*sim.Context, float64) {}
	if l.hasTotal {
		count = sim.DefineStepTotal(b, "turns", "1", "turns").Add
	}
	fly := func(t *swarm.Turn[flock], a *swarm.Agent[flock]) {
		pay(t.Context().Now(), float64(birdsPerAgent)/each)
		x := t.Rand().Uniform(-10, 10)
		a.Position = a.Position.Plus(sim.Vec{X: x, Y: 10 - math.Abs(x)})
		count(t.Context(), 1)
	}
	_, err := swarm.Define(b, swarm.Spec[flock]{
		Name: "birds", Sight: 50, Blocks: all / min(max(all/256, 1000), 4000),
		Kinds: []swarm.Kind[flock]{{Name: "bird", Count: all / birdsPerAgent, Step: fly}},
		Merge: func(*swarm.Agent[flock], swarm.Agent[flock]) {},
	})
	return err
}
