package command

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// setupsIn is the variable that names a directory, in which each setup of bulky leaves an entry.
const setupsIn = "BULKY_SETUPS"

// bulky is a model whose entities have 1 KB of state each, all of which reaches the result.
func bulky() sim.Model {
	type params struct {
		Entities int64 `param:"entities" default:"20000" min:"1" doc:"number of entities"`
		Placed   bool  `param:"placed" default:"false" doc:"whether the entities are in a space"`
	}
	type state struct{ Words [128]uint64 }
	return sim.Define(sim.Model{Name: "bulky", Version: 1}, func(b *sim.Builder, p *params) error {
		if dir := os.Getenv(setupsIn); dir != "" {
			if _, err := os.MkdirTemp(dir, ""); err != nil {
				return err
			}
		}
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		if p.Placed {
			b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}})
		}
		k := sim.DefineKind[state](b, "block", "")
		sim.Draw(k, sim.Style[state]{Label: func(_ sim.EntityID, s *state) string { return fmt.Sprint(s.Words[50]) }})
		mix := sim.DefineEvent[uint64](b, "mix", sim.Planned)
		pass := func(c *sim.Context, s *state, word uint64) {
			r := c.Rand()
			s.Words[r.IntN(128)] += word
			mix.Send(c, sim.EntityID(1+r.IntN(p.Entities)), sim.Second+r.ExpDuration(10*sim.Second), s.Words[r.IntN(128)])
		}
		sim.OnStart(k, func(c *sim.Context, s *state) { pass(c, s, 1) })
		sim.Handle(k, mix, pass)
		r := b.Stream("states")
		for range p.Entities {
			var s state
			first := r.Uint64()
			for i := range s.Words {
				s.Words[i] = first >> (i % 64)
			}
			sim.Add(k, sim.Vec{X: r.Float64(), Y: r.Float64()}, s)
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			var h uint64
			sim.Each(f, k, func(id sim.EntityID, s *state) { h = sim.Digest(h, uint64(id), s.Words[id%128]) })
			return map[string]any{"states_in_order": fmt.Sprintf("%016x", h)}, nil
		})
		return nil
	})
}

// measured runs the scenario in dir, and returns its summary and the peak resident memory of its
// largest process in bytes.
func measured(t testing.TB, dir string, args ...string) (*summary.Summary, float64) {
	t.Helper()
	cmd, stdout, stderr := process(t, dir, nil, append(args, "-o", "json", "--no-progress")...)
	if err := cmd.Run(); err != nil {
		t.Fatalf("%q: %v\n%s", args, err, stderr)
	}
	s, err := summary.Parse(stdout.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return s, 1024 * float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
}

// Nodes that set up only their own states give the results of one process, from the start and from
// a checkpoint.
func TestNodesWithTheirShareOfTheStates(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: bulky\nend: 20 s\nparams: {entities: 12000, placed: true}\nrecord: {level: raw, tracks: [kml]}\n"})
	measured(t, dir, "run", "s.yaml", "--out", "ref")
	first := leg{args: []string{"run", "s.yaml", "--data", "d", "--out", "o", "--nodes", "2", "--pace", "0.1"}}
	if code, said := first.run(t, dir); code != Stopped {
		t.Fatalf("exit %d: %s", code, said)
	}
	measured(t, dir, "resume", "d", "--nodes", "3", "--pace", "none")
	equalRuns(t, "stopped and resumed", ranIn(t, filepath.Join(dir, "o")), ranIn(t, filepath.Join(dir, "ref")))
}

func TestEachProcessSetsALargeRunUpOnce(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: bulky\nend: 1 ms\nparams: {entities: 12000, placed: true}\n"})
	setups := t.TempDir()
	cmd, _, stderr := process(t, dir, []string{setupsIn + "=" + setups}, "run", "s.yaml", "--nodes", "4", "--regions", "7")
	if err := cmd.Run(); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	if got := len(names(t, setups)); got != 5 {
		t.Errorf("the parent and four nodes made %d setups: %s", got, stderr)
	}
}

// With entities kept apart the parent cannot name a node's share, and the states are too large to
// keep them all.
func TestANodeThatLacksStatesSetsUpAgain(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{
		"s.yaml": "model: bulky\nend: 1 ms\nparams: {entities: 130000, placed: true}\napart: [{entities: [1]}]\n",
	})
	measured(t, dir, "run", "s.yaml", "--out", "ref")
	setups := t.TempDir()
	cmd, _, stderr := process(t, dir, []string{setupsIn + "=" + setups}, "run", "s.yaml", "--nodes", "2", "--out", "o")
	if err := cmd.Run(); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	if got := len(names(t, setups)); got <= 3 {
		t.Errorf("the parent and two nodes made only %d setups", got)
	}
	equalRuns(t, "on nodes", ranIn(t, filepath.Join(dir, "o")), ranIn(t, filepath.Join(dir, "ref")))
}

// BenchmarkPeakMemory compares the largest of 16 nodes with one process. What a run of 1,000
// entities takes on as many nodes counts as the memory of an empty node.
//
// Beyond that, the largest node exceeds a sixteenth of one process's peak by 48 to 56% with states
// of 1 KB, and by 120% with the tiny entities of PHOLD.
func BenchmarkPeakMemory(b *testing.B) {
	for _, c := range []struct {
		name, model, more string
		entities          int
	}{{"phold", "phold", "", 4_000_000}, {"1KB", "bulky", "", 2_000_000}, {"1KB-placed", "bulky", ", placed: true", 2_000_000}} {
		b.Run(c.name, func(b *testing.B) {
			if testing.Short() {
				c.entities /= 100
			}
			text := fmt.Sprintf("model: %s\nend: 10 ms\nparams: {entities: %d%s}\nrecord: {level: off}\n", c.model, c.entities, c.more)
			dir := tempDirWith(b, map[string]string{"s.yaml": text})
			alone, one := measured(b, dir, "run", "s.yaml")
			_, empty := measured(b, dir, "run", "s.yaml", "--nodes", "16", "--set", "params.entities=1000")
			together, largest := measured(b, dir, "run", "s.yaml", "--nodes", "16")
			if together.Digest != alone.Digest {
				b.Fatalf("digest %v on nodes, %v in one process", together.Digest, alone.Digest)
			}
			b.ReportMetric(one/float64(c.entities), "one-B/entity")
			b.ReportMetric(largest/1e6, "largest-MB")
			b.ReportMetric(empty/1e6, "empty-MB")
			b.ReportMetric((largest-empty)/one, "x-one")
			b.ReportMetric(0, "ns/op")
		})
	}
}
