package server

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/gatekeeper"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/sim"
)

// gates holds the gates of the active jobs that have participants or a governor, if this node is
// the leader.
type gates struct {
	node  *Node
	group sync.WaitGroup

	mu      sync.Mutex
	leading bool
	open    []*jobGate
}

// lead records whether this node is the leader.
func (s *gates) lead(leading bool) {
	s.mu.Lock()
	s.leading = leading
	s.mu.Unlock()
	s.follow()
}

// wait closes the gates, prevents new ones and waits until they have stopped.
func (s *gates) wait() {
	s.lead(false)
	s.group.Wait()
}

// follow opens and closes gates according to the replicated state.
func (s *gates) follow() {
	s.mu.Lock()
	defer s.mu.Unlock()
	var open []*jobGate
	for _, job := range s.node.machine.state.Load().Jobs {
		if !s.leading || job.Gate == nil || !job.Active() {
			continue
		}
		g := gateOf(s.open, job.ID)
		if g == nil {
			g = s.openGate(job)
		}
		open = append(open, g)
	}
	for _, g := range s.open {
		if !slices.Contains(open, g) {
			g.close()
		}
	}
	s.open = open
	s.node.loop.observers.Store(&open)
}

func (s *gates) openGate(job *control.Job) *jobGate {
	life, end := context.WithCancel(s.node.ctx)
	g := &jobGate{liveJob: s.node.liveJob(life, job.ID), first: job.Gate, close: end, ready: make(chan struct{})}
	if !s.node.config.isLocal() { // otherwise the parent is the keeper
		s.group.Go(func() { g.keep(job) })
	}
	return g
}

func gateOf(list []*jobGate, job string) *jobGate {
	for _, g := range list {
		if g.id == job {
			return g
		}
	}
	return nil
}

// find returns the gate of a job, or nil if this node does not have it.
func (s *gates) find(job string) *jobGate {
	s.mu.Lock()
	defer s.mu.Unlock()
	return gateOf(s.open, job)
}

// keeper returns the keeper of a job, or nil if this node does not have it.
func (s *gates) keeper(job string) *gatekeeper.Keeper {
	if g := s.find(job); g != nil && wait.IsClosed(g.ready) {
		return g.keeper
	}
	return nil
}

// jobGate implements gatekeeper.Owner for a job, on the leader.
type jobGate struct {
	*liveJob
	// first is the gate when it was opened.
	first *gate.State
	close context.CancelFunc

	// ready is closed once keeper or failure is set.
	ready   chan struct{}
	keeper  *gatekeeper.Keeper
	failure error
}

// keep makes the keeper once the job runs, and deals with silent participants and the stretch.
func (g *jobGate) keep(job *control.Job) {
	if _, ok := g.position.Await(g.life, func(p control.Position) bool { return p.Job == g.id }); !ok {
		return
	}
	crash.Blame(g.life, job)
	var p *plan.Plan
	if s := g.node.exec.published.Load(); s != nil && s.job.ID == g.id && s.ready.Load() {
		p = s.plan
	} else { // the leader is no member
		g.failure = guard("the setup of "+g.id, func() (err error) {
			p, err = g.node.unpacker().UnpackOutline(job.Name, g.node.bundle(job.Bundle), g.node.config.Models, plan.SpecOf(job))
			return err
		})
	}
	if g.failure != nil {
		close(g.ready)
		if job.Gate.IsGoverned() { // Otherwise the job would wait at its fence without a word.
			g.stopUngoverned()
		}
		return
	}
	g.keeper = gatekeeper.New(g.liveJob, g, p.Program)
	close(g.ready)
	warn := func(message string) { g.node.log.Warn(message, "job", g.id) }
	how := gatekeeper.Governing{Gauge: g.liveJob, Limits: p.StretchLimits(), Lead: gatekeeper.LeadOnNodes, Notify: warn}
	defer wait.Beside(g.life, func(ctx context.Context) { g.keeper.Govern(ctx, how) })()
	g.keeper.Watch(g.life, warn)
}

// Gate implements gatekeeper.Owner.
func (g *jobGate) Gate() *gate.State {
	if job := g.node.machine.state.Load().Job(g.id); job != nil && job.Gate != nil {
		return job.Gate
	}
	return g.first // the job has ended, so nothing can be committed any more
}

// Commit implements gatekeeper.Owner. It outlasts its caller, so that the participant's next request
// is checked against a state that has the outcome.
func (g *jobGate) Commit(ctx context.Context, c gate.Change) error {
	if e := g.node.exec; c.Forget != 0 && e.archive != nil {
		_, err := e.archive.inRun(ctx, e.archive.times.Copy, e.runName(g.id), func(ctx context.Context, a *archive.Archive) (err error) {
			c.Segment, err = saved.ArchiveSegment(ctx, a, g.Gate(), c.Forget)
			return err
		})
		if err != nil {
			return err
		}
	}
	return g.Admit(ctx, c)
}

// Kept implements gatekeeper.Owner.
func (g *jobGate) Kept() (times []sim.Time, saves bool) {
	job := g.node.machine.state.Load().Job(g.id)
	if job == nil || job.Unsaved() {
		return nil, false
	}
	for i := range job.Checkpoints {
		times = append(times, job.Checkpoints[i].At)
	}
	return times, true
}

// Save implements gatekeeper.Owner.
func (g *jobGate) Save(ctx context.Context) error {
	if err := (backend{g.node}).Save(ctx, g.id); err != nil {
		return err
	}
	for range wait.Poll(ctx, 20*time.Millisecond) {
		if job := g.node.machine.state.Load().Job(g.id); job == nil || !job.Asked {
			break
		}
	}
	return ctx.Err()
}

// lostSaveWait is how long a job that has lost a participant keeps its nodes for a checkpoint.
// Without that checkpoint, a resume repeats the time since the previous one from the journal.
const lostSaveWait = time.Minute

// Stop implements gatekeeper.Owner. It saves the job and sets it aside, until a user resumes it.
// It outlasts its caller, which may be a participant that is about to exit.
func (g *jobGate) Stop(_ context.Context, reason string) error {
	starting, release := g.node.while(g.life, g.id, func(job *control.Job) bool { return job.Phase == control.Initialising })
	<-starting.Done()
	release()
	if g.Gate().Fence() > 0 { // before the first step, there is nothing to save
		ctx, cancel := context.WithTimeout(g.life, lostSaveWait)
		_ = g.Save(ctx) // see lostSaveWait
		cancel()
	}
	job := g.node.machine.state.Load().Job(g.id)
	if job == nil || !job.Active() || job.Phase == control.Stopping {
		return nil
	}
	if err := g.life.Err(); err != nil { // another node leads
		return err
	}
	aside := &control.SetAside{Job: g.id, Epoch: job.Epoch, Cause: control.Blocked, Reason: reason + ", and must join again"}
	_, err := backend{g.node}.commitCommand(g.node.ctx, control.Command{SetAside: aside})
	if err == nil {
		g.node.log.Warn(reason+"; the job is suspended", "job", g.id)
	}
	return err
}

// stopUngoverned stops a job whose governor cannot be set up.
func (g *jobGate) stopUngoverned() {
	reason := fmt.Sprintf("coordinator %s cannot set the job up to govern its stretch: %v", g.node.config.Name, g.failure)
	stop := &control.Move{Job: g.id, To: control.Stopping, Cause: control.ParticipantLost, By: reason}
	if _, err := (backend{g.node}).commitCommand(g.life, control.Command{Move: stop}); err == nil {
		g.node.log.Warn(reason+"; stopping the job", "job", g.id)
	}
}
