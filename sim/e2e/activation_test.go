package e2e

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// These tests cover what must be the same with both kinds of activation, though the engine does it
// in different ways.

// street declares a grid of 10 x 1 cells, with bodies in the given ones.
func street(b *sim.Builder, how sim.Activation, capacity sim.Capacity, cells ...int) (*sim.Grid[int8], sim.Kind[body]) {
	g := sim.DefineGrid[int8](b, "street", sim.Lattice{Width: 10, Height: 1}, capacity)
	k := bodies(b, how, 0)
	sim.Occupy(g, k, func(s *body) int8 { return s.Mood })
	for _, x := range cells {
		sim.Add(k, g.Centre(sim.Cell{X: x}), body{1})
	}
	return g, k
}

func TestCountLeavesOutTheEntityAfterAMove(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		for _, capacity := range []sim.Capacity{sim.OnePerCell, sim.ManyPerCell} {
			runSteps(t, 1, 2, func(b *sim.Builder) {
				g, k := street(b, how, capacity, 3, 6)
				sim.OnPhase(k, sim.DefinePhase(b, "walk"), func(c *sim.Context, _ *body) {
					if c.Self() == 1 {
						g.Move(c, sim.Cell{X: g.Cell(c).X + 1})
						if n := g.Count(c, sim.Moore(2), sim.AnyKind, 1); n != 1 {
							t.Errorf("capacity %d, step %d: %d neighbours", capacity, c.Step(), n)
						}
					}
				})
			})
		}
	})
}

func TestChildMayTakeTheCellThatItsParentLeaves(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		for then, want := range map[string]int{"remove": 1, "move": 4, "stay": 0} {
			var grid *sim.Grid[int8]
			f, err := trySteps(t, 1, 3, func(b *sim.Builder) {
				g, k := street(b, how, sim.OnePerCell, 0)
				grid = g
				sim.OnPhase(k, sim.DefinePhase(b, "breed"), func(c *sim.Context, s *body) {
					if s.Mood == 0 {
						return
					}
					child := body{}
					if then == "remove" {
						child.Mood = 1
					}
					switch sim.Spawn(c, k, c.Position(), child); then {
					case "remove":
						c.Remove()
					case "move":
						g.Move(c, sim.Cell{X: g.Cell(c).X + 1})
					}
				})
			})
			if want == 0 {
				if err == nil || !strings.Contains(err.Error(), "cell (0, 0) of grid street is taken by entity") {
					t.Errorf("the parent stays: %v", err)
				}
				continue
			}
			if err != nil {
				t.Fatal(then, err)
			}
			cells := map[sim.Cell]bool{}
			grid.Each(f, func(o sim.Occupant[int8]) { cells[o.Cell] = true })
			if len(cells) != want {
				t.Errorf("%s: %v are taken, want %d cells", then, cells, want)
			}
		}
	})
}

func TestFieldRegrowsByWholeSteps(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		runSteps(t, 1, 4, func(b *sim.Builder) {
			sugar := sim.DefineField(b, "sugar", "", sim.Lattice{Width: 2, Height: 1})
			sugar.Regrow(1, 4)
			k := bodies(b, how, 1)
			sim.OnPhase(k, sim.DefinePhase(b, "look"), func(c *sim.Context, _ *body) {
				if eaten, grown := sugar.At(c, sim.Cell{}), sugar.At(c, sim.Cell{X: 1}); eaten != float64(min(c.Step(), 1)) || grown != float64(c.Step()) {
					t.Errorf("step %d: %v and %v", c.Step(), eaten, grown)
				}
			})
			sim.OnPhase(k, sim.DefinePhase(b, "eat"), func(c *sim.Context, _ *body) { sugar.Set(c, sim.Cell{}, 0) })
		})
	})
}

func TestClaimsOfATurnMustFitIntoItsPhase(t *testing.T) {
	for tries, want := range map[int8]string{4: "", 5: "would take 5 lookaheads, but a phase has 4"} {
		_, err := trySteps(t, 1, 2, func(b *sim.Builder) {
			g, k := street(b, sim.AllAtOnce, sim.OnePerCell, 0, 1)
			try := func(c *sim.Context, s *body) {
				if s.Mood++; s.Mood <= tries {
					g.Claim(c, sim.Cell{})
				}
			}
			sim.OnPhase(k, sim.DefinePhase(b, "try"), func(c *sim.Context, s *body) { s.Mood = 0; try(c, s) })
			sim.OnAnswer(k, g, func(c *sim.Context, s *body, _ sim.Answer) { try(c, s) })
		})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%d tries: %v", tries, err)
		}
	}
}

func TestSetupCallsInAHandlerAreRefused(t *testing.T) {
	for want, call := range map[string]func(*sim.Builder, sim.Kind[body]){
		"Add may only be called in setup: in a handler, call Spawn": func(_ *sim.Builder, k sim.Kind[body]) { sim.Add(k, sim.Vec{}, body{}) },
		"SetRange may only be called in setup":                      func(_ *sim.Builder, k sim.Kind[body]) { k.SetRange(1) },
		"DefinePhase may only be called in setup":                   func(b *sim.Builder, _ sim.Kind[body]) { sim.DefinePhase(b, "late") },
	} {
		_, err := trySteps(t, 1, 1, func(b *sim.Builder) {
			k := bodies(b, sim.AllAtOnce, 1)
			sim.OnStart(k, func(*sim.Context, *body) { call(b, k) })
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

func TestTurnCanCancelWhatItHasScheduledWithoutDelay(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		runSteps(t, 1, 3, func(b *sim.Builder) {
			k, e := bodies(b, how, 3), sim.DefineEvent[sim.None](b, "never", sim.Planned)
			sim.Handle(k, e, func(c *sim.Context, _ *body, _ sim.None) { t.Errorf("the event runs at %v", c.Now()) })
			sim.OnPhase(k, sim.DefinePhase(b, "waver"), func(c *sim.Context, _ *body) { c.Cancel(e.Schedule(c, 0, sim.None{})) })
		})
	})
}
