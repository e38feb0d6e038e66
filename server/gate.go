package server

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/latest"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/run/gatekeeper"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// maxGateQueries is the number of queries of members that participants may cause at once. It is
// well below maxServed, above which members drop requests.
const maxGateQueries = 8

// gates holds the gate of the active job, if that has participants and this node is the leader.
type gates struct {
	node  *Node
	group sync.WaitGroup

	mu      sync.Mutex
	leading bool
	current *jobGate
}

// lead records whether this node is the leader.
func (s *gates) lead(leading bool) {
	s.mu.Lock()
	s.leading = leading
	s.mu.Unlock()
	s.follow()
}

// wait closes the gate, prevents new ones and waits until it has stopped.
func (s *gates) wait() {
	s.lead(false)
	s.group.Wait()
}

// follow opens or closes the gate according to the replicated state, and returns it or nil.
func (s *gates) follow() *jobGate {
	s.mu.Lock()
	defer s.mu.Unlock()
	var job *control.Job
	if s.leading {
		job = s.node.machine.state.Load().Current()
	}
	wanted := job != nil && job.Gate != nil && job.Active()
	if g := s.current; g != nil && (!wanted || g.id != job.ID) {
		g.close()
		s.node.loop.observer.Store(nil)
		s.current = nil
	}
	if wanted && s.current == nil {
		g := &jobGate{node: s.node, id: job.ID, first: job.Gate, ready: make(chan struct{}), queries: make(chan struct{}, maxGateQueries)}
		g.life, g.close = context.WithCancel(s.node.ctx)
		s.node.loop.observer.Store(&g.position)
		s.current = g
		if s.node.config.Parent == nil { // otherwise the parent is the keeper
			s.group.Go(func() { g.keep(job) })
		}
	}
	return s.current
}

// keeper returns the keeper of a job, or nil if this node does not have it.
func (s *gates) keeper(job string) *gatekeeper.Keeper {
	s.mu.Lock()
	defer s.mu.Unlock()
	if g := s.current; g != nil && g.id == job && wait.IsClosed(g.ready) {
		return g.keeper
	}
	return nil
}

// jobGate implements gatekeeper.Run for a job, on the leader.
type jobGate struct {
	node *Node
	id   string
	// first is the gate when it was opened.
	first *gate.State
	life  context.Context
	close context.CancelFunc
	// position is the coordinator's, which the loop keeps up to date.
	position latest.Value[control.Position]
	queries  chan struct{}

	// ready is closed once keeper or failure is set.
	ready   chan struct{}
	keeper  *gatekeeper.Keeper
	failure error
}

// keep makes the keeper once the job runs, and deals with silent participants.
func (g *jobGate) keep(job *control.Job) {
	if _, ok := g.position.Await(g.life, func(p control.Position) bool { return p.Job == g.id }); !ok {
		return
	}
	var p *sim.Program
	if s := g.node.exec.published.Load(); s != nil && s.job.ID == g.id && s.ready.Load() {
		p = s.plan.Program
	} else { // the leader is no member
		g.failure = guard("the setup of "+g.id, func() error {
			plan, err := g.node.unpacker().UnpackOutline(job.Name, g.node.bundle(job.Bundle), g.node.config.Models, session.SpecOf(job))
			if err == nil {
				p = plan.Program
			}
			return err
		})
	}
	if g.failure != nil {
		close(g.ready)
		return
	}
	g.keeper = gatekeeper.New(g, p)
	close(g.ready)
	g.keeper.Watch(g.life, func(message string) { g.node.log.Warn(message, "job", g.id) })
}

func (g *jobGate) notRunning() error {
	return &api.NotRunning{Text: g.id + " is being set up, recovered or finished; retry the request"}
}

// Gate implements gatekeeper.Run.
func (g *jobGate) Gate() *gate.State {
	if job := g.node.machine.state.Load().Job(g.id); job != nil && job.Gate != nil {
		return job.Gate
	}
	return g.first // the job has ended, so nothing can be committed any more
}

// Commit implements gatekeeper.Run. It outlasts its caller, so that the participant's next request
// is checked against a state that has the outcome.
func (g *jobGate) Commit(ctx context.Context, c gate.Change) error {
	if e := g.node.exec; c.Forget != 0 && e.archive != nil {
		_, err := callWithTimeout(ctx, e.archive.times.Copy, func(ctx context.Context) error {
			a, err := e.archive.run(ctx, e.runName(g.id))
			if err == nil {
				c.Segment, err = saved.ArchiveSegment(ctx, a, g.Gate(), c.Forget)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return g.node.take(g.id, c)
}

// Kept implements gatekeeper.Run.
func (g *jobGate) Kept() (times []sim.Time, saves bool) {
	job := g.node.machine.state.Load().Job(g.id)
	if job == nil || job.Unsaved() {
		return nil, false
	}
	for i := range job.Checkpoints {
		times = append(times, job.Checkpoints[i].At)
	}
	return times, true
}

// Save implements gatekeeper.Run.
func (g *jobGate) Save(ctx context.Context) error {
	if err := (backend{g.node}).Save(ctx, g.id); err != nil {
		return err
	}
	for range wait.Poll(ctx, 20*time.Millisecond) {
		if job := g.node.machine.state.Load().Job(g.id); job == nil || !job.Asked {
			break
		}
	}
	return ctx.Err()
}

// take commits a change on the leader. No member runs on before it has heard of the commit.
func (n *Node) take(job string, c gate.Change) error {
	_, err := backend{n}.commitCommand(n.ctx, control.Command{Take: &control.Take{Job: job, Change: c}})
	if now := n.machine.state.Load().Job(job); err == nil && now != nil && slices.ContainsFunc(now.Members, func(m string) bool { return m != n.config.Name }) {
		n.cluster.Announce()
	}
	return err
}

// Await implements gatekeeper.Run.
func (g *jobGate) Await(ctx context.Context, t sim.Time, patience time.Duration) (node.Arrival, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	at, _ := g.position.Await(ctx, func(p control.Position) bool { return p.Job == g.id && (p.Now >= t || p.Ending) })
	if at.Job != g.id {
		return node.Arrival{}, g.notRunning()
	}
	return node.Arrival{Now: at.Now, Ending: at.Ending}, nil
}

// query calls do with the job once its current epoch has reached t and is not in a cut. A recovery
// may have set it back since the caller saw it there.
func (g *jobGate) query(ctx context.Context, t sim.Time, do func(*control.Job, control.Position) error) error {
	soon, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	at, ok := g.position.Await(soon, func(p control.Position) bool { return p.Job == g.id && p.Now >= t && !p.Cutting })
	job := g.node.machine.state.Load().Job(g.id)
	if !ok || job == nil || job.Epoch != at.Epoch {
		return g.notRunning()
	}
	if !wait.Send(ctx, g.queries, struct{}{}) {
		return g.notRunning()
	}
	defer func() { <-g.queries }()
	return do(job, at)
}

// errDisturbed is returned for a look that overlaps a cut, at which an entity that migrates may be
// seen twice or not at all.
var errDisturbed = api.Errorf(api.Unavailable, "entities kept moving between nodes while they were being read; retry the request")

// Look implements gatekeeper.Run.
func (g *jobGate) Look(ctx context.Context, q node.Question) (a *node.Answer, err error) {
	for range maxLookAttempts {
		err = g.query(ctx, q.At, func(job *control.Job, before control.Position) (err error) {
			a, err = g.node.lookAtMembers(ctx, job, q)
			if err != nil || (q.Read == nil && len(a.Briefs) == len(q.Name) && distinct(a)) {
				return err
			}
			after, err := g.node.loop.position(ctx)
			if err == nil && (after.Epoch != before.Epoch || after.Cut != before.Cut) {
				return errDisturbed
			}
			return err
		})
		if !errors.Is(err, errDisturbed) {
			break
		}
	}
	return a, err
}

// distinct reports whether no entity is among the briefs of an answer twice.
func distinct(a *node.Answer) bool {
	seen := make(map[sim.EntityID]bool, len(a.Briefs))
	for _, b := range a.Briefs {
		seen[b.ID] = true
	}
	return len(seen) == len(a.Briefs)
}

// Rows implements gatekeeper.Run.
func (g *jobGate) Rows(ctx context.Context, series int, from int64, t sim.Time) (rows *record.Rows, err error) {
	err = g.query(ctx, t, func(job *control.Job, _ control.Position) error {
		call := &gatekeeper.Call{Rows: &gatekeeper.RowsCall{Series: series, From: from}, Time: t}
		rows, err = g.askRecorder(ctx, job, askRows, call)
		return err
	})
	return rows, err
}

// WatchRows implements gatekeeper.Run. Recorded rows are final, so it need not wait for a cut.
func (g *jobGate) WatchRows(ctx context.Context, series int, from int64) (*record.Rows, error) {
	job := g.node.machine.state.Load().Job(g.id)
	if at := g.position.Get(); job == nil || at.Job != g.id || job.Epoch != at.Epoch || !inProgress(job) {
		return nil, g.notRunning()
	}
	call := &gatekeeper.Call{Rows: &gatekeeper.RowsCall{Series: series, From: from, Watch: true}}
	return g.askRecorder(ctx, job, askWatch, call)
}

func (g *jobGate) askRecorder(
	ctx context.Context, job *control.Job, ask string, call *gatekeeper.Call,
) (*record.Rows, error) {
	q := request{Ask: ask, Job: g.id, Epoch: job.Epoch, Gate: call}
	a, err := g.node.askNode(ctx, job.Members[job.Recorder], q)
	if err != nil {
		return nil, err
	}
	if a.Gate.Rows == nil {
		return nil, errIncomplete
	}
	return a.Gate.Rows, nil
}

// Stop implements gatekeeper.Run.
func (g *jobGate) Stop(ctx context.Context, reason string) error {
	if job := g.node.machine.state.Load().Job(g.id); job == nil || job.Phase == control.Stopping || job.Phase.Ended() {
		return nil
	}
	_, err := backend{g.node}.commitCommand(ctx, control.Command{Move: &control.Move{Job: g.id, To: control.Stopping, Cause: control.ParticipantLost, By: reason}})
	if err == nil {
		g.node.log.Warn(reason+"; stopping the job", "job", g.id)
	}
	return err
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
		watched := gatekeeper.WatchRows(ctx, s.recording.recorder, rows.Series, rows.From)
		if s.ctx.Err() != nil {
			return nil, e.notHere(q.Job)
		}
		return &response{Gate: gatekeeper.Answer{Rows: watched}}, nil
	}
	if _, ok := s.recording.merged.Await(ctx, func(t sim.Time) bool { return t >= q.Gate.Time }); !ok {
		return nil, e.notHere(q.Job)
	}
	return &response{Gate: gatekeeper.Answer{Rows: s.recording.recorder.Recent(rows.Series, rows.From)}}, nil
}
