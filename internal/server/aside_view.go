package server

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The leader and the process of a view call each other as nodes do. The leader sends askAside and
// askSteers. The process sends askRun, and askPart and askChunks, which the leader passes on.
var (
	// askAside passes a call to the view, and returns the body of its answer.
	askAside = calls.Kind[view.Call, []byte]{Name: "aside", Class: calls.View}
	// askSteers reports whether the view steers its job.
	askSteers = calls.Kind[struct{}, bool]{Name: "steers"}
	askRun    = calls.Kind[runCall, runAnswer]{Name: "run", Class: calls.View}
)

const (
	// otherEnd is the name of the only peer on a pipe.
	otherEnd = "of the view"
	// steersWithin is how long the leader waits to hear whether a view steers its job.
	steersWithin = 2 * time.Second
)

// runCall is what the process of a view asks about its job. One field is set.
type runCall struct {
	Status, Continue, Checkpoints bool
	Hold                          *sim.Time
	Pace                          *float64
	Look                          *node.Question
	Records                       *record.Query
	// InputsAfter is sim.Journal.Extended of the view's journal.
	InputsAfter *int
}

// runAnswer answers a runCall.
type runAnswer struct {
	// Gone stands for view.ErrGone.
	Gone        bool
	Status      view.Status
	Look        *node.Answer
	Records     *record.Glance
	Inputs      *gate.News
	Checkpoints []control.Checkpoint
	// Alive lists the nodes that are alive, along with Checkpoints.
	Alive []string
}

// pipePeers returns one end of the calls on a pipe.
func pipePeers(ctx context.Context, pipe *crash.Pipe, log *slog.Logger) *calls.Peers {
	send := func(_ string, payload []byte) error {
		// This fails only if the other process has ended. listenOnPipe then returns, and its caller
		// knows why.
		_ = pipe.Send(payload)
		return nil
	}
	return calls.NewPeers(ctx, "", send, log)
}

// listenOnPipe passes the messages of a pipe to p, until the other process has ended.
func listenOnPipe(pipe *crash.Pipe, p *calls.Peers) {
	for {
		payload, err := pipe.Receive()
		if err != nil {
			return
		}
		_ = p.Receive(otherEnd, payload[0], payload[1:]) // the request then times out
	}
}

// asideView is the leader's side of a view in a process aside. The first call starts the process.
type asideView struct {
	run *liveJob
	// life is cancelled when the viewer closes, or when the process ends. In the second case, its
	// cause is an error for the user.
	life  context.Context
	end   context.CancelCauseFunc
	start func()
	// peers is nil until the process has started.
	peers atomic.Pointer[calls.Peers]
	group sync.WaitGroup
	// forget makes the next call open a new view.
	forget func()
}

func (n *Node) viewAside(ctx context.Context, forget func(), job *control.Job, bundle []byte) *asideView {
	v := &asideView{run: n.liveJob(ctx, job.ID), forget: forget}
	v.life, v.end = context.WithCancelCause(ctx)
	v.start = sync.OnceFunc(func() {
		if v.life.Err() != nil {
			return
		}
		process, err := n.startAside(v.life, asideOrders{Bundle: bundle, View: job})
		if err != nil {
			v.end(err)
			return
		}
		p := pipePeers(v.life, &process.Pipe, n.log)
		v.serveCalls(p)
		v.peers.Store(p)
		v.group.Go(func() {
			listenOnPipe(&process.Pipe, p)
			v.end(api.Errorf(api.Conflict, "the model has ended the process of the view of %s, which does not "+
				"affect the job: %s; the next call opens the view again", job.ID, process.Cause()))
			p.Wait()
		})
	})
	return v
}

// Serve implements jobView.
func (v *asideView) Serve(ctx context.Context, c view.Call) ([]byte, error) {
	v.start()
	if p := v.peers.Load(); p != nil {
		data, err := askAside.Ask(ctx, p, otherEnd, c)
		if err == nil {
			return data, nil
		}
		if v.life.Err() == nil {
			return nil, err
		}
	}
	v.forget()
	return nil, context.Cause(v.life)
}

// Steers implements jobView.
func (v *asideView) Steers() bool {
	p := v.peers.Load()
	if p == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(v.life, steersWithin)
	defer cancel()
	steers, err := askSteers.Ask(ctx, p, otherEnd, struct{}{})
	return err == nil && steers
}

// Close implements jobView.
func (v *asideView) Close() {
	v.end(nil)
	v.start() // waits for a start that is under way
	v.group.Wait()
}

// serveCalls registers the calls that the process may make.
func (v *asideView) serveCalls(process *calls.Peers) {
	nodes := v.run.node.peers
	askRun.Serve(process, v.answer)
	askPart.Serve(process, func(ctx context.Context, q partRequest) (*checkpoint.Part, error) {
		return askPart.Ask(ctx, nodes, q.Holder, q)
	})
	askChunks.Serve(process, func(ctx context.Context, q chunksRequest) (chunksResponse, error) {
		return askChunks.Ask(ctx, nodes, q.Holder, q)
	})
}

func (v *asideView) answer(ctx context.Context, c runCall) (a runAnswer, err error) {
	switch run := v.run; {
	case c.Status:
		a.Status, err = run.Status(ctx)
	case c.Continue:
		err = run.Continue(ctx)
	case c.Hold != nil:
		err = run.Hold(ctx, *c.Hold)
	case c.Pace != nil:
		err = run.SetPace(ctx, *c.Pace)
	case c.Look != nil:
		a.Look, err = run.Look(ctx, *c.Look)
	case c.Records != nil:
		a.Records, err = run.Records(ctx, *c.Records)
	case c.InputsAfter != nil:
		if job, _, _ := run.job(); job != nil {
			a.Inputs = job.Gate.News(*c.InputsAfter)
		}
	case c.Checkpoints:
		a.Checkpoints = run.storedCheckpoints()
		for _, n := range run.node.nodes.all() {
			if n.Alive {
				a.Alive = append(a.Alive, n.Name)
			}
		}
	}
	if errors.Is(err, view.ErrGone) {
		a.Gone = true
		return a, nil
	}
	return a, err
}

// serveViewAside is the other side of asideView. It returns when the node has hung up.
func serveViewAside(leader *crash.Pipe, s scene) {
	run := &remoteRun{job: s.job}
	s.openJournal = run.openJournal
	v := s.newView(view.Source{Run: run, Records: run.records, Checkpoints: run.checkpoints})
	run.leader = pipePeers(context.Background(), leader, slog.New(slog.DiscardHandler))
	askSteers.Serve(run.leader, func(context.Context, struct{}) (bool, error) { return v.Steers(), nil })
	askAside.Serve(run.leader, func(ctx context.Context, c view.Call) ([]byte, error) {
		data, err := v.Serve(ctx, c)
		return data, api.ViewError(err)
	})
	go func() { // A journal that falls behind what the job has forgotten never catches up.
		for range time.Tick(time.Second) {
			_ = run.followInputs(context.Background()) // the next round tries again
		}
	}()
	listenOnPipe(leader, run.leader)
}

// remoteRun is the view.Run of a job, in the process of its view.
type remoteRun struct {
	// job is the job as it was when the view was opened.
	job    *control.Job
	leader *calls.Peers

	mu sync.Mutex
	// journal is nil until the first setup, and for a job without a gate.
	journal *sim.Journal
}

func (r *remoteRun) call(ctx context.Context, c runCall) (runAnswer, error) {
	a, err := askRun.Ask(ctx, r.leader, otherEnd, c)
	switch {
	case ctx.Err() != nil:
		return runAnswer{}, ctx.Err()
	case a.Gone:
		return a, view.ErrGone
	}
	return a, err
}

// Status implements view.Run. The journal then has all inputs up to the time that it returns.
func (r *remoteRun) Status(ctx context.Context) (view.Status, error) {
	a, err := r.call(ctx, runCall{Status: true})
	if err == nil {
		err = r.followInputs(ctx)
	}
	return a.Status, err
}

// Hold implements view.Run.
func (r *remoteRun) Hold(ctx context.Context, until sim.Time) error {
	_, err := r.call(ctx, runCall{Hold: &until})
	return err
}

// Continue implements view.Run.
func (r *remoteRun) Continue(ctx context.Context) error {
	_, err := r.call(ctx, runCall{Continue: true})
	return err
}

// SetPace implements view.Run.
func (r *remoteRun) SetPace(ctx context.Context, pace float64) error {
	_, err := r.call(ctx, runCall{Pace: &pace})
	return err
}

// Look implements view.Run.
func (r *remoteRun) Look(ctx context.Context, q node.Question) (*node.Answer, error) {
	a, err := r.call(ctx, runCall{Look: &q})
	return a.Look, err
}

func (r *remoteRun) records(ctx context.Context, q record.Query) (*record.Glance, error) {
	a, err := r.call(ctx, runCall{Records: &q})
	return a.Records, err
}

func (r *remoteRun) checkpoints(ctx context.Context) ([]view.Checkpoint, error) {
	a, err := r.call(ctx, runCall{Checkpoints: true})
	isAlive := func(name string) bool { return slices.Contains(a.Alive, name) }
	reader := checkpointReader{job: r.job.ID, log: slog.New(slog.DiscardHandler)}
	reader.readers = func(ctx context.Context, job string, part *control.CheckpointPart) []saved.PartReader {
		return holderStores(remoteStore{ctx: ctx, peers: r.leader, via: otherEnd, job: job}, part, isAlive)
	}
	return reader.origins(a.Checkpoints), err
}

func (r *remoteRun) openJournal(table *sim.Journal) (*sim.Journal, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.journal = r.job.Gate.Journal(table)
	return r.journal, nil
}

// followInputs brings the journal up to date.
func (r *remoteRun) followInputs(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.journal == nil {
		return nil
	}
	a, err := r.call(ctx, runCall{InputsAfter: new(r.journal.Extended())})
	a.Inputs.AddTo(r.journal)
	return err
}
