package view

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// maxHistoryPoints limits the points of a FieldHistory. Half as many are still several for each
// pixel of a plot.
const maxHistoryPoints = 3000

// FieldHistory holds the values of a field of an entity's state over time. If there are too
// many, it has the first, least, greatest and last value of each of some equal intervals, so that
// a plot loses no peak.
type FieldHistory struct {
	Name   string    `json:"name"`
	Times  []float64 `json:"times_s"`
	Values []float64 `json:"values"`
}

// fieldHistories collects a FieldHistory of each number in a sequence of states.
type fieldHistories struct {
	fields []*thinnedField
	byName map[string]*thinnedField
	// start is the time of the first state.
	start sim.Time
}

type thinnedField struct {
	name   string
	points []timedValue
	// shift is the binary logarithm of an interval's length. Two intervals make up one of the next
	// length, so thinning again keeps the right points.
	shift int
	// drifts is set if the value has changed between events.
	drifts bool
}

type timedValue struct {
	time  sim.Time
	value float64
}

// add adds the state after an event.
func (h *fieldHistories) add(at sim.Time, state []sim.Field) {
	if h.byName == nil {
		h.byName = map[string]*thinnedField{}
		h.start = at
	}
	for _, field := range state {
		if field.Number == nil {
			continue
		}
		f := h.byName[field.Name]
		if f == nil {
			f = &thinnedField{name: field.Name}
			h.byName[field.Name] = f
			h.fields = append(h.fields, f)
		}
		f.add(timedValue{at, *field.Number})
	}
}

// extend adds the last state as it is at a later time, without an event in between.
func (h *fieldHistories) extend(at sim.Time, state []sim.Field) {
	for _, field := range state {
		if f := h.byName[field.Name]; f != nil && field.Number != nil {
			f.drifts = f.drifts || f.points[len(f.points)-1].value != *field.Number
		}
	}
	h.add(at, state)
}

func (f *thinnedField) add(p timedValue) {
	if n := len(f.points); n >= 2 && f.points[n-1].value == p.value && f.points[n-2].value == p.value {
		f.points[n-1] = p // the ends of a level stretch are enough
		return
	}
	f.points = append(f.points, p)
	if len(f.points) <= maxHistoryPoints {
		return
	}
	for f.thin(); len(f.points) > maxHistoryPoints/2; f.thin() {
		f.shift++
	}
}

// thin keeps at most four points of each interval.
func (f *thinnedField) thin() {
	var kept []timedValue
	for rest := f.points; len(rest) > 0; {
		var least, most, last int
		for i, p := range rest {
			if p.time>>f.shift != rest[0].time>>f.shift {
				break
			}
			last = i
			if p.value < rest[least].value {
				least = i
			}
			if p.value > rest[most].value {
				most = i
			}
		}
		for _, i := range slices.Compact([]int{0, min(least, most), max(least, most), last}) {
			kept = append(kept, rest[i])
		}
		rest = rest[last+1:]
	}
	f.points = kept
}

// list returns the histories of all fields, or only of those that have changed between events.
func (h *fieldHistories) list(onlyDrifting bool) (all []FieldHistory) {
	for _, f := range h.fields {
		if onlyDrifting && !f.drifts {
			continue
		}
		history := FieldHistory{Name: f.name}
		for _, p := range f.points {
			history.Times = append(history.Times, p.time.Seconds())
			history.Values = append(history.Values, p.value)
		}
		all = append(all, history)
	}
	return all
}
