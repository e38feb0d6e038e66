package session

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/live/gate"
)

// The participants of a run on nodes are answered by this process, whose journal outlasts the
// nodes. The job starts with the gate's state, and is then given each change.

// packed returns the state of a gate for the nodes, or "" if there is no gate.
func (g *localGate) packed() (string, error) {
	if g == nil {
		return "", nil
	}
	data, err := g.Gate().Pack()
	return string(data), err
}

// Admit implements live.Run. It does not heed the caller's context, and ends the run if it fails:
// the change is in the journal, and a job that lacks it would wait for ever or compute something else.
func (n *nodes) Admit(_ context.Context, c gate.Change) error {
	err := n.Deliver(n.alive, c)
	if err == nil {
		return nil
	}
	if s, _ := n.Status(n.alive); !s.Phase.Ended() {
		n.giveUp(fmt.Errorf("cannot send a journal update to the nodes: %w", err))
	}
	return ErrEnded
}
