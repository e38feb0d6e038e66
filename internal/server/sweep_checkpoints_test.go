package server

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// trek returns a model of random steps. While the file Diary exists, its run takes minutes, and
// appends the process and the number of each step to that file.
func trek() sim.Model {
	type params struct {
		Diary string
		// Ballast is how many random numbers the state holds, which no compression can shrink.
		Ballast int `default:"0"`
	}
	type walker struct {
		Steps   int
		Ballast []float64
	}
	return sim.Define(sim.Model{Name: "trek", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(10_000 * sim.Second))
		kind, step := sim.DefineKind[walker](b, "walker", ""), sim.DefineEvent[sim.None](b, "step", sim.Planned)
		distance := sim.DefineGauge(b, "distance", "m", "", 0)
		step.Init(b, sim.Add(kind, sim.Vec{}, walker{}), 0, sim.None{})
		isSlow := true
		sim.Handle(kind, step, func(c *sim.Context, w *walker, _ sim.None) {
			for len(w.Ballast) < p.Ballast {
				w.Ballast = append(w.Ballast, c.Rand().Exp(1))
			}
			isSlow = isSlow && noteStep(p.Diary, w.Steps)
			w.Steps++
			distance.Add(c, c.Rand().Exp(1))
			c.Again(sim.Second)
		})
		b.Results(func(f *sim.Final) (map[string]any, error) { return map[string]any{"x": distance.Of(f).Last}, nil })
		return nil
	})
}

func noteStep(diary string, step int) bool {
	f, err := os.OpenFile(diary, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return false
	}
	defer f.Close()
	fmt.Fprintln(f, os.Getpid(), step)
	time.Sleep(20 * time.Millisecond)
	return true
}

func withTrek(c *Config) {
	c.Models = append(c.Models, trek())
	c.sweepCheckpointEvery = time.Millisecond
	c.Grace = patience
}

// longSweep is a sweep with one run of trek.
type longSweep struct {
	*gatedSweep
	// folders are those in which checkpoints may lie.
	folders []string
}

// submitTrek returns once the run has a checkpoint.
func submitTrek(t *testing.T, nodes []*Node, set ...string) *longSweep {
	l := &longSweep{gatedSweep: &gatedSweep{T: t, tickets: filepath.Join(t.TempDir(), "diary"), ctx: patient(t)}}
	for _, n := range nodes {
		l.folders = append(l.folders, n.config.Dir)
	}
	if archive := nodes[0].config.Archive; archive != "" {
		l.folders = append(l.folders, archive)
	}
	l.check(os.WriteFile(l.tickets, nil, 0o600))
	path := file(t, "model: trek\nparams: {diary: '"+l.tickets+"'}\nsweep: {replications: 1, over_time: [distance]}\n")
	var err error
	l.sweep, err = sweep.Load(l.ctx, sweep.Spec{Name: path, Set: set}, nodes[0].config.Models)
	l.check(err)
	l.job, err = session.SubmitSweep(l.ctx, client(t, nodes[0]), "", l.sweep, session.Options{})
	l.check(err)
	eventually(t, "a checkpoint", func() bool { return len(l.checkpoints()) > 0 && len(l.legs()) > 0 })
	return l
}

func (l *longSweep) checkpoints() (paths []string) {
	for _, folder := range l.folders {
		_ = filepath.WalkDir(folder, func(path string, _ fs.DirEntry, _ error) error {
			if _, ok := sweep.RunOfCheckpoint(filepath.Base(path)); ok {
				paths = append(paths, path)
			}
			return nil
		})
	}
	return paths
}

// leg is the steps that one process has computed.
type leg struct{ process, first, last int }

func (l *longSweep) legs() (all []leg) {
	diary, err := os.ReadFile(l.tickets)
	l.check(err)
	for line := range strings.Lines(string(diary)) {
		var process, step int
		if _, err := fmt.Sscanf(line, "%d %d\n", &process, &step); err != nil || !strings.HasSuffix(line, "\n") {
			break
		}
		i := slices.IndexFunc(all, func(known leg) bool { return known.process == process })
		if i < 0 {
			i = len(all)
			all = append(all, leg{process: process, first: step})
		}
		all[i].last = step
	}
	return all
}

// continuesAfter disturbs the run, and waits until another process continues it. It returns how many
// steps are computed twice.
func (l *longSweep) continuesAfter(what string, disturb func()) (repeated int) {
	l.Helper()
	before := len(l.legs())
	disturb()
	eventually(l.T, "the run to continue after "+what, func() bool { return len(l.legs()) > before })
	legs := l.legs()
	if legs[before].first == 0 {
		l.Fatalf("the run begins again after %s: %+v", what, legs)
	}
	return legs[before-1].last + 1 - legs[before].first
}

func (l *longSweep) losesNothingBy(what string, disturb func()) {
	l.Helper()
	// A checkpoint of this process shows that the run can be stopped at another one.
	earlier := l.checkpoints()
	eventually(l.T, "a new checkpoint", func() bool {
		return slices.ContainsFunc(l.checkpoints(), func(path string) bool { return !slices.Contains(earlier, path) })
	})
	if repeated := l.continuesAfter(what, disturb); repeated != 0 {
		l.Errorf("%s has cost %d steps: %+v", what, repeated, l.legs())
	}
}

// runner returns the node that has the run, which is the one that the sweep keeps.
func (l *longSweep) runner(nodes []*Node) *Node {
	var own []string
	eventually(l.T, "the sweep to give up its idle nodes", func() bool {
		own = nodes[0].machine.state.Load().Job(l.job.ID).Nodes()
		return len(own) == 1
	})
	return nodes[slices.IndexFunc(nodes, func(n *Node) bool { return n.Name() == own[0] })]
}

func (l *longSweep) finishAt(n *Node) {
	l.Helper()
	l.compareWithLocal(client(l.T, n))
	if left := l.checkpoints(); len(left) > 0 {
		l.Errorf("checkpoints are left: %q", left)
	}
}

// awaitHistory waits for an entry of a kind whose text ends as given.
func (l *longSweep) awaitHistory(n *Node, kind, end string) {
	l.Helper()
	isIt := func(m milestone) bool { return m.Kind == kind && strings.HasSuffix(m.Text, end) }
	if !poll(func() bool { return slices.ContainsFunc(n.machine.milestones.of(l.job.ID), isIt) }) {
		l.Fatalf("no %s %q in the history %+v", kind, end, n.machine.milestones.of(l.job.ID))
	}
}

// trekCluster starts a coordinator and two workers.
func trekCluster(t *testing.T, archive string) []*Node {
	return testCluster(t, 3, func(c *Config) {
		withTrek(c)
		c.Archive = archive
		c.Expected, c.JobNodes = 1, 2
		if c.Role = control.Works; c.Name == "a" {
			c.Role = control.Coordinates
		}
	})
}

func restartTrekNode(t *testing.T, n *Node) *Node {
	return testNode(t, n.Name(), func(c *Config) {
		withTrek(c)
		c.Dir, c.Archive = n.config.Dir, n.config.Archive
		c.Role, c.Join = n.config.Role, n.config.Join
		c.Control.UnableWait = time.Second
	})
}

func TestARunOfASweepLosesNothingByASuspensionOrADrain(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	nodes := trekCluster(t, "")
	user := client(t, nodes[0])
	l := submitTrek(t, nodes, fmt.Sprint("params.ballast=", calls.MaxData/6)) // It travels in two pieces.
	first := l.runner(nodes)
	l.losesNothingBy("a drain", func() {
		_, err := first.drainSelf(l.ctx, drainRequest{})
		l.check(err)
		wait.For(l.ctx, first.Drained())
		l.check(first.Shutdown(l.ctx))
	})
	l.losesNothingBy("a suspension", func() {
		l.check(user.Move(l.ctx, l.job.ID, control.Suspending))
		inState(t, user, l.job.ID, "suspended")
		l.check(l.job.Continue(l.ctx))
	})
	l.finishAt(nodes[0])
	l.awaitHistory(nodes[0], kindState, "node "+first.Name()+" was asked to drain")
	if loss := inState(t, user, l.job.ID, "done").LastLoss; loss != "" {
		t.Errorf("the job tells of a loss: %s", loss)
	}
}

//simnode:race
func TestTheRunOfALostNodeContinuesFromTheArchive(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes := trekCluster(t, t.TempDir())
	l := submitTrek(t, nodes)
	lost := l.runner(nodes)
	l.continuesAfter("a loss", func() { l.check(lost.Close()) })
	loss := fmt.Sprintf("node %s was lost while running %s", lost.Name(), l.job.ID)
	l.awaitHistory(nodes[0], kindLoss, loss)
	if got := inState(t, client(t, nodes[0]), l.job.ID, "running").LastLoss; got != loss {
		t.Errorf("the last loss is %q", got)
	}
	restartTrekNode(t, lost)
	l.awaitHistory(nodes[0], kindState, "node "+lost.Name()+" was restarted")
	l.finishAt(nodes[0])
}

func TestARunOfASweepLosesNothingByANewLeaderAnUrgentJobOrAShutdown(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for name, archive := range map[string]string{"disks": "", "archive": t.TempDir()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes := testCluster(t, 3, func(c *Config) { withTrek(c); c.Archive = archive })
			allVote(t, nodes...)
			l := submitTrek(t, nodes)
			leader := nodes[l.driver(nodes, func(sweep.Progress) bool { return true })]
			l.losesNothingBy("a new leader", func() { l.check(leader.StepDown(l.ctx)) })
			l.awaitHistory(leader, kindState, "took over as the coordinator")
			l.losesNothingBy("an urgent job", func() {
				user := client(t, leader)
				inState(t, user, submit(t, user, file(t, "model: probe\n"), control.Spec{Priority: 1, Nodes: 3}), "done")
			})
			runner := l.runner(nodes)
			l.losesNothingBy("the shutdown of its node", func() { l.check(runner.Shutdown(l.ctx)) })
			l.finishAt(nodes[(slices.Index(nodes, runner)+1)%3])
		})
	}
}

func TestTheCheckpointsOfASweepOutlastARestartAndAStopButNotTheJob(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	broken := filepath.Join(file(t, ""), "below a file")
	for name, archive := range map[string]string{"disks": "", "archive": t.TempDir(), "broken archive": broken} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := testNode(t, "a", func(c *Config) { withTrek(c); c.Archive = archive })
			l := submitTrek(t, []*Node{n})
			l.continuesAfter("a restart", func() {
				l.check(n.Close())
				n = restartTrekNode(t, n)
			})
			l.awaitHistory(n, kindLoss, "node a was restarted while running "+l.job.ID)
			user := client(t, n)
			stop := func() {
				l.check(user.Move(l.ctx, l.job.ID, control.Stopping))
				inState(t, user, l.job.ID, "stopped")
			}
			l.losesNothingBy("a stop", func() {
				stop()
				_, err := user.Resume(l.ctx, l.job.ID, api.Resumption{})
				l.check(err)
			})
			stop()
			l.check(user.Delete(l.ctx, l.job.ID))
			eventually(t, "the checkpoints to go", func() bool { return len(l.checkpoints()) == 0 })
		})
	}
}
