package session

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/participant"
)

// pauseWait is how long a request to pause waits for the view to be paused.
const pauseWait = 10 * time.Second

// setupWait is how long a participant's request waits for the run to be set up before it is
// repeated.
const setupWait = 3 * time.Second

// viewBackend is the api.Backend of a View: a cluster without nodes.
type viewBackend struct {
	v *View
	// noRun, unless nil, answers every call that needs a run.
	noRun error
}

func (b viewBackend) job(id string) (*viewJob, error) {
	for _, j := range b.v.list() {
		if j.id == id {
			return j, nil
		}
	}
	return nil, cmp.Or[error](b.noRun, api.Errorf(api.NotFound, "no job %.60q; simnode status lists the jobs", id))
}

// onlyInClusters returns the error for a call that only a cluster supports.
func onlyInClusters(what string) error {
	return api.Errorf(api.Conflict, "this is the view of a local run, which %s: specify a cluster with --cluster", what)
}

func (viewBackend) Submit(context.Context, api.Submission) (string, error) {
	return "", onlyInClusters("does not accept jobs")
}

func (viewBackend) Archives(context.Context) (string, []api.ArchivedRun, error) {
	return "", nil, onlyInClusters("cannot list archives")
}

func (viewBackend) Drain(context.Context, string, bool) (api.DrainStatus, error) {
	return api.DrainStatus{}, onlyInClusters("has no nodes to drain")
}

func (viewBackend) Logs(context.Context, api.LogQuery) (<-chan api.LogLine, error) {
	return nil, onlyInClusters("keeps no log")
}

func (viewBackend) Cluster() api.ClusterStatus {
	return api.ClusterStatus{Cluster: "local", Node: "local", Leader: "local"}
}

func (viewBackend) Fresh(context.Context) error                   { return nil }
func (viewBackend) Ready() error                                  { return nil }
func (viewBackend) Nodes() []api.NodeStatus                       { return nil }
func (viewBackend) ArchiveTrouble(context.Context, string) string { return "" }

func (b viewBackend) Jobs() (jobs []*control.Job) {
	for _, j := range b.v.list() {
		jobs = append(jobs, j.describe())
	}
	return jobs
}

func (b viewBackend) Progress(id string) (api.Progress, bool) {
	j, err := b.job(id)
	if err != nil {
		return api.Progress{}, false
	}
	p := j.progress(context.Background())
	if g := j.run.workspace.gate; g != nil && !p.Phase.Ended() {
		p.Federation = api.FederationOf(g.keeper.Federates())
	}
	return p, true
}

func (b viewBackend) Watch(ctx context.Context, id string) (<-chan api.Progress, error) {
	j, err := b.job(id)
	if err != nil {
		return nil, err
	}
	out, done := make(chan api.Progress), b.v.use()
	b.v.working.Go(func() {
		defer done()
		defer close(out)
		_ = j.run.Follow(ctx, func(Progress) { wait.Send(ctx, out, j.progress(ctx)) }) // only its context could make it fail
	})
	return out, nil
}

// steer calls ask with a job, and converts any error into one for the client.
func (b viewBackend) steer(id string, ask func(*viewJob) error) error {
	j, err := b.job(id)
	if err != nil {
		return err
	}
	if err = api.ViewError(ask(j)); err != nil && !errors.As(err, new(*api.Error)) {
		return api.Errorf(api.Conflict, "%s: %v", id, err)
	}
	return err
}

func (b viewBackend) Move(ctx context.Context, id string, to control.Phase) error {
	return b.steer(id, func(j *viewJob) error {
		switch to {
		case control.Paused:
			return pauseFully(ctx, j)
		case control.Running:
			return j.run.Continue(ctx)
		case control.Stopping:
			return j.run.Stop(ctx)
		}
		return errors.New("a local run cannot be suspended: stop it, which takes a final checkpoint, and resume it from its run directory")
	})
}

// pauseFully waits until a job counts as paused, since a request to resume it would be ignored
// until then.
func pauseFully(ctx context.Context, j *viewJob) error {
	if err := j.run.Pause(ctx); err != nil {
		return err
	}
	for began := time.Now(); j.progress(ctx).Phase == control.Running && ctx.Err() == nil && time.Since(began) < pauseWait; {
		time.Sleep(time.Millisecond)
	}
	return nil
}

func (b viewBackend) SetPace(ctx context.Context, id string, pace float64) error {
	return b.steer(id, func(j *viewJob) error { return j.run.SetPace(ctx, pace) })
}

func (b viewBackend) Save(_ context.Context, id string) error {
	return b.steer(id, func(j *viewJob) error {
		j.saving.Add(1)
		b.v.working.Go(func() {
			defer j.saving.Add(-1)
			// The run itself reports a failed checkpoint, and retries.
			_, _ = j.run.Save(j.run.ended)
		})
		return nil
	})
}

func (b viewBackend) Results(_ context.Context, id string) (api.Results, error) {
	j, err := b.job(id)
	if err != nil {
		return api.Results{}, err
	}
	return j.results()
}

func (b viewBackend) OpenFile(_ context.Context, id, name string) (io.ReadCloser, error) {
	j, err := b.job(id)
	if err != nil {
		return nil, err
	}
	return j.open(name)
}

func (b viewBackend) View(ctx context.Context, id string, c view.Call) ([]byte, error) {
	defer b.v.use()()
	j, err := b.job(id)
	if err != nil {
		return nil, err
	}
	return b.v.serve(ctx, j, c)
}

// Exchange implements api.Backend.
func (b viewBackend) Exchange(ctx context.Context, id string, q participant.Request) (*participant.Reply, error) {
	defer b.v.use()()
	j, err := b.job(id)
	if err != nil {
		return nil, err
	}
	select {
	case <-j.run.running:
	case <-j.run.ended.Done():
	case <-time.After(setupWait):
		return nil, &api.NotRunning{Text: id + " is being set up; retry the request"}
	}
	return j.run.Exchange(ctx, q)
}
