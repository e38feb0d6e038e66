package server

import (
	"context"
	"errors"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file has a member's answers to the leader's liveJob.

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
func (e *executor) glance(ctx context.Context, q *request) (*response, error) {
	s := e.asked(q)
	switch {
	case q.Glance == nil:
		return nil, errIncomplete
	case s == nil:
		return nil, e.notHere(q.Job)
	case s.recording == nil:
		return &response{}, nil
	}
	if job := e.job(q.Job); job != nil && job.Phase == control.Paused {
		ctx, cancel := context.WithTimeout(ctx, live.RecorderPatience)
		defer cancel()
		s.recording.merged.Await(ctx, func(t sim.Time) bool { return t >= q.Glance.Now })
	}
	return &response{Glance: s.recording.recorder.Glance(*q.Glance)}, nil
}

// rows serves the recent rows of a table, once the recorder has all before the time asked for or,
// for a watch, once it has any.
func (e *executor) rows(ctx context.Context, q *request) (*response, error) {
	if q.Gate == nil || q.Gate.Rows == nil {
		return nil, errIncomplete
	}
	s, rows := e.asked(q), q.Gate.Rows
	if s == nil || s.recording == nil {
		return nil, e.notHere(q.Job)
	}
	if rows.Series < 0 || rows.Series >= len(s.plan.Program.Series) {
		return nil, errIncomplete
	}
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	if rows.Watch {
		watched := live.WatchRows(ctx, s.recording.recorder, rows.Series, rows.From)
		if s.ctx.Err() != nil {
			return nil, e.notHere(q.Job)
		}
		return &response{Gate: live.Answer{Rows: watched}}, nil
	}
	if _, ok := s.recording.merged.Await(ctx, func(t sim.Time) bool { return t >= q.Gate.Time }); !ok {
		return nil, e.notHere(q.Job)
	}
	if refused := s.recording.sink.Refused(); refused != nil && refused.Time < q.Gate.Time {
		return nil, api.Errorf(api.Conflict, "%s has failed: %s", q.Job, refused.Text) // rows are missing
	}
	return &response{Gate: live.Answer{Rows: s.recording.recorder.Recent(rows.Series, rows.From)}}, nil
}
