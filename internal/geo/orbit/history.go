package orbit

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// This file follows a satellite through all that a file says about it: its launch, each of its sets
// of elements, and its decay.

const (
	// handoverTime is how many seconds a satellite takes to pass from one set to the next. Two sets
	// never quite agree, and a platform cannot jump.
	handoverTime = 7200
	// leastAgreement is the cosine of the largest angle, seen from the earth's centre, between the
	// positions that two sets of one orbit may give. At 30°, a handover stays within Fastest, and
	// within the acceleration that Sight.safeStep allows for.
	leastAgreement = 0.866
)

// History holds the sets of one satellite, in the order of their file.
type History []Elements

// Histories groups the sets by their catalogue numbers, in the order in which those first appear.
func (f *File) Histories() (all []History) {
	places := map[string]int{}
	for _, el := range f.Sets {
		if _, known := places[el.Number]; !known {
			places[el.Number] = len(all)
			all = append(all, nil)
		}
		all[places[el.Number]] = append(all[places[el.Number]], el)
	}
	return all
}

// Flight is what a satellite does in a run.
type Flight struct {
	*Satellite
	// First is the set with which it begins.
	First Elements
	// Begins is the start of the run, or else the satellite's later launch.
	Begins time.Time
	// Gone is the time by which it has decayed, or zero if its file does not say.
	Gone time.Time
	// Strays lists the later sets that do not continue its orbit, and are not used.
	Strays []Stray
}

// Stray is a set that is not used, with the second of the run from which it would have applied.
type Stray struct {
	Elements
	From float64
}

// handover is the passage to a later set. It begins at a second of the run.
type handover struct {
	begins float64
	to     *Satellite
}

// Flight prepares a satellite for a run that starts at a date. At each time, the satellite follows
// the set whose epoch is nearest, except for sets that come within a handover of the one before.
func (h History) Flight(start time.Time) Flight {
	f := Flight{Begins: start}
	byEpoch := slices.SortedStableFunc(slices.Values(h),
		func(a, b Elements) int { return a.Epoch.Compare(b.Epoch) })
	// In joined downloads, the rows from before a decay do not know of it.
	var launch time.Time
	for _, el := range byEpoch {
		launch = cmp.Or(el.launch, launch)
		f.Gone = cmp.Or(el.gone, f.Gone)
	}
	if launch.After(start) {
		f.Begins = launch
	}
	f.First = slices.MinFunc(h, func(a, b Elements) int {
		return cmp.Compare(a.Epoch.Sub(f.Begins).Abs(), b.Epoch.Sub(f.Begins).Abs())
	})
	f.Satellite = New(f.First, start)
	if !f.Gone.IsZero() {
		f.gone = f.Gone.Sub(start).Seconds()
	}
	last := f.Satellite
	for _, el := range byEpoch {
		epoch := el.Epoch.Sub(start).Seconds()
		if epoch < last.Epoch+handoverTime {
			continue
		}
		next := handover{fp.Unfused((last.Epoch + epoch - handoverTime) / 2), New(el, start)}
		if next.continues(last) {
			f.handovers = append(f.handovers, next)
			last = next.to
		} else {
			f.Strays = append(f.Strays, Stray{el, next.begins})
		}
	}
	return f
}

// FollowsOneSet reports whether nothing but SGP4 and the first set decide where the satellite is.
func (s *Satellite) FollowsOneSet() bool { return s.handovers == nil && math.IsInf(s.gone, 1) }

// continues reports whether both sets give nearly the same positions throughout the handover.
func (h handover) continues(from *Satellite) bool {
	for _, t := range []float64{h.begins, h.begins + handoverTime/2, h.begins + handoverTime} {
		a, errOfA := from.propagate(t)
		b, errOfB := h.to.propagate(t)
		if errOfA != nil || errOfB != nil || dot(a, b) < leastAgreement*a.Length()*b.Length() {
			return false
		}
	}
	return true
}

// TEME returns the position in metres, some seconds after the start of the run. Its axes are those
// of the true equator and the mean equinox.
func (s *Satellite) TEME(seconds float64) (sim.Vec, error) {
	if seconds >= s.gone {
		return sim.Vec{}, errDecayed
	}
	ended := sort.Search(len(s.handovers),
		func(i int) bool { return seconds < s.handovers[i].begins+handoverTime })
	current := s
	if ended > 0 {
		current = s.handovers[ended-1].to
	}
	at, err := current.propagate(seconds)
	if err != nil || ended == len(s.handovers) || seconds <= s.handovers[ended].begins {
		return at, err
	}
	return s.handovers[ended].blend(at, seconds)
}

// blend moves a position of the earlier set towards that of the later one. It changes direction and
// radius separately, since a straight line would pass below the orbit.
func (h handover) blend(from sim.Vec, seconds float64) (sim.Vec, error) {
	to, err := h.to.propagate(seconds)
	if err != nil {
		return sim.Vec{}, err
	}
	share := poly((seconds-h.begins)/handoverTime, 0, 0, 3, -2) // without a jump in the velocity
	direction := from.Times(1 - share).Plus(to.Times(share))
	radius := sum((1-share)*from.Length(), share*to.Length())
	return direction.Times(radius / direction.Length()), nil
}
