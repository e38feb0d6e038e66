package api

import (
	"context"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/base/wait"
)

// The states that a drained node goes through. Once it is Leaving, nothing depends on it.
const (
	Draining = "draining"
	Leaving  = "leaving"
	Gone     = "gone"
)

// Suspect is the state of a node that does not respond, and has not announced a shutdown.
const Suspect = "suspect"

// DrainStatus is the status of a node's drain. Step describes what a draining node is doing.
type DrainStatus struct{ State, Step string }

// removing is the step with which a request to remove is answered.
const removing = "preparing to leave for good"

const drainPollInterval = 100 * time.Millisecond

func (c calls) Drain(ctx context.Context, r *connect.Request[pb.DrainRequest]) (*connect.Response[pb.DrainResponse], error) {
	if !c.knows(r.Msg.Node) {
		return nil, wireError(Errorf(NotFound, "no node %q; simnode nodes lists them", clip(r.Msg.Node)))
	}
	var s DrainStatus
	var err error
	switch {
	case !r.Msg.Remove || r.Msg.Poll:
		s, err = c.config.Backend.Drain(ctx, r.Msg.Node, r.Msg.Poll)
	case c.config.Cluster != nil:
		s, err = c.config.Cluster.Remove(ctx, r.Msg.Node)
		s.Step = removing
	default:
		err = Errorf(Conflict, "only the nodes of a standing cluster can be removed")
	}
	return answer(&pb.DrainResponse{State: s.State, Step: s.Step}, c.clientError("Drain", err))
}

// Drain asks the cluster to move a node's work to the other nodes, and waits until the node has
// left, calling see with each new step. Cancelling ctx ends the wait, but not the drain.
func (c *Client) Drain(ctx context.Context, node string, see func(step string)) error {
	return c.drain(ctx, node, false, see)
}

// Remove drains a node as Drain does, and makes the cluster smaller: the node stays out even if it
// is restarted.
func (c *Client) Remove(ctx context.Context, node string, see func(step string)) error {
	return c.drain(ctx, node, true, see)
}

func (c *Client) drain(ctx context.Context, node string, remove bool, see func(step string)) error {
	var last DrainStatus
	var heard time.Time
	for why := writes; ; why = reads {
		a, err := call(ctx, c, why, 1, &pb.DrainRequest{Node: node, Poll: why == reads, Remove: remove}, clusterClient.Drain)
		switch {
		case a.GetState() == Gone, err != nil && last.State == Leaving:
			// An error after Leaving counts as success: the node that has left may be the one that
			// was responding.
			return nil
		case err == nil:
			if a.Step != "" && a.Step != last.Step {
				see(a.Step)
			}
			last, heard = DrainStatus{a.State, a.Step}, time.Now()
		case !isTransient(err) || time.Since(heard) > c.options.Patience:
			return err
		}
		if err := wait.Sleep(ctx, drainPollInterval); err != nil {
			return err
		}
	}
}
