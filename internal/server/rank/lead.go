package rank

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
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/internal/server/internal/archiving"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

// keyPrefix is the prefix of the keys of jobs that ranks submit. The scenario's hash follows it,
// and then, if the job replaces an earlier one, the earlier job's ID.
const keyPrefix = "rank/"

// IsJob reports whether ranks have submitted a job.
func IsJob(job *control.Job) bool { return strings.HasPrefix(job.Key, keyPrefix) }

// maxSubmissions is the number of jobs after which a cluster of ranks no longer submits the run
// again because of an unreadable checkpoint.
const maxSubmissions = 5

// lastJob returns the last job that ranks have submitted, or nil.
func lastJob(s *control.State) *control.Job {
	for _, job := range slices.Backward(s.Jobs) {
		if IsJob(job) {
			return job
		}
	}
	return nil
}

// lead submits the run and writes its results whenever this node is the leader, until ctx is done.
// Each step is safe to repeat, on this node or on the next leader. A failed step is retried; after
// storeWait without success, lead ends the rank with the error.
func (r *rank) lead(ctx context.Context, n Node, v *rivals) {
	defer r.trouble.Set("")
	worked := time.Now()
	cause := ""
	for pause := tickEvery; wait.Sleep(ctx, pause) == nil; {
		var err error
		if leader, _ := n.Cluster().Leader(); leader == r.config.Name {
			err = r.step(ctx, n, v)
		}
		switch {
		case err == nil || ctx.Err() != nil:
			pause = tickEvery
			worked = time.Now()
			cause = ""
			r.trouble.Set("")
		case time.Since(worked) > storeWait:
			r.node.Failed(err)
			return
		default:
			pause = pollEvery
			if cause != archiving.Innermost(err) {
				cause = archiving.Innermost(err)
				r.trouble.Set(archiving.DescribeTrouble(err))
				r.log.Warn("cannot start or finish the run; retrying", "error", err)
			}
		}
	}
}

func (r *rank) step(ctx context.Context, n Node, v *rivals) error {
	if job := lastJob(n.State()); job != nil && !job.Phase.Ended() {
		return nil
	}
	if n.Fresh(ctx) != nil { // a new leader may not have read its predecessor's submission yet
		return nil
	}
	state := n.State()
	job := lastJob(state)
	if state.ID == "" || (job != nil && !job.Phase.Ended()) {
		return nil
	}
	if end, err := r.store.ending(ctx, state.ID); end != nil || err != nil {
		return err
	}
	if job == nil && !v.mayStart(n.Joined()) {
		return nil
	}
	if overtaken, err := r.store.isOvertaken(ctx); err != nil {
		return err
	} else if overtaken {
		return r.store.end(ctx, state.ID, &rankwork.Ending{Failure: "the ranks of another program have finished " +
			"the run in this archive meanwhile: start these ranks again to replace its results"})
	}
	if job == nil || (job.Unreadable && state.NextJob < maxSubmissions) {
		return r.submit(ctx, n, state, job)
	}
	if may, err := v.mayEnd(ctx, n, job); !may {
		return err
	}
	end, err := r.finish(ctx, n, job)
	if errors.Is(err, errResultsLost) {
		r.log.Warn("the results were lost with their node; repeating the end of the run", "job", job.ID)
		return r.submit(ctx, n, state, job)
	}
	if err != nil {
		return err
	}
	return r.store.end(ctx, state.ID, end)
}

// submit submits the run, from the newest usable archived checkpoint if there is one. before is the
// job that the new job replaces, or nil. If the cluster refuses the run, submit writes the refusal
// as the ending.
func (r *rank) submit(ctx context.Context, n Node, state *control.State, before *control.Job) error {
	s := r.run
	s.Key = r.store.key()
	s.MaxNodes = control.MaxMembers // the ranks have no other job, so all take part
	if before != nil {
		s.Key += before.ID
	}
	// The ranks have been waited for already, and one of them may be gone before the job starts.
	if r.config.Wait > 0 {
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
	id, err := n.Submit(ctx, s)
	if refusal, ok := errors.AsType[*api.Error](err); ok && (refusal.Kind == api.Invalid || refusal.Kind == api.Conflict) && lastJob(n.State()) == before {
		return r.store.end(ctx, state.ID, &rankwork.Ending{Failure: refusal.Text})
	}
	if err != nil {
		return err
	}
	r.log.Info("run submitted", "job", id, "from", cmp.Or(s.From, "the beginning"), "ranks", n.Working(), "expected", r.config.JobNodes)
	if err := r.store.reopen(ctx); err != nil {
		r.log.Warn("cannot remove the ending of the earlier run", "error", err)
	}
	for _, note := range r.store.stops(ctx) {
		n.NoteStop(note)
	}
	return nil
}

var errResultsLost = errors.New("the results are lost")

// finish writes the results, if any, of a job that has ended, and returns the ending to store. It
// returns errResultsLost if no live node has the results.
func (r *rank) finish(ctx context.Context, n Node, job *control.Job) (*rankwork.Ending, error) {
	outcome, err := n.Outcome(job)
	if err != nil {
		return nil, err
	}
	if outcome.Failed {
		return &rankwork.Ending{Failure: outcome.Reason, Diagnosis: outcome.Diagnosis}, nil
	}
	hasResults, err := n.HasResults(ctx, job)
	if err != nil {
		return nil, err
	}
	if !hasResults {
		return nil, errResultsLost
	}
	results, err := n.Results(ctx, job.ID)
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
	fetch := fetcher(func(ctx context.Context, name string) (io.ReadCloser, error) { return n.OpenFile(ctx, job.ID, name) })
	s, err := session.SaveResults(ctx, results, fetch, r.out)
	if err != nil {
		return nil, fmt.Errorf("writing the results: %w", err)
	}
	text, err := s.JSON()
	return &rankwork.Ending{Summary: string(text), Out: archive.Shown(r.out), Final: !s.Interrupted}, err
}

// fetcher returns the function with which session.SaveResults copies the files that open opens.
func fetcher(open func(context.Context, string) (io.ReadCloser, error)) func(context.Context, string, io.Writer) error {
	return func(ctx context.Context, name string, w io.Writer) error {
		f, err := open(ctx, name)
		if err != nil {
			return err
		}
		defer f.Close()
		_, err = io.Copy(w, f)
		return err
	}
}
