package sweep

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// marathonVariable changes how a run of marathon behaves, and none of its results. With "slow" it
// goes on for minutes, and with "begun" it fails if it starts from time 0.
const marathonVariable = "MARATHON"

// marathon draws only in an entity that is removed at once, which a checkpoint no longer shows.
func marathon() sim.Model {
	type stride struct {
		N int64 `col:"n"`
	}
	return sim.Define(sim.Model{Name: "marathon", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetEnd(sim.Time(20_000 * sim.Second))
		runner, starter := sim.DefineKind[stride](b, "runner", ""), sim.DefineKind[stride](b, "starter", "")
		step := sim.DefineEvent[sim.None](b, "step", sim.Planned)
		strides := sim.DefineTable[stride](b, "strides", "")
		drawn, distance := sim.DefineSample(b, "drawn", "1", ""), sim.DefineGauge(b, "distance", "m", "", 0)
		sim.Add(starter, sim.Vec{}, stride{})
		step.Init(b, sim.Add(runner, sim.Vec{}, stride{}), 0, sim.None{})
		mode := os.Getenv(marathonVariable)
		sim.OnStart(starter, func(c *sim.Context, _ *stride) {
			if mode == "begun" {
				panic("the run has begun again")
			}
			drawn.Observe(c, c.Rand().Exp(1))
			c.Remove()
		})
		sim.Handle(runner, step, func(c *sim.Context, s *stride, _ sim.None) {
			if mode == "slow" && s.N > 0 {
				time.Sleep(20 * time.Millisecond)
			}
			s.N++
			strides.Write(c, *s)
			distance.Add(c, 1)
			c.Again(sim.Second)
		})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			return map[string]any{"x": drawn.Of(f).Last, "strides": len(strides.Rows(f))}, nil
		})
		return nil
	})
}

func marathonSweep(t *testing.T, section string) *Sweep {
	t.Helper()
	return diceSweep(t, "keep_tables: [strides], over_time: [distance], "+section, "model=marathon")
}

// checkpointsIn returns the paths of the checkpoints in an output directory or its file URL.
func checkpointsIn(out string) []string {
	paths, _ := filepath.Glob(filepath.Join(strings.TrimPrefix(out, "file://"), ledgerDir, "*"+checkpointSuffix))
	return paths
}

// stopSlowRuns starts a sweep with slow runs, and stops it once n of them have taken a new regular
// checkpoint. It returns the checkpoints that are left.
func stopSlowRuns(t *testing.T, s *Sweep, o Options, n int) []string {
	t.Helper()
	t.Setenv(marathonVariable, "slow")
	defer t.Setenv(marathonVariable, "")
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	before := checkpointsIn(o.Out)
	o.Workers = n
	o.schedule = &checkpointSchedule{Least: time.Millisecond, Most: time.Millisecond}
	o.Progress = func(Progress) {
		runs := map[workers.RunID]bool{}
		for _, path := range checkpointsIn(o.Out) {
			if c, _ := parseCheckpoint(filepath.Base(path)); !slices.Contains(before, path) {
				runs[c.run] = true
			}
		}
		if len(runs) >= n {
			stop()
		}
	}
	if _, err := s.Run(ctx, o); !errors.Is(err, context.Canceled) {
		t.Fatalf("the stopped sweep gives %v", err)
	}
	return checkpointsIn(o.Out)
}

// wantContinued runs a sweep, which must use its checkpoints.
func wantContinued(t *testing.T, s *Sweep, o Options) {
	t.Helper()
	_, _, said := told(t, s, o)
	if !strings.Contains(said, "from their checkpoints") || strings.Contains(said, "begins again") {
		t.Errorf("the sweep has said:\n%s", said)
	}
}

func wantNoCheckpoints(t *testing.T, out string) {
	t.Helper()
	if left := checkpointsIn(out); len(left) > 0 || exists(out, ledgerDir, "*"+unfinishedSuffix) {
		t.Errorf("checkpoints are left: %q", left)
	}
}

func progressIn(t *testing.T, out string) string {
	t.Helper()
	store, err := archive.OpenResults(t.Context(), out)
	check(t, err)
	defer store.Close()
	progress, err := attempts.SweepProgress(t.Context(), store)
	check(t, err)
	return progress
}

//simnode:race
func TestStoppedRunsContinueAndGiveTheUndisturbedFiles(t *testing.T) {
	s, want := marathonSweep(t, "replications: 2"), t.TempDir()
	ran(t, s, Options{Out: want})
	for _, scheme := range []string{"", "file://"} {
		dir := t.TempDir()
		o := Options{Out: scheme + dir, Workers: 2}
		stopSlowRuns(t, s, o, 2)
		first := progressIn(t, o.Out)
		if left := stopSlowRuns(t, s, o, 2); len(left) != 2 || progressIn(t, o.Out) == first {
			t.Fatalf("%s: the second start leaves %q, and the progress %q", o.Out, left, first)
		}
		wantContinued(t, s, o)
		sameResults(t, o.Out, dir, want)
		for _, key := range dataset.Keys(want) {
			a, errA := os.ReadFile(filepath.Join(dir, key))
			b, errB := os.ReadFile(filepath.Join(want, key))
			if err := errors.Join(errA, errB); err != nil || !bytes.Equal(a, b) {
				t.Errorf("%s: %s differs (%v)", o.Out, key, err)
			}
		}
		if got := storedRow(t, dir, 0); got.Random == nil || !*got.Random {
			t.Errorf("%s: the row does not say that its run has drawn", o.Out)
		}
		wantNoCheckpoints(t, dir)
	}
}

// storedRow returns a row of the first point in the ledger of a directory.
func storedRow(t *testing.T, out string, replication int) Row {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(out, ledgerDir, "*.rows"))
	for _, path := range paths {
		content, err := os.ReadFile(path)
		check(t, err)
		if rows := decodeRows(content, 0, replication, replication+1); len(rows) > 0 {
			return rows[0]
		}
	}
	t.Fatalf("replication %d has no row", replication)
	return Row{}
}

func TestAStopTakesACheckpointBeforeAnyIsDue(t *testing.T) {
	s, out := marathonSweep(t, "replications: 1"), t.TempDir()
	first := stopSlowRuns(t, s, Options{Out: out}, 1)
	t.Setenv(marathonVariable, "slow")
	// The test cannot see when the engine has started, so it waits longer each time.
	for patience := 200 * time.Millisecond; slices.Equal(checkpointsIn(out), first); patience *= 2 {
		if patience > 2*time.Minute {
			t.Fatal("no stop has left a checkpoint")
		}
		ctx, stop := context.WithCancel(t.Context())
		o := Options{Out: out, schedule: &checkpointSchedule{Least: time.Hour, Most: time.Hour}}
		o.Progress = func(p Progress) {
			if p.Timing.Running >= patience {
				stop()
			}
		}
		_, err := s.Run(ctx, o)
		stop()
		if !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
	}
	t.Setenv(marathonVariable, "begun")
	ran(t, s, Options{Out: out})
}

func TestARunWithADamagedCheckpointBeginsAgain(t *testing.T) {
	s, want, out := marathonSweep(t, "replications: 2"), t.TempDir(), t.TempDir()
	ran(t, s, Options{Out: want})
	paths := stopSlowRuns(t, s, Options{Out: out}, 2)
	content, err := os.ReadFile(paths[0])
	check(t, err)
	check(t, os.WriteFile(paths[1], content[:len(content)/2], 0o600))
	content[len(content)-1]++
	check(t, os.WriteFile(paths[0], content, 0o600))
	torn := runPrefix(s.id, workers.RunID{Point: 0, Replication: 1}) + "torn" + unfinishedSuffix
	check(t, os.WriteFile(filepath.Join(out, ledgerDir, torn), content[:9], 0o600))
	if _, _, said := told(t, s, Options{Out: out}); strings.Count(said, "begins again") != 2 {
		t.Errorf("the sweep has said:\n%s", said)
	}
	sameResults(t, "after damage", out, want)
	wantNoCheckpoints(t, out)
}

func TestLeftOverCheckpointsGo(t *testing.T) {
	s, out := marathonSweep(t, "replications: 1"), t.TempDir()
	path := stopSlowRuns(t, s, Options{Out: out}, 1)[0]
	content, err := os.ReadFile(path)
	check(t, err)
	ran(t, s, Options{Out: out})
	// So it is after a crash between storing the row and removing the checkpoint.
	check(t, os.WriteFile(path, content, 0o600))
	ran(t, s, Options{Out: out})
	wantNoCheckpoints(t, out)

	check(t, os.WriteFile(path, content, 0o600))
	ran(t, diceSweep(t, "replications: 1"), Options{Out: out, Fresh: true})
	wantNoCheckpoints(t, out)
}

func TestAPartThatTakesOverContinuesFromTheCheckpoints(t *testing.T) {
	s, want, out := marathonSweep(t, "replications: 2"), t.TempDir(), t.TempDir()
	ran(t, s, Options{Out: want})
	stopSlowRuns(t, s, Options{Out: out, Part: Part{0, 2}, Merge: true}, 1)
	wantContinued(t, s, Options{Out: out, Part: Part{1, 2}, Merge: true, LostAfter: 100 * time.Millisecond})
	sameResults(t, "the takeover", out, want)
	wantNoCheckpoints(t, out)
}

func TestTheTimeoutCountsTheTimeBeforeACheckpoint(t *testing.T) {
	s, out := marathonSweep(t, "replications: 1, timeout: 1 h"), t.TempDir()
	path := stopSlowRuns(t, s, Options{Out: out}, 1)[0]
	c, _ := parseCheckpoint(filepath.Base(path))
	c.wall = time.Hour
	check(t, os.Rename(path, filepath.Join(filepath.Dir(path), c.fileName())))
	t.Setenv(marathonVariable, "slow")
	_, err := s.Run(t.Context(), Options{Out: out})
	if !errors.As(err, new(*Failure)) || storedRow(t, out, 0).Timeout != time.Hour {
		t.Errorf("got %v", err)
	}
	wantNoCheckpoints(t, out)
}

func TestTheUsageOfARunCountsTheTimeBeforeACheckpoint(t *testing.T) {
	tier.Slow(t)
	s, out := marathonSweep(t, "replications: 1"), t.TempDir()
	path := stopSlowRuns(t, s, Options{Out: out}, 1)[0]
	c, _ := parseCheckpoint(filepath.Base(path))
	if c.processor == 0 {
		t.Errorf("%s has no processor time", path)
	}
	c.wall, c.processor = 2*time.Hour, time.Hour
	check(t, os.Rename(path, filepath.Join(filepath.Dir(path), c.fileName())))
	wantContinued(t, s, Options{Out: out})
	if u := storedRow(t, out, 0).Usage; u.Wall.Truncate(time.Hour) != c.wall || u.Processor.Truncate(time.Hour) != c.processor {
		t.Errorf("got %+v", u)
	}
}

func TestTheCheckpointOfAnotherProgramCountsLikeItsRows(t *testing.T) {
	tier.Full(t)
	s, other := marathonSweep(t, "replications: 2"), buildNamed("a")
	for _, resume := range []bool{false, true} {
		out := t.TempDir()
		ran(t, marathonSweep(t, "replications: 1"), Options{Out: out})
		stopSlowRuns(t, s, Options{Out: out}, 1)
		attribute(t, out, "a")
		if p, err := Prune(t.Context(), out, nil, false); err != nil || len(checkpointsIn(out)) != 1 {
			t.Fatalf("pruning gives %+v (%v)", p, err)
		}
		ran(t, s, Options{Out: out, Resume: resume})
		if resume {
			// The row has the other program's work in it, and so ends with the adoption.
			if got := storedRow(t, out, 1).Build; got != other {
				t.Errorf("the continued run is of build %s", got)
			}
			wantNoCheckpoints(t, out)
			if _, last := ran(t, s, Options{Out: out}); last.Reused != 0 {
				t.Errorf("%d runs count after the adoption", last.Reused)
			}
			continue
		}
		if got := storedRow(t, out, 1).Build; got != version.Build() || len(checkpointsIn(out)) != 1 {
			t.Errorf("the run is of build %s, and the checkpoints are %q", got, checkpointsIn(out))
		}
		_, err := Prune(t.Context(), out, nil, false)
		check(t, err)
		wantNoCheckpoints(t, out)
	}
}

func TestCheckpointsBecomeRarerButStayCheap(t *testing.T) {
	for _, c := range []struct{ age, cost, want time.Duration }{
		{time.Minute, time.Millisecond, 30 * time.Second},
		{time.Hour, time.Second, 6 * time.Minute},
		{8 * time.Hour, time.Second, 10 * time.Minute},
		{8 * time.Hour, time.Minute, 30 * time.Minute},
	} {
		if got := usualSchedule().pause(c.age, c.cost); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
