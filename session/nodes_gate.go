package session

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/run/gatekeeper"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

// The participants of a run on nodes are answered by this process, whose journal outlasts the
// nodes. The job starts with the gate's state, and is then given each change.

// relay is the way from the gate to the job.
type relay struct {
	// alive and giveUp are those of nodes.supervise.
	alive  context.Context
	giveUp func(error)
	// client keeps its connections between calls, of which there may be thousands a second.
	client atomic.Pointer[api.Client]
}

// use replaces the client. c may be nil.
func (r *relay) use(c *api.Client) {
	if old := r.client.Swap(c); old != nil {
		old.Close()
	}
}

// packed returns the state of a gate for the nodes, or "" if there is no gate.
func (g *localGate) packed() (string, error) {
	if g == nil {
		return "", nil
	}
	data, err := g.Gate().Pack()
	return string(data), err
}

// call makes a call once. The error is meant for a participant.
func (n *nodes) call(ctx context.Context, c gatekeeper.Call) (a gatekeeper.Answer, err error) {
	client := n.relay.client.Load()
	if client == nil {
		if err := n.ask(ctx, func(fresh *api.Client) error { client = fresh; return nil }); err != nil {
			return a, &participant.Error{Text: "the nodes are not responding: " + err.Error(), Temporary: true}
		}
		n.relay.use(client)
	}
	err = client.Relay(ctx, n.ID, &c, &a)
	if errors.As(err, new(*api.Unreachable)) || isKind(err, api.Unavailable) {
		n.relay.use(nil) // a node that was restarted has another address
	}
	return a, api.ParticipantError(err)
}

// admit does not heed the caller's context, and ends the run if it fails: the change is in the
// journal, and a job that lacks it would wait for ever or compute something else.
func (n *nodes) admit(_ context.Context, c gate.Change) error {
	alive, call := n.relay.alive, gatekeeper.Call{Commit: &c}
	if _, err := n.call(alive, call); err == nil {
		return nil
	}
	err := n.ask(alive, func(client *api.Client) error { return client.Relay(alive, n.ID, &call, new(gatekeeper.Answer)) })
	if err == nil {
		return nil
	}
	if s, _ := n.Status(alive); !s.Phase.Ended() {
		n.relay.giveUp(fmt.Errorf("cannot send a journal update to the nodes: %w", err))
	}
	return ErrEnded
}

func (n *nodes) arrive(ctx context.Context, t sim.Time, patience time.Duration) (node.Arrival, error) {
	a, err := n.call(ctx, gatekeeper.Call{Time: t, Patience: patience})
	return a.Arrival, err
}

func (n *nodes) look(ctx context.Context, q node.Question) (*node.Answer, error) {
	a, err := n.call(ctx, gatekeeper.Call{Look: &q})
	return a.Look, err
}

func (n *nodes) rows(ctx context.Context, series int, from int64, t sim.Time) (*record.Rows, error) {
	a, err := n.call(ctx, gatekeeper.Call{Rows: &gatekeeper.RowsCall{Series: series, From: from}, Time: t})
	return a.Rows, err
}

func (n *nodes) watchRows(ctx context.Context, series int, from int64) (*record.Rows, error) {
	rows := &gatekeeper.RowsCall{Series: series, From: from, Watch: true}
	a, err := n.call(ctx, gatekeeper.Call{Rows: rows})
	return a.Rows, err
}
