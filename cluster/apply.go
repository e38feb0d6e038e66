package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/request"
	"github.com/simnode/simnode/internal/base/wait"
)

// applyQueue is the timeout for enqueuing a command in Raft.
const applyQueue = 2 * time.Second

var errNotLeader = errors.New("this node is not the leader")

// Apply appends a command to the log and returns the FSM's response once the command is committed
// and applied. It may be called on any node; followers forward the command to the leader.
//
// Apply retries across elections until ctx is done. If ctx ends first, the command may still have
// been applied, or may be applied later. A retry can also apply it twice, so commands must be
// idempotent.
func (c *Cluster) Apply(ctx context.Context, command []byte) (answer []byte, err error) {
	if len(command) > maxCommand {
		return nil, fmt.Errorf("the command has %d bytes; at most %d are allowed", len(command), maxCommand)
	}
	return c.applyEntry(ctx, askApply, command)
}

// Announce makes the leader tell the followers of what it has committed without waiting for
// Timing.Commit. It appends an empty entry, since only entries carry that news. On other nodes it
// does nothing.
func (c *Cluster) Announce() {
	if rep := c.replica(); rep != nil && rep.State() == raft.Leader {
		rep.Barrier(applyQueue) // if it fails, the followers learn a little later
	}
}

// applyEntry has the leader append the entry for a request, which is askApply or askShrink.
func (c *Cluster) applyEntry(ctx context.Context, kind byte, command []byte) ([]byte, error) {
	pause := 10 * time.Millisecond
	var last error
	for {
		stateChanged := c.stateChanged()
		answer, err := c.applyOnce(ctx, kind, command)
		if err == nil {
			return answer, nil
		}
		if errors.Is(err, errRefused) || c.ctx.Err() != nil {
			return nil, err
		}
		if ctx.Err() == nil || last == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("the command was not confirmed (%w): %w", context.Cause(ctx), last)
		case <-c.ctx.Done():
			return nil, errStopped
		case <-stateChanged:
		case <-time.After(pause):
			pause = min(2*pause, 200*time.Millisecond)
		}
	}
}

func (c *Cluster) applyOnce(ctx context.Context, kind byte, command []byte) ([]byte, error) {
	name, _ := c.Leader()
	switch name {
	case "":
		return nil, c.noLeader()
	case c.c.Name:
		return c.applyHere(ctx, kind, command)
	}
	// The leader may have died unnoticed, so each attempt has a short timeout.
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	d, _ := ctx.Deadline()
	answer, err := c.ask(ctx, name, kind, request.WithTimeout(time.Until(d), command))
	if err != nil {
		return nil, fmt.Errorf("leader %s: %w", name, err)
	}
	return answer, nil
}

// applyHere appends a command to the log of this node, which must be the leader. Before appending,
// it waits until the cluster is bootstrapped.
func (c *Cluster) applyHere(ctx context.Context, kind byte, command []byte) ([]byte, error) {
	rep := c.replica()
	if rep == nil || rep.State() != raft.Leader {
		return nil, errNotLeader
	}
	for {
		stateChanged := c.stateChanged()
		if _, bootstrapped, _ := c.machine.facts(); bootstrapped {
			break
		}
		if !wait.For(ctx, stateChanged) {
			return nil, fmt.Errorf("the cluster is not bootstrapped yet: it needs %d of the %d expected coordinator nodes", quorum(c.c.Expected), c.c.Expected)
		}
		if rep.State() != raft.Leader {
			return nil, errNotLeader
		}
	}
	entry := entryCommand
	if kind == askShrink {
		entry = entryShrunk
	}
	future := rep.Apply(append([]byte{entry}, command...), applyQueue)
	if err := rep.await(ctx, future); err != nil {
		return nil, err
	}
	a, ok := future.Response().(applyResult)
	if !ok {
		return nil, fmt.Errorf("%w: the log returned %T", errRefused, future.Response())
	}
	if a.err != nil {
		return nil, fmt.Errorf("%w: %w", errRefused, a.err)
	}
	return a.answer, nil
}
