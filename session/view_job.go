package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// viewJob is a run in a View.
type viewJob struct {
	id, name string
	added    time.Time
	spec     control.Spec
	run      *local
	out      string
	recipe   recipe
	// viewer returns the run's viewer in this process. Nodes have their own viewer, so for a run on
	// nodes it must not be called until the run has ended.
	viewer func() *view.Viewer
	// saving is the number of requested checkpoints that are pending.
	saving atomic.Int32

	mu sync.Mutex
	// files holds the result files by name. They are opened when they are first listed, so that a
	// client can download them into the directory that they are already in.
	files map[string]*os.File
}

// sourceOf returns the part of a view.Source that every view of a plan needs. If the plan is not
// packed, replays reload the scenario's file.
func sourceOf(p *plan.Plan, models []sim.Model) view.Source {
	path := p.Path
	hash := p.Hash
	bundle := p.Bundle
	options := p.OptionsWith(models)
	load := func(o scenario.Options) (*scenario.Scenario, error) { return scenario.LoadBundle(bundle, o) }
	if bundle == nil {
		load = func(o scenario.Options) (*scenario.Scenario, error) { return scenario.Load(path, o) }
	}
	journal := p.Program.Journal
	file := p.Paging()
	titled := p.TitleSet()
	setUp := func(keep sim.Keep) (_ *sim.Program, err error) {
		o := options
		o.Keep = keep
		if o.Paging, err = file.Another(); err != nil {
			return nil, err
		}
		again, err := load(o)
		if err != nil {
			return nil, err
		}
		if again.Hash != hash {
			return nil, fmt.Errorf("%s has changed since the view was opened: open it again", path)
		}
		again.Program.Journal = journal // with the inputs of participants
		return again.Program, nil
	}
	return view.Source{
		Setup: func() (*sim.Program, error) { return setUp(nil) },
		Outline: func() (*sim.Program, titles.Set, error) {
			outline, err := setUp(plan.Outline)
			return outline, titled, err
		},
	}
}

// show puts a run that has been opened into its view.
func (r *local) show(w *workspace) {
	j := &viewJob{name: ScenarioName(w.plan.Name), spec: w.plan.Spec, run: r, out: w.out}
	j.recipe = recipeOf(w.plan)
	j.recipe.origin = w.origin
	source := sourceOf(w.plan, w.Models)
	j.spec.Checkpoints = (control.Checkpoints{})
	if w.dir != nil {
		j.spec.Checkpoints, source.Checkpoints = w.policy.Job(), w.writer.Origins
	}
	if e, ok := r.backend.(*engine); ok {
		live.Show(e.Process, &source)
	}
	j.viewer = sync.OnceValue(func() *view.Viewer {
		if source.Run == nil {
			source.Run = live.NewProcess(r, node.Speed{})
			source.Reached = r.latest().Now
		}
		return view.New(source)
	})
	r.job.Store(j)
	w.View.add(j)
}

// serve answers a call of the view, as soon as the run is set up.
func (j *viewJob) serve(ctx context.Context, c view.Call) (data []byte, err error) {
	r := j.run
	err = r.WhileRunning(ctx, func(ctx context.Context) (err error) {
		if n, ok := r.backend.(*nodes); ok {
			data, err = n.view(ctx, c)
		}
		return err
	})
	switch {
	case data != nil, err != nil && !errors.Is(err, ErrEnded):
		return data, err
	case errors.Is(r.failure(), ErrNotStarted):
		return nil, api.Errorf(api.Conflict, "%v", ErrNotStarted)
	}
	return j.viewer().Serve(ctx, c)
}

// current adjusts the progress of a running or paused run to the state of its view.
func (j *viewJob) current(ctx context.Context, p Progress) Progress {
	if p.Phase != control.Running && p.Phase != control.Paused {
		return p
	}
	return j.run.backend.viewProgress(ctx, j, p)
}

func isPausedOrEnded(s *view.State) bool { return s.Phase == view.Paused || s.Phase == view.Ended }

// viewProgress implements backend. It queries the viewer only if that steers the run, since it may
// otherwise not have set the scenario up yet.
func (e *engine) viewProgress(ctx context.Context, j *viewJob, p Progress) Progress {
	steers := j.viewer().Steers()
	st, _ := e.Status(ctx)
	if steers {
		s, err := j.viewer().State(ctx)
		st.Paused = err == nil && isPausedOrEnded(s)
	}
	p.Phase = control.Running
	p.Now = st.Now
	p.Pace = st.Pace
	if st.Paused {
		p.Phase = control.Paused
	}
	return p
}

// progress returns the progress for the API, which shows a stopped run as done, since it cannot
// continue here.
func (j *viewJob) progress(ctx context.Context) Progress {
	p := j.run.latest()
	if p.Phase == control.Suspended {
		p.Phase, p.Reason = control.Done, j.run.err.Error()
	}
	return j.current(ctx, p)
}

func (j *viewJob) describe() *control.Job {
	asked := j.saving.Load() > 0
	p := j.progress(context.Background())
	job := &control.Job{ID: j.id, Name: j.name, Spec: j.spec, Pace: p.Pace, Submitted: j.added.UnixMilli(), Phase: p.Phase, Epoch: 1, Asked: asked}
	if p.Phase.Ended() {
		job.Reason = p.Reason
	}
	if w := j.run.workspace.writer; w != nil && w.Newest() != nil {
		job.Checkpoints = []control.Checkpoint{*w.Newest()}
	}
	return job
}

// results returns the results of a run that has ended, with the files that still exist.
func (j *viewJob) results() (r api.Results, err error) {
	if j.run.err != nil {
		return r, api.Errorf(api.Conflict, "%s has no results: %s", j.id, summary.OneLine(j.run.err.Error()))
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.files == nil {
		j.files = map[string]*os.File{}
	}
	for _, path := range j.run.summary.Outputs {
		name := filepath.Base(path)
		if j.files[name] == nil && isOutputName(name) {
			j.files[name], _ = os.Open(j.path(name))
		}
		if info, err := j.files[name].Stat(); err == nil {
			r.Files = append(r.Files, api.File{Name: name, Size: info.Size()})
		}
	}
	r.Summary, err = j.run.summary.JSON()
	return r, err
}

// path returns the path of a result of a run that has ended.
func (j *viewJob) path(name string) string {
	return filepath.Join(cmp.Or(j.run.workspace.keptIn, j.out), name)
}

// open opens a file that results has listed, or one with agents.
func (j *viewJob) open(name string) (io.ReadCloser, error) {
	if agentfiles.IsKey(name) {
		return os.Open(j.path(name))
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	info, err := j.files[name].Stat()
	if err != nil {
		return nil, err
	}
	return io.NopCloser(io.NewSectionReader(j.files[name], 0, info.Size())), nil
}

func (j *viewJob) close() {
	j.viewer().Close()
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, f := range j.files {
		_ = f.Close() // it was only read
	}
}
