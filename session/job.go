package session

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
)

// pollEvery is the interval at which a job's status is read while waiting for a change.
const pollEvery = 50 * time.Millisecond

// Job is a Run in a cluster. It continues when this process exits.
type Job struct {
	ID string
	// ask calls a function with a client of the cluster.
	ask func(context.Context, func(*api.Client) error) error
	// final is the job's final progress, once Follow has seen it.
	final atomic.Pointer[Progress]
}

var (
	_ Run             = (*Job)(nil)
	_ participant.Run = (*Job)(nil)
)

// Attach returns a job that a cluster already has.
func Attach(c *api.Client, id string) *Job {
	return &Job{ID: id, ask: func(_ context.Context, f func(*api.Client) error) error { return f(c) }}
}

// Submit validates a scenario and submits it to a cluster, or resumes the archived run o.From
// there. The options for directories on this machine do not apply, and Workers is per node. An
// empty name is derived from the scenario.
func Submit(ctx context.Context, c *api.Client, name string, o Options) (*Job, error) {
	s, p, err := PrepareOutline(ctx, name, o)
	if err != nil {
		return nil, err
	}
	var upload tableUpload
	if p != nil {
		upload = tableUpload{scenario.LargeTables(p.Bundle), p.TableStore()}
	}
	return submit(ctx, c, s, upload, modelOfRun(p), o)
}

// PrepareOutline returns what Submit would send and, unless o.From is set, a plan like that of
// LoadOutline.
func PrepareOutline(ctx context.Context, name string, o Options) (s api.Submission, p *Plan, err error) {
	policy, err := o.Checkpoints.Over(saved.DefaultPolicy())
	if err != nil {
		return s, nil, err
	}
	s = api.Submission{Name: name, Spec: o.spec(), From: o.From, MaxNodes: o.MaxNodes}
	s.Spec.Checkpoints = policy.Job()
	if o.From != "" {
		return s, nil, nil
	}
	keep := o.Internal.Keep
	if keep == nil {
		keep = plan.Outline
	}
	if p, err = o.request().Pack(ctx, keep); err != nil {
		return s, nil, err
	}
	if err := o.accept(p); err != nil {
		return s, nil, err
	}
	o.warn(p, true)
	source, err := scenario.CheckBundle(p.Bundle) // source is o.File, unless that is a bundle
	s.Name, s.Bundle = cmp.Or(name, ScenarioName(source)), p.Bundle
	return s, p, cmp.Or(err, p.Check(), p.CheckDownload(o.Out))
}

func submit(
	ctx context.Context, c *api.Client, s api.Submission, upload tableUpload, own *ownModel, o Options,
) (*Job, error) {
	if o.Notify != nil {
		defer explainWait(ctx, c, o.Notify)()
	}
	if s.Key = o.Key; s.Key == "" && o.Patience > 0 {
		s.Key = rand.Text() // an attempt whose response was lost may have created the job
	}
	// A limit below a millisecond must not become none.
	s.Spec.Priority, s.Spec.TimeLimit = o.Priority, (o.TimeLimit + time.Millisecond - 1).Milliseconds()
	var id string
	err := Patiently(ctx, o.Patience, o.Notify, func() (err error) {
		if err = upload.send(ctx, c); err == nil {
			id, err = own.submit(ctx, c, s, &o)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return Attach(c, id), nil
}

// Follow implements Run.
func (j *Job) Follow(ctx context.Context, see func(Progress)) error {
	var last Progress
	err := j.ask(ctx, func(c *api.Client) error {
		return c.Watch(ctx, j.ID, func(p Progress) error {
			last = p
			see(p)
			return nil
		})
	})
	if err == nil {
		j.final.Store(&last)
	}
	return err
}

func (j *Job) move(ctx context.Context, to control.Phase) error {
	return j.ask(ctx, func(c *api.Client) error { return c.Move(ctx, j.ID, to) })
}

// Pause implements Run. The job must be running.
func (j *Job) Pause(ctx context.Context) error { return j.move(ctx, control.Paused) }

// Continue implements Run. It also resumes a suspended job, and a failed one that is still kept.
func (j *Job) Continue(ctx context.Context) error {
	j.final.Store(nil)
	return j.move(ctx, control.Running)
}

// Delete removes a job that has ended, with its checkpoints and results on all nodes.
func (j *Job) Delete(ctx context.Context) error {
	return j.ask(ctx, func(c *api.Client) error { return c.Delete(ctx, j.ID) })
}

// Stop implements Run.
func (j *Job) Stop(ctx context.Context) error { return j.move(ctx, control.Stopping) }

// Suspend asks the job to save its work and release its nodes.
func (j *Job) Suspend(ctx context.Context) error { return j.move(ctx, control.Suspending) }

// AwaitSuspended waits until the job is suspended.
func (j *Job) AwaitSuspended(ctx context.Context) (*api.JobStatus, error) {
	return j.await(ctx, func(s *api.JobStatus) (bool, error) {
		switch {
		case s.Phase.Ended():
			return false, api.Errorf(api.Conflict, "%s ended (%s) before it was suspended", j.ID, s.Phase)
		case s.Phase == control.Suspending || s.Phase == control.Suspended:
			return s.Phase == control.Suspended, nil
		}
		return false, api.Errorf(api.Conflict, "%s is %s: another user resumed it before it was suspended", j.ID, s.Phase)
	})
}

// SetPace implements Run.
func (j *Job) SetPace(ctx context.Context, pace float64) error {
	return j.ask(ctx, func(c *api.Client) error { return c.SetPace(ctx, j.ID, pace) })
}

// Exchange implements participant.Run. It waits while the job is queued, being set up or suspended.
func (j *Job) Exchange(ctx context.Context, q participant.Request) (reply *participant.Reply, err error) {
	err = j.ask(ctx, func(c *api.Client) (err error) {
		reply, err = c.Exchange(ctx, j.ID, q)
		return err
	})
	return reply, err
}

// RequestSave requests a checkpoint, and returns the number of the newest checkpoint before the
// request.
func (j *Job) RequestSave(ctx context.Context) (after uint64, err error) {
	err = j.ask(ctx, func(c *api.Client) (err error) {
		after, err = c.Save(ctx, j.ID)
		return err
	})
	return after, err
}

// AwaitSaved waits for the checkpoint that RequestSave requested.
func (j *Job) AwaitSaved(ctx context.Context, after uint64) (*api.JobStatus, error) {
	return j.await(ctx, func(s *api.JobStatus) (bool, error) {
		if s.Phase.Ended() {
			return false, api.Errorf(api.Conflict, "%s ended before the checkpoint was taken", j.ID)
		}
		return !s.SaveAsked && s.Checkpoint != nil && s.Checkpoint.Number > after, nil
	})
}

// Save implements Run.
func (j *Job) Save(ctx context.Context) (*Checkpoint, error) {
	after, err := j.RequestSave(ctx)
	if err != nil {
		return nil, err
	}
	s, err := j.AwaitSaved(ctx, after)
	return s.Checkpoint, err
}

// Checkpoint implements Run.
func (j *Job) Checkpoint(ctx context.Context) (*Checkpoint, error) {
	s, err := j.Status(ctx)
	return s.Checkpoint, err
}

// Status returns what the cluster knows about the job. With an error, the status is empty but not
// nil.
func (j *Job) Status(ctx context.Context) (*api.JobStatus, error) {
	s := new(api.JobStatus)
	return s, j.ask(ctx, func(c *api.Client) error {
		_, jobs, err := c.Status(ctx, j.ID)
		if err != nil || len(jobs) != 1 {
			return cmp.Or[error](err, api.Errorf(api.NotFound, "no job %q", j.ID))
		}
		*s = jobs[0]
		return nil
	})
}

func (j *Job) await(ctx context.Context, done func(*api.JobStatus) (bool, error)) (*api.JobStatus, error) {
	for {
		s, err := j.Status(ctx)
		if err != nil {
			return s, err
		}
		if over, err := done(s); over || err != nil {
			return s, err
		}
		if err := wait.Sleep(ctx, pollEvery); err != nil {
			return s, err
		}
	}
}

// Wait implements Run. The files stay in the cluster; Results fetches them.
func (j *Job) Wait(ctx context.Context) (*summary.Summary, error) {
	if j.final.Load() == nil {
		if err := j.Follow(ctx, func(Progress) {}); err != nil {
			return nil, err
		}
	}
	if p := j.final.Load(); p.Phase == control.Failed {
		return nil, p.Cause.Wrap(errors.New(summary.OneLine(p.Reason)))
	}
	return j.Results(ctx, "")
}

// isKind reports whether err is an *api.Error of the given kind.
func isKind(err error, kind api.Kind) bool {
	var answer *api.Error
	return errors.As(err, &answer) && answer.Kind == kind
}
