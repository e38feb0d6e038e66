package node_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Among 64 regions, each of these tiles has about ten holders.
func TestManyRegionsStoreEachChangeOnce(t *testing.T) {
	const walkers = 100_000
	run := func(regions int) (digest uint64, changes int) {
		p := steppedProgram(t, 3, func(b *sim.Builder) {
			cells := sim.Lattice{Width: 256, Height: 256}
			g, k := sim.DefineGrid[sim.None](b, "meadow", cells, sim.ManyPerCell), sim.DefineKind[sim.None](b, "walker", "")
			sim.Occupy(g, k, nil)
			sim.Scatter(g, k, b.Stream("cells"), walkers, func(int) sim.None { return sim.None{} })
			sim.OnPhase(k, sim.DefinePhase(b, "walk"), func(c *sim.Context, _ *sim.None) {
				g.Move(c, cells.RandomAround(c.Rand(), g.Cell(c), sim.Moore(1)))
			})
		})
		out, err := node.RunInside(t.Context(), p, node.Options{Regions: regions, Workers: 1}, func(in node.Inside, _ sim.Time) {
			changes = in.RoomForChanges()
		})
		if err != nil {
			t.Fatal(err)
		}
		return out.Digest, changes
	}
	want, least := run(1)
	if least < 2*walkers {
		t.Fatalf("one region has room for %d changes, but each walker leaves a cell and enters one", least)
	}
	// A region may make the changes of the next step before its neighbours have applied these.
	if got, room := run(64); got != want || room > 3*least {
		t.Errorf("digest %x and room for %d changes, but %x and %d in one region", got, room, want, least)
	}
}

func TestTheRangeThatARollbackNamesAvoidsIt(t *testing.T) {
	for _, far := range []int{40, 150, 700} {
		t.Run(fmt.Sprint(far), func(t *testing.T) {
			run := func(declared float64) *node.Outcome {
				return mustRun(t, steppedProgram(t, 3, func(b *sim.Builder) {
					b.SetLimits(sim.Limits{Range: declared})
					cells := sim.Lattice{Width: 2000, Height: 1}
					g, k := sim.DefineGrid[sim.None](b, "strip", cells, sim.ManyPerCell), sim.DefineKind[int64](b, "watcher", "")
					sim.Occupy(g, k, nil)
					for x := range cells.Width {
						sim.Add(k, g.Centre(sim.Cell{X: x}), 0)
					}
					sim.OnPhase(k, sim.DefinePhase(b, "look"), func(c *sim.Context, seen *int64) {
						cell := sim.Cell{X: max(g.Cell(c).X-far*int(c.Step()+1)/3, 0)}
						*seen += int64(len(g.In(c, cell, sim.AnyKind)))
					})
				}), node.Options{Regions: 16})
			}
			first := run(0)
			_, named, _ := strings.Cut(string(first.Rollback), "Limits.Range of at least ")
			metres, err := strconv.ParseFloat(named, 64)
			if err != nil || metres > float64(4*far) {
				t.Fatalf("the cause is %q", first.Rollback)
			}
			if again := run(metres); again.Rollback != "" || again.Digest != first.Digest {
				t.Errorf("with a range of %g: digest %x, not %x, and the rollback %q", metres, again.Digest, first.Digest, again.Rollback)
			}
		})
	}
}
