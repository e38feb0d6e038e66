package node_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// finalPositions returns the positions of the entities that exist at the end, without tiles. It
// checks that no other ID up to the number of initial entities has one.
func finalPositions(t testing.TB, out *node.Outcome) map[sim.EntityID]sim.Vec {
	f, all := out.Final(nil), map[sim.EntityID]sim.Vec{}
	if f.Positions == nil {
		return nil
	}
	f.Sent(func(id sim.EntityID, _ uint16, _ unsafe.Pointer) bool {
		all[id] = f.Position(id)
		return true
	})
	for id := range sim.EntityID(len(f.Program.EntityKind) + 2) {
		_, exists := all[id]
		if _, ok := f.Positions(id); ok != exists {
			t.Errorf("entity %d: exists %t, has a position %t", id, exists, ok)
		}
	}
	for i := range f.Program.Tiles {
		delete(all, f.Program.FirstTile+sim.EntityID(i))
	}
	return all
}

func withResults(b *sim.Builder) {
	b.Results(func(*sim.Final) (map[string]any, error) { return nil, nil })
}

// strollers has an entity for each way to come by a position, on a torus of 100 m. Its phases
// are 0.125 s after the full seconds.
func strollers(b *sim.Builder) {
	b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: at(100, 100)}})
	b.SetLimits(sim.Limits{Lookahead: 125 * sim.Millisecond, Range: 1, Speed: 8})
	k, child := sim.DefineKind[int64](b, "stroller", ""), sim.DefineKind[int64](b, "child", "")
	for i := range 7 {
		sim.Add(k, at(float64(10+10*i), float64(10+10*i)), 0)
	}
	turn := sim.DefineEvent[sim.None](b, "turn", sim.Planned)
	sim.Handle(k, turn, func(c *sim.Context, _ *int64, _ sim.None) { // too late to become visible
		c.Publish(sim.Motion{Start: c.Now(), Stop: sim.Never, From: c.Position(), Vel: at(0, -8)})
	})
	sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, _ *int64) {
		walk := func(vel sim.Vec, stop sim.Time) {
			c.Publish(sim.Motion{Start: c.Now(), Stop: stop, From: c.Position(), Vel: vel})
		}
		switch id, step := c.Self(), c.Step(); {
		case id == 1: // never publishes
		case id == 2 && step == 1:
			walk(at(8, 0), sim.Time(6*sim.Second))
		case step == 1:
			walk(at(8, 0), sim.Never)
		case id == 4 && step == 3:
			c.Hide()
		case id == 5 && step == 9:
			turn.ScheduleAt(c, sim.Time(9_937_500*sim.Microsecond), sim.None{})
		case id == 6 && step == 4:
			sim.Spawn(c, child, c.Position(), 0)
		case id == 7 && step == 2:
			c.Remove()
		}
	})
	withResults(b)
}

// pawns has entities that move on a grid, the last time in the last step.
func pawns(b *sim.Builder) {
	g := sim.DefineGrid[sim.None](b, "board", sim.Lattice{Width: 400, Height: 2}, sim.ManyPerCell)
	k := sim.DefineKind[int64](b, "pawn", "")
	sim.Occupy(g, k, nil)
	sim.Add(k, g.Centre(sim.Cell{X: 190}), 0)
	sim.Add(k, g.Centre(sim.Cell{X: 210, Y: 1}), 0)
	sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, _ *int64) {
		switch cell, step := g.Cell(c), c.Step(); {
		case c.Self() == 1 && step > 0:
			g.Move(c, sim.Cell{X: cell.X + 3})
		case c.Self() == 2 && step == 2:
			g.Move(c, sim.Cell{X: 199, Y: 1})
			sim.Spawn(c, k, g.Centre(sim.Cell{X: 205}), 0)
		}
	})
	withResults(b)
}

func TestFinalPositionsAreTheSameInAnyLayout(t *testing.T) {
	const spawned = 0 // stands for the ID of the one spawned entity
	for name, c := range map[string]struct {
		setup func(b *sim.Builder)
		want  map[sim.EntityID]sim.Vec
	}{
		"torus": {strollers, map[sim.EntityID]sim.Vec{1: at(10, 10), 2: at(59, 20), 3: at(1, 30), 4: at(11, 40), 5: at(20.5, 49.5), 6: at(31, 60), spawned: at(84, 60)}},
		"grid":  {pawns, map[sim.EntityID]sim.Vec{1: at(217.5, 0.5), 2: at(199.5, 1.5), spawned: at(205.5, 0.5)}},
	} {
		program := func() *sim.Program { return steppedProgram(t, 10, c.setup) }
		check := func(layout string, out *node.Outcome) {
			t.Helper()
			got := map[sim.EntityID]sim.Vec{}
			for id, p := range finalPositions(t, out) {
				if id > 100 {
					id = spawned
				}
				got[id] = p
			}
			if !maps.Equal(got, c.want) {
				t.Errorf("%s, %s: %v, want %v", name, layout, got, c.want)
			}
		}
		for _, regions := range []int{1, 2, 4} {
			taken := &memoryStore{}
			saving := &node.Checkpoints{Every: 3 * sim.Second, Number: taken.next, Save: func(k *node.Capture, _ []byte) error { return taken.save(k, 0, false) }}
			out, err := node.RunPatient(t.Context(), program(), node.Options{Regions: regions, Checkpoints: saving})
			if err != nil || len(taken.taken) == 0 {
				t.Fatalf("%s: %d checkpoints, %v", name, len(taken.taken), err)
			}
			check(fmt.Sprint(regions, " regions"), out)
			for _, k := range taken.taken {
				check(fmt.Sprint("resumed at ", k.at), mustRun(t, program(), node.Options{Regions: 5 - regions, Restore: taken.restore(k)}))
			}
			check(fmt.Sprint(regions, " members"), newTestCluster(t, 1, regions, 1, program, &tape{}).run())
		}
		out, _, err := node.RunUntil(t.Context(), program(), node.Until{Every: sim.Second, Reached: func() bool { return false }})
		if err != nil {
			t.Fatal(err)
		}
		check("until a condition", out)
	}
}

func TestAReplayHasThePositionsOfItsTime(t *testing.T) {
	s, err := node.NewStepper(t.Context(), steppedProgram(t, 10, strollers), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	const until = sim.Time(3500 * sim.Millisecond)
	for now := sim.Time(0); now < until; now, _ = s.Now() {
		if _, err := s.Run(until, nil); err != nil {
			t.Fatal(err)
		}
	}
	if got := s.Outcome().Final(nil).Position(3); got != at(49, 30) {
		t.Errorf("at %v", got)
	}
}

func TestAMissingFinalPositionIsExplained(t *testing.T) {
	spaceless := func(b *sim.Builder) { sim.Add(sim.DefineKind[int64](b, "thing", ""), sim.Vec{}, 0) }
	for want, setup := range map[string]func(*sim.Builder){"entity 7 has no position": strollers, "needs a space": spaceless} {
		f := mustRun(t, steppedProgram(t, 10, setup), node.Options{}).Final(nil)
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("%s, want %s", got, want)
				}
			}()
			f.Position(7)
		}()
	}
}
