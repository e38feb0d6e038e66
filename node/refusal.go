package node

import (
	"errors"
	"sync/atomic"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// refusal is the error of a sink that cannot record an observation because of what the model has put
// into it, as a *record.ObservationError is.
type refusal interface {
	error
	RefusedAt() sim.Time
}

// UntilRefusal passes observations to the sink of a job until the sink refuses one, and discards
// those that follow. The job then ends as after a model failure, with all that was recorded before.
type UntilRefusal struct {
	Sink    sim.Sink
	refused atomic.Pointer[control.Failure]
}

// Observe implements sim.Sink. It returns only errors that are no refusal.
func (u *UntilRefusal) Observe(obs []sim.Observation) error {
	if u.Refused() != nil {
		return nil
	}
	err := u.Sink.Observe(obs)
	if r, ok := errors.AsType[refusal](err); ok {
		u.refused.Store(&control.Failure{Time: r.RefusedAt(), Text: r.Error()})
		return nil
	}
	return err
}

// Refused returns the refusal as a failure of the job, or nil. Any goroutine may call it. No model
// failure can be earlier, since nothing is recorded from the time of a model failure on.
func (u *UntilRefusal) Refused() *control.Failure { return u.refused.Load() }
