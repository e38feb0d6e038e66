package record

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// A subtotal is one observation that stands for several increments of a counter, with the same
// label, in the same bin and on the same side of the warm-up. It is the first of those increments,
// with their sum as its value and their number appended to its row.

// countSize is the size of the number of increments in the row of a subtotal.
const countSize = 8

// isSubtotal reports whether an observation of the series is a subtotal.
func (s *series) isSubtotal(o *sim.Observation) bool {
	return len(o.Row) == s.size+countSize && o.Op == sim.OpRow && s.info.Kind == sim.CounterSeries
}

// increments returns the number of increments that an observation of a counter stands for.
func (s *series) increments(o *sim.Observation) int64 {
	if !s.isSubtotal(o) {
		return 1
	}
	return int64(binary.LittleEndian.Uint64(o.Row[s.size:]))
}

// checkSubtotal describes what is wrong with a subtotal, or returns "".
func (s *series) checkSubtotal(o *sim.Observation) string {
	if _, sum := s.labelAndValue(o); s.increments(o) < 2 || wholeSize(sum) > exactLimit {
		return "a row is not valid for a counter, unless it sums several whole increments"
	}
	if s.hasLabels() {
		return s.checkLabeled(o)
	}
	return ""
}

// countSubtotal completes the counts for a subtotal that has been measured as one increment.
func (s *series) countSubtotal(o *sim.Observation) {
	further := s.increments(o) - 1
	total(s.meter).(*counter).count += further
	if l, ok := s.meter.(*labeled); ok {
		label, _, _ := o.Labeled()
		if l.byKey != nil {
			label = l.byKey[keyOf(o)]
		}
		l.each[label].(*counter).count += further
	}
}

// labelAndValue decodes an increment. The label is an index or a key, or 0 if the series has none.
func (s *series) labelAndValue(o *sim.Observation) (label uint64, value float64) {
	if s.size == 0 {
		return 0, o.Value
	}
	index, _, value := o.Labeled()
	if s.size > sim.LabeledSize {
		return keyOf(o), value
	}
	return uint64(index), value
}

// Adder does the work of a Recorder that one member of a cluster can do for its own observations: it
// sums increments and values, and formats rows. It implements node.Adder, and is not safe for
// concurrent use.
type Adder struct {
	series []*series
	// summed marks the counters among the series.
	summed []bool
	// samples is nil unless the program has samples with exact sums.
	samples *sampleAdder
	// lines is nil unless the recording has rows in CSV files.
	lines  *lineFormatter
	grid   grid
	warmUp sim.Time
	// room is what is left of the member's share of exactLimit.
	room float64
	// subtotals is a buffer that Sum reuses.
	subtotals []subtotal
	groups    groups
}

// groups numbers the keys of subtotals from 0, in the order of their first use.
type groups struct {
	keys    []subtotalKey
	numbers map[subtotalKey]int
	// latest holds the number last used for each hash of series and label. It is faster than numbers.
	latest [256]int
}

func (g *groups) reset() {
	g.keys = g.keys[:0]
	g.numbers = map[subtotalKey]int{}
}

func (g *groups) number(key subtotalKey) int {
	const spread = 0x9e3779b97f4a7c15 // keys may differ only in their high bits
	latest := &g.latest[uint8(key.series*37)+uint8(key.label*spread>>56)]
	if *latest < len(g.keys) && g.keys[*latest] == key {
		return *latest
	}
	n, known := g.numbers[key]
	if !known {
		n = len(g.keys)
		g.numbers[key] = n
		g.keys = append(g.keys, key)
	}
	*latest = n
	return n
}

// subtotal is a subtotal that Sum is adding up.
type subtotal struct {
	// place is the index of the first increment in the result of Sum.
	place int
	count uint64
	sum   float64
}

// subtotalKey is what the increments of a subtotal have in common.
type subtotalKey struct {
	series int
	label  uint64
	bin    int
	// counts is false within the warm-up.
	counts bool
}

// NewAdder returns an Adder for one member of a cluster with the given number of members. o holds
// the Recorder's options. NewAdder returns nil if the program has nothing to sum or format.
func NewAdder(p *sim.Program, o Options, members int) (*Adder, error) {
	r, err := prepare(p, o)
	if err != nil {
		return nil, err
	}
	a := &Adder{series: r.series, grid: r.cursor.grid, warmUp: r.warmUp, lines: newLineFormatter(r),
		room: math.Floor(exactLimit / float64(members))}
	for _, s := range r.series {
		a.summed = append(a.summed, s.info.Kind == sim.CounterSeries)
		if s.exact && a.samples == nil {
			a.samples = newSampleAdder()
		}
	}
	if a.samples == nil && a.lines == nil && !slices.Contains(a.summed, true) {
		return nil, nil
	}
	return a, nil
}

// CountRecorded makes IsExact allow for what a resumed recording has counted before. One member
// must call it before the run continues.
func (a *Adder) CountRecorded(r *Recorder) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, s := range r.series {
		if a.summed[i] && s.mayRound() {
			a.room = -1
		}
	}
}

// mayRound reports whether a counter or one of its curves holds a fraction or a large number.
func (s *series) mayRound() bool {
	if s.curves == nil {
		return mayRound(s.meter)
	}
	curves := slices.Collect(maps.Values(s.curves.byLabel))
	return mayRound(s.meter) || slices.ContainsFunc(curves, mayRound)
}

// mayRound reports whether the meter of a counter holds a fraction or a number above exactLimit.
func mayRound(m meter) bool {
	if l, ok := m.(*labeled); ok {
		return mayRound(l.total) || slices.ContainsFunc(l.each, mayRound)
	}
	c := m.(*counter)
	isInexact := func(v float64) bool { return wholeSize(v) > exactLimit }
	return isInexact(c.total.total) || slices.ContainsFunc(c.bins, isInexact)
}

// Count returns the number of observations in obs that can be summed. It must be given all of the
// member's observations.
func (a *Adder) Count(obs []sim.Observation) (increments int) {
	values := 0
	for i := range obs {
		if o := &obs[i]; isIncrement(o, a.summed) {
			_, value := a.series[o.Series].labelAndValue(o)
			a.room -= wholeSize(value)
			increments++
		} else if a.isExactValue(o) {
			values++
		}
	}
	if !a.IsExact() {
		return values
	}
	return increments + values
}

// IsExact reports whether the increments so far are small whole numbers. As long as IsExact is true
// on all members, the increments can be added in any order without rounding.
func (a *Adder) IsExact() bool { return a.room >= 0 }

// Sum replaces the increments in obs by subtotals, in place. obs must be in event order. The last
// observation is kept as it is, since it tells the Recorder what time the recording has reached.
// Sum includes SumSamples.
func (a *Adder) Sum(obs []sim.Observation) []sim.Observation {
	a.subtotals = a.subtotals[:0]
	a.groups.reset()
	kept := obs[:0]
	cursor := a.grid.cursor()
	for i := range obs {
		o := &obs[i]
		if i == len(obs)-1 || !isIncrement(o, a.summed) {
			kept = append(kept, *o)
			continue
		}
		label, value := a.series[o.Series].labelAndValue(o)
		t := a.find(subtotalKey{int(o.Series), label, cursor.at(o.Time), o.Time >= a.warmUp})
		if t.count == 0 {
			t.place = len(kept)
			kept = append(kept, *o)
		}
		t.count++
		t.sum += value
	}
	for _, t := range a.subtotals {
		if t.count > 1 {
			t.replace(&kept[t.place])
		}
	}
	return a.SumSamples(kept)
}

// find returns a subtotal with the given key, which may be a new one.
func (a *Adder) find(key subtotalKey) *subtotal {
	n := a.groups.number(key)
	if n == len(a.subtotals) {
		a.subtotals = append(a.subtotals, subtotal{})
	}
	return &a.subtotals[n]
}

// replace turns the first increment into the subtotal.
func (t subtotal) replace(first *sim.Observation) {
	row := binary.LittleEndian.AppendUint64(slices.Clip(first.Row), t.count)
	if first.Op == sim.OpRow {
		const valueAt = sim.LabeledSize - 8
		binary.LittleEndian.PutUint64(row[valueAt:], math.Float64bits(t.sum))
	} else {
		first.Value = t.sum
	}
	first.Op, first.Row = sim.OpRow, row
}
