//go:build unix && !nocloud

package command_test

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/models/queue"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

const (
	diaryScenario = "model: diary\nrecord: {report: false, interval: 5 s}\n"
	// sweepScenario has a built-in model, since only the workers of those are shared.
	sweepScenario = "model: queue\nend: 1 h\nparams: {arrival_rate: 10 1/h, service: 1 min, warmup: 0 s}\n" +
		"sweep: {outputs: [series.wait.count]}\n"
	// atOnce is the time of a Ctrl-C that comes before the command has begun.
	atOnce = -1
)

// invocation is a command line with what befalls it.
type invocation struct {
	args []string
	// ctrlC is the simulated second at which the user stops a run, or 0. Any later second stops a
	// sweep once it has rows.
	ctrlC  int
	outage outage
}

// outcome is what the user sees of a command.
type outcome struct {
	code           int
	digest, stderr string
	// notes are the inputs that have taken effect.
	notes []string
	// hasStoreFailed is set if the store has failed any request.
	hasStoreFailed bool
}

// machine is what all sequences share.
type machine struct {
	store  *flakyStore
	spares sweep.Spares
	// scratch holds the files of undisturbed commands, and is TMPDIR.
	scratch string
	// digests and points have the results of undisturbed runs and sweeps.
	digests map[runSpec]string
	points  map[string]string
}

func newMachine(t *testing.T) *machine {
	m := &machine{store: startFlakyStore(t), scratch: t.TempDir(), digests: map[runSpec]string{}, points: map[string]string{}}
	t.Setenv("TMPDIR", m.scratch)
	t.Chdir(m.scratch) // Later changes use os.Chdir, since a worker is shared only while PWD stays.
	t.Cleanup(m.spares.Close)
	// Idle processors would spend a third of the time on looking for work and for garbage.
	processors := runtime.GOMAXPROCS(1)
	t.Cleanup(func() { runtime.GOMAXPROCS(processors) })
	// Each run would otherwise set the collector as for a process of its own.
	t.Setenv("GOGC", "400")
	percent := debug.SetGCPercent(400)
	t.Cleanup(func() { debug.SetGCPercent(percent) })
	return m
}

// execute runs a command in the working directory.
func (m *machine) execute(t *testing.T, in invocation) (o outcome) {
	ctx, ctrlC := context.WithCancel(t.Context())
	defer ctrlC()
	if in.ctrlC == atOnce {
		ctrlC()
	} else if in.ctrlC > 0 && in.args[0] == "sweep" {
		defer m.onceItHasRows(ctx, ctrlC)()
	}
	var mu sync.Mutex
	took := func(note string) {
		mu.Lock()
		defer mu.Unlock()
		o.notes = append(o.notes, note)
	}
	ticked := func(second int) {
		// The sample of a spot check runs the first events too, with a Stepper.
		if second == in.ctrlC && !strings.Contains(string(debug.Stack()), "node.(*Stepper)") {
			ctrlC()
		}
		if ctx.Err() != nil {
			time.Sleep(time.Millisecond) // The run should notice before it ends, but need not.
		}
	}
	args := append(slices.Clone(in.args), "--workers", "1", "--no-progress", "-o", "json")
	for i, arg := range args {
		if folder, isURL := strings.CutPrefix(arg, bucket); isURL {
			args[i] = m.store.server.URL(folder)
		}
	}
	var stdout, stderr syncedText
	o.hasStoreFailed = m.store.during(in.outage, func() {
		o.code = command.RunCheaply(ctx, args, &stdout, &stderr, &m.spares, diary(ticked, took), queue.Model())
	})
	var printed struct{ Digest string }
	_ = json.Unmarshal([]byte(stdout.text.String()), &printed) // Without a summary there is no digest.
	o.digest = printed.Digest
	o.stderr = stderr.text.String()
	return o
}

// onceItHasRows calls f when a sweep has begun a file of rows. The result ends the watch.
func (m *machine) onceItHasRows(ctx context.Context, f func()) (end func()) {
	count := func() (n int) {
		for _, out := range []string{"*", "out/*", filepath.Join(m.scratch, "simnode-sweep-*")} {
			files, _ := filepath.Glob(out + "/ledger/*.rows") // The pattern is valid.
			n += len(files)
		}
		return n
	}
	fewest := count()
	return wait.Beside(ctx, func(ctx context.Context) {
		for wait.Sleep(ctx, 2*time.Millisecond) == nil {
			n := count()
			if n > fewest {
				f()
			}
			fewest = min(fewest, n) // --fresh removes files first.
		}
	})
}

// undisturbed runs a command in the scratch directory, where it finds the given files.
func (m *machine) undisturbed(t *testing.T, files map[string]string, args ...string) outcome {
	for name, text := range files {
		writeFile(t, filepath.Join(m.scratch, name), text)
	}
	must(t, os.Chdir(m.scratch))
	o := m.execute(t, invocation{args: args})
	if o.code != command.Done {
		t.Fatalf("the undisturbed %q exits with %d: %s", args, o.code, o.stderr)
	}
	return o
}

// runSpec is all that decides the digest of a run.
type runSpec struct {
	seed, end string
	// inputs is the text of a table or feed, or empty.
	inputs string
}

func (m *machine) digestOf(t *testing.T, spec runSpec) string {
	if m.digests[spec] == "" {
		args := []string{"run", "s.yaml", "--seed", spec.seed, "--end", spec.end, "--record", "off"}
		if spec.inputs != "" {
			args = append(args, "--inputs", "given.csv")
		}
		m.digests[spec] = m.undisturbed(t, map[string]string{"s.yaml": diaryScenario, "given.csv": spec.inputs}, args...).digest
	}
	return m.digests[spec]
}

// pointsOf returns the file points.csv of a sweep.
func (m *machine) pointsOf(t *testing.T, replications string) string {
	if m.points[replications] == "" {
		m.undisturbed(t, map[string]string{"w.yaml": sweepScenario}, "sweep", "w.yaml", "--replications", replications, "--out", "whole")
		text, err := os.ReadFile("whole/points.csv")
		must(t, err)
		must(t, os.RemoveAll("whole"))
		m.points[replications] = string(text)
	}
	return m.points[replications]
}

type diaryParams struct {
	Fails int `default:"0" doc:"the second in which the model panics"`
}

// diary returns a model that writes a row each second, and takes notes as inputs.
func diary(ticked func(second int), took func(note string)) sim.Model {
	type state struct{ Seconds, Sum int64 }
	type row struct {
		Sum int64 `col:"sum"`
	}
	type note struct{ Text string }
	return sim.Define(sim.Model{Name: "diary", Version: 1}, func(b *sim.Builder, p *diaryParams) error {
		b.SetEnd(sim.Time(sim.Minute))
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		kind := sim.DefineKind[state](b, "writer", "keeps the diary")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		rows := sim.DefineTable[row](b, "rows", "the sums")
		sums := sim.DefineSample(b, "sums", "1", "the sums")
		sim.OnStart(kind, func(c *sim.Context, _ *state) { tick.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(kind, tick, func(c *sim.Context, s *state, _ sim.None) {
			s.Seconds++
			if s.Seconds == int64(p.Fails) {
				panic("the diary is full")
			}
			s.Sum += c.Rand().IntN(100)
			rows.Write(c, row{s.Sum})
			sums.Observe(c, float64(s.Sum))
			tick.Schedule(c, sim.Second, sim.None{})
			ticked(int(s.Seconds))
		})
		sim.Handle(kind, sim.DefineInput[note](b, "note", "adds its length"), func(_ *sim.Context, s *state, n note) {
			s.Sum += int64(len(n.Text))
			took(n.Text)
		})
		sim.Add(kind, sim.Vec{}, state{})
		return nil
	})
}

// syncedText is a stream to which a feed and its run may write at once.
type syncedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *syncedText) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o777))
	must(t, os.WriteFile(path, []byte(text), 0o666))
}
