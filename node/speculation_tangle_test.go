package node_test

import (
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// The other random models often do what ends a window. A tangle does only what can be undone, and
// on so few instants that late messages, claims, births and removals keep meeting.
//
//simnode:race
func TestRandomTanglesSpeculate(t *testing.T) {
	t.Parallel()
	if err := speculateOnSeeds(t, 300, func(r *sim.Rand) func() *sim.Program { return drawTangle(t, r.Uint64()) }); err != nil {
		t.Error(err)
	}
}

func TestRandomTanglesRepeatTheirEvents(t *testing.T) {
	t.Parallel()
	first, end := tier.Seeds(60)
	for seed := first; seed < end; seed++ {
		program := drawTangle(t, seed)
		got, err := repeatToEnd(t, program(), nil)
		if want := mustRun(t, program(), node.Options{}); err != nil || got.Digest != want.Digest {
			t.Fatalf("seed %d ends with %v, or another digest than %x", seed, err, want.Digest)
		}
	}
}

func drawTangle(t *testing.T, seed uint64) func() *sim.Program {
	return func() *sim.Program {
		return loadProgram(t, 80*tangleTick, func(b *sim.Builder) { setUpTangle(b, new(sim.NewRand(seed, 0))) })
	}
}

const (
	tangleTick  = 100 * sim.Millisecond
	tangleSide  = 60.0
	tangleSpeed = 3.0
)

// knot is an entity of a tangle.
type knot struct {
	Hash    uint64
	Known   [2]sim.EntityID
	Timer   sim.Ref
	History []uint64
	Depth   int64
}

type tangle struct {
	space  *spatial.Space
	kinds  [2]sim.Kind[knot]
	act    sim.Event[sim.None]
	notes  []sim.Event[[2]uint64]
	large  sim.Event[[12]uint64]
	claim  *sim.Claim
	public sim.Public[[4]uint64]
	sample sim.Sample
	sight  float64
	// delay is the lookahead, and weights has one for each case of knotting.do.
	delay   sim.Duration
	weights []float64
}

func setUpTangle(b *sim.Builder, r *sim.Rand) {
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: tangleSide, Y: tangleSide / 3}}}
	g := &tangle{delay: oneOf[sim.Duration](r, 1, 1, 2) * tangleTick, sight: oneOf(r, 8, 8, 2*tangleSide)}
	g.space, _ = spatial.New(space)
	b.SetSpace(space)
	b.SetLimits(sim.Limits{Lookahead: g.delay, Visibility: oneOf[sim.Duration](r, 1, 1, 4) * g.delay, Speed: tangleSpeed, Range: g.sight})
	for range 12 {
		g.weights = append(g.weights, oneOf(r, 0.05, 1, 3))
	}
	g.act = sim.DefineEvent[sim.None](b, "act", sim.Planned)
	g.notes = append(g.notes, sim.DefineEvent[[2]uint64](b, "early", sim.State), sim.DefineEvent[[2]uint64](b, "late", sim.Statistics))
	g.large = sim.DefineEvent[[12]uint64](b, "large", sim.Interaction)
	g.claim, g.public = sim.DefineClaim(b, "grab"), sim.DefinePublic[[4]uint64](b)
	g.sample = sim.DefineSample(b, "sample", "1", "")
	for i, name := range []string{"red", "blue"} {
		g.kinds[i] = sim.DefineKind[knot](b, name, "")
		g.handle(g.kinds[i], i == 0 || r.Bernoulli(0.7))
	}
	n := 4 + r.IntN(30)
	for range n {
		known := [2]sim.EntityID{sim.EntityID(1 + r.IntN(n)), sim.EntityID(1 + r.IntN(n))}
		sim.Add(g.kinds[r.IntN(2)], sim.Vec{X: r.Uniform(0, tangleSide), Y: r.Uniform(0, tangleSide/3)}, knot{Known: known})
	}
}

func (g *tangle) handle(k sim.Kind[knot], starts bool) {
	if starts {
		sim.OnStart(k, func(c *sim.Context, s *knot) {
			knotting{g, c, s}.do(oneOf(c.Rand(), 0, 0, 3))
			g.act.Schedule(c, sim.Duration(c.Rand().IntN(5))*tangleTick, sim.None{})
		})
	}
	sim.Handle(k, g.act, func(c *sim.Context, s *knot, _ sim.None) {
		knotting{g, c, s}.do(c.Rand().Pick(g.weights))
		c.Again(sim.Duration(1+c.Rand().IntN(4)) * tangleTick)
	})
	for _, note := range g.notes {
		sim.Handle(k, note, func(c *sim.Context, s *knot, n [2]uint64) {
			s.Hash, s.Known[n[0]%2] = sim.Digest(s.Hash, n[0], n[1]), sim.EntityID(n[1])
			if c.Rand().Bernoulli(0.6) {
				knotting{g, c, s}.do(c.Rand().Pick(g.weights))
			}
		})
	}
	sim.Handle(k, g.large, func(_ *sim.Context, s *knot, n [12]uint64) { s.History = append(s.History[:len(s.History)%5], n[11]) })
	sim.OnClaim(k, g.claim, func(c *sim.Context, _ *knot) bool { return c.Rand().Bernoulli(0.5) })
	sim.OnAnswer(k, g.claim, func(_ *sim.Context, s *knot, a sim.Answer) {
		if s.Hash++; a.Won {
			s.Hash *= 31
		}
	})
}

// knotting is a knot that handles an event.
type knotting struct {
	*tangle
	c *sim.Context
	*knot
}

func (a knotting) do(what int) {
	c, r := a.c, a.c.Rand()
	other := a.Known[r.IntN(2)]
	kinds := oneOf(r, sim.AnyKind, a.kinds[0].Set(), a.kinds[1].Set())
	switch what {
	case 0:
		to := sim.Vec{X: r.Uniform(0, tangleSide), Y: r.Uniform(0, tangleSide/3)}
		a.public.Publish(c, a.space.Toward(c.Position(), to, tangleSpeed, c.Now()), [4]uint64{uint64(other), 3: a.Hash % 3})
	case 1:
		c.Hide()
	case 2:
		a.notice(c.Near(r.Uniform(0, a.sight), kinds)...)
	case 3:
		a.notice(c.Nearest(1, kinds)...)
	case 4:
		if seen, ok := c.SeeNear(other, a.sight, kinds); ok {
			a.notice(seen)
		}
	case 5:
		oneOf(r, a.notes...).Send(c, other, oneOf[sim.Duration](r, 1, 1, 2)*a.delay, [2]uint64{a.Hash, uint64(oneOf(r, c.Self(), a.Known[0]))})
	case 6:
		a.large.Send(c, other, a.delay, [12]uint64{11: a.Hash})
	case 7:
		if c.Cancel(a.Timer) {
			a.Hash++
		}
		a.Timer = oneOf(r, a.notes...).Schedule(c, oneOf[sim.Duration](r, 0, 1, 6)*tangleTick, [2]uint64{a.Hash, uint64(other)})
	case 8:
		if other != c.Self() {
			a.claim.On(c, other)
		}
	case 9:
		if a.Depth++; a.Depth < 3 {
			a.Known[0] = sim.Spawn(c, a.kinds[r.IntN(2)], c.Position(), knot{Known: a.Known, History: a.History, Depth: a.Depth})
		}
	case 10:
		if a.Depth > 0 && r.Bernoulli(0.3) {
			c.Remove()
		}
	case 11:
		a.countByMemo(kinds)
	}
	a.sample.Observe(c, float64(a.Hash%1000))
}

func (a knotting) notice(list ...sim.Seen) {
	for _, seen := range list {
		a.Hash = sim.Digest(a.Hash, uint64(seen.ID), uint64(seen.Distance*1e6)^seen.Public.D)
		a.Known[1] = oneOf(a.c.Rand(), seen.ID, sim.EntityID(seen.Public.A))
	}
}

// countByMemo counts the neighbours. If the range covers the whole space, a memo saves the query.
func (a knotting) countByMemo(kinds sim.KindSet) {
	type count struct {
		revision uint64
		n        int
	}
	last := sim.Memo[count](a.c, kinds)
	if revision := a.c.Revision(kinds) + 1; a.sight < tangleSide || last.revision != revision {
		*last = count{revision, a.c.CountNear(a.sight, kinds)}
	}
	a.Hash += uint64(last.n)
}
