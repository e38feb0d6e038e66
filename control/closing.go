package control

import (
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// closingTime returns the time of the closing checkpoint while the run has yet to cut there, and
// otherwise sim.Never.
func (r *run) closingTime() sim.Time {
	at := lbts.ClosingTime(r.shape.End)
	if !r.checkpoints.closing || r.cutAt >= at || r.failure != nil {
		return sim.Never
	}
	return at
}

// awaitsClosing reports whether the end must wait for the closing checkpoint to be committed or
// abandoned.
func (r *run) awaitsClosing() bool {
	return r.checkpoints.closing && r.checkpoints.open != nil && !r.stopping
}
