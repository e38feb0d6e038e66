package record

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

// labelsName is the name of the file of statistics by label. It contains a dot, so no table's file
// can have the same name.
const labelsName = "series.labels"

// fewKeys is the number of keys up to which a scan is faster than a map.
const fewKeys = 8

// labeled is the meter of a series with labels. It measures the total like any other series, and
// each declared label without bins and quantiles, in about 200 bytes.
type labeled struct {
	total meter
	each  []meter
	// keys holds the key of each label, and byKey the reverse. byKey is nil for declared labels.
	keys  []uint64
	byKey map[uint64]int
	kind  sim.SeriesKind
	// warmUp is for the meters of new keys.
	warmUp sim.Time
	// exact is set if the samples of new keys get exact sums.
	exact bool
	// levels is the sum of a gauge's levels over all labels, compensated against rounding drift.
	levels sum
	// decoded is the current observation; a local variable would escape to the heap.
	decoded sim.Observation
}

func newLabeled(info *sim.SeriesInfo, g grid, warmUp sim.Time) *labeled {
	plain := &sim.SeriesInfo{Kind: info.Kind}
	l := &labeled{total: newMeter(plain, g, warmUp), each: make([]meter, len(info.Labels)),
		kind: info.Kind, warmUp: warmUp, exact: true}
	if isKeyed(info) {
		l.byKey = map[uint64]int{}
	}
	for i := range l.each {
		if info.Kind == sim.SampleSeries {
			l.each[i] = &smallSample{}
		} else {
			l.each[i] = newMeter(plain, newGrid(1, g.end), warmUp)
		}
	}
	return l
}

func isKeyed(info *sim.SeriesInfo) bool { return info.KeyName != nil }

func keyOf(o *sim.Observation) uint64 { return binary.LittleEndian.Uint64(o.Row[sim.LabeledSize:]) }

// labelFor returns the index of a key's label, which it adds if the key is new.
func (l *labeled) labelFor(key uint64) int {
	if len(l.keys) <= fewKeys {
		if label := slices.Index(l.keys, key); label >= 0 {
			return label
		}
	}
	label, known := l.byKey[key]
	if !known {
		label = len(l.keys)
		l.byKey[key], l.keys = label, append(l.keys, key)
		m := newMeter(&sim.SeriesInfo{Kind: l.kind}, newGrid(1, sim.Never), l.warmUp)
		l.each = append(l.each, withSums(m, l.exact))
	}
	return label
}

func (l *labeled) observe(o *sim.Observation, bin int, counts bool) {
	label, op, v := o.Labeled()
	if l.byKey != nil {
		label = l.labelFor(keyOf(o))
	}
	if l.kind == sim.GaugeSeries {
		l.changeLevel(label, o.Time, op, v, counts)
		return
	}
	d := &l.decoded
	d.Time = o.Time
	d.Op = op
	d.Value = v
	l.each[label].observe(d, 0, counts)
	l.total.observe(d, bin, counts)
}

// changeLevel is observe for a gauge, whose total is the sum of the levels.
func (l *labeled) changeLevel(label int, t sim.Time, op sim.Op, v float64, counts bool) {
	g := l.each[label].(*gauge)
	before := g.level
	g.change(t, op, v, counts)
	l.total.(*gauge).change(t, sim.OpSet, l.replaceLevel(before, g.level), counts)
}

// replaceLevel returns the sum of a gauge's levels after one of them has changed.
func (l *labeled) replaceLevel(before, after float64) float64 {
	levels := l.levels
	levels.add(-before)
	levels.add(after)
	l.levels = levels
	return levels.value()
}

// appendLevels appends the level of each label of a gauge.
func (l *labeled) appendLevels(levels []float64) []float64 {
	for _, m := range l.each {
		levels = append(levels, m.(*gauge).level)
	}
	return levels
}

// keyedMeter returns the meter of a valid observation by key that needs nothing but to be measured,
// and nil for any other observation.
func (r *Recorder) keyedMeter(o *sim.Observation) *labeled {
	if o.Op != sim.OpRow || int(o.Series) >= len(r.series) || r.prog.Steps.Every > 0 {
		return nil
	}
	s := r.series[o.Series]
	l, ok := s.meter.(*labeled)
	if !ok || l.byKey == nil || len(l.keys) == sums.MaxKeys || len(o.Row) != s.size {
		return nil
	}
	if s.curves != nil || (r.spool != nil && r.spools(s)) {
		return nil
	}
	if _, _, v := o.Labeled(); !(math.Abs(v) <= math.MaxFloat64) {
		return nil
	}
	return l
}

func (l *labeled) stats(end sim.Time) sim.Stats {
	st := l.total.stats(end)
	st.ByLabel = make([]sim.Stats, len(l.each))
	for i, m := range l.each {
		st.ByLabel[i] = m.stats(end)
		st.ByLabel[i].Bins, st.ByLabel[i].BinCounts = nil, nil
	}
	for i, key := range l.keys {
		st.ByLabel[i].Key = key
	}
	return st
}

func (l *labeled) save(b []byte) []byte {
	b = l.levels.save(l.total.save(b))
	if l.byKey != nil {
		b = binary.AppendUvarint(b, uint64(len(l.keys)))
		for _, key := range l.keys {
			b = binary.AppendUvarint(b, key)
		}
	}
	for _, m := range l.each {
		b = m.save(b)
	}
	return b
}

func (l *labeled) load(r *reader, now sim.Time) {
	l.total.load(r, now)
	if l.levels.load(r); l.byKey != nil {
		for range r.integer(sums.MaxKeys) {
			l.labelFor(r.Uvarint())
		}
	}
	for _, m := range l.each {
		m.load(r, now)
	}
}

// smallSample is a sample without bins and quantiles.
type smallSample struct {
	count          int64
	min, max, last float64
	sums           exactSums
	// rounded replaces sums, unless it is nil.
	rounded *roundedSums
}

func (s *smallSample) observe(o *sim.Observation, _ int, counts bool) {
	if !counts {
		return
	}
	if s.count == 0 {
		s.min, s.max = o.Value, o.Value
	}
	s.count++
	s.min = min(s.min, o.Value)
	s.max = max(s.max, o.Value)
	s.last = o.Value
	if s.rounded != nil {
		s.rounded.add(o.Value)
	} else {
		s.sums.add(o.Value)
	}
}

func (s *smallSample) stats(sim.Time) sim.Stats {
	st := sim.Stats{Count: s.count, Min: s.min, Max: s.max, Last: s.last}
	if s.rounded != nil {
		st.Sum, st.Mean, st.Variance = s.rounded.statistics(s.count)
	} else {
		st.Sum, st.Mean, st.Variance = s.sums.long().statistics(s.count)
	}
	return completeSample(st)
}

// save writes rounded sums in any case, since their weight is the count.
func (s *smallSample) save(b []byte) []byte {
	rounded := cmp.Or(s.rounded, &roundedSums{moments: moments{weight: float64(s.count)}})
	b = appendFloats(rounded.total.save(rounded.moments.save(b)), []float64{s.min, s.max, s.last})
	if s.rounded != nil {
		return b
	}
	return s.sums.long().save(b)
}

func (s *smallSample) load(r *reader, _ sim.Time) {
	rounded := cmp.Or(s.rounded, new(roundedSums))
	rounded.moments.load(r)
	rounded.total.load(r)
	s.count = int64(rounded.moments.weight)
	s.min = r.float()
	s.max = r.float()
	s.last = r.float()
	if s.rounded == nil {
		s.sums.ownRest().load(r)
	}
}

func (s *series) hasLabels() bool { return len(s.info.Labels) > 0 || isKeyed(s.info) }

// labelName returns the name of a label, by its index if it is declared and by its key if not.
func (s *series) labelName(label int, key uint64) string {
	if isKeyed(s.info) {
		return s.info.KeyName(key)
	}
	return s.info.Labels[label]
}

// checkLabeled describes what is wrong with a labeled observation's label or value, or returns "".
func (s *series) checkLabeled(o *sim.Observation) string {
	label, _, v := o.Labeled()
	var key uint64
	if isKeyed(s.info) {
		key = keyOf(o)
	} else if label >= len(s.info.Labels) {
		return fmt.Sprintf("it has label %d, but the series has only %d", label, len(s.info.Labels))
	}
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return fmt.Sprintf("the value for label %q is %g: observe finite numbers", s.labelName(label, key), v)
	}
	return ""
}

// checkKey returns the reason to reject a key that is new and exceeds the limit on keys, and
// otherwise "".
func (s *series) checkKey(key uint64) string {
	if l, ok := s.meter.(*labeled); ok && len(l.keys) == sums.MaxKeys {
		if _, known := l.byKey[key]; !known {
			return fmt.Sprintf("label %q exceeds the limit of %d labels per series: use fewer, or write a table",
				s.info.KeyName(key), sums.MaxKeys)
		}
	}
	return ""
}

// labelAndValue decodes a value. The label is an index or a key, or 0 if the series has none.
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

// writeLabels writes a row for each label of each series. It creates no file if no series has
// labels.
func (r *Recorder) writeLabels() error {
	if !slices.ContainsFunc(r.series, (*series).hasLabels) {
		return nil
	}
	columns := seriesColumns()
	// declared labels have no quantiles
	shared := slices.IndexFunc(columns, func(c column) bool { return c.name == "p05" })
	t, err := r.create(labelsName, slices.Insert(columns[:shared], 1, column{name: "label", typ: text}))
	if err != nil {
		return err
	}
	for _, s := range r.series {
		for i, st := range s.stats.ByLabel {
			row, label := s.describe(&st)[:shared], s.labelName(i, st.Key)
			if err := t.write(slices.Insert(row, 1, textCell([]byte(label)))); err != nil {
				return err
			}
		}
	}
	return nil
}
