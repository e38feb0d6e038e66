package session

import "github.com/simnode/simnode/sim"

// advance passes a committed time to Options.Advanced, unless the run has been there before, as it
// has after a resume or the loss of a node.
func (w *workspace) advance(t sim.Time) {
	if w.Advanced != nil && t > max(w.committed, w.start.At) {
		w.committed = t
		w.Advanced(t)
	}
}
