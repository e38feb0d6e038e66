package view

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// maxHistoryPoints limits the points of a FieldHistory. Half as many are still several for each
// pixel of a plot.
const maxHistoryPoints = 3000

// FieldHistory holds the values of a field of an entity's state after its events. If there are too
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
}

type thinnedField struct {
	name   string
	points []timedValue
	// shift is the binary logarithm of an interval's length. Two intervals make up one of the next
	// length, so thinning again keeps the right points.
	shift int
}

type timedValue struct {
	time  sim.Time
	value float64
}

func (h *fieldHistories) add(at sim.Time, state []sim.Field) {
	if h.byName == nil {
		h.byName = map[string]*thinnedField{}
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

// list returns nil if h is nil.
func (h *fieldHistories) list() (all []FieldHistory) {
	if h == nil {
		return nil
	}
	for _, f := range h.fields {
		history := FieldHistory{Name: f.name}
		for _, p := range f.points {
			history.Times = append(history.Times, p.time.Seconds())
			history.Values = append(history.Values, p.value)
		}
		all = append(all, history)
	}
	return all
}
