package server

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/sim"
)

const (
	// maxViewers is the number of jobs that are viewed at once, unless more of them have nodes.
	maxViewers = 3
	// maxReplayEntities is the maximum number of entities in a replay. With maxViewers, it bounds
	// the memory that views take on the leader.
	maxReplayEntities = 2_000_000
	// viewerIdle is how long a viewer is kept without a call.
	viewerIdle = 10 * time.Minute
)

// views holds a node's viewers. There are none unless the node is the leader.
type views struct {
	node *Node
	// group tracks the goroutines that close viewers.
	group sync.WaitGroup

	mu      sync.Mutex
	leading bool
	// list holds the viewers, least recently used first.
	list []*viewer
}

// viewer is the view of a job.
type viewer struct {
	jobView
	job string
	// resumed is how often the job had been resumed after a failure when the viewer was made.
	resumed int
	ctx     context.Context
	close   context.CancelFunc
	// called is the time of the last call. It is guarded by views.mu.
	called time.Time
}

// jobView is an ownView or an asideView. Its methods are those of a view.Viewer.
type jobView interface {
	Serve(context.Context, view.Call) ([]byte, error)
	Steers() bool
	Close()
}

// ownView is a view in this process.
type ownView struct {
	*view.Viewer
	// parameters answers api.ParametersCall.
	parameters func() ([]byte, error)
}

// Serve answers a call.
func (v ownView) Serve(ctx context.Context, c view.Call) ([]byte, error) {
	if c.Name == api.ParametersCall {
		return v.parameters()
	}
	return v.Viewer.Serve(ctx, c)
}

// scene is what a view needs to set its job up.
type scene struct {
	job      *control.Job
	bundle   []byte
	models   []sim.Model
	unpacker plan.Unpacker
	// openJournal returns a journal with a table of inputs, which follows the job's gate.
	openJournal func(table *sim.Journal) (*sim.Journal, error)
}

func (s scene) parameters() ([]byte, error) {
	a := api.Parameters{Fixed: "it is a cluster job; submit it again with --set"}
	err := guard("the setup of "+s.job.ID, func() error {
		unpacked, err := s.unpacker.UnpackOutline(s.job.Name, s.bundle, s.models, plan.SpecOf(s.job))
		if err == nil {
			a.Parameters = unpacked.Parameters()
		}
		return err
	})
	if err != nil {
		return nil, api.Errorf(api.Conflict, "the scenario cannot be set up: %v", err)
	}
	return json.Marshal(a)
}

// lead closes all viewers, and records whether this node is the leader.
func (s *views) lead(leading bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.list {
		v.close()
	}
	s.leading, s.list = leading, nil
}

// wait closes all viewers, prevents new ones and waits until they have stopped.
func (s *views) wait() {
	s.lead(false)
	s.group.Wait()
}

// find returns the viewer of a job, or nil.
func (s *views) find(job string) *viewer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.touch(job)
}

// touch returns a job's viewer, or nil, and marks it as most recently used. s.mu must be held.
func (s *views) touch(job string) *viewer {
	s.list = slices.DeleteFunc(s.list, func(v *viewer) bool { return v.ctx.Err() != nil })
	i := slices.IndexFunc(s.list, func(v *viewer) bool { return v.job == job })
	if i < 0 {
		return nil
	}
	v := s.list[i]
	v.called, s.list = time.Now(), append(slices.Delete(s.list, i, i+1), v)
	return v
}

// open returns a job's viewer, and creates one if necessary.
func (s *views) open(id string) (*viewer, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.leading {
		return nil, errNoViewer
	}
	job, err := s.node.viewable(id)
	if err != nil {
		return nil, err
	}
	if v := s.touch(id); v != nil {
		return v, nil
	}
	bundle, err := s.node.ownBundle(job.Bundle)
	if err != nil {
		return nil, api.Errorf(api.Conflict, "%s has ended and the coordinator no longer has its scenario: "+
			"submit it again to view it, or wait a moment if the coordinator is new to the cluster", id)
	}
	s.makeRoom()
	v := &viewer{job: id, resumed: job.Team.Resumed, called: time.Now()}
	v.ctx, v.close = context.WithCancel(s.node.ctx)
	if s.node.runsAside(bundle, job.Spec) {
		v.jobView = s.node.viewAside(v.ctx, v.close, job, bundle)
	} else {
		v.jobView = s.node.viewHere(v.ctx, job, bundle)
	}
	s.list = append(s.list, v)
	s.group.Go(func() { s.keep(v) })
	return v, nil
}

// makeRoom closes viewers until there are fewer than maxViewers. It spares the viewers of jobs that
// have nodes, so that two owners do not keep closing each other's viewers. s.mu must be held.
func (s *views) makeRoom() {
	state := s.node.machine.state.Load()
	isIdle := func(v *viewer) bool {
		job := state.Job(v.job)
		return job == nil || (!job.Active() && !s.needed(v))
	}
	for len(s.list) >= maxViewers {
		i := slices.IndexFunc(s.list, isIdle)
		if i < 0 {
			return
		}
		s.list[i].close()
		s.list = slices.Delete(s.list, i, i+1)
	}
}

// viewable returns a job, or an error if it cannot be viewed.
func (n *Node) viewable(id string) (*control.Job, error) {
	state := n.machine.state.Load()
	job := state.Job(id)
	switch {
	case job == nil:
		return nil, api.Errorf(api.NotFound, "no job %q", id)
	case job.Spec.Sweep:
		return nil, api.Errorf(api.Conflict, "%s is a sweep, which has no view: submit one of its runs as a job", id)
	case job.Team.Crashed:
		return nil, api.Errorf(api.Conflict, "%s has ended the process of a node, and its replay would end "+
			"too: run its scenario with simnode run --view instead", id)
	case job.Gate == nil && len(job.Spec.Participants) > 0:
		return nil, api.Errorf(api.Conflict, "%v", errNoInputs(id))
	case job.Waiting() && state.Current() != job && len(n.plan().Of(id).Ready) == 0:
		why, _ := n.waits(job)
		return nil, api.Errorf(api.Conflict, "%s is %s: it can be viewed once it is active", id, why)
	}
	return job, nil
}

// needed reports whether a viewer steers a job in progress, so that closing it would affect the
// job.
func (s *views) needed(v *viewer) bool {
	job := s.node.machine.state.Load().Job(v.job)
	return job != nil && inProgress(job) && v.Steers()
}

// keep waits and then closes a viewer: when the viewer is cancelled, its job is forgotten, has
// crashed or is resumed after its end, or the viewer has had no call for viewerIdle and steers no
// job in progress.
func (s *views) keep(v *viewer) {
	defer v.Close()
	for wait.Sleep(v.ctx, time.Second) == nil {
		s.mu.Lock()
		job := s.node.machine.state.Load().Job(v.job)
		isObsolete := job == nil || job.Team.Resumed != v.resumed || job.Team.Crashed
		if isObsolete || (time.Since(v.called) > viewerIdle && !s.needed(v)) {
			v.close()
		}
		s.mu.Unlock()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = slices.DeleteFunc(s.list, func(other *viewer) bool { return other == v })
}

// viewHere returns a view of a job in this process, which lives as long as ctx.
func (n *Node) viewHere(ctx context.Context, job *control.Job, bundle []byte) ownView {
	s := scene{job: job, bundle: bundle, models: n.config.Models, unpacker: n.unpacker()}
	s.openJournal = func(table *sim.Journal) (*sim.Journal, error) {
		return n.exec.journals.open(ctx, job.ID, n.exec.job, table)
	}
	run := n.liveJob(ctx, job.ID)
	source := view.Source{Checkpoints: run.checkpoints}
	live.Show(run, &source)
	return s.newView(source)
}

// newView returns the view of a source that lacks only its setup.
func (s scene) newView(source view.Source) ownView {
	job := s.job
	// The replays share one journal, which the first makes from its table of inputs.
	var once sync.Once
	var journal *sim.Journal
	var noJournal error
	setUp := func(unpack func(string, []byte, []sim.Model, control.Spec) (*plan.Plan, error)) (p *sim.Program, titled titles.Set, err error) {
		err = guard("the setup of "+job.ID, func() error {
			unpacked, err := unpack(job.Name, s.bundle, s.models, plan.SpecOf(job))
			if err != nil {
				return err
			}
			was, _ := spotcheck.Decode[spotcheck.Sample](job.Sample) // The spot check reports the error.
			if d := unpacked.Decide(was, job.Gate.HasRolled()); d.Action == compat.Repeat {
				return fmt.Errorf("%s cannot be replayed, because %s: compute it again with resume %[1]s, "+
					"or submit it again if it has finished", job.ID, d.Cause())
			}
			p = unpacked.Program
			titled = unpacked.TitleSet()
			if job.Gate != nil {
				once.Do(func() { journal, noJournal = s.openJournal(p.Journal) })
				p.Journal = journal
			}
			return noJournal
		})
		return p, titled, err
	}
	source.MostEntities = maxReplayEntities
	source.Setup = func() (*sim.Program, error) {
		p, _, err := setUp(s.unpacker.Unpack)
		return p, err
	}
	source.Outline = func() (*sim.Program, titles.Set, error) { return setUp(s.unpacker.UnpackOutline) }
	return ownView{view.New(source), sync.OnceValues(s.parameters)}
}
