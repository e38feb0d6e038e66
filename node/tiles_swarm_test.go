package node_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// pasture is a swarm that eats from a field of pastureTiles tiles, on a torus.
type pasture struct {
	blocks int
	steps  int64
	// calves is the number of agents that are born in one place in the first step.
	calves int
	// far is the distance at which the agents also read the field.
	far float64
	// declared is Limits.Range.
	declared float64
}

const pastureTiles = 12 * 12

func (x pasture) program(t *testing.T) *sim.Program {
	const side = 12 * 64
	return steppedProgram(t, x.steps, func(b *sim.Builder) {
		food := sim.DefineField(b, "food", "", sim.Lattice{Width: side, Height: side, Periodic: true})
		food.Regrow(1, 3)
		b.SetLimits(sim.Limits{Range: x.declared})
		graze := func(t *swarm.Turn[float64], a *swarm.Agent[float64]) {
			c := t.Context()
			if a.ID() == 1 && c.Step() == 0 {
				for range x.calves {
					t.Spawn(0, sim.Vec{X: t.Rand().Uniform(0, 100), Y: t.Rand().Uniform(0, 100)}, 0)
				}
			}
			a.Position = a.Position.Plus(sim.Vec{X: -9, Y: 7})
			a.State += food.Gradient(c, a.Position).X + food.AtPosition(c, a.Position.Plus(sim.Vec{X: x.far}))
			t.Take(food, a.Position, 1)
		}
		eat := func(_ *swarm.Turn[float64], a *swarm.Agent[float64], answer swarm.Answer[float64]) {
			if answer.Won {
				a.State = math.Floor(a.State) + 1
			}
		}
		kinds := []swarm.Kind[float64]{{Name: "cow", Count: 1000, Step: graze, Answer: eat}}
		if _, err := swarm.Define(b, swarm.Spec[float64]{Name: "herd", Sight: 1, Blocks: x.blocks, Kinds: kinds}); err != nil {
			t.Fatal(err)
		}
	})
}

func (x pasture) cluster(t *testing.T, members int, adjust func(o *node.PartOptions)) *testCluster {
	program := func() *sim.Program { return x.program(t) }
	return newTestClusterWith(t, 1, members, 1, program, &tape{}, func(_ int, o *node.PartOptions) {
		o.Checkpoints, o.Trace = true, false
		adjust(o)
	})
}

// heldTiles returns the mean number of tiles that a member holds.
func (c *testCluster) heldTiles() (n int) {
	for _, p := range c.parts {
		n += p.HeldTiles()
	}
	return n / len(c.parts)
}

func TestMembersHoldLessOfAFieldUnderASwarmAsTheyGetMore(t *testing.T) {
	for _, x := range []pasture{{blocks: swarm.Dividing, steps: 2}, {blocks: 36, steps: 2}} {
		want := mustRun(t, x.program(t), node.Options{})
		for members, most := range map[int]int{4: pastureTiles * 3 / 4, 16: pastureTiles / 3} {
			c := x.cluster(t, members, func(*node.PartOptions) {})
			if out := c.run(); out.Digest != want.Digest || c.heldTiles() > most {
				t.Errorf("%+v on %d members: digest %x and %d tiles each, want %x and at most %d",
					x, members, out.Digest, c.heldTiles(), want.Digest, most)
			}
		}
	}
}

// testCluster.run fails if a member misses a tile.
func TestBlocksThatDivideKeepTheirTilesUnderNewMapsAndAfterAResume(t *testing.T) {
	x := pasture{blocks: swarm.Dividing, steps: 8, calves: 9000}
	want := mustRun(t, x.program(t), node.Options{})
	if roots := 36; int(want.Entities) <= roots {
		t.Fatalf("no block has divided: there are %d entities", want.Entities)
	}
	c := &checkpointed{shelf: &memoryStore{}, got: &tape{}, odds: 1}
	c.testCluster = x.cluster(t, 3, func(*node.PartOptions) {})
	maps := 0
	c.after = c.cutEnded
	c.before = func() {
		c.remap()
		maps++
	}
	if out := c.run(); out.Digest != want.Digest || maps < 2 || len(c.shelf.taken) == 0 {
		t.Fatalf("digest %x, not %x, after %d maps and %d checkpoints", out.Digest, want.Digest, maps, len(c.shelf.taken))
	}
	for _, k := range c.shelf.taken {
		again := x.cluster(t, 8, func(o *node.PartOptions) { o.Restore = &node.RestoredFrom{At: k.at} })
		again.restore(c.shelf, k)
		if out := again.run(); out.Digest != want.Digest || again.heldTiles() > pastureTiles/2 {
			t.Errorf("resumed at %v: digest %x, not %x, with %d tiles each", k.at, out.Digest, want.Digest, again.heldTiles())
		}
	}
}

func TestAgentsThatReadFarCellsGetThemAfterARollback(t *testing.T) {
	x := pasture{blocks: swarm.Dividing, steps: 2, far: 380}
	want := mustRun(t, x.program(t), node.Options{})
	first := x.cluster(t, 4, func(*node.PartOptions) {})
	if first.tryRun(); first.hop == 0 {
		t.Fatalf("no member has missed a tile: %v", first.failure)
	}
	if out := x.cluster(t, 4, func(o *node.PartOptions) { o.Hop = first.hop }).run(); out.Digest != want.Digest {
		t.Errorf("digest %x, not %x", out.Digest, want.Digest)
	}
}

func TestAgentsGetTheCellsInTheDeclaredRangeWithoutARollback(t *testing.T) {
	x := pasture{blocks: 9, steps: 2, far: 130, declared: 130}
	want := mustRun(t, x.program(t), node.Options{})
	if out := x.cluster(t, 16, func(*node.PartOptions) {}).run(); out.Digest != want.Digest {
		t.Errorf("digest %x, not %x", out.Digest, want.Digest)
	}
}
