package session

import (
	"context"
	"errors"
	"time"

	"github.com/simnode/simnode/internal/gate"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

var errNoGate = errors.New("a run on nodes takes no participants")

func (*nodes) admit(context.Context, gate.Change) error { return errNoGate }

func (*nodes) arrive(context.Context, sim.Time, time.Duration) (node.Arrival, error) {
	return node.Arrival{}, errNoGate
}

func (*nodes) look(context.Context, node.Question) (*node.Answer, error) { return nil, errNoGate }

func (*nodes) rows(context.Context, int, int64, sim.Time) (*record.Rows, error) {
	return nil, errNoGate
}
