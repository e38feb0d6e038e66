package server

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// watched is a job whose view is called through a node other than the leader.
type watched struct {
	t     *testing.T
	c     *api.Client
	job   string
	prog  *sim.Program
	setup func() (*sim.Program, error)
}

// leaderFirst waits until the nodes agree on a leader among them, and returns them with that one
// first.
func leaderFirst(t *testing.T, nodes []*Node) []*Node {
	t.Helper()
	var i int
	eventually(t, "a leader", func() bool {
		name, _ := nodes[0].cluster.Leader()
		i = slices.IndexFunc(nodes, func(n *Node) bool { return n.Name() == name })
		return i >= 0 && !slices.ContainsFunc(nodes, func(n *Node) bool { other, _ := n.cluster.Leader(); return other != name })
	})
	return slices.Concat(nodes[i:], nodes[:i])
}

// steadyCluster starts three nodes of which only the first may lead, so that a loaded machine
// causes no election or recovery.
func steadyCluster(t *testing.T) []*Node {
	return testCluster(t, 3, func(c *Config) {
		c.Expected, c.Level, c.Control.LostAfter = 1, slog.LevelDebug, patience
		if c.Name != "a" {
			c.Role = control.Works
		}
	})
}

// watchJob submits a scenario and pauses it within a few ticks of its start.
func watchJob(t *testing.T, through *Node, path string, spec control.Spec) *watched {
	t.Helper()
	bundle := packed(t, path)
	w := &watched{t: t, c: client(t, through), setup: func() (*sim.Program, error) {
		plan, err := unpackHere("s.yaml", bundle, append(models.All(), probe()), spec)
		if err != nil {
			return nil, err
		}
		return plan.Program, nil
	}}
	var err error
	if w.prog, err = w.setup(); err != nil {
		t.Fatal(err)
	}
	spec.Pace = "1e-9"
	w.job = submit(t, w.c, path, spec)
	backend{through}.pauseAtStart(w.job, 0)
	return w
}

// serve makes a call, and retries while the leader is changing. That can happen at any time on a
// loaded machine.
func (w *watched) serve(c view.Call) []byte {
	w.t.Helper()
	var data []byte
	var err error
	poll(func() bool {
		data, err = w.c.View(w.t.Context(), w.job, c)
		e, ok := errors.AsType[*api.Error](err)
		return !ok || e.Kind != api.Unavailable
	})
	if err != nil {
		w.t.Fatalf("%s?%s %s: %v", c.Name, c.Query, c.Body, err)
	}
	return data
}

func (w *watched) give(c view.Command) {
	w.t.Helper()
	body, _ := json.Marshal(c)
	w.serve(view.Call{Name: view.ControlCall, Body: body})
}

func (w *watched) call(name, query string) []byte {
	w.t.Helper()
	return w.serve(view.Call{Name: name, Query: query})
}

func decoded[A any](t *testing.T, data []byte, err error) *A {
	t.Helper()
	a, err := api.ViewAnswer[A](data, err)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func (w *watched) await(ok func(*view.State) bool) *view.State {
	w.t.Helper()
	var s *view.State
	accepted := poll(func() bool {
		s = decoded[view.State](w.t, w.call("state", ""), nil)
		return ok(s)
	})
	if !accepted {
		w.t.Fatalf("stuck at %+v", s)
	}
	return s
}

func rests(s *view.State) bool { return s.Phase == view.Paused || s.Phase == view.Ended }

// until sends an idempotent command and waits until ok accepts the state. It repeats the command in
// case a new leader has forgotten it.
func (w *watched) until(c view.Command, ok func(*view.State) bool) *view.State {
	w.t.Helper()
	w.give(c)
	again := time.Now().Add(2 * time.Second)
	return w.await(func(s *view.State) bool {
		if !ok(s) && time.Now().After(again) && (s.Phase != view.Moving || s.Target == nil) {
			w.give(c)
			again = time.Now().Add(2 * time.Second)
		}
		return ok(s)
	})
}

func (w *watched) goTo(t sim.Time) *view.State {
	w.t.Helper()
	return w.until(view.Command{Action: "goto", To: t.String()}, func(s *view.State) bool { return rests(s) && s.Now.Seconds == t.Seconds() })
}

// finish lets the job run to its end, and compares its digest with that of one process.
func (w *watched) finish() {
	w.t.Helper()
	w.give(view.Command{Action: "unbreak"})
	w.give(view.Command{Action: "pace"})
	w.until(view.Command{Action: "continue"}, func(s *view.State) bool { return !s.Live })
	w.checkDigest()
}

func (w *watched) checkDigest() {
	w.t.Helper()
	if p := waitForEnd(w.t, w.c, w.job); p.Phase != control.Done {
		w.t.Fatalf("%+v", p)
	}
	p, _ := w.setup()
	want, err := node.Run(w.t.Context(), p, node.Options{})
	if err != nil {
		w.t.Fatal(err)
	}
	if got := fetch(w.t, w.c, w.job).summary.Digest; got != fmt.Sprintf("%016x", want.Digest) {
		w.t.Errorf("digest %v, undisturbed %016x", got, want.Digest)
	}
}

// compare goes to a time, and compares what is shown with what one process shows.
func (w *watched) compare(at sim.Time) {
	w.t.Helper()
	w.goTo(at)
	one := view.New(view.Source{Setup: w.setup, Reached: at})
	defer one.Close()
	for _, query := range []string{"id=1", "id=2", "id=3"} {
		data, err := one.Serve(w.t.Context(), view.Call{Name: "entity", Query: query})
		want, got := decoded[view.Entity](w.t, data, err), decoded[view.Entity](w.t, w.call("entity", query), nil)
		if got.Region, got.Node = nil, ""; !reflect.DeepEqual(got, want) {
			w.t.Errorf("at %v:\n%+v, in one process\n%+v", at, got, want)
		}
	}
	const query = "colour=style&size=style"
	want, err := one.Serve(w.t.Context(), view.Call{Name: view.FrameCall, Query: query})
	if err != nil || !bytes.Equal(w.call(view.FrameCall, query), want) {
		w.t.Errorf("at %v: the frame differs from that of one process (%v)", at, err)
	}
}

func (w *watched) randomCommand(r *rand.Rand) view.Command {
	p := w.prog
	part := func(of float64) string { return max(1, sim.Duration(r.Float64()*of*float64(p.End))).String() }
	count := []int{1, 3, 50, -1, -40}[r.IntN(5)]
	commands := []view.Command{
		{Action: "pause"}, {Action: "continue"}, {Action: "continue"}, {Action: "unbreak"},
		{Action: "goto", To: part(0.7)},
		{Action: "step", Count: count},
		{Action: "step", By: part(0.005), Count: count},
		{Action: "pace", Pace: p.End.Seconds() * (0.5 + r.Float64())},
		{Action: "break", Breakpoint: &view.Breakpoint{Time: part(1)}},
		{Action: "break", Breakpoint: &view.Breakpoint{Event: p.Events[r.IntN(len(p.Events))].Name}},
	}
	return commands[r.IntN(len(commands))]
}

func TestViewKeepsTheDigestOfEveryModel(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes := steadyCluster(t)
	for name, spec := range map[string]control.Spec{
		"airspace-us":    {Values: setting.Values{End: "10 min"}, Set: []string{"params.traffic=0.2"}},
		"crowd":          {Values: setting.Values{End: "8 s"}, Set: []string{"params.people=200", "params.group_radius=5 m"}},
		"epidemic-world": {Values: setting.Values{End: "4 d"}, Set: []string{"params.infected=200", "params.travel=0.2", "params.decay=1"}},
		"grid-fault":     {},
		"phold":          {Values: setting.Values{End: "4 s"}, Set: []string{"params.entities=600", "params.destinations=spatial"}},
		"queue-network":  {Values: setting.Values{End: "8 h"}, Set: []string{"params.urgent=0.3", "params.warmup=1 h"}},
		"life-r-pentomino": {Set: []string{"params.generations=60", "params.report=[60]",
			"params.width=60", "params.height=60", "params.column=28", "params.row=28"}},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "crowd" && name != "phold" {
				tier.Slow(t)
			}
			seed := rand.Uint64()
			t.Logf("seed %d", seed)
			r := rand.New(rand.NewPCG(seed, 0))
			spec.Checkpoints.Every = 300
			w := watchJob(t, nodes[1], name, spec)
			w.compare(w.prog.End/7 + 1)
			w.give(view.Command{Action: "pace", Pace: w.prog.End.Seconds()})
			for range 10 {
				w.give(w.randomCommand(r))
				if r.IntN(3) > 0 {
					if s := w.await(func(s *view.State) bool { return s.Phase != view.Moving }); s.Problem != "" {
						t.Fatal(s.Problem)
					}
				}
			}
			for _, call := range []string{"series", "marks", "load"} {
				w.call(call, "")
			}
			w.finish()
		})
	}
}

const viewedPhold = "model: phold\nend: 20 s\nparams: {entities: 200, destinations: spatial}\n"

func atSecond(n int) sim.Time { return sim.Time(sim.Second.Mul(int64(n))) }

// saveAt takes a checkpoint, and checks that its time is at.
func saveAt(t *testing.T, leader *Node, job string, at sim.Time) {
	t.Helper()
	if err := (backend{leader}).Save(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a checkpoint", func() bool { return !leader.machine.state.Load().Job(job).Asked })
	if c := leader.machine.state.Load().Job(job).Newest(); c.At != at {
		t.Fatalf("a checkpoint at %v, not at %v", c.At, at)
	}
}

//simnode:race
func TestViewOfAJobsLife(t *testing.T) {
	t.Parallel()
	nodes := steadyCluster(t)
	ctx := t.Context()
	w := watchJob(t, nodes[1], file(t, viewedPhold), control.Spec{Checkpoints: control.Checkpoints{Every: time.Hour.Milliseconds()}})
	refused := func(job, text string) {
		t.Helper()
		if _, err := w.c.View(ctx, job, view.Call{Name: "state"}); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("%s: %v, expected %q", job, err, text)
		}
	}
	refused("job-9", "no job")
	queued := submit(t, w.c, file(t, viewedPhold), control.Spec{Nodes: len(nodes)})
	refused(queued, "is queued behind "+w.job)
	wantParts(t, string(inState(t, w.c, queued, "queued").Progress.Cause), "queued")
	made := decoded[api.Parameters](t, w.call(api.ParametersCall, ""), nil)
	if !strings.Contains(made.Fixed, "cluster") || len(made.Parameters) < 3 || made.Parameters[1].Value != w.prog.End.String() {
		t.Errorf("parameters: %+v", made)
	}

	// Checkpoints are taken where the job is held, and do not move it.
	w.goTo(atSecond(5))
	saveAt(t, nodes[0], w.job, atSecond(5))
	saveAt(t, nodes[0], w.job, atSecond(5))
	w.compare(atSecond(5))

	// A replay of an earlier time starts from that checkpoint.
	w.goTo(atSecond(9))
	w.compare(atSecond(6))
	lines, _, _ := nodes[0].logLines.after(0, keptLines)
	if !slices.ContainsFunc(lines, func(l api.LogLine) bool { return l.Text == "starting a replay from a checkpoint" }) {
		t.Error("no replay has begun from a checkpoint")
	}

	// The view shows a replay while the job is suspended, and the job itself once it is resumed.
	w.goTo(atSecond(10))
	if err := (backend{nodes[1]}).Move(ctx, w.job, control.Suspending); err != nil {
		t.Fatal(err)
	}
	if s := w.await(func(s *view.State) bool { return !s.Live }); s.Reached.Seconds != 10 {
		t.Errorf("suspended: %+v", s)
	}
	w.compare(atSecond(10))
	waitForEnd(t, w.c, queued)
	if err := errors.Join(w.c.SetPace(ctx, w.job, standstill), w.c.Move(ctx, w.job, control.Running)); err != nil {
		t.Fatal(err)
	}
	w.await(func(s *view.State) bool { return s.Live && !s.Replay })

	// The job ends although it is paused. It can be viewed afterwards, as can a job that was never
	// watched.
	w.until(view.Command{Action: "goto", To: w.prog.End.String()}, func(s *view.State) bool { return !s.Live })
	w.checkDigest()
	w.compare(atSecond(3))
	w.job = queued
	w.checkDigest()
	if s := w.await(rests); s.Live || s.Reached.Seconds != 20 {
		t.Errorf("%+v", s)
	}
	w.compare(atSecond(2))
}

// Pause and Resume reach a viewer that has a breakpoint, although the Raft log has the job as
// paused throughout.
func TestPauseAndResumeGoThroughTheViewer(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	n := testCluster(t, 1, nil)[0]
	w := watchJob(t, n, file(t, viewedPhold), control.Spec{})
	w.give(view.Command{Action: "break", Breakpoint: &view.Breakpoint{Time: "4s"}})
	w.give(view.Command{Action: "pace", Pace: standstill})
	for _, step := range []struct {
		to   control.Phase
		want view.Phase
	}{{control.Running, view.Running}, {control.Paused, view.Paused}, {control.Running, view.Running}} {
		if err := w.c.Move(t.Context(), w.job, step.to); err != nil {
			t.Fatal(err)
		}
		w.await(func(s *view.State) bool { return s.Phase == step.want })
	}
	w.give(view.Command{Action: "pace"})
	if s := w.await(rests); s.Hit == 0 || s.Now.Seconds != 4 {
		t.Errorf("%+v", s)
	}
	w.finish()
}

func TestLeaderIsLostWhileStepping(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes := testCluster(t, 3, nil)
	allVote(t, nodes...)
	nodes = leaderFirst(t, nodes)
	w := watchJob(t, nodes[1], file(t, viewedPhold), control.Spec{Checkpoints: control.Checkpoints{EverySim: 2 * sim.Second}})
	w.goTo(atSecond(3))
	for range 20 {
		w.give(view.Command{Action: "step", By: "100ms"})
	}
	if err := nodes[0].Close(); err != nil {
		t.Fatal(err)
	}
	if s := w.await(rests); s.Phase != view.Paused {
		t.Errorf("%+v", s)
	}
	w.goTo(atSecond(15))
	w.finish()
}
