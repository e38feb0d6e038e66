package record

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

// A partial sum is an observation with sums.Op. It stands for values of a counter, sample or summed
// gauge, and adds them to one meter. Its position in event order depends on its partialKind, and is
// chosen so that the usual merge of observations yields the right last value of a sample and the
// right order of keys.
//
// Its row holds a partialKind, the key or index of a label, and the number of values. For a
// counter, its Value is their sum. For a sample, its Value is the last of the values, and the rest
// of the row holds their sums.

// partialKind says what a partial sum adds to.
type partialKind byte

const (
	// partialBin adds to a bin of the series, and stands at the bin's last time.
	partialBin partialKind = iota
	// partialCurve is the same for a bin of a label.
	partialCurve
	// partialKey stands at the first value of a key, and adds only the key.
	partialKey
	// partialTotals adds to the other statistics of the series, and stands at the last value.
	partialTotals
	// partialLabel is like partialTotals for one label, and partialWarmUp for the values of a label
	// within the warm-up.
	partialLabel
	partialWarmUp
	// partialChange adds to the level of a summed gauge, and stands at the last of its changes.
	partialChange
)

// partialWriter makes the partial sums of a series.
type partialWriter struct {
	series    uint16
	isCounter bool
	obs       []sim.Observation
	// rows is the memory of all rows.
	rows []byte
}

// begin starts a row at the end of w.rows, and returns its offset.
func (w *partialWriter) begin(kind partialKind, label uint64, count int64) int {
	start := len(w.rows)
	w.rows = binary.AppendUvarint(binary.AppendUvarint(append(w.rows, byte(kind)), label), uint64(count))
	return start
}

// end adds the partial sum whose row begins at start.
func (w *partialWriter) end(start int, at *sums.Value, v float64) {
	w.obs = append(w.obs, at.Observation(sums.Op, v, w.rows[start:len(w.rows):len(w.rows)]))
}

func (w *partialWriter) writeKey(key uint64, first *sums.Value) {
	w.end(w.begin(partialKey, key, 1), first, 0)
}

func (w *partialWriter) writeBin(kind partialKind, label uint64, b *binTotal) {
	start := w.begin(kind, label, b.count)
	if !w.isCounter {
		var sum longSum
		b.sums.addTotalTo(&sum)
		w.rows = sum.save(w.rows)
	}
	w.end(start, &sums.Value{Time: b.latest, Key: math.MaxUint64, Series: w.series}, b.whole)
}

// writeTotals does nothing if t is nil or empty.
func (w *partialWriter) writeTotals(kind partialKind, label uint64, t *totals) {
	if t == nil || t.count == 0 {
		return
	}
	start := w.begin(kind, label, t.count)
	if w.isCounter {
		w.end(start, &t.last, t.whole)
		return
	}
	w.rows = t.sums.long().save(appendFloat(appendFloat(w.rows, t.min), t.max))
	w.rows = t.quantiles.appendDistribution(w.rows)
	w.end(start, &t.last, t.last.V)
}

// appendDistribution appends up to exactValues values as they are, since the quantiles of so few are
// exact. Of more values, it appends each bucket's distance from the previous one, and its count.
func (q *quantiles) appendDistribution(b []byte) []byte {
	b = slices.Grow(b, 8*len(q.exact))
	for _, v := range q.exact {
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(v))
	}
	if q.counts == nil {
		return b
	}
	before := 0
	for i, page := range q.counts {
		for k := 0; page != nil && k < len(page); k++ {
			if page[k] > 0 {
				at := i<<pageBits + k
				b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(at-before)), uint64(page[k]))
				before = at
			}
		}
	}
	return b
}

// partialSum is a decoded partial sum.
type partialSum struct {
	kind  partialKind
	label uint64
	count int64
	value float64
	// The rest is for a sample. A bin has only sums.total.
	min, max float64
	sums     longSums
	// distribution is empty unless the values join quantiles.
	distribution []byte
}

// mostInPartial bounds the values of one partial sum, so that no count overflows.
const mostInPartial = 1 << 40

// read decodes a partial sum of a series, and reports whether it is valid.
func (p *partialSum) read(s *series, o *sim.Observation) bool {
	r := newReader(o.Row)
	p.kind, p.label = partialKind(r.integer(int64(partialChange))), r.Uvarint()
	p.count, p.value = r.integer(mostInPartial), o.Value
	p.distribution = nil
	hasQuantiles := s.exact && (p.kind == partialTotals || (p.kind == partialLabel && isKeyed(s.info)))
	switch {
	case !s.exact || p.kind == partialKey:
	case p.kind == partialBin || p.kind == partialCurve:
		p.sums.total.load(r)
	default:
		p.min, p.max = r.finite(), r.finite()
		p.sums.load(r)
	}
	if hasQuantiles {
		p.distribution = r.Bytes(r.Len())
	}
	hasLabel := p.kind != partialBin && p.kind != partialTotals && p.kind != partialChange
	switch {
	case !s.canBeSummed() || r.Err() != nil || r.Len() > 0 || p.count == 0:
		return false
	case (p.kind == partialChange) != s.isSummedGauge():
		return false
	case hasLabel && !isKeyed(s.info) && p.label >= uint64(len(s.info.Labels)):
		return false
	case s.addsWholes():
		return sums.WholeSize(p.value) <= sums.ExactLimit
	}
	return math.Abs(p.value) <= math.MaxFloat64 && (!hasQuantiles || p.distribute(nil))
}

// distribute reports whether the distribution is valid, and adds it to q unless that is nil.
func (p *partialSum) distribute(q *quantiles) bool {
	if p.count > exactValues {
		return p.countBuckets(q)
	}
	if int64(len(p.distribution)) != 8*p.count {
		return false
	}
	for data := p.distribution; len(data) > 0; data = data[8:] {
		v := math.Float64frombits(binary.LittleEndian.Uint64(data))
		if !(math.Abs(v) <= math.MaxFloat64) {
			return false
		}
		if q != nil {
			q.add(v)
		}
	}
	return true
}

// countBuckets is distribute for many values. This is most of the recorder's work for a partial sum,
// so it does without a reader.
func (p *partialSum) countBuckets(q *quantiles) bool {
	if q != nil {
		least, most := p.min+0, p.max+0 // adding 0 turns -0 into 0
		if q.n > 0 {
			least, most = min(least, q.min), max(most, q.max)
		}
		if q.counts == nil {
			q.startHistogram()
		}
		q.n += p.count
		q.min, q.max = least, most
	}
	at, left := uint64(0), uint64(p.count)
	for data := p.distribution; len(data) > 0; {
		step, i := binary.Uvarint(data)
		n, k := binary.Uvarint(data[max(i, 0):])
		if i <= 0 || k <= 0 || step >= pages<<pageBits-at || n > left {
			return false
		}
		at += step
		left -= n
		data = data[i+k:]
		if q != nil {
			q.count(at, int64(n))
		}
	}
	return left == 0
}

// takePartial records a partial sum.
func (r *Recorder) takePartial(o *sim.Observation) error {
	p := &r.partial
	if int(o.Series) >= len(r.series) || !p.read(r.series[o.Series], o) {
		return r.reject(o, "it is not a valid sum of values: run the same program on all nodes")
	}
	s := r.series[o.Series]
	switch p.kind {
	case partialBin:
		p.addToBin(total(s.meter), r.cursor.at(o.Time))
	case partialCurve:
		if s.curves != nil {
			p.addToBin(s.curves.of(p.label), r.cursor.at(o.Time))
		}
	case partialTotals:
		p.addToTotals(total(s.meter))
	case partialChange:
		s.meter.(*gauge).addSum(s.resolved(o.Time), p.value, p.count, r.counts(o))
	default:
		if reason := s.checkKey(p.label); reason != "" {
			return r.reject(o, reason)
		}
		p.addToLabel(s.meter.(*labeled))
	}
	if r.spool != nil && r.spools(s) {
		s.summed = true
	}
	return nil
}

func (p *partialSum) addToLabel(l *labeled) {
	label := int(p.label)
	if l.byKey != nil {
		label = l.labelFor(p.label)
	}
	if p.kind != partialKey {
		p.addToBin(l.each[label], 0)
	}
	if p.kind == partialLabel {
		p.addToTotals(l.each[label])
	}
}

func (p *partialSum) addToBin(m meter, bin int) {
	switch m := m.(type) {
	case *counter:
		m.bins[bin] += p.value
	case *sample:
		m.counts[bin] += p.count
		m.sums.addToBin(bin, &p.sums.total, m.counts)
	}
}

func (p *partialSum) addToTotals(m meter) {
	switch m := m.(type) {
	case *counter:
		m.count += p.count
		m.total.add(p.value)
	case *sample:
		m.last = p.value
		m.sums.counted.ownRest().merge(&p.sums)
		p.distribute(&m.quantiles)
	case *smallSample:
		if m.count == 0 {
			m.min, m.max = p.min, p.max
		}
		m.count += p.count
		m.min, m.max = min(m.min, p.min), max(m.max, p.max)
		m.last = p.value
		m.sums.ownRest().merge(&p.sums)
	}
}
