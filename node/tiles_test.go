package node_test

import (
	"context"
	"slices"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func steppedProgram(t testing.TB, steps int64, setup func(b *sim.Builder)) *sim.Program {
	t.Helper()
	model := sim.Define(sim.Model{Name: "stepped"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		setup(b)
		return nil
	})
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(sim.Second.Mul(steps)))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// An entity jumps far in step 15, and migrates at the cut after it. A later miss makes the run go
// back to the checkpoint at step 10, from where the next cut is too late for that entity.
func TestCatchingUpMayMissATileToo(t *testing.T) {
	program := func() *sim.Program {
		return steppedProgram(t, 20, func(b *sim.Builder) {
			g := sim.DefineGrid[sim.None](b, "strip", sim.Lattice{Width: 6400, Height: 1}, sim.ManyPerCell)
			k := sim.DefineKind[int64](b, "walker", "")
			sim.Occupy(g, k, nil)
			for _, x := range []int{0, 3100, 3300, 6399} {
				sim.Add(k, g.Centre(sim.Cell{X: x}), 0)
			}
			sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, seen *int64) {
				switch *seen += int64(len(g.Neighbours(c, sim.Moore(1), sim.AnyKind))); {
				case c.Self() == 1 && c.Step() == 15:
					g.Move(c, sim.Cell{X: 6398})
				case c.Self() == 2 && c.Step() == 18:
					*seen += int64(len(g.In(c, sim.Cell{X: 3400}, sim.AnyKind)))
				}
			})
		})
	}
	taken := &memoryStore{}
	saving := &node.Checkpoints{
		Every: 10 * sim.Second, Number: taken.next,
		Save: func(k *node.Capture, _ []byte) error { return taken.save(k, 0, false) },
		Newest: func(read func(*node.Restore) error) error {
			return read(taken.restore(taken.taken[len(taken.taken)-1]))
		},
	}
	out, err := node.RunPatient(t.Context(), program(), node.Options{Regions: 2, Checkpoints: saving})
	if want := mustRun(t, program(), node.Options{}); err != nil || out.Digest != want.Digest {
		t.Errorf("digest %x, not %x: %v", out.Digest, want.Digest, err)
	}
}

//simnode:race
func TestPausedRunShowsTheCellsOfItsLastStep(t *testing.T) {
	p := steppedProgram(t, 5, func(b *sim.Builder) {
		f := sim.DefineField(b, "count", "", sim.Lattice{Width: 130, Height: 2})
		f.Stencil(sim.DefinePhase(b, "count"), 0, func(_ *sim.Context, w *sim.Window) float64 { return w.At(0, 0) + float64(w.Cell.Y) })
	})
	const at = sim.Time(3 * sim.Second)
	lens, steer := new(node.Lens), make(chan node.Speed, 1)
	steer <- node.Speed{Paused: true, Until: at}
	var dots node.Dots
	mustRun(t, p, node.Options{Regions: 2, Paused: true, Steer: steer, Lens: lens, Progress: func(p node.Progress) {
		if p.Held && p.Now == at && dots == nil {
			a, err := lens.Look(node.Question{At: at, Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 1000}})
			if err != nil {
				t.Error(err)
				a = &node.Answer{Frame: &node.Frame{Dots: node.Dots{}}}
			}
			dots = a.Frame.Dots
			steer <- node.Speed{}
		}
	}})
	for _, d := range dots {
		if d.Y != 1.5 || d.Colour != 3 {
			t.Fatalf("after three steps, a cell is shown as %+v", d)
		}
	}
	if len(dots) != 130 {
		t.Errorf("%d cells are shown, not those of one row", len(dots))
	}
}

// The random models never make enough changes at one time for piles.
func TestPilesOfChangesEqualTheReference(t *testing.T) {
	const turn = sim.Time(sim.Second) + 1
	program := func() *sim.Program {
		return steppedProgram(t, 2, func(b *sim.Builder) {
			cells, r := sim.Lattice{Width: 200, Height: 70}, b.Stream("cells")
			g, f := sim.DefineGrid[sim.None](b, "meadow", cells, sim.ManyPerCell), sim.DefineField(b, "grass", "", cells)
			k := sim.DefineKind[float64](b, "goat", "")
			sim.Occupy(g, k, nil)
			for range 600 {
				sim.Add(k, g.Centre(cells.Random(r)), 0)
			}
			sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, _ *float64) {
				g.Move(c, cells.RandomAround(c.Rand(), g.Cell(c), sim.Moore(1)))
				for cell := range cells.Around(g.Cell(c), sim.Moore(2)) {
					f.Set(c, cell, c.Rand().Float64())
					f.Add(c, cell, 1)
				}
				f.Take(c, g.Cell(c), 1.5)
			})
			sim.OnAnswer(k, f, func(c *sim.Context, eaten *float64, a sim.Answer) {
				if a.Won {
					*eaten++
				}
			})
		})
	}
	want := runReference(program())
	for _, regions := range []int{1, 3} {
		taken := &memoryStore{}
		saving := &node.Checkpoints{
			Every: sim.Duration(turn + 1), Number: taken.next, // the changes of step 1 are pending then
			Save: func(k *node.Capture, _ []byte) error { return taken.save(k, 0, false) },
		}
		out, err := node.RunPatient(t.Context(), program(), node.Options{Regions: regions, Checkpoints: saving})
		if err != nil || out.Digest != want.digest || len(taken.taken) == 0 {
			t.Fatalf("%d regions: digest %x, not %x, with %d checkpoints: %v", regions, out.Digest, want.digest, len(taken.taken), err)
		}
		last := taken.taken[len(taken.taken)-1]
		if out := mustRun(t, program(), node.Options{Regions: 2, Restore: taken.restore(last)}); last.at != turn+1 || out.Digest != want.digest {
			t.Errorf("%d regions, resumed at %v: digest %x, not %x", regions, last.at, out.Digest, want.digest)
		}
	}
}

func TestCheckpointsLeaveOutUnchangedTiles(t *testing.T) {
	t.Parallel()
	p := steppedProgram(t, 1e9, func(b *sim.Builder) {
		cells, r := sim.Lattice{Width: 512, Height: 512}, b.Stream("world")
		soil, meadow := sim.DefineField(b, "soil", "", cells), sim.DefineGrid[sim.None](b, "meadow", cells, sim.ManyPerCell)
		soil.Fill(func(sim.Cell) float64 { return r.Float64() })
		moles, stones := sim.DefineKind[sim.None](b, "mole", ""), sim.DefineKind[sim.None](b, "stone", "")
		sim.Occupy(meadow, moles, nil)
		sim.Occupy(meadow, stones, nil)
		sim.Scatter(meadow, stones, r, 10_000, func(int) sim.None { return sim.None{} })
		sim.Add(moles, cells.Centre(sim.Cell{X: 30, Y: 30}), sim.None{})
		sim.OnPhase(moles, sim.DefinePhase(b, "dig"), func(c *sim.Context, _ *sim.None) {
			meadow.Move(c, sim.Cell{X: int(c.Rand().IntN(9)), Y: 30})
			soil.Add(c, meadow.Cell(c), 1)
		})
	})
	var sizes []int
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	shelf := &memoryStore{}
	_, err := node.RunPatient(ctx, p, node.Options{Regions: 2, Checkpoints: &node.Checkpoints{
		Every: sim.Second, Number: shelf.next,
		Save: func(k *node.Capture, _ []byte) error {
			if sizes = append(sizes, 0); len(sizes) == 4 {
				stop()
			}
			_, err := k.Write(func(_ int, _ byte, data []byte) error { sizes[len(sizes)-1] += len(data); return nil })
			return err
		},
	}})
	if err != nil || len(sizes) < 3 || slices.Max(sizes[1:]) > sizes[0]/10 {
		t.Errorf("checkpoints of %v bytes: %v", sizes, err)
	}
}

func TestAFieldInThreeDimensionsIsShownByItsMiddleLevel(t *testing.T) {
	p := steppedProgram(t, 2, func(b *sim.Builder) {
		f := sim.DefineField3(b, "air", "", sim.Lattice3{Width: 20, Height: 3, Depth: 40, Size: 2})
		f.Fill3(func(c sim.Cell3) float64 { return float64(c.X + 100*c.Y + 1000*c.Z) })
	})
	const at = sim.Time(sim.Second)
	lens, steer := new(node.Lens), make(chan node.Speed, 1)
	steer <- node.Speed{Paused: true, Until: at}
	var dots node.Dots
	mustRun(t, p, node.Options{Regions: 2, Paused: true, Steer: steer, Lens: lens, Progress: func(p node.Progress) {
		if p.Held && p.Now == at {
			if a, err := lens.Look(node.Question{At: at, Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 1000}}); err == nil {
				dots = a.Frame.Dots
			}
			select {
			case steer <- node.Speed{}:
			default:
			}
		}
	}})
	for _, d := range dots {
		if d.Z != 41 || float64(d.Colour) != (d.X-1)/2+50*(d.Y-1)+20_000 {
			t.Fatalf("a cell is shown as %+v", d)
		}
	}
	if len(dots) != 60 {
		t.Errorf("%d cells are shown, not those of one level", len(dots))
	}
}

// A container's additions travel in lists, and an entity's singly. Rounding shows the order.
func TestListsOfAdditionsEqualSingleOnes(t *testing.T) {
	const turn = sim.Time(sim.Second) + 1
	program := func(asContainers bool) *sim.Program {
		return steppedProgram(t, 3, func(b *sim.Builder) {
			box := sim.Lattice3{Width: 70, Height: 2, Depth: 18}
			f, k := sim.DefineField3(b, "air", "", box), sim.DefineKind[sim.None](b, "block", "")
			f.Regrow(1, 2)
			for x := range 7 {
				sim.Add(k, sim.Vec{X: float64(10 * x)}, sim.None{})
			}
			// Without an event when the additions take effect, a checkpoint would come later.
			rest := sim.DefineEvent[sim.None](b, "rest", sim.Planned)
			sim.Handle(k, rest, func(*sim.Context, *sim.None, sim.None) {})
			sim.OnPhase(k, sim.DefinePhase(b, "breathe"), func(c *sim.Context, _ *sim.None) {
				rest.Schedule(c, 1, sim.None{})
				if asContainers {
					c = c.Restricted("")
				}
				for r, i := c.Rand(), 0; i < 5000; i++ {
					cell := sim.Cell3{X: int(c.Self())*8 + int(r.IntN(12)), Z: int(r.IntN(18))}
					if f.Add3(c, cell, r.Uniform(-1, 1)); i%400 == 0 {
						f.Set3(c, cell, 1)
					}
				}
			})
		})
	}
	want := mustRun(t, program(false), node.Options{})
	if len(want.Warnings) != 1 {
		t.Fatalf("warnings %q, want that of a cell below 0", want.Warnings)
	}
	check := func(o node.Options) {
		t.Helper()
		out, err := node.RunPatient(t.Context(), program(true), o)
		if err != nil {
			t.Fatal(err)
		}
		if out.Digest != want.Digest || !slices.Equal(out.Warnings, want.Warnings) {
			t.Errorf("%d regions: digest %x and %q, not %x and %q", o.Regions, out.Digest, out.Warnings, want.Digest, want.Warnings)
		}
	}
	taken := &memoryStore{}
	check(node.Options{})
	check(node.Options{Regions: 3, Checkpoints: &node.Checkpoints{
		Every: sim.Duration(turn + 1), Number: taken.next, // the lists of step 1 are pending then
		Save: func(k *node.Capture, _ []byte) error { return taken.save(k, 0, false) },
	}})
	if len(taken.taken) == 0 || taken.taken[0].at != turn+1 {
		t.Fatal("no checkpoint has the pending lists")
	}
	check(node.Options{Regions: 2, Restore: taken.restore(taken.taken[0])})
}
