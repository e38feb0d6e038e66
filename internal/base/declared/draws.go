package declared

import "sync/atomic"

// Draws finds out whether a run draws any random number. It is safe for concurrent use, and nil
// if nobody wants to know.
type Draws struct{ found atomic.Bool }

// Sought reports whether somebody wants to know of a draw, and none has been noted yet.
func (d *Draws) Sought() bool { return d != nil && !d.found.Load() }

// Note records that the run has drawn.
func (d *Draws) Note() {
	if d.Sought() {
		d.found.Store(true)
	}
}

// Found reports whether Note has been called.
func (d *Draws) Found() bool { return d != nil && d.found.Load() }
