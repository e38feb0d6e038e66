// Package stretch describes the factor by which a paced run that falls behind lengthens the periods
// of a model. It is one whole number for the whole run, and changes only by inputs in the journal.
package stretch

import "sort"

const (
	// Input is the name of the input that changes the stretch. It has no entity, and its only value
	// is the factor, as a whole number.
	Input = "stretch"
	// Most is the largest factor.
	Most = 1000
	// Kept is how many of the earlier changes a journal keeps when it rolls over. The last gives
	// the present factor, and the others tell which steps were skipped.
	Kept = 10_000
)

// Change sets the stretch from a time on, in nanoseconds.
type Change struct {
	At     int64
	Factor int
}

// Timeline holds changes in the order in which they take effect. The stretch is 1 before the first.
type Timeline []Change

// At returns the stretch at a time. A change counts for all events of its own time.
func (t Timeline) At(time int64) int {
	n := len(t)
	if n > 0 && t[n-1].At > time {
		n = sort.Search(n, func(i int) bool { return t[i].At > time })
	}
	if n == 0 {
		return 1
	}
	return t[n-1].Factor
}

// Part is something of a model that may stretch.
type Part struct {
	// Name says what it is, as in "event scan of kind boat".
	Name string
	// Most is the largest factor that it follows.
	Most int
}

// Declared is what a model says about stretching. Nothing stretches in the zero value.
type Declared struct {
	Parts []Part
	// Falls returns the sim.KindSet whose periods get shorter at a time before the fence. Each
	// entity of those kinds gets an event of type Event. Falls is nil without periodic events.
	Falls func(at int64) (kinds uint64)
	Event uint16
	// Skips reports whether the step that contains a time before the fence is skipped. It is nil if
	// no step may be.
	Skips func(at int64) bool
}

// Most returns the factor beyond which no part stretches further, which is 1 without parts.
func (d Declared) Most() int {
	most := 1
	for _, part := range d.Parts {
		most = max(most, part.Most)
	}
	return most
}
