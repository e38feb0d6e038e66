package swarm_test

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// The agents of these random models stay on whole metres. So sums are exact in any order, and many
// agents lie exactly on the edge of a block, or at the limit of another's sight.

type memory struct {
	// Name identifies the agent in the reference, which has no IDs.
	Name uint64
	// Flag gives the struct padding.
	Flag bool
	Hash uint64
}

type creature struct {
	kind int
	at   sim.Vec
	memory
}

type world struct {
	space  sim.Space
	sights [3]float64
	blocks int
	counts [3]int
	// crowd, unless 0, is the side of a box across a corner of the space in which kind 0 starts.
	crowd float64
	// One move in leaps goes far.
	leaps     int
	phases    int
	hasClaims bool
	// granted holds the claims that have won in the first run. The reference checks them.
	granted *sync.Map
	// stretch is how far the steps may stretch, or 0. stretches holds the journal of such a world.
	stretch   int
	stretches []sim.Input
}

// grant names a claim by the claimant's hash and the target's name.
type grant struct{ by, target uint64 }

// steps returns the length of the run, of which a stretch may skip most.
func (w world) steps() int64 {
	if w.stretch > 0 {
		return 12
	}
	return 6
}

// drawStretches lets the world skip steps. Changes come at their starts, and among their phases.
func (w *world) drawStretches(r *rand.Rand) {
	w.stretch = 2 + r.IntN(4)
	for range 1 + r.IntN(6) {
		at := sim.Second.Mul(r.Int64N(w.steps())) + sim.Duration(r.IntN(2)*r.IntN(26))
		w.stretches = append(w.stretches, journal.Stretch(sim.Time(at), 1+r.IntN(6)))
	}
}

// program returns the world, which stores its initial creatures in started.
func (w world) program(t *testing.T, started *sync.Map) (*swarm.Swarm[memory], *sim.Program) {
	s, p, err := program(w.space, w.steps(), w.spec(started), w.finishSetup)
	if err != nil {
		t.Fatal(err)
	}
	if w.stretch > 0 {
		p.Journal = sim.NewJournal(slices.Clone(w.stretches))
	}
	return s, p
}

// timesSince returns the time since the last step, for each step that runs.
func (w world) timesSince(t *testing.T) (times []sim.Duration) {
	_, p := w.program(t, new(sync.Map))
	skips, since := p.Declared().Stretch.Skips, sim.Duration(0)
	for step := range w.steps() {
		if since += sim.Second; skips == nil || !skips(int64(sim.Second.Mul(step))) {
			times, since = append(times, since), 0
		}
	}
	return times
}

func drawWorld(r *rand.Rand) world {
	sight := float64(1 + r.IntN(5))
	w := world{blocks: []int{0, 2, 4, 9, 30, 200}[r.IntN(6)], leaps: 4, granted: new(sync.Map)}
	w.counts = [3]int{1 + r.IntN(100), r.IntN(50), r.IntN(20)}
	w.phases, w.hasClaims = 1+r.IntN(2), r.IntN(2) == 0
	room := 25
	if r.IntN(3) > 0 {
		sight = float64(1 + r.IntN(2))
		w.crowd, w.leaps, room = float64(4+r.IntN(30)), 30, 600
		w.counts[0] += 100
	}
	if r.IntN(2) == 0 {
		w.blocks = swarm.Dividing
	}
	for kind := range w.sights {
		w.sights[kind] = sight * []float64{1, 1, 1, 2, 3, 12}[r.IntN(6)]
	}
	w.space = sim.Space{Kind: sim.Plane, Dims: 2 + r.IntN(2)}
	for i := range w.space.Dims {
		if w.space.Periodic[i] = r.IntN(2) == 0; w.space.Periodic[i] {
			w.space.Kind = sim.Torus
		}
	}
	side := func() float64 { return 2*slices.Max(w.sights[:]) + float64(1+r.IntN(room)) }
	low := sim.Vec{X: float64(r.IntN(40) - 20), Y: 1e6 * float64(r.IntN(2))}
	w.space.Bounds = sim.Box{Min: low, Max: low.Plus(sim.Vec{X: side(), Y: side()})}
	if w.space.Dims == 3 {
		w.space.Bounds.Max.Z = side()
	}
	return w
}

func impression(kind int, offset sim.Vec, m memory) uint64 {
	return sim.Finish(m.Hash+uint64(kind), sim.EntityID(int64(1e9+offset.X+100*offset.Y+1e4*offset.Z)))
}

// term is one of three numbers that are summed over the neighbours.
func term(k int, m memory) float64 { return float64(m.Hash >> (8 * k) & 255) }

func wants(c, other memory) bool { return sim.Finish(c.Hash, sim.EntityID(other.Name))%5 == 0 }

func isRefused(by memory) bool { return by.Hash%4 == 0 }

// yield is what a granted claim does to its target.
func yield(target *memory, by memory) (dies bool) {
	target.Hash += by.Name
	return target.Hash%3 == 0
}

// lesson is what an answer adds to the claimant's hash.
func lesson(won bool, target memory) uint64 {
	if won {
		return 3 * target.Hash
	}
	return target.Hash
}

// act is the rule of kinds 0 and 1. Kind 2 never acts.
func (w world) act(c *creature, impressions uint64) (children []creature, dies bool) {
	r := rand.New(rand.NewPCG(c.Hash, impressions))
	c.Hash = r.Uint64()
	jump := func() sim.Vec {
		far := []int{1, 1, 3}[r.IntN(3)]
		if r.IntN(w.leaps) == 0 {
			far = 100
		}
		way := func() float64 { return float64(r.IntN(2*far+1) - far) }
		return c.at.Plus(sim.Vec{X: way(), Y: way(), Z: way()})
	}
	c.at = jump()
	if r.IntN(8) == 0 {
		c.kind = r.IntN(3)
	}
	for r.IntN(8) == 0 {
		children = append(children, creature{r.IntN(3), jump(), memory{Name: r.Uint64(), Hash: r.Uint64()}})
	}
	return children, r.IntN(12) == 0
}

// onPeriodicAxes applies f to each periodic coordinate.
func (w *world) onPeriodicAxes(v sim.Vec, f func(x, low, length float64) float64) sim.Vec {
	low, high := w.space.Bounds.Min, w.space.Bounds.Max
	if w.space.Periodic[0] {
		v.X = f(v.X, low.X, high.X-low.X)
	}
	if w.space.Periodic[1] {
		v.Y = f(v.Y, low.Y, high.Y-low.Y)
	}
	if w.space.Periodic[2] {
		v.Z = f(v.Z, low.Z, high.Z-low.Z)
	}
	return v
}

// wish is a claim, with both agents as they were before their turns.
type wish struct{ by, target memory }

// allPairs is the reference for one phase.
func (w world) allPairs(t *testing.T, before []creature, since sim.Duration) (after []creature) {
	var wishes []wish
	for _, c := range before {
		if c.kind == 2 {
			after = append(after, c)
			continue
		}
		impressions := uint64(since - sim.Second)
		for _, other := range before {
			offset := w.onPeriodicAxes(other.at.Plus(c.at.Times(-1)),
				func(x, _, length float64) float64 { return x - length*math.Round(x/length) })
			z, sight := offset.Z*float64(w.space.Dims-2), w.sights[c.kind]
			if other.Name == c.Name || offset.X*offset.X+offset.Y*offset.Y+z*z > sight*sight {
				continue
			}
			impressions += 2 + impression(other.kind, offset, other.memory)
			for k := range 3 {
				impressions += uint64(term(k, other.memory)) << k
			}
			if w.hasClaims && wants(c.memory, other.memory) {
				wishes = append(wishes, wish{c.memory, other.memory})
			}
		}
		children, dies := w.act(&c, impressions)
		if after = append(after, children...); !dies {
			after = append(after, c)
		}
	}
	after = w.settle(t, after, wishes)
	for i := range after {
		after[i].at = w.onPeriodicAxes(after[i].at,
			func(x, low, length float64) float64 { return x - length*math.Floor((x-low)/length) })
	}
	return after
}

// settle requires that each living target has granted exactly one of the claims that it does not
// refuse, and applies the outcomes.
func (w world) settle(t *testing.T, all []creature, wishes []wish) []creature {
	living := map[uint64]*creature{}
	for i := range all {
		living[all[i].Name] = &all[i]
	}
	lessons, winners, dead := map[uint64]uint64{}, map[uint64]int{}, map[uint64]bool{}
	for _, x := range wishes {
		target, seen := living[x.target.Name], x.target
		_, won := w.granted.Load(grant{x.by.Hash, x.target.Name})
		if target != nil && !isRefused(x.by) {
			winners[target.Name] += 0
			if won {
				winners[target.Name]++
				seen = target.memory
				dead[target.Name] = yield(&target.memory, x.by)
			}
		}
		lessons[x.by.Name] += lesson(won, seen)
	}
	for name, n := range winners {
		if n != 1 {
			t.Fatalf("%+v: %d claims on agent %d have won", w, n, name)
		}
	}
	for i := range all {
		all[i].Hash += lessons[all[i].Name]
	}
	return slices.DeleteFunc(all, func(c creature) bool { return dead[c.Name] })
}

func (w world) step(t *swarm.Turn[memory], a *swarm.Agent[memory]) {
	sums, count := t.SumNear()
	impressions := uint64(count+t.CountNear()) + uint64(t.Context().SinceLastStep()-sim.Second)
	for other := range t.Near() {
		impressions += impression(other.Kind(), other.Position.Plus(a.Position.Times(-1)), other.State)
		if w.hasClaims && wants(a.State, other.State) {
			t.Claim(other)
		}
	}
	for k, sum := range sums {
		impressions += uint64(sum) << k
	}
	c := creature{a.Kind(), a.Position, a.State}
	children, dies := w.act(&c, impressions)
	*a = swarm.Agent[memory]{Position: c.at, State: c.memory}
	t.Become(c.kind)
	for _, child := range children {
		t.Spawn(child.kind, child.at, child.memory)
	}
	if dies {
		t.Remove()
	}
}

func (w world) claimed(t *swarm.Turn[memory], a *swarm.Agent[memory], by swarm.Agent[memory]) bool {
	if isRefused(by.State) {
		return false
	}
	if w.granted != nil {
		w.granted.Store(grant{by.State.Hash, a.State.Name}, true)
	}
	if yield(&a.State, by.State) {
		t.Remove()
	}
	return true
}

// spec returns the swarm, which stores its initial creatures in started.
func (w world) spec(started *sync.Map) swarm.Spec[memory] {
	start := func(t *swarm.Turn[memory], a *swarm.Agent[memory]) {
		if at := a.Position; w.crowd > 0 && a.Kind() == 0 {
			way := func() float64 { return t.Rand().Uniform(-0.2, 0.8) * w.crowd }
			a.Position = w.space.Bounds.Min.Plus(sim.Vec{X: way(), Y: way(), Z: way() / 4})
		} else if w.crowd > 0 && a.ID()%2 == 0 {
			a.Position = w.space.Bounds.Min.Plus(sim.Vec{X: math.Mod(at.X, 40), Y: math.Mod(at.Y, 40)})
		}
		a.Position = sim.Vec{X: math.Floor(a.Position.X), Y: math.Floor(a.Position.Y), Z: math.Floor(a.Position.Z)}
		a.State = memory{Name: a.ID(), Hash: t.Rand().Uint64()}
		started.Store(a.ID(), creature{a.Kind(), a.Position, a.State})
	}
	spec := swarm.Spec[memory]{Name: "creatures", Blocks: w.blocks}
	for k, name := range []string{"a", "b", "c"} {
		kind := swarm.Kind[memory]{Name: name, Count: w.counts[k], Start: start, Sight: w.sights[k]}
		if k < 2 {
			kind.Step = w.step
		}
		if w.hasClaims {
			kind.Claimed = w.claimed
			kind.Answer = func(_ *swarm.Turn[memory], a *swarm.Agent[memory], answer swarm.Answer[memory]) {
				a.State.Hash += lesson(answer.Won, answer.Target.State)
			}
		}
		spec.Kinds = append(spec.Kinds, kind)
		spec.Terms = append(spec.Terms, func(a swarm.Agent[memory]) float64 { return term(k, a.State) })
	}
	return spec
}

func (w world) finishSetup(b *sim.Builder, s *swarm.Swarm[memory]) {
	s.DivideFrom(12)
	b.AllowSkippedSteps(max(w.stretch, 1))
	if w.phases == 2 {
		s.AddPhase(b, "again", w.step, w.step)
	}
}

// ending is what a run leaves.
type ending struct {
	first []creature
	// last holds the final creatures by their IDs.
	last       map[uint64]creature
	digest     uint64
	hasDivided bool
}

func (w world) run(t *testing.T, o node.Options) ending {
	var started sync.Map
	s, p := w.program(t, &started)
	out, err := node.Run(t.Context(), p, o)
	if err != nil {
		t.Fatalf("%+v: %v", w, err)
	}
	e := ending{last: map[uint64]creature{}, digest: out.Digest, hasDivided: int(out.Entities) > s.Roots()}
	for _, c := range started.Range {
		e.first = append(e.first, c.(creature))
	}
	for a := range s.All(out.Final(nil)) {
		e.last[a.ID()] = creature{a.Kind(), a.Position, a.State}
	}
	return e
}

// savedAt returns a checkpoint of the world.
func (w world) savedAt(t *testing.T, at sim.Time) *node.Image {
	_, p := w.program(t, new(sync.Map))
	return imageAt(t, p, at)
}

func TestSwarmsEqualAllPairsInRandomLayouts(t *testing.T) { compareWorlds(t, 90, drawWorld) }

func TestSwarmsEqualAllPairsWhenStepsAreSkipped(t *testing.T) {
	compareWorlds(t, 30, func(r *rand.Rand) world {
		w := drawWorld(r)
		w.drawStretches(r)
		return w
	})
}

func compareWorlds(t *testing.T, seeds uint64, draw func(*rand.Rand) world) {
	first, end := tier.Seeds(seeds)
	divided := 0
	for seed := first; seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		w := draw(r)
		one := w.run(t, node.Options{})
		want := one.first
		if len(want) != w.counts[0]+w.counts[1]+w.counts[2] {
			t.Fatalf("seed %d: %d agents have started, want %v", seed, len(want), w.counts)
		}
		for _, since := range w.timesSince(t) {
			for range w.phases {
				want = w.allPairs(t, want, since)
			}
		}
		got := slices.Collect(maps.Values(one.last))
		isMissing := func(c creature) bool { return !slices.Contains(got, c) }
		if len(got) != len(want) || slices.ContainsFunc(want, isMissing) {
			t.Fatalf("seed %d, %+v: the %d agents differ from the %d of the reference", seed, w, len(got), len(want))
		}
		if one.hasDivided {
			divided++
		}

		w.granted = nil
		o := node.Options{Regions: 2 + r.IntN(6), Workers: 1 + r.IntN(3)}
		switch r.IntN(4) {
		case 0:
			o.Sync = lbts.Speculative
		case 1: // in the middle of a step, or between its phases
			offset := []sim.Duration{sim.Duration(r.IntN(26)), 300 * sim.Millisecond}[r.IntN(2)]
			o.Restore = w.savedAt(t, sim.Time(sim.Second.Mul(1+r.Int64N(w.steps()-2))+offset)).Restore()
		}
		if other := w.run(t, o); other.digest != one.digest || !maps.Equal(other.last, one.last) {
			t.Fatalf("seed %d: digest %x in %d regions, and %x in one", seed, other.digest, o.Regions, one.digest)
		}
	}
	if seeds := int(end - first); divided < seeds/10 {
		t.Errorf("blocks have divided in only %d of %d worlds", divided, seeds)
	}
}
