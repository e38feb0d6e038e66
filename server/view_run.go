package server

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/view"
)

const (
	// readyWithin is how long a look waits for a job that is being set up or recovered, and
	// readyEvery is its polling interval.
	readyWithin, readyEvery = 3 * time.Second, 5 * time.Millisecond
	// maxLookAttempts is the maximum number of attempts at a look that cuts keep disturbing.
	maxLookAttempts = 5
)

// viewedJob implements view.Run for a job, on the leader.
type viewedJob struct {
	node *Node
	id   string
	// life is the viewer's context. Commands for the Raft log use life and not the call's context,
	// because a command cancelled with its call could still take effect after the next command.
	life context.Context
	// now is the sim.Time that the coordinator reported last.
	now atomic.Int64
	// ended caches the status of a job that has ended, whose result is costly to decode.
	ended atomic.Pointer[view.Status]
}

// job returns the job and the replicated state. The error is view.ErrGone if the job has ended, is
// suspended or is unknown.
func (j *viewedJob) job() (*control.Job, *control.State, error) {
	state := j.node.machine.state.Load()
	job := state.Job(j.id)
	if job == nil || job.Phase.Ended() || job.Phase == control.Suspended {
		return job, state, view.ErrGone
	}
	return job, state, nil
}

// Status implements view.Run.
func (j *viewedJob) Status(ctx context.Context) (view.Status, error) {
	job, state, gone := j.job()
	if gone != nil {
		return j.lastStatus(job), nil
	}
	at, err := j.node.loop.position(ctx)
	if err == nil && at.Job == j.id && job.Phase == control.Paused && !at.Steered {
		// A job that was paused without the viewer has no exact time, so ask the coordinator for a
		// hold.
		j.node.loop.put(control.Hold{Job: j.id, Paused: state.Applied})
		at, err = j.node.loop.position(ctx)
	}
	s := view.Status{Pace: job.Pace, Paused: job.Phase == control.Paused}
	if at.Job == j.id {
		j.now.Store(int64(at.Now))
		s.Held, s.Waiting = s.Paused && at.Held, job.Gate.Waiting(at.Now, at.Ending)
		if k := j.node.gates.keeper(j.id); k != nil {
			s.Waiting = k.Explain(s.Waiting)
		}
	}
	s.Now = sim.Time(j.now.Load())
	return s, err
}

// lastStatus returns the status of a job that has ended or is suspended. job is nil if it has been
// forgotten.
func (j *viewedJob) lastStatus(job *control.Job) view.Status {
	if s := j.ended.Load(); s != nil {
		return *s
	}
	s := view.Status{Over: true}
	if job == nil {
		return s
	}
	if c := job.Newest(); c != nil {
		s.Now = c.At
	}
	if r, _ := decodeResult(job); r != nil {
		s.Now = r.Reached
		if told, err := summary.Parse([]byte(r.Summary)); err == nil && !told.Interrupted {
			// If the digest cannot be parsed, it stays unset and replays are not compared with the
			// run.
			s.Digest, _ = strconv.ParseUint(told.Digest, 16, 64)
		}
	}
	if seen := displayedJob(job); seen.Phase == control.Failed {
		s.Failure = seen.Reason
	}
	if job.Phase.Ended() {
		j.ended.Store(&s)
	}
	return s
}

// Hold implements view.Run.
func (j *viewedJob) Hold(ctx context.Context, until sim.Time) error {
	for {
		job, state, err := j.job()
		switch {
		case err != nil:
			return err
		case job.Phase == control.Running:
			err = j.move(control.Paused)
		case job.Phase == control.Initialising: // only a running job can be paused
			err = wait.Sleep(ctx, readyEvery)
		case job.Phase == control.Paused:
			j.node.loop.put(control.Hold{Job: j.id, Until: until, Paused: state.Applied})
			return nil
		default: // the job is about to end or be suspended
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Continue implements view.Run.
func (j *viewedJob) Continue(context.Context) error {
	job, _, err := j.job()
	if err != nil || job.Phase != control.Paused {
		return err
	}
	return j.move(control.Running)
}

// move changes the job's phase. A conflict with a concurrent change is not an error.
func (j *viewedJob) move(to control.Phase) error {
	_, err := backend{j.node}.commitCommand(j.life, control.Command{Move: &control.Move{Job: j.id, To: to}})
	if e, ok := errors.AsType[*api.Error](err); ok && e.Kind == api.Conflict {
		return nil
	}
	return err
}

// SetPace implements view.Run.
func (j *viewedJob) SetPace(_ context.Context, pace float64) error {
	err := backend{j.node}.SetPace(j.life, j.id, pace)
	if _, _, gone := j.job(); gone != nil {
		return gone
	}
	return err
}

// ask calls do once the coordinator is running the job's current epoch. Until then, and while do
// fails with api.Unavailable, it retries for up to readyWithin, since a recovery may be about to
// start.
func (j *viewedJob) ask(ctx context.Context, do func(*control.Job, control.Position) error) error {
	for end := time.Now().Add(readyWithin); ; {
		job, _, err := j.job()
		if err != nil {
			return err
		}
		at, err := j.node.loop.position(ctx)
		if err != nil {
			return err
		}
		err = api.Errorf(api.Unavailable, "%s is being set up, recovered or finished; try again in a moment", j.id)
		if at.Job == j.id && at.Epoch == job.Epoch {
			err = do(job, at)
		}
		if e, ok := errors.AsType[*api.Error](err); !ok || e.Kind != api.Unavailable || time.Now().After(end) {
			return err
		}
		if wait.Sleep(ctx, readyEvery) != nil {
			return ctx.Err()
		}
	}
}

// Look implements view.Run. Members answer at different moments, so an entity that migrates at a
// cut between their answers is seen twice or not at all. A look that overlaps a cut is repeated if
// the job is held or the entity asked for is missing. Otherwise the next look soon replaces it.
func (j *viewedJob) Look(ctx context.Context, q node.Question) (a *node.Answer, err error) {
	for range maxLookAttempts {
		var again bool
		err = j.ask(ctx, func(job *control.Job, before control.Position) (err error) {
			if a, err = j.node.lookAtMembers(ctx, job, q); err != nil {
				return err
			}
			after, err := j.node.loop.position(ctx)
			cut := before.Cutting || after.Cut != before.Cut
			again = cut && ((q.Entity != 0 && a.Entity == nil) || after.Held)
			return err
		})
		if err != nil || !again {
			break
		}
	}
	return a, err
}

func (n *Node) lookAtMembers(ctx context.Context, job *control.Job, q node.Question) (*node.Answer, error) {
	answers, errs := make([]*response, len(job.Members)), make([]error, len(job.Members))
	var group sync.WaitGroup
	for i, name := range job.Members {
		group.Go(func() {
			answers[i], errs[i] = n.askNode(ctx, name, request{Ask: askLook, Job: job.ID, Epoch: job.Epoch, Look: &q})
		})
	}
	group.Wait()
	if err := cmp.Or(ctx.Err(), cmp.Or(errs...)); err != nil {
		return nil, err
	}
	all := &node.Answer{}
	for i, a := range answers {
		if a.Look == nil {
			return nil, errIncomplete
		}
		all.Merge(job.Members[i], a.Look)
	}
	return all, nil
}

// records is view.Source.Records.
func (j *viewedJob) records(ctx context.Context, q record.Query) (g *record.Glance, err error) {
	err = j.ask(ctx, func(job *control.Job, _ control.Position) error {
		a, err := j.node.askNode(ctx, job.Members[job.Recorder], request{Ask: askGlance, Job: j.id, Epoch: job.Epoch, Glance: &q})
		if err != nil {
			return err
		}
		if g = a.Glance; g == nil {
			return view.ErrGone
		}
		return nil
	})
	return g, err
}

// notHere returns the error of a member that has no task for the job, or none that can be read.
func (e *executor) notHere(job string) error {
	return api.Errorf(api.Unavailable, "node %s cannot show %s at the moment; try again in a moment", e.self, job)
}

// asked returns the task that a request refers to, or nil unless that task is ready.
func (e *executor) asked(q *request) *task {
	if s := e.published.Load(); s != nil && s.job.ID == q.Job && s.job.Epoch == q.Epoch && s.ready.Load() {
		return s
	}
	return nil
}

// look serves a look at this member's regions.
func (e *executor) look(ctx context.Context, q *request) (*response, error) {
	if q.Look == nil {
		return nil, errIncomplete
	}
	s := e.asked(q)
	if s == nil {
		return nil, e.notHere(q.Job)
	}
	a := &response{}
	err := guardUntil(ctx, "a label or derived attribute of the model", func() (err error) {
		a.Look, err = s.part.Look(*q.Look) // blocks until a cut ends or the task is dropped
		return err
	})
	switch {
	case err == nil:
		return a, nil
	case ctx.Err() != nil, errors.Is(err, node.ErrNotRunning):
		return nil, e.notHere(q.Job)
	}
	return nil, api.Errorf(api.Conflict, "%v", err)
}

// glance serves a query of the recording. The response is empty unless this member is the recorder.
func (e *executor) glance(q *request) (*response, error) {
	s := e.asked(q)
	switch {
	case q.Glance == nil:
		return nil, errIncomplete
	case s == nil:
		return nil, e.notHere(q.Job)
	case s.recording == nil:
		return &response{}, nil
	}
	return &response{Glance: s.recording.recorder.Glance(*q.Glance)}, nil
}
