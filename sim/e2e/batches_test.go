package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// Each entity counts itself, and spawns a child in its first turn.
func TestBatchesGiveOneTurnToEachEntityButNoneToANewborn(t *testing.T) {
	const first, steps = 400, 3
	type turn struct {
		id   sim.EntityID
		step int64
	}
	turns, sizes, seen := map[turn]int{}, map[sim.Time]float64{}, map[sim.Time]float64{}
	born := map[sim.EntityID]int64{}
	runSteps(t, 1, steps, func(b *sim.Builder) {
		k, acted := bodies(b, sim.InBatches, first), sim.DefineStepTotal(b, "acted", "1", "")
		sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, s *body) {
			turns[turn{c.Self(), c.Step()}]++
			if step, isChild := born[c.Self()]; isChild && step == c.Step() {
				t.Errorf("entity %d acts in the step of its birth", c.Self())
			}
			if c.Step() == steps-1 {
				sizes[c.Now()]++
				seen[c.Now()] = acted.Read(c).Sum
			}
			acted.Add(c, 1)
			born[sim.Spawn(c, k, sim.Vec{}, body{})] = c.Step()
		})
	})
	for turn, n := range turns {
		if n != 1 {
			t.Errorf("%+v came %d times", turn, n)
		}
	}
	if len(turns) != first*(1+2+4) {
		t.Errorf("%d turns", len(turns))
	}
	mustBeEven(t, sizes, 16)
	for at, got := range seen {
		want := 0.0
		for earlier, size := range sizes {
			if earlier < at {
				want += size
			}
		}
		if got != want {
			t.Errorf("the batch at %v sees %g turns, want %g", at, got, want)
		}
	}
}

func TestBatchOfAnEntityIsNewInEveryPhase(t *testing.T) {
	pairs := map[[2]sim.Time]float64{}
	var last sim.Time
	runSteps(t, 1, 12_000, func(b *sim.Builder) {
		k := bodies(b, sim.InBatches, 1)
		sim.OnPhase(k, sim.DefinePhase(b, "first"), func(c *sim.Context, _ *body) { last = c.Now() % sim.Time(sim.Second) })
		sim.OnPhase(k, sim.DefinePhase(b, "second"), func(c *sim.Context, _ *body) {
			pairs[[2]sim.Time{last, c.Now() % sim.Time(sim.Second)}]++
		})
	})
	mustBeEven(t, pairs, 16*16)
}

func TestStencilActsOnceInAPhaseWithBatches(t *testing.T) {
	var field *sim.CellField
	f := runSteps(t, 1, 3, func(b *sim.Builder) {
		field = sim.DefineField(b, "heat", "", sim.Lattice{Width: 1, Height: 1})
		phase := sim.DefinePhase(b, "act")
		field.Stencil(phase, 0, func(_ *sim.Context, w *sim.Window) float64 { return w.At(0, 0) + 1000 })
		sim.OnPhase(bodies(b, sim.InBatches, 100), phase, func(c *sim.Context, _ *body) { field.Add(c, sim.Cell{}, 1) })
	})
	if got := field.Of(f).Values[0]; got != 3300 {
		t.Errorf("the cell has %g", got)
	}
}

func TestStepMustHaveRoomForItsBatches(t *testing.T) {
	_, err := trySteps(t, 1, 1, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: 100 * sim.Millisecond})
		sim.OnPhase(bodies(b, sim.InBatches, 1), sim.DefinePhase(b, "act"), func(*sim.Context, *body) {})
	})
	if want := "each takes 64 lookaheads"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// Entities 2 and 3 claim entity 1, in steps of their own.
func TestClaimWithoutAHandlerForItsAnswerIsStillDecided(t *testing.T) {
	activationsAndBatches(t, func(t *testing.T, how sim.Activation) {
		var granted []sim.EntityID
		runSteps(t, 1, 2, func(b *sim.Builder) {
			k, arrest := bodies(b, how, 3), sim.DefineClaim(b, "arrest")
			sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, _ *body) {
				if int64(c.Self()) == c.Step()+2 {
					arrest.On(c, 1)
					arrest.On(c, 1) // loses
				}
			})
			sim.OnClaim(k, arrest, func(c *sim.Context, _ *body) bool {
				granted = append(granted, c.Source())
				return true
			})
		})
		if fmt.Sprint(granted) != "[2 3]" {
			t.Errorf("granted to %v", granted)
		}
	})
}

// With OneAfterAnother, such a handler would see its new cell.
func TestHandlerInABatchCannotLookAroundBeforeItsMove(t *testing.T) {
	for name, look := range map[string]func(*sim.Context, *sim.Grid[int8]){
		"nothing":    nil,
		"Cell":       func(c *sim.Context, g *sim.Grid[int8]) { g.Cell(c) },
		"Count":      func(c *sim.Context, g *sim.Grid[int8]) { g.Count(c, sim.Moore(1), sim.AnyKind, 1) },
		"Neighbours": func(c *sim.Context, g *sim.Grid[int8]) { g.Neighbours(c, sim.Moore(1), sim.AnyKind) },
	} {
		_, err := trySteps(t, 1, 3, func(b *sim.Builder) {
			g, k := street(b, sim.InBatches, sim.OnePerCell, 0, 5)
			sim.OnPhase(k, sim.DefinePhase(b, "walk"), func(c *sim.Context, s *body) {
				g.MoveIfEmpty(c, sim.Cell{X: g.Cell(c).X + 1})
				s.Mood++
				if look != nil {
					look(c, g)
				}
			})
		})
		if isRefused := err != nil && strings.Contains(err.Error(), "would thus act on its old cell"); isRefused != (look != nil) {
			t.Errorf("%s after the move: %v", name, err)
		}
	}
}
