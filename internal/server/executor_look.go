package server

import (
	"context"
	"errors"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file has a member's answers to the leader's liveJob.

var (
	// askLook looks at a member's regions.
	askLook = calls.Kind[lookRequest, *node.Answer]{Name: "look"}
	// askGlance queries the recording. The response is nil unless the member is the recorder.
	askGlance = calls.Kind[glanceRequest, *record.Glance]{Name: "glance"}
	// askRows returns the recent rows of a table, once the recorder has all before a time.
	askRows = calls.Kind[rowsRequest, *record.Rows]{Name: "rows"}
	// askWatch returns the recent rows of a table, once the recorder has any.
	askWatch = calls.Kind[watchRequest, *record.Rows]{Name: "watch", Class: calls.Participant}
)

// epochID names an epoch of a job.
type epochID struct {
	Job   string
	Epoch uint64
}

func epochOf(job *control.Job) epochID { return epochID{job.ID, job.Epoch} }

type lookRequest struct {
	epochID
	Question node.Question
}

type glanceRequest struct {
	epochID
	Query record.Query
}

// rowsRequest and watchRequest have the arguments of live.Reader's Rows and WatchRows.
type rowsRequest struct {
	epochID
	Series int
	From   int64
	Time   sim.Time
}

type watchRequest struct {
	epochID
	Series int
	From   int64
}

func (e *executor) serveCalls(p *calls.Peers) {
	askLook.Serve(p, e.look)
	askGlance.Serve(p, e.glance)
	askRows.Serve(p, e.rows)
	askWatch.Serve(p, e.watchRows)
	askPart.Serve(p, e.storedPart)
	askChunks.Serve(p, e.storedChunks)
	askArchived.Serve(p, e.serveArchived)
}

// notHere returns the error of a member that has no task for the job, or none that can be read.
func (e *executor) notHere(job string) error {
	return api.Errorf(api.Unavailable, "node %s cannot show %s at the moment; try again in a moment", e.self, job)
}

// asked returns the task that a request refers to, or nil unless that task is ready.
func (e *executor) asked(q epochID) *task {
	if s := e.published.Load(); s != nil && s.job.ID == q.Job && s.job.Epoch == q.Epoch && s.ready.Load() {
		return s
	}
	return nil
}

func (e *executor) look(ctx context.Context, q lookRequest) (*node.Answer, error) {
	s := e.asked(q.epochID)
	if s == nil {
		return nil, e.notHere(q.Job)
	}
	var answer *node.Answer
	err := guardUntil(ctx, "a label or derived attribute of the model", func() (err error) {
		answer, err = s.part.Look(q.Question) // blocks until a cut ends or the task is dropped
		return err
	})
	switch {
	case err == nil:
		return answer, nil
	case ctx.Err() != nil, errors.Is(err, node.ErrNotRunning):
		return nil, e.notHere(q.Job)
	}
	return nil, api.Errorf(api.Conflict, "%v", err)
}

func (e *executor) glance(ctx context.Context, q glanceRequest) (*record.Glance, error) {
	s := e.asked(q.epochID)
	switch {
	case s == nil:
		return nil, e.notHere(q.Job)
	case s.recording == nil:
		return nil, nil
	}
	if job := e.job(q.Job); job != nil && job.Phase == control.Paused {
		ctx, cancel := context.WithTimeout(ctx, live.RecorderPatience)
		defer cancel()
		s.recording.merged.Await(ctx, func(t sim.Time) bool { return t >= q.Query.Now })
	}
	return s.recording.recorder.Glance(q.Query), nil
}

// recorderOf returns the task that records a series in an epoch.
func (e *executor) recorderOf(epoch epochID, series int) (*task, error) {
	s := e.asked(epoch)
	if s == nil || s.recording == nil {
		return nil, e.notHere(epoch.Job)
	}
	if series < 0 || series >= len(s.plan.Program.Series) {
		return nil, calls.ErrIncomplete
	}
	return s, nil
}

func (e *executor) rows(ctx context.Context, q rowsRequest) (*record.Rows, error) {
	s, err := e.recorderOf(q.epochID, q.Series)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	if _, ok := s.recording.merged.Await(ctx, func(t sim.Time) bool { return t >= q.Time }); !ok {
		return nil, e.notHere(q.Job)
	}
	if refused := s.recording.sink.Refused(); refused != nil && refused.Time < q.Time {
		return nil, api.Errorf(api.Conflict, "%s has failed: %s", q.Job, refused.Text) // rows are missing
	}
	return s.recording.recorder.Recent(q.Series, q.From), nil
}

func (e *executor) watchRows(ctx context.Context, q watchRequest) (*record.Rows, error) {
	s, err := e.recorderOf(q.epochID, q.Series)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	rows := live.WatchRows(ctx, s.recording.recorder, q.Series, q.From)
	if s.ctx.Err() != nil {
		return nil, e.notHere(q.Job)
	}
	return rows, nil
}
