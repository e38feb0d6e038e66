package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// errNoKeeper is returned for a participant's request that did not reach the leader.
var errNoKeeper = api.Errorf(api.Unavailable, "the coordinator is changing; retry the request")

// askExchange passes the request of a participant to the leader, and askRelay a call of the parent
// of a local run.
var (
	askExchange = calls.Kind[exchangeRequest, gateResponse[*participant.Reply]]{
		Name: "exchange", Class: calls.Participant,
	}
	askRelay = calls.Kind[relayRequest, gateResponse[live.Answer]]{
		Name: "relay", Class: calls.Participant,
	}
)

type exchangeRequest struct {
	Job     string
	Request participant.Request
}

type relayRequest struct {
	Job  string
	Call live.Call
}

// gateResponse has the answer of a job's gate, unless NotRunning says why the caller has to wait.
type gateResponse[A any] struct {
	Answer     A
	NotRunning string
}

// Exchange implements api.Backend. The keeper is on the leader, so other nodes forward the
// request.
func (b backend) Exchange(ctx context.Context, id string, q participant.Request) (*participant.Reply, error) {
	if b.config.isLocal() {
		return nil, api.Errorf(api.Conflict, "this node belongs to a local run: use the address of its --view")
	}
	// A node that lags, or a leader that was deposed, must not tell a participant where it stands
	// or refuse it for good. A read barrier before every request would cost as much as a commit.
	if !q.Describe {
		reply, err := b.exchange(ctx, id, &q)
		if e, ok := errors.AsType[*api.Error](err); !ok || e.Kind == api.Unavailable {
			return reply, err
		}
	}
	soon, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	if err := b.Fresh(soon); err != nil {
		return nil, api.Errorf(api.Unavailable, "node %s cannot respond at the moment: %v", b.config.Name, err)
	}
	return b.exchange(ctx, id, &q)
}

func (b backend) exchange(ctx context.Context, id string, q *participant.Request) (*participant.Reply, error) {
	switch job := b.machine.state.Load().Job(id); {
	case job == nil:
		return nil, api.Errorf(api.NotFound, "no job %.60q; simnode status lists the jobs", id)
	case len(job.Spec.Participants) == 0:
		return nil, api.Errorf(api.Invalid, "%s has no participants: submit it with --participant", id)
	case job.Phase.Ended():
		return afterEnd(displayedJob(job), q)
	case !job.Active() && job.Gate.Find(q.Participant) == nil:
		return nil, api.Errorf(api.Invalid, "%s has no participant %.70q", id, q.Participant)
	case job.Phase == control.Suspended && q.Lost && !job.Gate.Find(q.Participant).Release:
		return &participant.Reply{}, nil // if the request waited, it would undo the job's resume
	case !job.Active():
		return nil, &api.NotRunning{Text: fmt.Sprintf("%s is %s; retry the request", id, job.Status())}
	}
	const rest = 1 << 10 // for the other fields of the request between nodes
	if text, err := json.Marshal(q); err != nil || len(text) > calls.MaxRequestBytes-rest {
		return nil, api.Errorf(api.Invalid, "the request is too large: send its inputs in several requests")
	}
	reply, err := askKeeper(ctx, b.Node, askExchange, exchangeRequest{Job: id, Request: *q})
	switch {
	case err != nil:
		return nil, err
	case reply == nil:
		return nil, calls.ErrIncomplete
	}
	return reply, nil
}

// afterEnd answers a participant of a job that has ended.
func afterEnd(job *control.Job, q *participant.Request) (*participant.Reply, error) {
	r, _ := decodeResult(job)
	switch {
	case job.Phase == control.Failed:
		return nil, api.Errorf(api.Conflict, "%s has failed: %s", job.ID, summary.OneLine(job.Reason))
	case job.Reason != "":
		return nil, api.Errorf(api.Conflict, "%s has ended: %s", job.ID, job.Reason)
	case q.Leave && len(q.Inputs) == 0 && r != nil: // the reply to its first attempt was lost
		return &participant.Reply{Now: r.Reached, Over: true}, nil
	}
	return nil, api.Errorf(api.Conflict, "%s has ended", job.ID)
}

// Relay implements api.ClusterBackend.
func (b backend) Relay(ctx context.Context, id string, call []byte) (any, error) {
	if !b.config.isLocal() {
		return nil, api.Errorf(api.Forbidden, "only the nodes of a local run accept this call: use /jobs/JOB/exchange")
	}
	q := relayRequest{Job: id}
	if err := json.Unmarshal(call, &q.Call); err != nil {
		return nil, api.Errorf(api.Invalid, "cannot read the request: %v", err)
	}
	answer, err := askKeeper(ctx, b.Node, askRelay, q)
	if errors.As(err, new(*api.NotRunning)) { // the parent's participants decide how long they wait
		err = api.Errorf(api.Unavailable, "the nodes are being set up or recovered")
	}
	if err != nil {
		return nil, err
	}
	return answer, nil
}

// askKeeper calls the gate on the leader.
func askKeeper[Q, A any](ctx context.Context, n *Node, call calls.Kind[Q, gateResponse[A]], q Q) (A, error) {
	a, err := askLeader(ctx, n, call, q)
	switch {
	case errors.Is(err, errNoViewer):
		err = errNoKeeper
	case err == nil && a.NotRunning != "":
		err = &api.NotRunning{Text: a.NotRunning}
	}
	return a.Answer, err
}

func (n *Node) serveExchange(ctx context.Context, q exchangeRequest) (gateResponse[*participant.Reply], error) {
	return onGate(ctx, &n.gates, q.Job, func(ctx context.Context, g *jobGate) (*participant.Reply, error) {
		return g.exchange(ctx, &q.Request)
	})
}

func (n *Node) serveRelay(ctx context.Context, q relayRequest) (gateResponse[live.Answer], error) {
	if q.Call.Commit != nil { // the log takes it whether or not the job runs
		return gateResponse[live.Answer]{}, n.take(q.Job, *q.Call.Commit)
	}
	return onGate(ctx, &n.gates, q.Job, func(ctx context.Context, g *jobGate) (live.Answer, error) {
		return q.Call.On(ctx, g)
	})
}

// onGate is the leader's side of askKeeper. It calls do with the gate of a job.
func onGate[A any](
	ctx context.Context, all *gates, job string, do func(context.Context, *jobGate) (A, error),
) (gateResponse[A], error) {
	all.follow()
	g := all.find(job)
	if g == nil {
		return gateResponse[A]{}, errNoKeeper
	}
	ctx, cancel := wait.Either(ctx, g.life)
	defer cancel()
	answer, err := do(ctx, g)
	switch {
	case errors.As(err, new(*api.NotRunning)):
		return gateResponse[A]{NotRunning: err.Error()}, nil
	case err != nil && ctx.Err() != nil:
		return gateResponse[A]{}, errNoKeeper
	}
	return gateResponse[A]{Answer: answer}, api.ExchangeError(err)
}

func (g *jobGate) exchange(ctx context.Context, q *participant.Request) (*participant.Reply, error) {
	if !wait.IsClosed(g.ready) && !wait.Within(ctx, readyWithin, g.ready) {
		return nil, g.notRunning()
	}
	if g.failure != nil {
		return nil, api.Errorf(api.Conflict, "coordinator %s cannot set up %s: %v", g.node.config.Name, g.id, g.failure)
	}
	return g.keeper.Exchange(ctx, *q)
}

// startingGate returns the packed gate of a job that has a governor, or that resumes a run with
// participants. It returns nil for any other job.
func (b backend) startingGate(
	ctx context.Context, from *control.Origin, terms []gate.Terms, mayStretch, wantsGovernor bool,
) (_ []byte, err error) {
	if b.config.isLocal() {
		return []byte(b.config.brief.Gate), nil
	}
	state, at := gate.New(terms, 0, nil), sim.Time(0)
	if from != nil && (len(terms) > 0 || mayStretch) {
		if state, err = b.archivedGate(ctx, from, terms); err != nil {
			return nil, cmp.Or[error](ctx.Err(), api.Errorf(api.Conflict, "%v", err))
		}
		at = from.Checkpoint.At
	}
	if wantsGovernor {
		state = state.Governed(at)
	}
	if state == nil || (from == nil && !wantsGovernor) {
		return nil, nil
	}
	return state.Pack()
}

// SetPace implements api.Backend.
func (b backend) SetPace(ctx context.Context, id string, pace float64) error {
	_, err := b.commitCommand(ctx, control.Command{SetPace: &control.SetPace{Job: id, Pace: pace}})
	if err == nil && pace > 0 {
		b.tellNoStretch(id)
	}
	return err
}

// tellNoStretch warns that a pace has come too late for a job whose model could stretch.
func (b backend) tellNoStretch(id string) {
	s := b.exec.published.Load()
	if b.config.isLocal() || s == nil || s.job.ID != id || !s.ready.Load() {
		return
	}
	if !s.job.Gate.IsGoverned() && s.plan.Pace == 0 && s.plan.StretchLimits().Most > 1 {
		b.log.Warn("the job began without a pace, so it does not stretch if it falls behind this one: submit it with --pace", "job", id)
	}
}
