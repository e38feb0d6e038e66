package e2e

import (
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func runLayout(t testing.TB, steps int, o node.Options, setup func(b *sim.Builder)) *node.Outcome {
	t.Helper()
	model := sim.Define(sim.Model{Name: "trial"}, func(b *sim.Builder, _ *struct{}) error { setup(b); return nil })
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(sim.Second.Mul(int64(steps))))
	if err != nil {
		t.Fatal(err)
	}
	out, err := node.Run(t.Context(), p, o)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// diffusion is a field with cells of 1 m that only diffuses. It is flat if Depth is 0.
type diffusion struct {
	sim.Lattice3
	share, decay float64
	// edge is the value for SetEdge, unless it is 0.
	edge  float64
	steps int
}

// lengths returns the field's length along each of its axes.
func (d diffusion) lengths() []float64 {
	return []float64{float64(d.Width), float64(d.Height), float64(d.Depth)}[:2+min(d.Depth, 1)]
}

// worstError starts the field from exact(0, position), and compares it with exact at the end.
func (d diffusion) worstError(t *testing.T, exact func(steps float64, at []float64) float64) (worst float64) {
	at := func(steps, x, y, z int) float64 {
		centre := []float64{float64(x) + 0.5, float64(y) + 0.5, float64(z) + 0.5}
		return exact(float64(steps), centre[:len(d.lengths())])
	}
	var f *sim.CellField
	end := runLayout(t, d.steps, node.Options{Regions: 2}, func(b *sim.Builder) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		if d.Depth == 0 {
			f = sim.DefineField(b, "dye", "", sim.Lattice{Width: d.Width, Height: d.Height, Periodic: d.Periodic})
			f.Fill(func(c sim.Cell) float64 { return at(0, c.X, c.Y, 0) })
		} else {
			f = sim.DefineField3(b, "dye", "", d.Lattice3)
			f.Fill3(func(c sim.Cell3) float64 { return at(0, c.X, c.Y, c.Z) })
		}
		if f.DiffuseAndDecay(sim.DefinePhase(b, "spread"), d.share, d.decay); d.edge != 0 {
			f.SetEdge(d.edge)
		}
	}).Final(nil)
	var values []float64
	if d.Depth == 0 {
		values = f.Of(end).Values
	} else {
		values = f.Of3(end).Values
	}
	for i, v := range values {
		worst = max(worst, math.Abs(v-at(d.steps, i%d.Width, i/d.Width%d.Height, i/d.Width/d.Height)))
	}
	return worst
}

// The heat kernel solves du/dt = D Δu - k u, where D = share / (2 × dimensions) and
// k = -ln(1 - decay). The lattice's error falls with the square of the cloud's width in cells.
func TestADiffusingCloudAgreesWithTheHeatKernel(t *testing.T) {
	for _, box := range []sim.Lattice3{{Width: 130, Height: 70}, {Width: 50, Height: 49, Depth: 48}} {
		d := diffusion{Lattice3: box, share: 0.5, decay: 0.01, steps: 60}
		const firstVariance = 16
		dims := float64(len(d.lengths()))
		kernel := func(steps float64, at []float64) float64 {
			variance := firstVariance + d.share/dims*steps
			v := math.Pow(firstVariance/variance, dims/2) * math.Pow(1-d.decay, steps)
			for axis, length := range d.lengths() {
				v *= math.Exp(-math.Pow(at[axis]-length/2, 2) / (2 * variance))
			}
			return v
		}
		peak := math.Pow(firstVariance/(firstVariance+d.share/dims*60), dims/2) * math.Pow(1-d.decay, 60)
		if worst := d.worstError(t, kernel); worst > 0.003*peak {
			t.Errorf("%g dimensions: the error is %.2g of the peak", dims, worst/peak)
		}
	}
}

// A wave that fits the edges keeps its shape, and shrinks by the same factor in each step.
func TestDiffusingWavesAgreeWithTheirClosedFormAtEveryKindOfEdge(t *testing.T) {
	for _, box := range []sim.Lattice3{{Width: 130, Height: 67}, {Width: 35, Height: 18, Depth: 33}} {
		for _, edges := range []string{"closed", "periodic", "fixed"} {
			d := diffusion{Lattice3: box, share: 0.8, decay: 0.02, steps: 10}
			number := func(length float64) float64 { return 3 * math.Pi / length }
			shape := func(k, x float64) float64 { return math.Cos(k * x) }
			switch edges {
			case "periodic":
				d.Periodic = true
				number = func(length float64) float64 { return 4 * math.Pi / length }
				shape = func(k, x float64) float64 { return math.Sin(k*x + 1) }
			case "fixed": // the nodes are at the centres of the cells beyond the edges
				d.edge, d.decay = 7, 0
				number = func(length float64) float64 { return 3 * math.Pi / (length + 1) }
				shape = func(k, x float64) float64 { return math.Sin(k * (x + 0.5)) }
			}
			worst := d.worstError(t, func(steps float64, at []float64) float64 {
				wave, factor := 1.0, 1-d.share
				for axis, length := range d.lengths() {
					wave *= shape(number(length), at[axis])
					factor += d.share / float64(len(at)) * math.Cos(number(length))
				}
				return d.edge + wave*math.Pow(factor*(1-d.decay), steps)
			})
			if worst > 1e-12 {
				t.Errorf("%+v with %s edges: an error of %g", box, edges, worst)
			}
		}
	}
}

func TestStencilsInThreeDimensionsEqualPlainLoops(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		for seed := range uint64(12) {
			r := new(sim.NewRand(seed, 1))
			side := func() int { return pick(r, 1, 5, 17, 33) }
			l := sim.Lattice3{Width: side(), Height: side(), Depth: side(), Periodic: r.Bernoulli(0.5)}
			radius, old := pick(r, 0, 1, 3, 8), sim.Raster3{Lattice3: l}
			next := func(c sim.Cell3, at func(dx, dy, dz int) float64) float64 {
				return at(-radius, radius, 0) - at(radius, 0, -radius) + at(0, -radius, radius) + float64(c.X-2*c.Y+5*c.Z)
			}
			var cells []sim.Cell3
			var f *sim.CellField
			end := runSteps(t, seed, 1, func(b *sim.Builder) {
				b.SetSteps(sim.Second, how)
				f = sim.DefineField3(b, "heat", "", l)
				f.Fill3(func(c sim.Cell3) float64 {
					cells, old.Values = append(cells, c), append(old.Values, r.Float64())
					return old.At(c)
				})
				f.Stencil3(sim.DefinePhase(b, "mix"), radius, func(_ *sim.Context, w *sim.Window3) float64 {
					return next(w.Cell, w.At)
				})
			})
			got := f.Of3(end)
			for _, c := range cells {
				want := next(c, func(dx, dy, dz int) float64 {
					if other := (sim.Cell3{X: c.X + dx, Y: c.Y + dy, Z: c.Z + dz}); l.Contains(other) {
						return old.At(other)
					}
					return 0
				})
				if got.At(c) != want {
					t.Fatalf("%+v, radius %d: cell %v holds %g, want %g", l, radius, c, got.At(c), want)
				}
			}
		}
	})
}

func TestCellsInThreeDimensionsAreReadWrittenAndClaimed(t *testing.T) {
	l := sim.Lattice3{Width: 20, Height: 18, Depth: 35, Size: 0.5, Origin: sim.Vec{X: -3, Y: 1, Z: 7}}
	cell, corner := sim.Cell3{X: 17, Y: 16, Z: 32}, sim.Cell3{X: 19}
	ramp := func(c sim.Cell3) float64 { return float64(c.X + 2*c.Y + 3*c.Z) }
	activations(t, func(t *testing.T, how sim.Activation) {
		var f *sim.CellField
		var answers []sim.Answer
		end := runSteps(t, 1, 1, func(b *sim.Builder) {
			f = sim.DefineField3(b, "oxygen", "", l)
			f.Fill3(ramp)
			walled := sim.DefineField3(b, "walled", "", l)
			walled.SetEdge(3)
			k := bodies(b, how, 2)
			sim.OnPhase(k, sim.DefinePhase(b, "read"), func(c *sim.Context, _ *body) {
				at := l.Centre(cell)
				if at != (sim.Vec{X: 5.75, Y: 9.25, Z: 23.25}) || l.CellAt(at) != cell || !f.Covers(at) || f.Covers(sim.Vec{Y: 2}) {
					t.Errorf("cell %v has its centre at %v, which is in %v", cell, at, l.CellAt(at))
				}
				got := fmt.Sprint(f.At3(c, cell), f.AtPosition(c, at), f.Gradient(c, at), f.Gradient(c, l.Centre(corner)),
					walled.Gradient(c, l.Centre(corner)))
				if want := "145 145 {2 4 6} {2 4 6} {3 -3 -3}"; got != want {
					t.Errorf("read %s, want %s", got, want)
				}
			})
			sim.OnPhase(k, sim.DefinePhase(b, "write"), func(c *sim.Context, _ *body) {
				f.Take3(c, cell, 100)
				f.Add3(c, corner, 1)
				f.Set3(c, sim.Cell3{Z: 34}, 5)
			})
			sim.OnAnswer(k, f, func(_ *sim.Context, _ *body, a sim.Answer) { answers = append(answers, a) })
		})
		lost := sim.Answer{Cell: sim.Cell{X: 17, Y: 16}, Z: 32, Amount: 100}
		won := lost
		won.Won = true
		if len(answers) != 2 || !slices.Contains(answers, won) || !slices.Contains(answers, lost) {
			t.Errorf("answers %+v", answers)
		}
		if r := f.Of3(end); r.At(cell) != 45 || r.AtPosition(l.Centre(corner)) != 21 || r.At(sim.Cell3{Z: 34}) != 5 {
			t.Errorf("the cells hold %g, %g and %g", r.At(cell), r.At(corner), r.At(sim.Cell3{Z: 34}))
		}
	})
}

func TestEveryTileInThreeDimensionsHasDetails(t *testing.T) {
	end := runSteps(t, 1, 1, func(b *sim.Builder) {
		sim.DefineField3(b, "air", "", sim.Lattice3{Width: 2, Height: 3, Depth: 35}).Fill3(func(sim.Cell3) float64 { return 2 })
	})
	var got []string
	end.States(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		k := end.Program.Kinds[kind]
		got = append(got, k.Label(id, state)+" holds "+k.Details(id, state, end.End)[1].Fields[1].Value)
		return true
	})
	want := []string{"(0, 0, 0) to (1, 2, 15) holds 192", "(0, 0, 16) to (1, 2, 31) holds 192", "(0, 0, 32) to (1, 2, 34) holds 36"}
	if !slices.Equal(got, want) {
		t.Errorf("the tiles are %q, want %q", got, want)
	}
}

func TestBadUseOfDimensionsIsNamed(t *testing.T) {
	l := sim.Lattice3{Width: 4, Height: 3, Depth: 2}
	flat := func(x trap) *sim.CellField { return sim.DefineField(x.b, "flat", "", sim.Lattice{Width: 1, Height: 1}) }
	for want, setup := range map[string]func(x trap){
		"field air has three dimensions: call At3 instead of At": func(x trap) {
			x.do(func(c *sim.Context) { x.field.At(c, sim.Cell{}) })
		},
		"call Add3 instead of Add":                   func(x trap) { x.do(func(c *sim.Context) { x.field.Add(c, sim.Cell{}, 1) }) },
		"call Fill3 instead of Fill":                 func(x trap) { x.field.Fill(nil) },
		"call Stencil3 instead of Stencil":           func(x trap) { x.field.Stencil(x.phase, 1, nil) },
		"has two dimensions: call Fill instead of":   func(x trap) { flat(x).Fill3(nil) },
		"has the radius 9: it must be from 0 to 8":   func(x trap) { x.field.Stencil3(x.phase, 9, nil) },
		"field air decays by a fraction of 2":        func(x trap) { x.field.DiffuseAndDecay(x.phase, 1, 2) },
		"field air has the value NaN at its edge":    func(x trap) { x.field.SetEdge(math.NaN()) },
		"a lattice of 4 x 3 x 0 cells":               func(x trap) { sim.DefineField3(x.b, "none", "", sim.Lattice3{Width: 4, Height: 3}) },
		"cell (0, 0, 2) is outside field air, which": func(x trap) { x.do(func(c *sim.Context) { x.field.At3(c, sim.Cell3{Z: 2}) }) },
		"with Covers first":                          func(x trap) { x.do(func(c *sim.Context) { x.field.Gradient(c, sim.Vec{Z: -0.1}) }) },
		"has no cell":                                func(x trap) { x.do(func(c *sim.Context) { x.field.AtPosition(c, sim.Vec{Z: math.NaN()}) }) },
		"is periodic, and so has no edge": func(x trap) {
			sim.DefineField(x.b, "ring", "", sim.Lattice{Width: 1, Height: 1, Periodic: true}).SetEdge(1)
		},
		"Window3.At(0, 0, 2) reaches beyond": func(x trap) {
			x.field.Stencil3(x.phase, 1, func(_ *sim.Context, w *sim.Window3) float64 { return w.At(0, 0, 2) })
		},
	} {
		_, err := trySteps(t, 1, 1, func(b *sim.Builder) {
			x := trap{b: b, field: sim.DefineField3(b, "air", "", l)}
			x.k, x.phase = bodies(b, sim.AllAtOnce, 1), sim.DefinePhase(b, "act")
			setup(x)
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	_, err := trySteps(t, 1, 1, func(b *sim.Builder) {
		flat(trap{b: b})
		sim.DefineField3(b, "air", "", l)
	})
	if want := "needs a plane or a torus that has three"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestTakingMoreThanAFieldHoldsIsWarnedOfOnce(t *testing.T) {
	type trial struct {
		name string
		how  sim.Activation
		// adds holds what each ant at a cell adds in each step, from step 1 on.
		adds  []float64
		setup func(f *sim.CellField)
		want  string
	}
	const warning = "the model takes more from field food than it holds: Add leaves -1 in cell (3, 0) at "
	for _, x := range []trial{
		{name: "two ants", how: sim.AllAtOnce, adds: []float64{-1, -1}, want: warning + "1.000000002s; claim the amount with Take"},
		{name: "in turn", how: sim.OneAfterAnother, adds: []float64{-1, -1}, want: warning + "1.000000001s"},
		{name: "made up for", how: sim.AllAtOnce, adds: []float64{-2, 2}},
		{name: "rounding", how: sim.AllAtOnce, adds: slices.Repeat([]float64{-0.05}, 10)},
		{name: "allowed", how: sim.AllAtOnce, adds: []float64{-1, -1}, setup: (*sim.CellField).AllowNegative},
		{name: "negative from the start", how: sim.AllAtOnce, adds: []float64{-1, -1}, setup: func(f *sim.CellField) {
			f.Fill(func(c sim.Cell) float64 { return float64(100 - c.X) })
			f.Fill(func(sim.Cell) float64 { return 1 })
		}},
	} {
		for _, regions := range map[sim.Activation][]int{sim.AllAtOnce: {1, 4}, sim.OneAfterAnother: {1}}[x.how] {
			out := runLayout(t, 3, node.Options{Regions: regions}, func(b *sim.Builder) {
				b.SetSteps(sim.Second, x.how)
				food := sim.DefineField(b, "food", "", sim.Lattice{Width: 600, Height: 1})
				food.Fill(func(sim.Cell) float64 { return 1 })
				if x.setup != nil {
					x.setup(food)
				}
				ants := sim.DefineKind[float64](b, "ant", "")
				for _, column := range []float64{590, 3, 300} {
					for _, v := range x.adds {
						sim.Add(ants, sim.Vec{X: column}, v)
					}
				}
				sim.OnPhase(ants, sim.DefinePhase(b, "eat"), func(c *sim.Context, v *float64) {
					if c.Step() > 0 {
						food.AddAtPosition(c, c.Position(), *v)
					}
				})
			})
			if got := out.Warnings; len(got) != min(len(x.want), 1) || !strings.HasPrefix(strings.Join(got, ""), x.want) {
				t.Errorf("%s, in %d regions: warnings %q, want %q", x.name, regions, got, x.want)
			}
		}
	}
}

// BenchmarkConsumers lets two million agents in 512 containers each read and lower a diffusing
// field of 128 x 128 x 128 cells. Their additions travel in lists, or singly like an entity's.
func BenchmarkConsumers(b *testing.B) {
	across, steps := 8, 5
	if testing.Short() {
		across = 2
	}
	for _, way := range []string{"idle", "lists", "singly"} {
		for _, regions := range []int{1, 2} {
			b.Run(fmt.Sprintf("%s/%d", way, regions), func(b *testing.B) {
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				elapsed := 0.0
				for b.Loop() {
					o := node.Options{Regions: regions, Workers: regions}
					elapsed += float64(runLayout(b, steps, o, consumers(across, way)).Elapsed)
				}
				runtime.ReadMemStats(&after)
				agentSteps := float64(b.N * steps * across * across * across * 4096)
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(elapsed/agentSteps, "ns/agent")
				b.ReportMetric(float64(after.TotalAlloc-before.TotalAlloc)/agentSteps, "B/agent")
			})
		}
	}
}

// consumers has a container of 4,096 agents at each corner of the tiles of a periodic field.
func consumers(across int, way string) func(b *sim.Builder) {
	return func(b *sim.Builder) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		side := 16 * across
		f := sim.DefineField3(b, "oxygen", "", sim.Lattice3{Width: side, Height: side, Depth: side, Periodic: true})
		f.Fill3(func(c sim.Cell3) float64 { return float64(1 + c.X%7) })
		k := sim.DefineKind[sim.None](b, "block", "")
		for i := range across * across * across {
			sim.Add(k, sim.Vec{X: float64(i % across), Y: float64(i / across % across), Z: float64(i / across / across)}.Times(16), sim.None{})
		}
		sim.OnPhase(k, sim.DefinePhase(b, "consume"), func(c *sim.Context, _ *sim.None) {
			if way == "idle" {
				return
			}
			corner := c.Position()
			along := func(from float64, bits uint64) float64 { return float64((int(from) + 4 + int(bits%16)) & (side - 1)) }
			if way == "lists" {
				c = c.Restricted("")
			}
			for range 4096 {
				bits := c.Rand().Uint64()
				at := sim.Vec{X: along(corner.X, bits), Y: along(corner.Y, bits/16), Z: along(corner.Z, bits/256)}
				f.AddAtPosition(c, at, -0.01*f.AtPosition(c, at))
			}
		})
		f.Diffuse(sim.DefinePhase(b, "diffuse"), 0.5)
	}
}
