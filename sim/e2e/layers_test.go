package e2e

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// These tests compare grids, fields, totals and claims with brute force. They run in one region,
// so that handlers may share what they know; package node shows that other layouts agree with it.

type body struct{ Mood int8 }

func activations(t *testing.T, test func(t *testing.T, how sim.Activation)) {
	for _, how := range []sim.Activation{sim.OneAfterAnother, sim.AllAtOnce} {
		t.Run(string(how), func(t *testing.T) { test(t, how) })
	}
}

// activationsAndBatches is activations with sim.InBatches too.
func activationsAndBatches(t *testing.T, test func(t *testing.T, how sim.Activation)) {
	activations(t, test)
	t.Run(string(sim.InBatches), func(t *testing.T) { test(t, sim.InBatches) })
}

func trySteps(t testing.TB, seed uint64, steps int, setup func(b *sim.Builder), inputs ...sim.Input) (*sim.Final, error) {
	model := sim.Define(sim.Model{Name: "trial"}, func(b *sim.Builder, _ *struct{}) error { setup(b); return nil })
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, seed, sim.Time(sim.Second.Mul(int64(steps))))
	if err != nil {
		return nil, err
	}
	if inputs != nil {
		p.Journal = sim.NewJournal(slices.Clone(inputs))
	}
	rec, err := record.New(p, record.Options{})
	if err != nil {
		return nil, err
	}
	out, err := node.Run(t.Context(), p, node.Options{Sink: rec})
	if err != nil {
		return nil, err
	}
	return out.Final(rec), rec.Finish(out.End)
}

func runSteps(t testing.TB, seed uint64, steps int, setup func(b *sim.Builder)) *sim.Final {
	t.Helper()
	f, err := trySteps(t, seed, steps, setup)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// bodies declares steps of a second, and a kind with n entities in the first cell.
func bodies(b *sim.Builder, how sim.Activation, n int) sim.Kind[body] {
	b.SetSteps(sim.Second, how)
	k := sim.DefineKind[body](b, "body", "")
	for range n {
		sim.Add(k, sim.Vec{}, body{})
	}
	return k
}

func pick[T any](r *sim.Rand, list ...T) T { return list[r.IntN(int64(len(list)))] }

func someLattice(r *sim.Rand) sim.Lattice {
	return sim.Lattice{
		Width: pick(r, 1, 2, 7, 64, 67, 130), Height: pick(r, 1, 4, 66), Periodic: r.Bernoulli(0.5),
		Size: pick(r, 0, 0.1, 30), Origin: sim.Vec{X: pick(r, 0, -1e6), Y: 0.3},
	}
}

func TestPhasesRunInOrderAndEventsBetweenThem(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		var log []string
		runSteps(t, 1, 3, func(b *sim.Builder) {
			k := bodies(b, how, 1)
			first, _, second := sim.DefinePhase(b, "first"), sim.DefinePhase(b, "empty"), sim.DefinePhase(b, "second")
			ring := sim.DefineEvent[sim.None](b, "ring", sim.Statistics)
			note := func(c *sim.Context, what string) { log = append(log, fmt.Sprint(what, c.Step())) }
			sim.OnPhase(k, second, func(c *sim.Context, s *body) { note(c, "b") })
			sim.OnPhase(k, first, func(c *sim.Context, s *body) {
				if note(c, "a"); c.Step() == 0 {
					sim.Spawn(c, k, sim.Vec{}, body{}) // it misses this phase, but not the next
					ring.Schedule(c, 0, sim.None{})
				} else if c.Step() == 1 && c.Self() == 1 {
					c.Remove()
				}
			})
			sim.Handle(k, ring, func(c *sim.Context, _ *body, _ sim.None) { note(c, "e") })
			ring.Init(b, 1, sim.Time(sim.Second/2), sim.None{})
			ring.Init(b, 1, sim.Time(sim.Second), sim.None{})
		})
		if got, want := strings.Join(log, " "), "a0 e0 b0 b0 e0 e1 a1 a1 b1 a2 b2"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestOrderIsNewInEveryStepAndMixesKinds(t *testing.T) {
	const steps = 6000
	orders, order := map[string]float64{}, ""
	runSteps(t, 1, steps, func(b *sim.Builder) {
		k, other, phase := bodies(b, sim.OneAfterAnother, 2), sim.DefineKind[body](b, "other", ""), sim.DefinePhase(b, "turn")
		sim.Add(other, sim.Vec{}, body{})
		for _, k := range []sim.Kind[body]{k, other} {
			sim.OnPhase(k, phase, func(c *sim.Context, _ *body) {
				if order += fmt.Sprint(c.Self()); len(order) == 3 {
					orders[order]++
					order = ""
				}
			})
		}
	})
	for _, n := range orders {
		if len(orders) != 6 || math.Abs(n-steps/6) > 4*math.Sqrt(steps/6) {
			t.Fatalf("orders: %v", orders)
		}
	}
}

func TestEntitiesMayFollowOneAnotherAllAtOnce(t *testing.T) {
	var g *sim.Grid[sim.None]
	f := runSteps(t, 1, 3, func(b *sim.Builder) {
		g = sim.DefineGrid[sim.None](b, "ring", sim.Lattice{Width: 100, Height: 1, Periodic: true}, sim.OnePerCell)
		k := bodies(b, sim.AllAtOnce, 0)
		sim.Occupy(g, k, nil)
		for x := range 100 {
			sim.Add(k, g.Centre(sim.Cell{X: x}), body{})
		}
		sim.OnPhase(k, sim.DefinePhase(b, "move"), func(c *sim.Context, _ *body) { g.Move(c, sim.Cell{X: g.Cell(c).X + 1}) })
	})
	n := 0
	g.Each(f, func(o sim.Occupant[sim.None]) {
		if n++; o.Cell.X != int(o.ID+2)%100 {
			t.Errorf("entity %d is in %v", o.ID, o.Cell)
		}
	})
	if n != 100 {
		t.Errorf("%d entities", n)
	}
}

// In each step, five entities claim one cell, two of three units in a field, and an entity that
// would grant every claim. Entity 7 is removed at once, and is claimed too.
func TestClaimsHaveOneWinnerByLotAndAllGetAnAnswer(t *testing.T) {
	const steps, claimants = 1000, 5
	activations(t, func(t *testing.T, how sim.Activation) {
		answers, wins := map[string]int{}, map[string][]float64{}
		runSteps(t, 1, steps, func(b *sim.Builder) {
			l := sim.Lattice{Width: 2, Height: 1}
			g, food, hire := sim.DefineGrid[sim.None](b, "grid", l, sim.OnePerCell), sim.DefineField(b, "food", "", l), sim.DefineClaim(b, "hire")
			k, target, tenant := bodies(b, how, claimants), sim.DefineKind[body](b, "target", ""), sim.DefineKind[body](b, "tenant", "")
			there, gone := sim.Add(target, sim.Vec{}, body{}), sim.Add(target, sim.Vec{}, body{1})
			reset := sim.DefinePhase(b, "reset")
			sim.Occupy(g, tenant, nil)
			sim.OnPhase(tenant, reset, func(c *sim.Context, _ *body) { c.Remove() })
			sim.OnPhase(target, reset, func(c *sim.Context, s *body) {
				if food.Set(c, sim.Cell{}, 3); s.Mood == 1 {
					c.Remove()
				}
			})
			sim.OnClaim(target, hire, func(*sim.Context, *body) bool { return true })
			sim.OnPhase(k, sim.DefinePhase(b, "claim"), func(c *sim.Context, _ *body) {
				g.Claim(c, sim.Cell{X: 1})
				food.Take(c, sim.Cell{}, 2)
				hire.On(c, there)
				hire.On(c, gone)
			})
			for name, on := range map[string]sim.Claimable{"cell": g, "amount": food, "entity": hire} {
				wins[name] = make([]float64, claimants)
				sim.OnAnswer(k, on, func(c *sim.Context, _ *body, a sim.Answer) {
					if answers[fmt.Sprint(name, a.Cell, a.Amount, a.Target, a.Won)]++; !a.Won {
						return
					}
					if wins[name][c.Self()-1]++; name == "cell" {
						sim.Spawn(c, tenant, l.Centre(a.Cell), body{})
					}
				})
			}
		})
		want := map[string]int{
			"cell(1, 0) 0 0 true": steps, "cell(1, 0) 0 0 false": 4 * steps, "amount(0, 0) 2 0 true": steps, "amount(0, 0) 2 0 false": 4 * steps,
			"entity(0, 0) 0 6 true": steps, "entity(0, 0) 0 6 false": 4 * steps, "entity(0, 0) 0 7 false": 5 * steps,
		}
		if fmt.Sprint(answers) != fmt.Sprint(want) {
			t.Errorf("answers: %v", answers)
		}
		for name, list := range wins {
			if slices.Max(list)-slices.Min(list) > 6*math.Sqrt(steps/claimants) {
				t.Errorf("wins of the %s by claimant: %v", name, list)
			}
		}
	})
}

func TestStencilsEqualPlainLoops(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		for seed := range uint64(30) {
			r := new(sim.NewRand(seed, 1))
			l, radius := someLattice(r), pick(r, 0, 1, 3, sim.MaxStencilRadius)
			want := sim.Raster{Lattice: l, Values: make([]float64, l.Width*l.Height)}
			var field *sim.CellField
			f := runSteps(t, seed, 3, func(b *sim.Builder) {
				b.SetSteps(sim.Second, how)
				field = sim.DefineField(b, "heat", "", l)
				field.Fill(func(c sim.Cell) float64 {
					want.Values[c.Y*l.Width+c.X] = r.Float64()
					return want.At(c)
				})
				field.Stencil(sim.DefinePhase(b, "mix"), radius, func(_ *sim.Context, w *sim.Window) float64 {
					return w.At(-radius, radius) - w.At(radius, 0) + w.At(0, -radius) + float64(w.Cell.X-2*w.Cell.Y)
				})
				field.Diffuse(sim.DefinePhase(b, "diffuse"), 0.6)
			})
			for range 3 {
				want = afterStep(want, radius)
			}
			if got := field.Of(f); !slices.EqualFunc(got.Values, want.Values, func(a, b float64) bool { return math.Abs(a-b) < 1e-9 }) {
				t.Fatalf("%+v, radius %d: other values", l, radius)
			}
		}
	})
}

// afterStep is a step of TestStencilsEqualPlainLoops.
func afterStep(old sim.Raster, radius int) sim.Raster {
	at := func(x, y int) float64 {
		if !old.Contains(sim.Cell{X: x, Y: y}) {
			return 0
		}
		return old.At(sim.Cell{X: x, Y: y})
	}
	next := sim.Raster{Lattice: old.Lattice, Values: make([]float64, len(old.Values))}
	for i := range old.Values {
		x, y := i%old.Width, i/old.Width
		v := at(x-radius, y+radius) - at(x+radius, y) + at(x, y-radius) + float64(x-2*y)
		next.Values[i] += 0.4 * v
		for _, to := range []sim.Cell{{X: x - 1, Y: y}, {X: x + 1, Y: y}, {X: x, Y: y - 1}, {X: x, Y: y + 1}} {
			if to = old.CellAt(old.Centre(to)); !old.Contains(to) {
				to = sim.Cell{X: x, Y: y}
			}
			next.Values[to.Y*old.Width+to.X] += 0.15 * v
		}
	}
	return next
}

// An entity adds to a field at every tick around a stencil's phase, whose result must not overwrite
// any of that.
func TestStencilLosesNoWrite(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		var field *sim.CellField
		f := runSteps(t, 1, 2, func(b *sim.Builder) {
			b.SetLimits(sim.Limits{Lookahead: 5})
			field = sim.DefineField(b, "heat", "", sim.Lattice{Width: 3, Height: 3})
			k, drip, phase := bodies(b, how, 1), sim.DefineEvent[sim.None](b, "drip", sim.Planned), sim.DefinePhase(b, "diffuse")
			field.Diffuse(phase, 0.5)
			sim.Handle(k, drip, func(c *sim.Context, _ *body, _ sim.None) { field.Add(c, sim.Cell{}, 1) })
			sim.OnPhase(k, phase, func(c *sim.Context, _ *body) { field.Add(c, sim.Cell{}, 100) })
			for tick := range sim.Time(40) {
				drip.Init(b, 1, sim.Time(sim.Second)-20+tick, sim.None{})
			}
		})
		sum := 0.0
		for _, v := range field.Of(f).Values {
			sum += v
		}
		if sum != 240 || field.Of(f).At(sim.Cell{X: 1}) == 0 {
			t.Errorf("the field holds %v: %v", sum, field.Of(f).Values)
		}
	})
}

func TestFieldRegrowsAlikeWithEitherActivation(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		var seen []float64
		runSteps(t, 1, 8, func(b *sim.Builder) {
			grass := sim.DefineField(b, "grass", "", sim.Lattice{Width: 1, Height: 1, Size: 5})
			grass.Fill(func(sim.Cell) float64 { return 9 })
			grass.Regrow(2, 6)
			k := bodies(b, how, 1)
			sim.OnAnswer(k, grass, func(*sim.Context, *body, sim.Answer) {})
			sim.OnPhase(k, sim.DefinePhase(b, "graze"), func(c *sim.Context, _ *body) {
				if seen = append(seen, grass.AtPosition(c, sim.Vec{X: 4.9})); c.Step() < 4 {
					grass.Take(c, sim.Cell{}, 6)
				}
			})
		})
		if want := []float64{9, 5, 6, 2, 4, 6, 6, 6}; !slices.Equal(seen, want) {
			t.Errorf("the grass is %v, not %v", seen, want)
		}
	})
}

func TestTotalsAreExactAndHaveARowForEachStep(t *testing.T) {
	const steps = 7
	activations(t, func(t *testing.T, how sim.Activation) {
		var added [steps][]float64
		tally := func(lists ...[]float64) (want sim.Tally) {
			all, sum := slices.Concat(lists...), new(big.Float).SetPrec(2200)
			for _, v := range all {
				sum.Add(sum, big.NewFloat(v))
			}
			want = sim.Tally{Min: math.NaN(), Max: math.NaN()}
			if len(all) > 0 {
				want = sim.Tally{Count: int64(len(all)), Min: slices.Min(all), Max: slices.Max(all)}
				want.Sum, _ = sum.Float64()
			}
			return want
		}
		var whole *sim.Total
		f := runSteps(t, 1, steps, func(b *sim.Builder) {
			k, level := bodies(b, how, 50), sim.DefineGauge(b, "level", "1", "", 0)
			each := sim.DefineStepTotal(b, "each", "1", "")
			whole = sim.DefineTotal(b, "whole", "1", "")
			sim.OnPhase(k, sim.DefinePhase(b, "add"), func(c *sim.Context, _ *body) {
				if level.Add(c, 1); c.Step() == 2 || c.Step() == 3 || c.Step() == 5 {
					return
				}
				v := pick(c.Rand(), 1, 1, 1e17, -1e17, c.Rand().Normal(0, 1))
				added[c.Step()] = append(added[c.Step()], v)
				each.Add(c, v)
				whole.Add(c, v)
			})
			sim.OnPhase(k, sim.DefinePhase(b, "read"), func(c *sim.Context, _ *body) {
				n := c.Step()
				got := [...]sim.Tally{each.Read(c), each.Previous(c), whole.Read(c)}
				if want := [...]sim.Tally{tally(added[n]), tally(added[max(n-1, 0):n]...), tally(added[:n+1]...)}; fmt.Sprint(got) != fmt.Sprint(want) {
					t.Errorf("step %d: got %v, want %v", n, got, want)
				}
				// A state may keep the mean, so its bits must be those of every processor.
				if mean := got[0].Mean(); (math.Float64bits(mean) == math.Float64bits(math.NaN())) != (len(added[n]) == 0) {
					t.Errorf("step %d: %d numbers have the mean %v", n, len(added[n]), mean)
				}
			})
		})
		levels, rows := f.Measured.Stats(0).Bins, f.Measured.Stats(1).Bins
		for n := range steps {
			if len(rows) != steps || rows[n] != tally(added[n]).Sum || levels[n] != float64(50*(n+1)) || whole.Of(f) != tally(added[:]...) {
				t.Fatalf("rows %v, levels %v, at the end %v", rows, levels, whole.Of(f))
			}
		}
	})
}

func TestRowsOfTheTimeline(t *testing.T) {
	for _, c := range []struct{ every, end, rows, span int64 }{
		{10, 0, 1, 10}, {10, 100, 10, 100}, {10, 101, 11, 110}, {1, 100_000, 100_000, 100_000}, {1, 100_001, 50_001, 100_002},
	} {
		if rows, span := (&sim.Steps{Every: sim.Duration(c.every)}).Rows(sim.Time(c.end)); int64(rows) != c.rows || int64(span) != c.span {
			t.Errorf("%+v: %d rows over %d", c, rows, span)
		}
	}
}

func TestOffsetGoesTheShortWay(t *testing.T) {
	for _, c := range []struct {
		space    sim.Space
		from, to sim.Vec
		want     sim.Vec
	}{
		{sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 10}}}, sim.Vec{X: 1}, sim.Vec{X: 99, Y: 3}, sim.Vec{X: 98, Y: 3}},
		{sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true}, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 10}}}, sim.Vec{X: 1}, sim.Vec{X: 399, Y: 9}, sim.Vec{X: -2, Y: 9}},
		{sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}}, sim.Vec{X: 179, Y: -80}, sim.Vec{X: -178, Y: 80, Z: 5}, sim.Vec{X: 3, Y: 160, Z: 5}},
	} {
		var got sim.Vec
		runSteps(t, 1, 1, func(b *sim.Builder) {
			b.SetSpace(c.space)
			sim.OnStart(bodies(b, sim.AllAtOnce, 1), func(ctx *sim.Context, _ *body) { got = ctx.Offset(c.from, c.to) })
		})
		if got != c.want {
			t.Errorf("from %v to %v: %v, not %v", c.from, c.to, got, c.want)
		}
	}
}

// trap is a small model for TestBadUseNamesThePlace: two bodies in the first two cells of a grid.
type trap struct {
	b     *sim.Builder
	k     sim.Kind[body]
	grid  *sim.Grid[sim.None]
	field *sim.CellField
	phase sim.Phase
}

func (x trap) do(h func(c *sim.Context)) {
	sim.OnPhase(x.k, x.phase, func(c *sim.Context, _ *body) { h(c) })
}

func TestBadUseNamesThePlace(t *testing.T) {
	l := sim.Lattice{Width: 4, Height: 3}
	activations(t, func(t *testing.T, how sim.Activation) {
		for want, setup := range map[string]func(x trap){
			"cell (2, 2) of grid town is taken by entity": func(x trap) { x.do(func(c *sim.Context) { x.grid.Move(c, sim.Cell{X: 2, Y: 2}) }) },
			"cell (1, 0) of grid town is taken by entity 2": func(x trap) {
				x.do(func(c *sim.Context) {
					if c.Self() == 1 {
						sim.Spawn(c, x.k, sim.Vec{X: 1}, body{})
					}
				})
			},
			"cell (4, 0) is outside grid town, which has the cells (0, 0) to (3, 2)": func(x trap) { x.do(func(c *sim.Context) { x.grid.Move(c, sim.Cell{X: 4}) }) },
			"cell (0, -1) is outside field heat":                                     func(x trap) { x.do(func(c *sim.Context) { x.field.AtPosition(c, sim.Vec{Y: -0.1}) }) },
			"has no cell":                                                            func(x trap) { x.do(func(c *sim.Context) { x.field.AtPosition(c, sim.Vec{Y: math.NaN()}) }) },
			"the amount must be 0 or more":                                           func(x trap) { x.do(func(c *sim.Context) { x.field.Take(c, sim.Cell{}, -1) }) },
			"kind body has made a claim on heat, but has no handler for the answer":  func(x trap) { x.do(func(c *sim.Context) { x.field.Take(c, sim.Cell{}, 1) }) },
			"Fill may only be called in setup":                                       func(x trap) { x.do(func(*sim.Context) { x.field.Fill(nil) }) },
			"the radius -1":                                                          func(x trap) { x.do(func(c *sim.Context) { x.grid.Count(c, sim.Moore(-1), sim.AnyKind, sim.None{}) }) },
			"on a grid cannot publish":                                               func(x trap) { x.do(func(c *sim.Context) { c.Publish(sim.At(sim.Vec{})) }) },
			"a phase, a claim or an answer cannot be repeated":                       func(x trap) { x.do(func(c *sim.Context) { c.Again(1) }) },
			"NaN was written to cell (1, 2) of field heat":                           func(x trap) { x.do(func(c *sim.Context) { x.field.Add(c, sim.Cell{X: 1, Y: 2}, math.NaN()) }) },
			"field heat has two stencils in phase act":                               func(x trap) { x.field.Diffuse(x.phase, 1); x.field.Diffuse(x.phase, 1) },
			"kind body is the target of claim hire, but cannot decide": func(x trap) {
				hire := sim.DefineClaim(x.b, "hire")
				x.do(func(c *sim.Context) { hire.On(c, 1) })
			},
			"a stencil cannot remove its tile": func(x trap) {
				x.field.Stencil(x.phase, 0, func(c *sim.Context, _ *sim.Window) float64 { c.Remove(); return 0 })
			},
			"a stencil cannot publish": func(x trap) {
				x.field.Stencil(x.phase, 0, func(c *sim.Context, _ *sim.Window) float64 { c.Publish(sim.At(sim.Vec{})); return 0 })
			},
			"needs 4194304 tiles of 64 x 64: at most 131072": func(x trap) { sim.DefineField(x.b, "thin", "", sim.Lattice{Width: sim.MaxCells, Height: 1}) },
			"SetAbsent cannot tell {} from other values":     func(x trap) { x.grid.SetAbsent(sim.None{}) },
			"at most 64 kinds": func(x trap) {
				for i := range 64 {
					sim.Occupy(x.grid, sim.DefineKind[body](x.b, fmt.Sprint(i), ""), func(*body) sim.None { return sim.None{} })
				}
			},
			"Window.At(2, 0) reaches beyond the radius": func(x trap) {
				x.field.Stencil(x.phase, 1, func(_ *sim.Context, w *sim.Window) float64 { return w.At(2, 0) })
			},
			"kind heat is not on grid town": func(x trap) {
				x.field.Stencil(x.phase, 1, func(c *sim.Context, _ *sim.Window) float64 { return float64(x.grid.Cell(c).X) })
			},
			"+Inf was added to total sum": func(x trap) {
				sum := sim.DefineTotal(x.b, "sum", "1", "")
				x.do(func(c *sim.Context) { sum.Add(c, math.Inf(1)) })
			},
			"entities 2 and 3 are both added in cell (1, 0) of grid town":     func(x trap) { sim.Add(x.k, sim.Vec{X: 1.9}, body{}) },
			"entity 3 of kind body at {9 0 0}: cell (9, 0) is outside grid":   func(x trap) { sim.Add(x.k, sim.Vec{X: 9}, body{}) },
			"a model has at most one grid":                                    func(x trap) { sim.DefineGrid[sim.None](x.b, "other", l, sim.OnePerCell) },
			"at most 16 bytes":                                                func(x trap) { sim.DefineGrid[[17]byte](x.b, "other", l, sim.OnePerCell) },
			"a lattice of 0 x 3 cells":                                        func(x trap) { sim.DefineField(x.b, "none", "", sim.Lattice{Height: 3}) },
			"a lattice of 100000 x 100000 cells":                              func(x trap) { sim.DefineField(x.b, "vast", "", sim.Lattice{Width: 1e5, Height: 1e5}) },
			"cannot declare Limits.Speed":                                     func(x trap) { x.b.SetLimits(sim.Limits{Speed: 1}) },
			"declare a lookahead of at most 249.999999ms":                     func(x trap) { x.b.SetLimits(sim.Limits{Lookahead: sim.Second}) },
			"the stencil of field heat has the radius 33":                     func(x trap) { x.field.Stencil(x.phase, 33, nil) },
			"field heat diffuses a fraction of 1.5":                           func(x trap) { x.field.Diffuse(x.phase, 1.5) },
			"kind body takes part in a phase that DefinePhase did not return": func(x trap) { sim.OnPhase(x.k, sim.Phase{}, nil) },
		} {
			_, err := trySteps(t, 1, 2, func(b *sim.Builder) {
				x := trap{b: b, grid: sim.DefineGrid[sim.None](b, "town", l, sim.OnePerCell), field: sim.DefineField(b, "heat", "", l)}
				x.k, x.phase = bodies(b, how, 1), sim.DefinePhase(b, "act")
				sim.Add(x.k, sim.Vec{X: 1}, body{})
				sim.Occupy(x.grid, x.k, nil)
				setup(x)
			})
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})
}

// BenchmarkStencil compares a stencil over 4,096 x 4,096 cells with plain loops over two arrays.
//
// On one core, Diffuse reaches 0.7 to 1.1 of the loops' speed, and the same five-point stencil as a
// function of each cell 0.43 to 0.5.
func BenchmarkStencil(b *testing.B) {
	side, steps := 4096, 10
	if testing.Short() {
		side = 256
	}
	for name, declare := range map[string]func(*sim.CellField, sim.Phase){
		"diffuse": func(f *sim.CellField, p sim.Phase) { f.Diffuse(p, 0.5) },
		"function": func(f *sim.CellField, p sim.Phase) {
			f.Stencil(p, 1, func(_ *sim.Context, w *sim.Window) float64 {
				return 0.5*w.At(0, 0) + 0.125*(w.At(-1, 0)+w.At(1, 0)+w.At(0, -1)+w.At(0, 1))
			})
		},
	} {
		b.Run(name, func(b *testing.B) { benchmarkStencil(b, side, steps, declare) })
	}
}

func benchmarkStencil(b *testing.B, side, steps int, declare func(*sim.CellField, sim.Phase)) {
	start := func(c sim.Cell) float64 { return float64((c.X*c.X + 7*c.Y) % 101) }
	model := sim.Define(sim.Model{Name: "stencil"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		f := sim.DefineField(b, "heat", "", sim.Lattice{Width: side, Height: side})
		f.Fill(start)
		declare(f, sim.DefinePhase(b, "spread"))
		return nil
	})
	var engine, loops time.Duration
	for b.Loop() {
		p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(sim.Second.Mul(int64(steps))))
		if err != nil {
			b.Fatal(err)
		}
		out, err := node.Run(b.Context(), p, node.Options{})
		if err != nil {
			b.Fatal(err)
		}
		from, to := make([]float64, side*side), make([]float64, side*side)
		for i := range from {
			from[i], to[i] = start(sim.Cell{X: i % side, Y: i / side}), 1
		}
		began := time.Now()
		for range steps {
			for y := 1; y < side-1; y++ {
				below, row, above, next := from[(y-1)*side:][:side], from[y*side:][:side], from[(y+1)*side:][:side], to[y*side:][:side]
				for x := 1; x < side-1; x++ {
					next[x] = 0.5*row[x] + 0.125*(row[x-1]+row[x+1]+below[x]+above[x])
				}
			}
			from, to = to, from
		}
		engine, loops = engine+out.Elapsed, loops+time.Since(began)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(engine)/float64(b.N*steps*side*side), "ns/cell")
	b.ReportMetric(float64(loops)/float64(engine), "of-loops")
}

func TestScatteredEntitiesMoveOnlyIntoEmptyCells(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		var g *sim.Grid[int8]
		before, wanted := map[sim.EntityID]sim.Cell{}, map[sim.EntityID]sim.Cell{}
		f := runSteps(t, 1, 1, func(b *sim.Builder) {
			g = sim.DefineGrid[int8](b, "town", sim.Lattice{Width: 70, Height: 4}, sim.OnePerCell)
			k := bodies(b, how, 0)
			sim.Occupy(g, k, func(s *body) int8 { return s.Mood })
			for range 2 {
				sim.Scatter(g, k, b.Stream("homes"), 100, func(i int) body { return body{int8(i)} })
			}
			sim.OnPhase(k, sim.DefinePhase(b, "move"), func(c *sim.Context, _ *body) {
				cell := g.Random(c.Rand())
				if before[c.Self()] = g.Cell(c); g.Empty(c, cell) {
					wanted[c.Self()] = cell
				}
				g.MoveIfEmpty(c, cell)
			})
		})
		moved, taken := 0, map[sim.Cell]bool{}
		g.Each(f, func(o sim.Occupant[int8]) {
			to, wants := wanted[o.ID]
			if taken[o.Cell] = true; wants && o.Cell == to {
				moved++
			} else if o.Cell != before[o.ID] || wants && how == sim.OneAfterAnother {
				t.Errorf("entity %d has gone from %v to %v; it wanted %v (%t)", o.ID, before[o.ID], o.Cell, to, wants)
			}
			if o.Value != int8((o.ID-1)%100) {
				t.Errorf("entity %d shows %d", o.ID, o.Value)
			}
		})
		for id, cell := range wanted {
			if !taken[cell] {
				t.Errorf("nobody has won cell %v, which entity %d claimed", cell, id)
			}
		}
		if len(taken) != 200 || moved == 0 {
			t.Errorf("%d cells are taken, and %d entities have moved", len(taken), moved)
		}
	})
}
