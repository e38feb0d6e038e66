package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

// rankKey is the prefix of the keys of jobs that ranks submit. The scenario's hash follows it, and
// then, if the job replaces an earlier one, the earlier job's ID.
const rankKey = "rank/"

// maxSubmissions is the number of jobs after which a cluster of ranks no longer submits the run
// again because of an unreadable checkpoint.
const maxSubmissions = 5

// rankJob returns the last job that ranks have submitted, or nil.
func rankJob(s *control.State) *control.Job {
	for _, job := range slices.Backward(s.Jobs) {
		if strings.HasPrefix(job.Key, rankKey) {
			return job
		}
	}
	return nil
}

// lead submits the run and writes its results whenever this node is the leader, until ctx is done.
// Each step is safe to repeat, on this node or on the next leader. A failed step is retried; after
// storeWait without success, lead passes the error to Config.Failed and returns.
func (r *rank) lead(ctx context.Context, n *Node, v *rivals) {
	defer r.trouble.Set("")
	worked := time.Now()
	cause := ""
	for pause := rankTick; wait.Sleep(ctx, pause) == nil; {
		var err error
		if leader, _ := n.cluster.Leader(); leader == n.Name() {
			err = r.step(ctx, backend{n}, v)
		}
		switch {
		case err == nil || ctx.Err() != nil:
			pause = rankTick
			worked = time.Now()
			cause = ""
			r.trouble.Set("")
		case time.Since(worked) > storeWait:
			r.config.Failed(err)
			return
		default:
			pause = rankPoll
			if cause != innermost(err) {
				cause = innermost(err)
				r.trouble.Set(describeTrouble(err))
				r.log.Warn("cannot start or finish the run; retrying", "error", err)
			}
		}
	}
}

func (r *rank) step(ctx context.Context, b backend, v *rivals) error {
	if job := rankJob(b.machine.state.Load()); job != nil && !job.Phase.Ended() {
		return nil
	}
	if b.Fresh(ctx) != nil { // a new leader may not have read its predecessor's submission yet
		return nil
	}
	state := b.machine.state.Load()
	job := rankJob(state)
	if state.ID == "" || (job != nil && !job.Phase.Ended()) {
		return nil
	}
	if end, err := r.store.ending(ctx, state.ID); end != nil || err != nil {
		return err
	}
	if job == nil && !v.mayStart(b.nodes.working()) {
		return nil
	}
	if overtaken, err := r.store.isOvertaken(ctx); err != nil {
		return err
	} else if overtaken {
		return r.store.end(ctx, state.ID, &ending{Failure: "the ranks of another program have finished " +
			"the run in this archive meanwhile: start these ranks again to replace its results"})
	}
	if job == nil || (job.Unreadable && state.NextJob < maxSubmissions) {
		return r.submit(ctx, b, state, job)
	}
	if may, err := v.mayEnd(ctx, b.Node, job); !may {
		return err
	}
	end, err := r.finish(ctx, b, displayedJob(job))
	if errors.Is(err, errResultsLost) {
		r.log.Warn("the results were lost with their node; repeating the end of the run", "job", job.ID)
		return r.submit(ctx, b, state, job)
	}
	if err != nil {
		return err
	}
	return r.store.end(ctx, state.ID, end)
}

// submit submits the run, from the newest usable archived checkpoint if there is one. before is the
// job that the new job replaces, or nil. If the cluster refuses the run, submit writes the refusal
// as the ending.
func (r *rank) submit(ctx context.Context, b backend, state *control.State, before *control.Job) error {
	s := r.run
	s.Key = r.store.key()
	s.MaxNodes = control.MaxMembers // the ranks have no other job, so all take part
	if before != nil {
		s.Key += before.ID
	}
	// The ranks have been waited for already, and one of them may be gone before the job starts.
	if r.config.RankWait > 0 {
		s.Spec.Nodes = 1
	}
	from, newest, err := r.store.newest(ctx, state.Jobs, nil)
	if err != nil {
		return err
	}
	s.From = from
	if newest != nil && r.store.endsEarlier(newest.Scenario) {
		s.Spec.End = plan.EndText(r.store.until)
		r.log.Info("the stored run continues to a later end", "was", saved.PlannedEnd(newest), "now", r.store.until)
	} else if newest != nil {
		s.Spec.End = "" // the archived run has its own
	}
	id, err := b.Submit(ctx, s)
	if refusal, ok := errors.AsType[*api.Error](err); ok && (refusal.Kind == api.Invalid || refusal.Kind == api.Conflict) && rankJob(b.machine.state.Load()) == before {
		return r.store.end(ctx, state.ID, &ending{Failure: refusal.Text})
	}
	if err != nil {
		return err
	}
	r.log.Info("run submitted", "job", id, "from", cmp.Or(s.From, "the beginning"), "ranks", b.nodes.working(), "expected", r.config.JobNodes)
	if err := r.store.reopen(ctx); err != nil {
		r.log.Warn("cannot remove the ending of the earlier run", "error", err)
	}
	for _, note := range r.store.stops(ctx) {
		b.noteStop(note)
	}
	return nil
}

var errResultsLost = errors.New("the results are lost")

// finish writes the results, if any, of a job that has ended, and returns the ending to store. It
// returns errResultsLost if no live node has the results.
func (r *rank) finish(ctx context.Context, b backend, job *control.Job) (*ending, error) {
	logged, err := decodeResult(job)
	if err != nil {
		return nil, err
	}
	if job.Phase == control.Failed || logged == nil || logged.Recorder == "" {
		return &ending{Failure: job.Reason, Diagnosis: diagnoseEnd(job)}, nil
	}
	holder := cmp.Or(b.holder(ctx, job.ID, logged), logged.Recorder)
	if !b.nodes.isAlive(holder) {
		return nil, errResultsLost
	}
	if _, err := b.resultAt(ctx, holder, job.ID); hasKind(err, api.NotFound) {
		return nil, errResultsLost
	} else if err != nil {
		return nil, err
	}
	results, err := b.Results(ctx, job.ID)
	if err != nil {
		return nil, err
	}
	if results.Summary, err = r.store.withRepeatLine(results.Summary); err != nil {
		return nil, err
	}
	// If the run recorded no files, still write the summary, which must outlive the pods' logs.
	if len(results.Files) == 0 {
		results.Files = []api.File{{Name: summary.File}}
	}
	fetch := func(ctx context.Context, name string, w io.Writer) error {
		f, err := b.OpenFile(ctx, job.ID, name)
		if err != nil {
			return err
		}
		defer f.Close()
		_, err = io.Copy(w, f)
		return err
	}
	s, err := session.SaveResults(ctx, results, fetch, r.out)
	if err != nil {
		return nil, fmt.Errorf("writing the results: %w", err)
	}
	text, err := s.JSON()
	return &ending{Summary: string(text), Out: archive.Shown(r.out), Final: !s.Interrupted}, err
}
