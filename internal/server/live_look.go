package server

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxLookAttempts is the maximum number of attempts at a look that cuts keep disturbing.
const maxLookAttempts = 5

// errDisturbed is returned for a read whose attempts all overlap a cut.
var errDisturbed = api.Errorf(api.Unavailable, "entities kept moving between nodes while they were being read; retry the request")

// Look implements view.Run.
func (j *liveJob) Look(ctx context.Context, q node.Question) (*node.Answer, error) {
	return j.look(ctx, q, false)
}

// Read implements live.Reader.
func (j *liveJob) Read(ctx context.Context, q node.Question) (*node.Answer, error) {
	return j.look(ctx, q, true)
}

// look asks all members. They answer at different moments, so an entity that migrates at a cut
// between their answers is seen twice or not at all. Such a look is repeated if that matters. In
// the end a viewer gets the last answer, and a participant, who needs an exact one, gets an error.
func (j *liveJob) look(ctx context.Context, q node.Question, exact bool) (a *node.Answer, err error) {
	isDisturbed := false
	attempt := func(job *control.Job, before control.Position) (err error) {
		isDisturbed = false
		if a, err = j.node.lookAtMembers(ctx, job, q); err != nil || (exact && namesEachOnce(q, a)) {
			return err
		}
		after, err := j.node.loop.position(ctx, j.id)
		isDisturbed = overlapsCut(before, after) && (exact || viewerWouldNotice(q, a, after))
		return err
	}
	for range maxLookAttempts {
		if exact {
			err = j.query(ctx, q.At, attempt)
		} else {
			err = j.ask(ctx, attempt)
		}
		if err != nil || !isDisturbed {
			return a, err
		}
	}
	if exact {
		return a, errDisturbed
	}
	return a, nil
}

// overlapsCut reports whether entities may have changed members between two positions.
func overlapsCut(before, after control.Position) bool {
	return before.Cutting || after.Cut != before.Cut || after.Epoch != before.Epoch
}

// viewerWouldNotice reports whether a disturbed answer lacks the entity asked for, or will stay on
// the screen. Otherwise the next look soon replaces it.
func viewerWouldNotice(q node.Question, a *node.Answer, at control.Position) bool {
	return (q.Entity != 0 && a.Entity == nil) || at.Held
}

// namesEachOnce reports whether a question asks only for names, and the answer has each of them
// once. No cut can have disturbed such an answer.
func namesEachOnce(q node.Question, a *node.Answer) bool {
	if q.Read != nil || len(a.Briefs) != len(q.Name) {
		return false
	}
	seen := make(map[sim.EntityID]bool, len(a.Briefs))
	for _, b := range a.Briefs {
		seen[b.ID] = true
	}
	return len(seen) == len(a.Briefs)
}

func (n *Node) lookAtMembers(ctx context.Context, job *control.Job, q node.Question) (*node.Answer, error) {
	answers := make([]*node.Answer, len(job.Members))
	errs := make([]error, len(job.Members))
	var group sync.WaitGroup
	for i, name := range job.Members {
		group.Go(func() {
			answers[i], errs[i] = askLook.Ask(ctx, n.peers, name, lookRequest{epochOf(job), q})
		})
	}
	group.Wait()
	if err := cmp.Or(ctx.Err(), cmp.Or(errs...)); err != nil {
		return nil, err
	}
	all := &node.Answer{}
	for i, a := range answers {
		if a == nil {
			return nil, calls.ErrIncomplete
		}
		all.Merge(job.Members[i], a)
	}
	return all, nil
}

// ask calls do once the coordinator is running the job's current epoch. Until then, and while do
// fails with api.Unavailable, it retries for up to readyWithin, since a recovery may be about to
// start.
func (j *liveJob) ask(ctx context.Context, do func(*control.Job, control.Position) error) error {
	for end := time.Now().Add(readyWithin); ; {
		job, _, err := j.job()
		if err != nil {
			return err
		}
		at, err := j.node.loop.position(ctx, j.id)
		if err != nil {
			return err
		}
		err = api.Errorf(api.Unavailable, "%s is being set up, recovered or finished; try again in a moment", j.id)
		if at.Job == j.id && at.Epoch == job.Epoch {
			err = do(job, at)
		}
		if !hasKind(err, api.Unavailable) || time.Now().After(end) {
			return err
		}
		if wait.Sleep(ctx, readyEvery) != nil {
			return ctx.Err()
		}
	}
}

// query calls do with the job once its current epoch has reached t and is not in a cut. A recovery
// may have set it back since the caller saw it there.
func (j *liveJob) query(ctx context.Context, t sim.Time, do func(*control.Job, control.Position) error) error {
	soon, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	at, ok := j.position.Await(soon, func(p control.Position) bool { return p.Job == j.id && p.Now >= t && !p.Cutting })
	job := j.node.machine.state.Load().Job(j.id)
	if !ok || job == nil || job.Epoch != at.Epoch {
		return j.notRunning()
	}
	if !wait.Send(ctx, j.queries, struct{}{}) {
		return j.notRunning()
	}
	defer func() { <-j.queries }()
	return do(job, at)
}

func (j *liveJob) notRunning() error {
	return &api.NotRunning{Text: j.id + " is being set up, recovered or finished; retry the request"}
}

// Gauge implements live.Gauge.
func (j *liveJob) Gauge(ctx context.Context, t sim.Time, patience time.Duration) (governor.Reading, error) {
	if _, err := j.Await(ctx, t, patience); err != nil {
		return governor.Reading{}, err
	}
	at := j.position.Get()
	if at.Job != j.id {
		return governor.Reading{}, j.notRunning()
	}
	return at.Reading, nil
}

// Await implements live.Reader.
func (j *liveJob) Await(ctx context.Context, t sim.Time, patience time.Duration) (node.Arrival, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	at, _ := j.position.Await(ctx, func(p control.Position) bool { return p.Job == j.id && (p.Now >= t || p.Ending) })
	if at.Job != j.id {
		return node.Arrival{}, j.notRunning()
	}
	return node.Arrival{Now: at.Now, Ending: at.Ending}, nil
}

// Rows implements live.Reader.
func (j *liveJob) Rows(ctx context.Context, series int, from int64, t sim.Time) (rows *record.Rows, err error) {
	err = j.query(ctx, t, func(job *control.Job, _ control.Position) error {
		q := rowsRequest{epochID: epochOf(job), Series: series, From: from, Time: t}
		rows, err = askRecorder(ctx, j.node.peers, job, askRows, q)
		return err
	})
	return rows, err
}

// WatchRows implements live.Reader. Recorded rows are final, so it need not wait for a cut.
func (j *liveJob) WatchRows(ctx context.Context, series int, from int64) (*record.Rows, error) {
	job := j.node.machine.state.Load().Job(j.id)
	if at := j.position.Get(); job == nil || at.Job != j.id || job.Epoch != at.Epoch || !inProgress(job) {
		return nil, j.notRunning()
	}
	q := watchRequest{epochID: epochOf(job), Series: series, From: from}
	return askRecorder(ctx, j.node.peers, job, askWatch, q)
}

func askRecorder[Q any](
	ctx context.Context, p *calls.Peers, job *control.Job, call calls.Kind[Q, *record.Rows], q Q,
) (*record.Rows, error) {
	rows, err := call.Ask(ctx, p, job.Members[job.Recorder], q)
	if err == nil && rows == nil {
		return nil, calls.ErrIncomplete
	}
	return rows, err
}

// Records implements live.Viewed.
func (j *liveJob) Records(ctx context.Context, q record.Query) (g *record.Glance, err error) {
	err = j.ask(ctx, func(job *control.Job, _ control.Position) error {
		g, err = askGlance.Ask(ctx, j.node.peers, job.Members[job.Recorder], glanceRequest{epochOf(job), q})
		if err == nil && g == nil {
			return view.ErrGone
		}
		return err
	})
	return g, err
}
