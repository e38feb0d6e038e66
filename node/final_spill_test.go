package node_test

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

type drifter struct {
	Steps int64
	Trail []uint64
}

// drifters has entities of two kinds that cross regions, spawn and are removed.
func drifters(b *sim.Builder) {
	b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: at(100, 100)}})
	b.SetLimits(sim.Limits{Lookahead: 125 * sim.Millisecond, Range: 1, Speed: 8})
	k, mark := sim.DefineKind[drifter](b, "drifter", ""), sim.DefineKind[drifter](b, "mark", "")
	for i := range 400 {
		sim.Add(k, at(float64(i*37%100), float64(i*11%97)), drifter{})
	}
	sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, s *drifter) {
		s.Steps++
		switch n := (uint64(c.Self()) + uint64(c.Step())) % 23; {
		case n == 0:
			c.Remove()
		case n == 7:
			sim.Spawn(c, mark, c.Position(), drifter{Steps: -s.Steps})
		case n%3 == 0:
			s.Trail = append(s.Trail, n)
			c.Publish(walk(c, 5, -5))
		}
	})
	withResults(b)
}

// spilling returns a cluster of drifters whose assembly spills to dir from limit bytes.
func spilling(t *testing.T, dir string, limit int) *testCluster {
	program := func() *sim.Program { return steppedProgram(t, 8, drifters) }
	c := newTestCluster(t, 1, 3, 2, program, &tape{})
	c.assembly = node.NewAssemblyIn(dir, program(), 3)
	c.assembly.SpillAt(limit)
	t.Cleanup(c.assembly.Close)
	return c
}

// finalStates returns the IDs of all final states.
func finalStates(out *node.Outcome) (ids []sim.EntityID) {
	out.States(func(id sim.EntityID, _ uint16, _ unsafe.Pointer) bool {
		ids = append(ids, id)
		return true
	})
	return ids
}

// readDrifters uses the final states in every way that a model can, and returns what it sees.
func readDrifters(out *node.Outcome) (seen []string) {
	f, see := out.Final(nil), func(v ...any) { seen = append(seen, fmt.Sprintln(v...)) }
	var kept []*drifter
	f.States(func(id sim.EntityID, kind uint16, p unsafe.Pointer) bool {
		s := (*drifter)(p)
		see(id, kind, *s, f.Position(id))
		if kept = append(kept, s); id%5 == 0 {
			slices.Reverse(s.Trail)
		}
		if id%50 == 0 {
			s.Steps += 100
			f.States(func(other sim.EntityID, _ uint16, q unsafe.Pointer) bool {
				(*drifter)(q).Steps += int64(other % 2)
				see(other, p == q, *(*drifter)(q))
				return other <= id
			})
		}
		return true
	})
	for _, s := range kept {
		see(s.Trail)
	}
	f.States(func(id sim.EntityID, _ uint16, p unsafe.Pointer) bool {
		see(id, *(*drifter)(p))
		see(f.Positions(id * 7919 % 450))
		see(f.Positions(id + 1))
		return true
	})
	return seen
}

//simnode:race
func TestSpilledFinalStatesEqualThoseOfOneProcess(t *testing.T) {
	one := mustRun(t, steppedProgram(t, 8, drifters), node.Options{})
	want, positions := readDrifters(one), finalPositions(t, one)
	for _, limit := range []int{1, 700, 9000, 1 << 20} {
		dir := t.TempDir()
		c := spilling(t, dir, limit)
		out := c.run()
		if spilled := c.assembly.SortedFile() != nil; spilled != (limit < 1<<20) || out.Migrated == 0 {
			t.Errorf("limit %d: spilled %t, %d migrated", limit, spilled, out.Migrated)
		}
		if !slices.Equal(readDrifters(out), want) || !maps.Equal(finalPositions(t, out), positions) {
			t.Errorf("limit %d: the states or positions differ", limit)
		}
		if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
			t.Errorf("limit %d: a killed process would leave %v, %v", limit, left, err)
		}
	}
}

func TestAFailingDiskNeverGivesFewerFinalStates(t *testing.T) {
	for want, harm := range map[string]func(*os.File) error{
		"damaged": func(f *os.File) error { _, err := f.WriteAt(make([]byte, 1<<20), 5000); return err },
		"EOF":     func(f *os.File) error { return f.Truncate(5000) },
	} {
		for name, read := range map[string]func(*node.Outcome){
			"states": func(out *node.Outcome) { finalStates(out) },
			"positions": func(out *node.Outcome) {
				for id := range sim.EntityID(400) {
					out.Final(nil).Positions(id)
				}
			},
		} {
			c := spilling(t, t.TempDir(), 700)
			out := c.run()
			c.must(harm(c.assembly.SortedFile()))
			func() {
				defer func() {
					if v, err := recover(), c.assembly.Err(); v == nil || !strings.Contains(fmt.Sprint(err), want) {
						t.Errorf("%s: panic %v, error %v, want %s", name, v, err, want)
					}
				}()
				read(out)
			}()
		}
	}
}

func TestFinalStatesThatCannotBeStoredOrDecodedAreRefused(t *testing.T) {
	c := spilling(t, t.TempDir(), 700)
	var pieces [][]byte
	c.keep = func(sort string, data []byte) {
		if sort == "result" {
			pieces = append(pieces, data)
		}
	}
	c.run()
	prog := steppedProgram(t, 8, drifters)
	a := node.NewAssemblyIn(filepath.Join(t.TempDir(), "missing"), prog, 1)
	a.SpillAt(700)
	if _, err := a.Take(0, pieces[0], true); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a directory: %v", err)
	}
	shortState := slices.Concat([]byte{9, 9, 9, 0, 0, 0, 0, 0, 0, 0, 1, 0, 25, 0, 0, 0}, make([]byte, 25))
	for want, second := range map[string][]byte{
		"has two final states":  pieces[0],
		"result of member 1":    pieces[1][:len(pieces[1])-1],
		"state of kind drifter": slices.Concat(pieces[1], shortState),
	} {
		a := node.NewAssemblyIn(t.TempDir(), prog, 2)
		a.SpillAt(700)
		_, err := a.Take(0, pieces[0], true)
		c.must(err)
		if _, err = a.Take(1, second, true); err == nil {
			_, err = a.Outcome(prog.End, control.EndStopped)
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
		a.Close()
	}
}
