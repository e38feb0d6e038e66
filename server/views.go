package server

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/view"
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
	*view.Viewer
	job string
	// resumed is how often the job had been resumed after a failure when the viewer was made.
	resumed int
	ctx     context.Context
	close   context.CancelFunc
	// called is the time of the last call. It is guarded by views.mu.
	called time.Time
	// parameters answers api.ParametersCall.
	parameters func() ([]byte, error)
}

// Serve answers a call.
func (v *viewer) Serve(ctx context.Context, c view.Call) ([]byte, error) {
	if c.Name == api.ParametersCall {
		return v.parameters()
	}
	return v.Viewer.Serve(ctx, c)
}

func (n *Node) parametersOf(job *control.Job, bundle []byte) ([]byte, error) {
	a := api.Parameters{Fixed: "it is a cluster job; submit it again with --set"}
	err := guard("the setup of "+job.ID, func() error {
		unpacked, err := n.unpacker().UnpackOutline(job.Name, bundle, n.config.Models, plan.SpecOf(job))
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
	bundle := s.node.bundle(job.Bundle)
	if bundle == nil {
		return nil, api.Errorf(api.Conflict, "%s has ended and the coordinator no longer has its scenario: submit it again to view it", id)
	}
	s.makeRoom()
	v := &viewer{job: id, resumed: job.Team.Resumed, called: time.Now()}
	v.ctx, v.close = context.WithCancel(s.node.ctx)
	v.Viewer = view.New(s.node.viewSource(v.ctx, job, bundle))
	v.parameters = sync.OnceValues(func() ([]byte, error) { return s.node.parametersOf(job, bundle) })
	s.list = append(s.list, v)
	s.group.Go(func() { s.keep(v) })
	return v, nil
}

// makeRoom closes viewers until there are fewer than maxViewers, but none whose job has nodes: two
// owners must not take turns in closing each other's. s.mu must be held.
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
			"the leader's: run its scenario with simnode run --view instead", id)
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

// viewSource describes a job to a viewer that lives as long as ctx.
func (n *Node) viewSource(ctx context.Context, job *control.Job, bundle []byte) view.Source {
	run := n.liveJob(ctx, job.ID)
	// The replays share one journal, which the first makes from its table of inputs.
	var once sync.Once
	var journal *sim.Journal
	var noJournal error
	setUp := func(unpack func(string, []byte, []sim.Model, control.Spec) (*plan.Plan, error)) (p *sim.Program, err error) {
		err = guard("the setup of "+job.ID, func() error {
			unpacked, err := unpack(job.Name, bundle, n.config.Models, plan.SpecOf(job))
			if err != nil {
				return err
			}
			p = unpacked.Program
			if job.Gate != nil {
				once.Do(func() { journal, noJournal = n.exec.journals.open(ctx, job.ID, n.exec.job, p.Journal) })
				p.Journal = journal
			}
			return noJournal
		})
		return p, err
	}
	source := view.Source{
		Checkpoints: run.checkpoints, MostEntities: maxReplayEntities,
		Setup:   func() (*sim.Program, error) { return setUp(n.unpacker().Unpack) },
		Outline: func() (*sim.Program, error) { return setUp(n.unpacker().UnpackOutline) },
	}
	live.Show(run, &source)
	return source
}
