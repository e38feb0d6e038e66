package server

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/stuck"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// trap is a model that blocks in one place while it is armed.
type trap struct {
	t              *testing.T
	where          string
	armed, entered atomic.Bool
}

const trappedHandler = "the handler of entity 8 of kind till for event sell at simulated time "

func (p *trap) pass(where string) {
	for where == p.where && p.armed.Load() && p.t.Context().Err() == nil {
		p.entered.Store(true)
		time.Sleep(10 * time.Millisecond)
	}
}

func (p *trap) model() sim.Model {
	return sim.Define(sim.Model{Name: "shop"}, func(b *sim.Builder, _ *struct{}) error {
		p.pass("setup")
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		tills := sim.DefineKind[int](b, "till", "")
		sell := sim.DefineEvent[sim.None](b, "sell", sim.Planned)
		sim.Handle(tills, sell, func(c *sim.Context, _ *int, _ sim.None) {
			if c.Self() == 8 {
				p.pass("handler")
			}
			c.Again(sim.Second)
		})
		for range 8 {
			sell.Init(b, sim.Add(tills, sim.Vec{}, 0), 0, sim.None{})
		}
		b.Results(func(*sim.Final) (map[string]any, error) {
			p.pass("results")
			return nil, nil
		})
		return nil
	})
}

const shop = "model: shop\nend: 1 h\npace: 20\n"

func (p *trap) configure(c *Config) {
	c.Models = append(c.Models, p.model())
	c.Grace = 100 * time.Millisecond
	// One coordinator must see the stall for 10 s, so a busy machine must not cost it its lease.
	c.Timing.Heartbeat, c.Timing.Lease = 5*time.Second, 5*time.Second
}

func (p *trap) submit(c *api.Client, spec control.Spec) string {
	bundle, err := scenario.Pack(file(p.t, shop), scenario.Options{Models: []sim.Model{p.model()}})
	if err != nil {
		p.t.Fatal(err)
	}
	job, err := c.Submit(p.t.Context(), api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: spec})
	if err != nil {
		p.t.Fatal(err)
	}
	return job
}

// arm makes the model block. If that is in a handler, arm waits for it.
func (p *trap) arm() {
	p.armed.Store(true)
	if p.where == "handler" {
		eventually(p.t, "the handler to block", p.entered.Load)
	}
}

func wantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from: %s", part, text)
		}
	}
}

//simnode:race
func TestAStuckJobFailsAtAStopAndKeepsItsCheckpoints(t *testing.T) {
	t.Parallel()
	for i, c := range []struct{ where, what string }{
		{"handler", "on node b, " + trappedHandler},
		{"results", "the model's results function"},
	} {
		t.Run(c.where, func(t *testing.T) {
			if i > 0 {
				variant(t)
			}
			t.Parallel()
			p := &trap{t: t, where: c.where}
			nodes := testCluster(t, 2, p.configure)
			user := client(t, nodes[0])
			spec := control.Spec{Checkpoints: control.Checkpoints{EverySim: 5 * sim.Second}}
			job := p.submit(user, spec)
			committed(t, nodes[0], job, 1)
			p.arm()
			if err := user.Move(t.Context(), job, control.Stopping); err != nil {
				t.Fatal(err)
			}
			spec.Priority = 1
			inState(t, user, submit(t, user, file(t, "model: probe\n"), spec), "done")
			wantParts(t, inState(t, user, job, "failed").Reason, "stopped by a user", c.what, "(*trap).pass (stuck_test.go:", "is kept")
			if _, err := os.Stat(filepath.Join(nodes[0].config.Dir, checkpointsDir, job)); err != nil {
				t.Error(err)
			}
		})
	}
}

// finish waits for the note about an overdue suspension, frees the model, and returns the digest of
// the job.
func (p *trap) finish(user *api.Client, job, what string) string {
	t := p.t
	eventually(t, "the note about the suspension", func() bool {
		_, jobs, err := user.Status(t.Context(), job)
		return err == nil && strings.Contains(strings.Join(jobs[0].Stops, "\n"), what)
	})
	p.armed.Store(false)
	inState(t, user, job, "running")
	if err := user.SetPace(t.Context(), job, 0); err != nil {
		t.Fatal(err)
	}
	return p.digest(user, job)
}

func (p *trap) digest(user *api.Client, job string) string {
	inState(p.t, user, job, "done")
	return fetch(p.t, user, job).summary.Digest
}

func TestAJobWithASlowHandlerMakesWayAndFinishesLater(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, every := range tier.Pick([]sim.Duration{0}, []sim.Duration{0, 30 * sim.Second}) {
		p := &trap{t: t, where: "handler"}
		nodes := testCluster(t, 2, p.configure)
		user := client(t, nodes[0])
		end := tier.Size("20 min", "1 h")
		job := p.submit(user, control.Spec{Values: setting.Values{End: end}, Checkpoints: control.Checkpoints{EverySim: every}})
		inState(t, user, job, "running")
		if every > 0 {
			committed(t, nodes[0], job, 1)
		}
		p.arm()
		inState(t, user, submit(t, user, file(t, "model: probe\n"), control.Spec{Priority: 1}), "done")
		got := p.finish(user, job, trappedHandler)
		if want := p.digest(user, p.submit(user, control.Spec{Values: setting.Values{End: end, Pace: "none"}})); got != want {
			t.Errorf("checkpoints every %v: got the digest %s, want %s", every, got, want)
		}
	}
}

func TestAStuckSetupMakesWay(t *testing.T) {
	variant(t)
	t.Parallel()
	for why, spec := range map[string]control.Spec{"time limit": {TimeLimit: 100}, "higher priority": {Priority: -1}} {
		p := &trap{t: t, where: "setup"}
		user := client(t, testNode(t, "a", p.configure))
		path := file(t, "model: probe\n")
		first := submit(t, user, path, control.Spec{Values: setting.Values{Pace: "0.001"}})
		job := p.submit(user, spec)
		p.arm()
		if err := user.SetPace(t.Context(), first, 0); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the setup to block", p.entered.Load)
		inState(t, user, submit(t, user, path, control.Spec{}), "done")
		if spec.TimeLimit == 0 {
			p.finish(user, job, why)
			continue
		}
		wantParts(t, inState(t, user, job, "failed").Reason, why, "the model's setup", "(*trap).pass")
	}
}

func TestASlowHandlerOnlyGetsAWarning(t *testing.T) {
	variant(t)
	t.Parallel()
	p := &trap{t: t, where: "handler"}
	user := client(t, testCluster(t, 2, p.configure)[0])
	job := p.submit(user, control.Spec{})
	inState(t, user, job, "running")
	p.arm()
	eventually(t, "the warning", func() bool {
		return strings.Contains(inState(t, user, job, "running").Progress.Reason, trappedHandler)
	})
}

// Polls at any moment must neither race with the workers nor name an event that does not exist.
// The test is not parallel, since each poll would take the stacks of all other tests.
//
//simnode:race
func TestPollsOfABusyRunNameTheRightEvent(t *testing.T) {
	tier.Full(t)
	for _, sync := range []lbts.Sync{lbts.Conservative, lbts.Speculative} {
		s, err := unpackHere("s.yaml", packed(t, file(t, "model: probe\nparams: {pause: 1000}\n")), []sim.Model{probe()}, control.Spec{})
		if err != nil {
			t.Fatal(err)
		}
		watch := stuck.NewWatch()
		ended := make(chan error, 1)
		go func() {
			ctx, _ := watch.Include(t.Context())
			_, err := node.Run(ctx, s.Program, node.Options{Regions: 2, Sync: sync})
			ended <- err
		}()
		for len(ended) == 0 {
			if call := watch.Poll(true); strings.Contains(call.Stack, "time.Sleep") {
				wantParts(t, call.What, "of kind counter for event tick")
			}
			time.Sleep(100 * time.Microsecond)
		}
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

func TestAJobThatFillsTheMemoryFails(t *testing.T) {
	t.Parallel()
	var used atomic.Int64
	n := testNode(t, "a", func(c *Config) {
		read := func() footprint.Sample {
			mib := min(used.Add(5)+900, 1000)
			return footprint.Sample{Used: mib << 20, Own: mib << 20, Limit: 1000 << 20}
		}
		c.memory = &footprint.System{Read: read, Collect: func() {}, Kills: func() int64 { return 0 }}
	})
	user := client(t, n)
	job := submit(t, user, file(t, "model: probe\n"), control.Spec{Values: setting.Values{Pace: "0.001"}})
	failed := inState(t, user, job, "failed")
	wantParts(t, failed.Reason, "job-1 ran out of memory on node a", memoryRemedy)
	wantParts(t, string(failed.Progress.Cause), "out-of-memory")
}

func TestAJobFailsWhenItHasKilledANodeTwice(t *testing.T) {
	variant(t)
	t.Parallel()
	var kills atomic.Int64
	dir := t.TempDir()
	configure := func(c *Config) {
		c.Dir = dir
		c.memory = &footprint.System{Read: func() footprint.Sample { return footprint.Sample{} }, Kills: kills.Load}
	}
	n := testNode(t, "a", configure)
	job := submit(t, client(t, n), file(t, "model: probe\n"), control.Spec{Values: setting.Values{Pace: "0.001"}})
	path := filepath.Join(dir, memoryFile)
	for _, bySystem := range []int64{0, 1, 0, 1} {
		var note []byte
		eventually(t, "the job to run", func() bool {
			note, _ = os.ReadFile(path)
			return n.exec.published.Load() != nil && strings.Contains(string(note), `"Running":true`)
		})
		// A killed process leaves its note.
		if err := errors.Join(n.Close(), os.WriteFile(path, note, 0o600)); err != nil {
			t.Fatal(err)
		}
		kills.Add(bySystem)
		n = testNode(t, "a", configure)
	}
	wantParts(t, inState(t, client(t, n), job, "failed").Reason, "ran out of memory, which has killed node a 2 times")
}
