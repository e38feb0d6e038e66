package server

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// turnstile returns a model that draws a number and fails if it is large. While the directory
// Tickets exists, each run waits until it can remove an entry from it, so a test controls how far a
// sweep gets.
func turnstile() sim.Model {
	type params struct {
		Tickets string
		Mean    float64
		Rows    int `default:"0"`
		// Leaks adds the earlier runs of the process to the result, as a package variable would.
		Leaks bool `default:"false"`
	}
	earlierRuns := 0.0
	corrections := []string{ofSimnode()} // It outdates a row without a stamp.
	return sim.Define(sim.Model{Name: "turnstile", Version: 1, Corrections: corrections}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(sim.Second))
		kind, drawn := sim.DefineKind[probeState](b, "die", ""), sim.DefineSample(b, "drawn", "1", "")
		sim.Add(kind, sim.Vec{}, probeState{})
		type draw struct {
			X float64 `col:"x"`
		}
		draws := sim.DefineTable[draw](b, "draws", "")
		sim.OnStart(kind, func(c *sim.Context, _ *probeState) {
			x := c.Rand().Exp(p.Mean)
			drawn.Observe(c, x)
			for range p.Rows {
				draws.Write(c, draw{c.Rand().Exp(x)})
			}
		})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			for ; ; time.Sleep(5 * time.Millisecond) {
				if left, err := os.ReadDir(p.Tickets); err != nil || len(left) > 0 && os.Remove(filepath.Join(p.Tickets, left[0].Name())) == nil {
					break
				}
			}
			if drawn.Of(f).Last > 3*p.Mean {
				return nil, errors.New("too large")
			}
			x := drawn.Of(f).Last
			if p.Leaks {
				x += earlierRuns
				earlierRuns++
			}
			return map[string]any{"x": x}, nil
		})
		return nil
	})
}

func withTurnstile(c *Config) { c.Models = append(c.Models, turnstile()) }

// gatedSweep is a sweep of turnstile on a cluster.
type gatedSweep struct {
	*testing.T
	sweep   *sweep.Sweep
	job     *session.Job
	tickets string
	ctx     context.Context
}

func submitGated(t *testing.T, n *Node, set ...string) *gatedSweep {
	return submitGatedBy(t, client(t, n), n, set...)
}

func submitGatedBy(t *testing.T, c *api.Client, n *Node, set ...string) *gatedSweep {
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	t.Cleanup(cancel)
	g := &gatedSweep{T: t, tickets: t.TempDir(), ctx: ctx}
	path := file(t, "model: turnstile\nparams: {tickets: '"+g.tickets+"'}\n"+
		"sweep: {vary: {params.mean: [1, 2]}, until: {output: x, relative: "+tier.Size("0.17", "0.1")+"},\n"+
		"  fewest: 60, round: 20, on_error: skip, baseline: 0, over_time: [drawn]}\n")
	var err error
	g.sweep, err = sweep.Load(ctx, sweep.Spec{Name: path, Set: set}, n.config.Models)
	g.check(err)
	g.job, err = session.SubmitSweep(ctx, c, "", g.sweep, session.Options{})
	g.check(err)
	return g
}

func (g *gatedSweep) check(err error) {
	g.Helper()
	if err != nil {
		g.Fatal(err)
	}
}

// advance admits runs until a node's replicated state has more rows. It does so ever more slowly, so
// that the sweep does not end while the rows wait for a busy disk.
func (g *gatedSweep) advance(n *Node) {
	batches := func() int {
		if job := n.machine.state.Load().Job(g.job.ID); job != nil {
			return len(job.Rows)
		}
		return 0
	}
	before := batches()
	pause := 100 * time.Millisecond
	var next time.Time
	eventually(g.T, "rows in the log", func() bool {
		if left, _ := os.ReadDir(g.tickets); len(left) == 0 && time.Now().After(next) {
			g.check(os.Mkdir(filepath.Join(g.tickets, rand.Text()), 0o700))
			next = time.Now().Add(pause)
			pause += pause / 2
		}
		return batches() > before
	})
}

// logRow appends a row of the sweep to the Raft log, as an earlier coordinator would have.
func (g *gatedSweep) logRow(n *Node, row sweep.Row) {
	var batch bytes.Buffer
	zip := gzip.NewWriter(&batch)
	g.check(json.NewEncoder(zip).Encode(row))
	g.check(zip.Close())
	g.check(n.commitCommand(g.ctx, control.Command{Sweep: &control.Sweep{Job: g.job.ID, Rows: batch.Bytes()}}))
}

// driver waits until a node drives the sweep with a progress that with accepts, and returns its
// index.
func (g *gatedSweep) driver(nodes []*Node, with func(sweep.Progress) bool) (i int) {
	g.Helper()
	eventually(g.T, "a coordinator", func() bool {
		i = slices.IndexFunc(nodes, func(n *Node) bool {
			p := n.sweeper.Progress(g.job.ID)
			return p != nil && with(p.Progress)
		})
		return i >= 0
	})
	return i
}

// finish admits all runs, and compares the files with those of the same sweep on this machine.
func (g *gatedSweep) finish(n *Node) { g.finishBy(client(g.T, n), n) }

func (g *gatedSweep) finishBy(c *api.Client, n *Node) {
	last, s := g.compareWithLocal(c)
	if p := last.Sweep; int(p.Runs) != s.Runs || int(p.Failed) != s.Failed || s.Failed == 0 || p.Left != 0 {
		g.Errorf("progress %+v for %d runs, of which %d failed", p, s.Runs, s.Failed)
	}
	if n.machine.state.Load().Job(g.job.ID).Rows != nil {
		g.Error("the rows are still in the state")
	}
}

// compareWithLocal is finish without its checks of the job, whose last progress it returns.
func (g *gatedSweep) compareWithLocal(c *api.Client) (api.Progress, *sweep.Summary) {
	g.check(os.RemoveAll(g.tickets))
	got, want := g.TempDir(), g.TempDir()
	last := waitForEnd(g.T, c, g.job.ID)
	s, err := session.Attach(c, g.job.ID).SweepResults(g.ctx, got)
	g.check(err)
	_, err = g.sweep.Run(g.ctx, sweep.Options{Out: want, Workers: 1})
	g.check(err)
	if s.Failed == s.Runs {
		g.Fatalf("every run failed: %v", s.Failures[0])
	}
	tables := dataset.Keys(got)
	if want := len(g.sweep.KeepTables) * (s.Runs - s.Failed); len(tables) != want {
		g.Errorf("got %d files of tables, want %d", len(tables), want)
	}
	for _, name := range append(g.sweep.Files(), tables...) {
		a, errA := os.ReadFile(filepath.Join(got, name))
		b, errB := os.ReadFile(filepath.Join(want, name))
		if g.check(errors.Join(errA, errB)); !bytes.Equal(a, b) {
			g.Errorf("%s differs", name)
		}
	}
	return last, s
}

func reusing(p sweep.Progress) bool { return p.Reused > 0 }

//simnode:race
func TestSweepLosesANode(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for offset, victim := range cases("coordinator", "worker") {
		t.Run(victim, func(t *testing.T) {
			t.Parallel()
			nodes := testCluster(t, 3, withTurnstile)
			allVote(t, nodes...)
			g := submitGated(t, nodes[0])
			g.advance(nodes[0])
			i := (g.driver(nodes, func(sweep.Progress) bool { return true }) + offset) % 3
			eventually(g.T, "the victim to hold a run", func() bool { return nodes[i].sweepWorkers.Held() > 0 })
			g.check(nodes[i].Close())
			if nodes = slices.Delete(nodes, i, i+1); victim == "coordinator" {
				g.driver(nodes, reusing)
			}
			g.finish(nodes[0])
		})
	}
}

// Only the worker computes runs, so the coordinator finds all tables there.
func TestSweepKeepsItsTablesWhenTheCoordinatorLosesThem(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	a := testNode(t, "a", func(c *Config) { withTurnstile(c); c.Role = control.Coordinates })
	testNode(t, "b", func(c *Config) { withTurnstile(c); c.Role, c.Join = control.Works, []string{a.Address()} })
	// A table of so many rows travels in two pieces.
	g := submitGated(t, a, "params.rows=35000", "params.mean=1",
		"sweep={replications: 30, on_error: skip, keep_tables: [draws]}")
	g.advance(a)
	g.check(client(t, a).Move(g.ctx, g.job.ID, control.Suspending))
	eventually(t, "the suspension", func() bool {
		return a.machine.state.Load().Job(g.job.ID).Phase == control.Suspended
	})
	g.check(os.RemoveAll(filepath.Join(a.config.Dir, sweeps.TablesDir, g.job.ID)))
	g.check(g.job.Continue(g.ctx))
	g.driver([]*Node{a}, reusing)
	g.finish(a)
}

func TestSweepKeepsItsTablesWithoutItsFirstCoordinator(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	nodes := testCluster(t, 3, withTurnstile)
	allVote(t, nodes...)
	g := submitGated(t, nodes[0], "params.rows=3", "sweep.keep_tables=[draws]", "sweep.most=60")
	for range 3 {
		g.advance(nodes[0])
	}
	i := g.driver(nodes, func(sweep.Progress) bool { return true })
	g.check(nodes[i].Close())
	g.finish(nodes[(i+1)%3])
}

// The only node restarts as a pure coordinator, so a new node has to run the rest.
func TestSweepSurvivesARestart(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	first := testNode(t, "a", withTurnstile)
	g := submitGated(t, first)
	g.advance(first)
	g.check(first.Close())
	a := testNode(t, "a", func(c *Config) { withTurnstile(c); c.Dir, c.Role = first.config.Dir, control.Coordinates })
	g.driver([]*Node{a}, reusing)
	testNode(t, "b", func(c *Config) { c.Role, c.Join = control.Works, []string{a.Address()} })
	eventually(g.T, "news of the node without the model", func() bool {
		p, _ := backend{a}.Progress(g.job.ID)
		return strings.Contains(p.Reason, "node b") && strings.Contains(p.Reason, "turnstile")
	})
	testNode(t, "c", func(c *Config) { withTurnstile(c); c.Role, c.Join = control.Works, []string{a.Address()} })
	g.finish(a)
}

// partial fetches the results of a sweep that has ended early.
func (g *gatedSweep) partial() *sweep.Summary {
	g.Helper()
	dir := g.TempDir()
	s, err := g.job.SweepResults(g.ctx, dir)
	g.check(err)
	_, err = os.Stat(filepath.Join(dir, asrun.Scenario))
	if g.check(err); !s.Partial || s.Runs == 0 {
		g.Errorf("results %+v", s)
	}
	return s
}

func TestStoppedSweepKeepsItsResults(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	a := testNode(t, "a", func(c *Config) { withTurnstile(c); c.Role = control.Coordinates })
	b := testNode(t, "b", func(c *Config) { withTurnstile(c); c.Role, c.Join = control.Works, []string{a.Address()} })
	g := submitGated(t, b)
	g.advance(a)
	eventually(t, "the timing of the runs on b", func() bool {
		timing := a.sweeper.Progress(g.job.ID).Timing
		return timing.Finished > 0 && timing.Running > 0
	})
	g.check(g.job.Stop(g.ctx))
	if p := waitForEnd(t, client(t, a), g.job.ID); p.Phase != control.Done || p.Reason != "stopped by a user" {
		t.Errorf("stopped: %+v", p)
	}
	g.partial()

	g = submitGated(t, b, "sweep.timeout=10ms", "sweep.on_error=stop")
	waitForEnd(t, client(t, a), g.job.ID)
	if f := g.partial().Failures; len(f) == 0 || !strings.Contains(f[0].Reason, "sweep.timeout") {
		t.Errorf("failures %v", f)
	}
}

func TestSweepIsAJob(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", withTurnstile)
	c, ctx := client(t, n), t.Context()
	stopped, failing := submitGated(t, n), submitGated(t, n, "sweep.on_error=stop")
	single, g := submit(t, c, file(t, "model: probe\n"), control.Spec{}), submitGated(t, n)
	working := func(p sweep.Progress) bool { return p.Left > 0 }
	stopped.driver([]*Node{n}, working)
	_, saving := stopped.job.RequestSave(ctx)
	_, garbage := c.Submit(ctx, api.Submission{Bundle: []byte("x"), Spec: control.Spec{Sweep: true}})
	_, paced := c.Submit(ctx, api.Submission{Bundle: []byte("{}"), Spec: control.Spec{Sweep: true, Values: setting.Values{Pace: "1"}}})
	for _, err := range []error{saving, stopped.job.SetPace(ctx, 1), garbage, paced} {
		if err == nil || !strings.Contains(err.Error(), "a sweep") {
			t.Errorf("got %v, want a refusal", err)
		}
	}
	g.check(errors.Join(stopped.job.Stop(ctx), os.Remove(failing.tickets)))
	if p := waitForEnd(t, c, stopped.job.ID); p.Reason != "stopped by a user" {
		t.Errorf("stopped: %+v", p)
	}
	if p := waitForEnd(t, c, failing.job.ID); p.Phase != control.Failed || !strings.Contains(p.Reason, "repeat it with") {
		t.Errorf("failing: %+v", p)
	}
	if p := waitForEnd(t, c, single); p.Phase != control.Done {
		t.Errorf("single run: %+v", p)
	}
	eventually(g.T, "a pause", func() bool { return g.job.Pause(ctx) == nil })
	g.driver([]*Node{n}, working)
	g.check(g.job.Continue(ctx))
	g.finish(n)
}
