package node_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// patrol has walkers that see 50 m in a square of 10 km, and one helicopter that crosses it.
type patrol struct {
	// radar is the helicopter's range.
	radar float64
	// drops, if not negative, is the range of the children that the helicopter spawns anywhere.
	drops float64
	// silent omits Kind.SetParents.
	silent bool
	// setUps counts the setups, of which a rollback needs another.
	setUps int
}

const patrolWalkers = 600

func (x *patrol) program(t testing.TB) *sim.Program {
	const side, sight, speed = 10_000, 50, 70
	anywhere := func(r *sim.Rand) sim.Vec { return sim.Vec{X: r.Uniform(0, side), Y: r.Uniform(0, side)} }
	return programOf(t, tier.Size(40*sim.Second, 100*sim.Second), func(b *sim.Builder) error {
		x.setUps++
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: side, Y: side}}})
		limits := sim.Limits{Lookahead: 100 * sim.Millisecond, Range: max(sight, x.radar, x.drops), Speed: speed}
		if x.drops >= 0 {
			limits.SpawnRadius = 2 * side
		}
		b.SetLimits(limits)
		look := sim.DefineEvent[sim.None](b, "look", sim.Planned)
		define := func(name string, metres float64, velocity sim.Vec, then func(*sim.Context)) sim.Kind[int] {
			k := sim.DefineKind[int](b, name, "")
			k.SetRange(metres)
			sim.OnStart(k, func(c *sim.Context, _ *int) {
				c.Publish(sim.Motion{From: c.Position(), Vel: velocity, Start: c.Now(), Stop: sim.Never})
				look.Schedule(c, 0, sim.None{})
			})
			sim.Handle(k, look, func(c *sim.Context, seen *int, _ sim.None) {
				if metres > 0 {
					*seen += len(c.Near(metres, sim.AnyKind))
				}
				then(c)
			})
			return k
		}
		walkers := define("walker", sight, sim.Vec{}, func(c *sim.Context) { c.Again(10 * sim.Second) })
		dropped := define("dropped", max(x.drops, 0), sim.Vec{}, func(c *sim.Context) {
			c.Again(sim.Second / 4)
			if c.Rand().Bernoulli(0.05) {
				c.Remove()
			}
		})
		helicopters := define("helicopter", x.radar, sim.Vec{X: 50, Y: 45}, func(c *sim.Context) {
			c.Again(sim.Second)
			if x.drops >= 0 && c.Rand().Bernoulli(0.2) {
				sim.Spawn(c, dropped, anywhere(c.Rand()), 0)
			}
		})
		if !x.silent {
			walkers.SetParents(0, 0)
			helicopters.SetParents(0, 0)
			dropped.SetParents(0, helicopters.Set())
		}
		r := b.Stream("walkers")
		for range patrolWalkers {
			sim.Add(walkers, anywhere(r), 0)
		}
		sim.Add(helicopters, sim.Vec{X: 1000, Y: 1000}, 0)
		return nil
	})
}

func TestOneRareEntityDoesNotWidenAllMargins(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		patrol
		mostCopies float64
	}{
		"radar":                     {patrol{radar: 2000, drops: -1}, 1},
		"blind children":            {patrol{}, 0.6},
		"blind children, no hint":   {patrol{silent: true}, 0.6},
		"children that look":        {patrol{drops: 50}, 2.5},
		"children that have radars": {patrol{drops: 2000}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "radar" && name != "blind children" {
				tier.Full(t)
			}
			program := func() *sim.Program { return c.program(t) }
			store := &memoryStore{}
			save := func(k *node.Capture, _ []byte) error { return store.save(k, 0, false) }
			want, err := node.RunPatient(t.Context(), program(), node.Options{
				Checkpoints: &node.Checkpoints{Every: tier.Size(24*sim.Second, 60*sim.Second), Number: store.next, Save: save},
			})
			if err != nil {
				t.Fatal(err)
			}
			from := store.taken[0]
			for layout, o := range map[string]node.Options{
				"fixed":    {Regions: 16},
				"balanced": {Regions: 5, Balance: erraticPolicy(1)},
				"resumed":  {Regions: 16, Restore: store.restore(from)},
			} {
				c.setUps = 0
				got := mustRun(t, program(), o)
				compareOutcomes(t, layout, got, want)
				copies := float64(got.Spent[0].Copies) / patrolWalkers
				if c.setUps != 1 || layout != "balanced" && copies > c.mostCopies {
					t.Errorf("%s: %d setups, and %.2f ghosts for each entity", layout, c.setUps, copies)
				}
			}
			compareOutcomes(t, "four members", newTestCluster(t, 1, 4, 2, program, &tape{}).run(), want)
			resumed := newTestClusterWith(t, 1, 4, 2, program, &tape{}, func(_ int, o *node.PartOptions) {
				o.Restore = &node.RestoredFrom{At: from.at}
			})
			resumed.restore(store, from)
			compareOutcomes(t, "resumed on members", resumed.run(), want)
		})
	}
}

func TestCopiesThatCannotBeAvoidedNameTheirCause(t *testing.T) {
	t.Parallel()
	for cause, x := range map[string]patrol{
		"the range of helicopter is 5000 m": {radar: 5000, drops: -1, silent: true},
		"spawned far from their parents":    {drops: 50, silent: true},
	} {
		got := mustRun(t, x.program(t), node.Options{Regions: 16})
		compareOutcomes(t, cause, got, mustRun(t, x.program(t), node.Options{}))
		if s := got.Spent[0]; s.Copies < 8*s.Entities || !strings.Contains(s.CopiesBecause, cause) {
			t.Errorf("%d ghosts because %s, want many because of %s", s.Copies, s.CopiesBecause, cause)
		}
	}
}

func TestTheChoiceOfRegionsCountsCopies(t *testing.T) {
	t.Parallel()
	for forAll, want := range map[bool]int{true: 8, false: 128} {
		o := node.Options{Regions: 128, Workers: 64, ChooseRegions: true}
		if out := mustRun(t, drones(t, 3000, 250e3, forAll, 1), o); len(out.Regions) != want {
			t.Errorf("with a long range for all %t: %d regions, want %d", forAll, len(out.Regions), want)
		}
	}
}
