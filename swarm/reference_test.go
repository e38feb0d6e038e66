package swarm_test

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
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
	sight  float64
	blocks int
	counts [3]int
}

const steps = 6

func drawWorld(r *rand.Rand) world {
	w := world{sight: float64(1 + r.IntN(5)), blocks: []int{0, 2, 4, 9, 30, 200}[r.IntN(6)]}
	w.space = sim.Space{Kind: sim.Plane, Dims: 2 + r.IntN(2)}
	for i := range w.space.Dims {
		if w.space.Periodic[i] = r.IntN(2) == 0; w.space.Periodic[i] {
			w.space.Kind = sim.Torus
		}
	}
	side := func() float64 { return 2*w.sight + float64(1+r.IntN(25)) }
	low := sim.Vec{X: float64(r.IntN(40) - 20), Y: 1e6 * float64(r.IntN(2))}
	w.space.Bounds = sim.Box{Min: low, Max: low.Plus(sim.Vec{X: side(), Y: side()})}
	if w.space.Dims == 3 {
		w.space.Bounds.Max.Z = side()
	}
	w.counts = [3]int{1 + r.IntN(100), r.IntN(50), r.IntN(20)}
	return w
}

func impression(kind int, offset sim.Vec, m memory) uint64 {
	return sim.Finish(m.Hash+uint64(kind), sim.EntityID(int64(1e9+offset.X+100*offset.Y+1e4*offset.Z)))
}

// act is the rule of kinds 0 and 1. Kind 2 never acts.
func (w world) act(c *creature, impressions uint64) (children []creature, dies bool) {
	r := rand.New(rand.NewPCG(c.Hash, impressions))
	c.Hash = r.Uint64()
	jump := func() sim.Vec {
		far := []int{1, 1, 3, 100}[r.IntN(4)]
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
	return children, r.IntN(8) == 0
}

// onPeriodicAxes applies f to each periodic coordinate.
func (w world) onPeriodicAxes(v sim.Vec, f func(x, low, length float64) float64) sim.Vec {
	low, high := w.space.Bounds.Min, w.space.Bounds.Max
	ends := [][2]float64{{low.X, high.X}, {low.Y, high.Y}, {low.Z, high.Z}}
	for i, x := range []*float64{&v.X, &v.Y, &v.Z} {
		if w.space.Periodic[i] {
			*x = f(*x, ends[i][0], ends[i][1]-ends[i][0])
		}
	}
	return v
}

// allPairs is the reference for one step.
func (w world) allPairs(before []creature) (after []creature) {
	for _, c := range before {
		if c.kind == 2 {
			after = append(after, c)
			continue
		}
		var impressions uint64
		for _, other := range before {
			offset := w.onPeriodicAxes(other.at.Plus(c.at.Times(-1)),
				func(x, _, length float64) float64 { return x - length*math.Round(x/length) })
			counted := sim.Vec{X: offset.X, Y: offset.Y, Z: offset.Z * float64(w.space.Dims-2)}
			if other.Name != c.Name && counted.Length() <= w.sight {
				impressions += 1 + impression(other.kind, offset, other.memory)
			}
		}
		children, dies := w.act(&c, impressions)
		if after = append(after, children...); !dies {
			after = append(after, c)
		}
	}
	for i := range after {
		after[i].at = w.onPeriodicAxes(after[i].at,
			func(x, low, length float64) float64 { return x - length*math.Floor((x-low)/length) })
	}
	return after
}

func (w world) step(t *swarm.Turn[memory], a *swarm.Agent[memory]) {
	impressions := uint64(t.CountNear())
	for other := range t.Near() {
		impressions += impression(other.Kind(), other.Position.Plus(a.Position.Times(-1)), other.State)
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

// run returns the creatures at the start and, by their IDs, at the end.
func (w world) run(t *testing.T, o node.Options) (first []creature, last map[uint64]creature, digest uint64) {
	var lock sync.Mutex
	started := map[uint64]creature{}
	start := func(t *swarm.Turn[memory], a *swarm.Agent[memory]) {
		a.Position = sim.Vec{X: math.Floor(a.Position.X), Y: math.Floor(a.Position.Y), Z: math.Floor(a.Position.Z)}
		a.State = memory{Name: a.ID(), Hash: t.Rand().Uint64()}
		lock.Lock()
		defer lock.Unlock()
		started[a.ID()] = creature{a.Kind(), a.Position, a.State}
	}
	s, out, err := run(t, w.space, steps, o, swarm.Spec[memory]{
		Name: "creatures", Sight: w.sight, Blocks: w.blocks,
		Kinds: []swarm.Kind[memory]{
			{Name: "a", Count: w.counts[0], Start: start, Step: w.step},
			{Name: "b", Count: w.counts[1], Start: start, Step: w.step},
			{Name: "c", Count: w.counts[2], Start: start},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	last = map[uint64]creature{}
	for a := range s.All(out.Final(nil)) {
		last[a.ID()] = creature{a.Kind(), a.Position, a.State}
	}
	return slices.Collect(maps.Values(started)), last, out.Digest
}

//simnode:race
func TestSwarmsEqualAllPairsInRandomLayouts(t *testing.T) {
	first, end := tier.Seeds(90)
	for seed := first; seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		w := drawWorld(r)
		want, last, digest := w.run(t, node.Options{})
		if len(want) != w.counts[0]+w.counts[1]+w.counts[2] {
			t.Fatalf("seed %d: %d agents have started, want %v", seed, len(want), w.counts)
		}
		for range steps {
			want = w.allPairs(want)
		}
		got := slices.Collect(maps.Values(last))
		isMissing := func(c creature) bool { return !slices.Contains(got, c) }
		if len(got) != len(want) || slices.ContainsFunc(want, isMissing) {
			t.Fatalf("seed %d, %+v: the %d agents differ from the %d of the reference", seed, w, len(got), len(want))
		}
		o := node.Options{Regions: 2 + r.IntN(6), Workers: 1 + r.IntN(3)}
		if r.IntN(4) == 0 {
			o.Sync = lbts.Speculative
		}
		if _, other, otherDigest := w.run(t, o); otherDigest != digest || !maps.Equal(other, last) {
			t.Fatalf("seed %d: digest %x in %d regions, and %x in one", seed, otherDigest, o.Regions, digest)
		}
	}
}
