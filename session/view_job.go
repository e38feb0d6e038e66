package session

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/view"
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
func sourceOf(p *Plan, models []sim.Model) view.Source {
	path := p.Path
	hash := p.Hash
	bundle := p.Bundle
	options := p.options(models)
	load := func(o scenario.Options) (*scenario.Scenario, error) { return scenario.LoadBundle(bundle, o) }
	if bundle == nil {
		load = func(o scenario.Options) (*scenario.Scenario, error) { return scenario.Load(path, o) }
	}
	journal := p.Program.Journal
	setUp := func(keep sim.Keep) (*sim.Program, error) {
		o := options
		o.Keep = keep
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
		Setup:   func() (*sim.Program, error) { return setUp(nil) },
		Outline: func() (*sim.Program, error) { return setUp(outline) },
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
		run := engineRun{r, e}
		source.Run, source.Records = run, run.records
	}
	j.viewer = sync.OnceValue(func() *view.Viewer {
		if source.Run == nil {
			source.Run, source.Reached = engineRun{r, idleEngine()}, r.latest().Now
		}
		return view.New(source)
	})
	r.job.Store(j)
	w.View.add(j)
}

// serve answers a call of the view, as soon as the run is set up.
func (j *viewJob) serve(ctx context.Context, c view.Call) (data []byte, err error) {
	r := j.run
	err = r.steer(ctx, func(b backend, ctx context.Context) (err error) {
		if n, ok := b.(*nodes); ok {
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
	st, _ := engineRun{j.run, e}.Status(ctx)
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
			j.files[name], _ = os.Open(filepath.Join(j.out, name))
		}
		if info, err := j.files[name].Stat(); err == nil {
			r.Files = append(r.Files, api.File{Name: name, Size: info.Size()})
		}
	}
	r.Summary, err = j.run.summary.JSON()
	return r, err
}

// open opens a file that results has listed.
func (j *viewJob) open(name string) (io.ReadCloser, error) {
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

// idleEngine returns an engine that is never executed, as the engineRun of a run that has ended
// elsewhere.
func idleEngine() *engine {
	e := new(engine)
	e.speed.Store(new(node.Speed))
	return e
}

// engineRun implements view.Run for the engine. The run is over once its files are written.
type engineRun struct {
	run    *local
	engine *engine
}

func (r engineRun) change(ctx context.Context, edit func(*node.Speed)) error {
	err := r.run.steer(ctx, func(_ backend, ctx context.Context) error { return r.engine.change(ctx, edit) })
	if errors.Is(err, ErrEnded) {
		return view.ErrGone
	}
	return err
}

func (r engineRun) Hold(ctx context.Context, until sim.Time) error {
	return r.change(ctx, func(s *node.Speed) { s.Paused, s.Until = true, until })
}

func (r engineRun) Continue(ctx context.Context) error {
	return r.change(ctx, func(s *node.Speed) { s.Paused, s.Until = false, 0 })
}

func (r engineRun) SetPace(ctx context.Context, pace float64) error {
	return r.change(ctx, func(s *node.Speed) { s.Pace = pace })
}

func (r engineRun) Status(context.Context) (view.Status, error) {
	s, speed := view.Status{Over: r.run.ended.Err() != nil}, *r.engine.speed.Load()
	if s.Over && r.run.err != nil && !errors.As(r.run.err, new(*StoppedError)) {
		s.Failure = r.run.err.Error()
	}
	if s.Over && r.run.summary != nil && !r.run.summary.Interrupted {
		// Without a digest, replays are not compared.
		s.Digest, _ = strconv.ParseUint(r.run.summary.Digest, 16, 64)
	}
	p, here := r.engine.lens.Progress()
	if !here {
		p.Now = r.run.latest().Now
	} else {
		r.engine.stopClockIfHeld(p) // do not wait for the next progress report
	}
	s.Now = p.Now
	s.Pace = speed.Pace
	s.Paused = speed.Paused
	s.Held = p.Held && p.Speed == speed
	if here && r.engine.w != nil {
		s.Waiting = r.engine.w.gate.waiting(r.engine.lens.Arrival())
	}
	return s, nil
}

func (r engineRun) Look(_ context.Context, q node.Question) (*node.Answer, error) {
	a, err := r.engine.lens.Look(q)
	if errors.Is(err, node.ErrNotRunning) && r.run.ended.Err() != nil {
		return nil, view.ErrGone
	}
	return a, err
}

func (r engineRun) records(_ context.Context, q record.Query) (*record.Glance, error) {
	if r.engine.recorder == nil { // the run failed to open its recorder
		return nil, view.ErrGone
	}
	return r.engine.recorder.Glance(q), nil
}
