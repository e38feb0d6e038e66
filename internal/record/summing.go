package record

import (
	"cmp"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

// This file gives package sums its arithmetic: the tables in which workers sum values, and the merge
// of those tables into partial sums.

const (
	// labelsPerTask is the number of labels whose totals one task merges.
	labelsPerTask = 64
	// These are the approximate sizes in bytes of a binTotal, a totals and an exact value of
	// quantiles, from which Add estimates the growth of a table.
	binBytes    = 128
	totalsBytes = 320
	valueBytes  = 16
)

// summing implements sums.Recording.
type summing struct {
	// recorder is read without its lock, so only its fields that never change may be used.
	recorder *Recorder
	// grid returns the bins of the recording.
	grid   func() *grid
	series []sums.Series
	// announced holds, by series and by the number of a key, the earliest value for which Merge has
	// made a partialKey.
	announced [][]*sums.Value
}

// Summing returns what the workers of a run in one process need to sum values, or nil if sink must
// receive every value.
func (r *Recorder) Summing(sink sim.Sink) sums.Recording {
	r.mu.Lock()
	defer r.mu.Unlock()
	spoolsValues := r.options.Rebin && r.spool != nil
	if sink != sim.Sink(r) || spoolsValues {
		return nil
	}
	return newSumming(r, r.ownGrid, 0)
}

func (r *Recorder) ownGrid() *grid { return &r.cursor.grid }

// newSumming returns nil if r has nothing to sum, or has participants, who read each step's values.
func newSumming(r *Recorder, bins func() *grid, unsummed int) sums.Recording {
	if r.live || !slices.ContainsFunc(r.series, (*series).canBeSummed) {
		return nil
	}
	m := &summing{recorder: r, grid: bins, announced: make([][]*sums.Value, len(r.series))}
	for i, s := range r.series {
		described := sums.Series{IsSummed: s.canBeSummed(), IsCounter: s.addsWholes(), MayRound: s.mayRound(),
			Labels: len(s.info.Labels), Unsummed: unsummed}
		if isKeyed(s.info) {
			described.Keys = new(sums.Keys)
			for _, key := range s.meter.(*labeled).keys {
				described.Keys.Number(key)
			}
			m.announced[i] = make([]*sums.Value, sums.MaxKeys)
		}
		m.series = append(m.series, described)
	}
	return m
}

func (s *series) isCounter() bool     { return s.info.Kind == sim.CounterSeries }
func (s *series) isSummedGauge() bool { return s.info.Resolution > 0 }
func (s *series) addsWholes() bool    { return s.isCounter() || s.isSummedGauge() }
func (s *series) canBeSummed() bool   { return s.addsWholes() || s.exact }

// resolved returns the time from which a change of a summed gauge counts.
func (s *series) resolved(t sim.Time) sim.Time { return t - t%sim.Time(s.info.Resolution) }

// mayRound reports whether s is a counter that holds a fraction or a large number, if only in a curve.
func (s *series) mayRound() bool {
	if s.isSummedGauge() {
		return sums.WholeSize(s.meter.(*gauge).level) > sums.ExactLimit
	}
	if !s.isCounter() {
		return false
	}
	var curves []meter
	if s.curves != nil {
		curves = slices.Collect(maps.Values(s.curves.byLabel))
	}
	return mayRound(s.meter) || slices.ContainsFunc(curves, mayRound)
}

// mayRound reports whether the meter of a counter holds a fraction or a number above sums.ExactLimit.
func mayRound(m meter) bool {
	if l, ok := m.(*labeled); ok {
		return mayRound(l.total) || slices.ContainsFunc(l.each, mayRound)
	}
	c := m.(*counter)
	isInexact := func(v float64) bool { return sums.WholeSize(v) > sums.ExactLimit }
	return isInexact(c.total.total) || slices.ContainsFunc(c.bins, isInexact)
}

// Series implements sums.Recording.
func (m *summing) Series() []sums.Series { return m.series }

// Accepts implements sums.Recording.
func (m *summing) Accepts(o *sim.Observation) bool { return m.recorder.checkAlone(o) == "" }

// NewTable implements sums.Recording.
func (m *summing) NewTable() sums.Table {
	return &sumTable{summing: m, series: make([]*seriesSums, len(m.series))}
}

// sumTable implements sums.Table.
type sumTable struct {
	*summing
	// series has nil for a series without values.
	series []*seriesSums
	// grown counts the bytes for the result of Add.
	grown int
}

// seriesSums holds the sums of one series. Its bins cover all labels together, and there are also
// bins for each label if the series has curves.
type seriesSums struct {
	// total covers the values that enter the statistics, which are usually those after the warm-up.
	total totals
	// labels is by sums.Value.Label.
	labels []labelSums
	bins   map[binKey]*binTotal
	// open is the bin of the whole series that was used last, and openBin its index.
	open    *binTotal
	openBin int
	// changes takes the place of all other fields for a summed gauge.
	changes map[changeKey]*binTotal
}

// changeKey is what the changes of a summed gauge must share to be added up.
type changeKey struct {
	from sim.Time
	// counts is set if the changes enter the statistics.
	counts bool
}

type labelSums struct {
	// first is the label's earliest value, or nil if it has none.
	first *sums.Value
	// counted covers the label's values that enter the statistics, and warmingUp the others. Each
	// is nil if there are no such values.
	counted, warmingUp *totals
}

type binKey struct {
	bin int32
	// curve is the label of a curve, or noCurve.
	curve int32
}

const noCurve = -1

// Add implements sums.Table.
func (t *sumTable) Add(values []sums.Value) int {
	t.grown = 0
	cursor := t.grid().cursor()
	for i := range values {
		x := &values[i]
		s, to := t.recorder.series[x.Series], t.series[x.Series]
		if to == nil {
			to = &seriesSums{bins: map[binKey]*binTotal{}, changes: map[changeKey]*binTotal{}}
			t.series[x.Series] = to
		}
		counts := x.Time >= t.recorder.warmUp || s.throughout
		if s.isSummedGauge() {
			totalAt(t, to.changes, changeKey{s.resolved(x.Time), counts}).add(x, true)
			continue
		}
		bin, isCounter := cursor.at(x.Time), !s.exact
		if to.open == nil || to.openBin != bin {
			to.open, to.openBin = totalAt(t, to.bins, binKey{int32(bin), noCurve}), bin
		}
		to.open.add(x, isCounter)
		if counts {
			t.addTo(&to.total, x, isCounter, !isCounter)
		}
		if s.size == 0 {
			continue
		}
		t.addTo(t.totalsOf(to, x, counts), x, isCounter, !isCounter && counts && isKeyed(s.info))
		if s.curves != nil {
			totalAt(t, to.bins, binKey{int32(bin), int32(x.Label)}).add(x, isCounter)
		}
	}
	return t.grown
}

func (t *sumTable) addTo(to *totals, x *sums.Value, isCounter, hasQuantiles bool) {
	to.add(x, isCounter)
	if !hasQuantiles {
		return
	}
	if to.quantiles.add(x.V); to.quantiles.counts == nil {
		t.grown += valueBytes // a histogram takes about as much as the values that precede it
	}
}

// totalAt returns an element of a map of a table, and adds the element if it is missing.
func totalAt[K comparable](t *sumTable, totals map[K]*binTotal, key K) *binTotal {
	b := totals[key]
	if b == nil {
		b = new(binTotal)
		totals[key] = b
		t.grown += binBytes
	}
	return b
}

// mergeMaps adds the totals in one map to those in another, and uses them up.
func mergeMaps[K comparable](into, from map[K]*binTotal) {
	for key, b := range from {
		if to := into[key]; to != nil {
			to.merge(b)
		} else {
			into[key] = b
		}
	}
}

// totalsOf returns the totals of a value's label, and notes if the value is the label's first.
func (t *sumTable) totalsOf(s *seriesSums, x *sums.Value, counts bool) *totals {
	if more := int(x.Label) + 1 - len(s.labels); more > 0 {
		s.labels = append(s.labels, make([]labelSums, more)...)
	}
	l := &s.labels[x.Label]
	if l.first == nil {
		l.first = new(*x)
	} else if x.IsBefore(l.first) {
		*l.first = *x
	}
	of := &l.warmingUp
	if counts {
		of = &l.counted
	}
	if *of == nil {
		*of = new(totals)
		t.grown += totalsBytes
	}
	return *of
}

// Merge implements sums.Recording.
func (m *summing) Merge(tables []sums.Table, team parallel.Team) [][]sim.Observation {
	var tasks []func() []sim.Observation
	for series := range m.series {
		var parts []*seriesSums
		labels := 0
		for _, t := range tables {
			if part := t.(*sumTable).series[series]; part != nil {
				parts, labels = append(parts, part), max(labels, len(part.labels))
			}
		}
		if len(parts) > 0 {
			tasks = append(tasks, func() []sim.Observation { return m.mergeWhole(series, parts) })
		}
		for from := 0; from < labels; from += labelsPerTask {
			tasks = append(tasks, func() []sim.Observation { return m.mergeLabels(series, parts, from) })
		}
	}
	lists := make([][]sim.Observation, len(tasks))
	team.Each(len(tasks), func(i int) { lists[i] = tasks[i]() })
	return lists
}

// mergeWhole returns the partial sums for the totals and the bins of a series, including the bins
// of its curves.
func (m *summing) mergeWhole(series int, parts []*seriesSums) []sim.Observation {
	all, w := parts[0], m.newWriter(series)
	for _, part := range parts[1:] {
		all.total.merge(&part.total)
		mergeMaps(all.bins, part.bins)
		mergeMaps(all.changes, part.changes)
	}
	byTime := func(a, b *binTotal) int { return cmp.Compare(a.latest, b.latest) }
	for _, change := range slices.SortedFunc(maps.Values(all.changes), byTime) {
		w.writeBin(partialChange, 0, change)
	}
	w.writeTotals(partialTotals, 0, &all.total)
	for _, key := range slices.SortedFunc(maps.Keys(all.bins), compareBinKeys) {
		if key.curve == noCurve {
			w.writeBin(partialBin, 0, all.bins[key])
		} else {
			w.writeBin(partialCurve, m.labelOf(series, int(key.curve)), all.bins[key])
		}
	}
	return w.obs
}

func compareBinKeys(a, b binKey) int {
	if a.bin != b.bin {
		return int(a.bin - b.bin)
	}
	return int(a.curve - b.curve)
}

// mergeLabels returns the partial sums of labelsPerTask labels.
func (m *summing) mergeLabels(series int, parts []*seriesSums, from int) []sim.Observation {
	w := m.newWriter(series)
	for label := from; label < from+labelsPerTask; label++ {
		var all labelSums
		for _, part := range parts {
			if label < len(part.labels) {
				all.merge(&part.labels[label])
			}
		}
		if all.first == nil {
			continue
		}
		name := m.labelOf(series, label)
		if known := m.announced[series]; known != nil && (known[label] == nil || all.first.IsBefore(known[label])) {
			known[label] = all.first
			w.writeKey(name, all.first)
		}
		w.writeTotals(partialLabel, name, all.counted)
		w.writeTotals(partialWarmUp, name, all.warmingUp)
	}
	return w.obs
}

// labelOf returns the key or the index by which the recorder knows a label.
func (m *summing) labelOf(series, label int) uint64 {
	if keys := m.series[series].Keys; keys != nil {
		return keys.Key(label)
	}
	return uint64(label)
}

func (m *summing) newWriter(series int) *partialWriter {
	return &partialWriter{series: uint16(series), isCounter: m.series[series].IsCounter}
}

// merge uses up other.
func (l *labelSums) merge(other *labelSums) {
	if l.first == nil || (other.first != nil && other.first.IsBefore(l.first)) {
		l.first = other.first
	}
	l.counted, l.warmingUp = mergeTotals(l.counted, other.counted), mergeTotals(l.warmingUp, other.warmingUp)
}

// mergeTotals returns the sum of two totals, in the memory of one of them. Either may be nil.
func mergeTotals(a, b *totals) *totals {
	if a == nil {
		return b
	}
	if b != nil {
		a.merge(b)
	}
	return a
}

// binTotal holds the sum of some values in one bin.
type binTotal struct {
	count  int64
	latest sim.Time
	// whole is for a counter, and sums for a sample.
	whole float64
	sums  exactSums
}

func (b *binTotal) add(x *sums.Value, isCounter bool) {
	b.count++
	b.latest = max(b.latest, x.Time)
	if isCounter {
		b.whole += x.V
	} else {
		b.sums.add(x.V)
	}
}

func (b *binTotal) merge(other *binTotal) {
	b.count += other.count
	b.latest = max(b.latest, other.latest)
	b.whole += other.whole
	b.sums.merge(&other.sums)
}

// totals holds the statistics of some values, without their bins.
type totals struct {
	count int64
	// last is the latest value in event order.
	last sums.Value
	// whole is for a counter, and the rest for a sample.
	whole    float64
	min, max float64
	sums     exactSums
	// quantiles is empty for a declared label.
	quantiles quantiles
}

func (t *totals) add(x *sums.Value, isCounter bool) {
	if t.count == 0 {
		t.min, t.max = x.V, x.V
		t.last = *x
	} else if t.last.IsBefore(x) {
		t.last = *x
	}
	t.count++
	if isCounter {
		t.whole += x.V
		return
	}
	if x.V <= t.min || x.V >= t.max { // the sign of a zero counts
		t.min, t.max = min(t.min, x.V), max(t.max, x.V)
	}
	t.sums.add(x.V)
}

// merge uses up other.
func (t *totals) merge(other *totals) {
	if other.count > t.count {
		*t, *other = *other, *t
	}
	if other.count == 0 {
		return
	}
	if t.last.IsBefore(&other.last) {
		t.last = other.last
	}
	t.count += other.count
	t.whole += other.whole
	t.min, t.max = min(t.min, other.min), max(t.max, other.max)
	t.sums.merge(&other.sums)
	t.quantiles.absorb(&other.quantiles)
}

// absorb adds the values of other, which must not have more values than q, and must not be used
// afterwards.
func (q *quantiles) absorb(other *quantiles) {
	for _, v := range other.exact {
		q.add(v)
	}
	if other.counts == nil {
		return
	}
	q.n += other.n
	q.min, q.max = min(q.min, other.min), max(q.max, other.max)
	for i, page := range other.counts {
		if to := q.counts[i]; page != nil && to == nil {
			q.counts[i] = page
		} else if page != nil {
			for k, n := range page {
				to[k] += n
			}
		}
	}
}
