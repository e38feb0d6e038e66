package record

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// leastBatched is the number of values from which a batch is shorter than they are.
const leastBatched = 8

// A batch is for a sample with exact sums what a subtotal is for a counter. Of the values with one
// subtotalKey, the first and the last remain observations, since the order of keys and the last
// value are results. A batch stands for those between, and is appended to the row of the first.
type batch struct {
	count    int64
	min, max float64
	sums     exactSums
	// buckets holds, for each bucket with values, its distance from the previous one and its count.
	buckets []byte
}

// hasBatch reports whether an observation of the series carries a batch.
func (s *series) hasBatch(o *sim.Observation) bool {
	return s.exact && o.Op == sim.OpRow && len(o.Row) > s.size
}

func readBatch(data []byte) (b batch, ok bool) {
	r := newReader(data)
	b.count = r.integer(math.MaxInt32)
	b.min, b.max = r.finite(), r.finite()
	b.sums.load(r)
	b.buckets = r.Bytes(r.Len())
	return b, r.Err() == nil
}

// countBuckets reports whether the buckets of the batch are valid, and adds them to q unless that
// is nil. This is most of the recorder's work for a batch, so it does without a reader.
func (b *batch) countBuckets(q *quantiles) bool {
	at, left := uint64(0), uint64(b.count)
	for data := b.buckets; len(data) > 0; {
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

// checkBatch describes what is wrong with an observation that carries a batch, or returns "".
func (s *series) checkBatch(o *sim.Observation) string {
	if b, ok := readBatch(o.Row[s.size:]); !ok || !b.countBuckets(nil) {
		return "a row is not valid for a sample, unless it sums several values"
	}
	first := *o
	first.Row = o.Row[:s.size]
	if !s.hasLabels() {
		first.Op = sim.OpSet
	}
	return s.check(&first)
}

// measureBatch adds the batch of an observation whose own value has been measured.
func (s *series) measureBatch(o *sim.Observation, bin int, counts bool) {
	b, _ := readBatch(o.Row[s.size:])
	total(s.meter).(*sample).addBatch(&b, bin, counts)
	l, ok := s.meter.(*labeled)
	if !ok {
		return
	}
	label, _ := s.labelAndValue(o)
	if s.curves != nil {
		s.curves.of(label).(*sample).addBatch(&b, bin, false)
	}
	if l.byKey != nil {
		l.each[l.byKey[label]].(*sample).addBatch(&b, 0, counts)
	} else if counts {
		l.each[label].(*smallSample).addBatch(&b)
	}
}

func (s *sample) addBatch(b *batch, bin int, counts bool) {
	s.exact.bins[bin].merge(&b.sums.total)
	s.counts[bin] += b.count
	if !counts {
		return
	}
	s.exact.merge(&b.sums)
	q := &s.quantiles
	if q.counts == nil {
		q.startHistogram()
	}
	q.n += b.count
	q.min, q.max = min(q.min, b.min+0), max(q.max, b.max+0) // adding 0 turns -0 into 0
	b.countBuckets(q)
}

func (s *smallSample) addBatch(b *batch) {
	s.moments.weight += float64(b.count)
	s.min, s.max = min(s.min, b.min), max(s.max, b.max)
	s.exact.merge(&b.sums)
}

// sampleAdder is the part of an Adder that makes batches.
type sampleAdder struct {
	// firsts is by series and key. Quantiles are exact for few values, so those cannot be batched.
	firsts map[subtotalKey]*firstValues
	// numbers holds the group of each observation, or -1 if it cannot be batched.
	numbers []int
	// values holds the values of all groups.
	values []float64
	// counts is by bucket, and is all 0 between batches.
	counts []uint32
	// used lists the buckets whose counts are not 0.
	used []uint32
}

// firstValues describes the first exactValues values of a histogram that a member has seen.
type firstValues struct {
	count  int
	latest sim.Time
}

// valueGroup holds the values that share a subtotalKey.
type valueGroup struct {
	firsts *firstValues
	count  int
	values []float64
	// place is the index of the first value in the result of SumSamples.
	place int
}

func newSampleAdder() *sampleAdder {
	return &sampleAdder{firsts: map[subtotalKey]*firstValues{}, counts: make([]uint32, pages<<pageBits)}
}

// isExactValue reports whether o is a value of a sample with exact sums.
func (a *Adder) isExactValue(o *sim.Observation) bool {
	return int(o.Series) < len(a.series) && a.series[o.Series].exact && o.Op != places.Op
}

// SumSamples shortens obs in place by summing the values of samples, if the program has ExactSums.
// obs must be in event order. Unlike Sum, it does not depend on IsExact.
func (a *Adder) SumSamples(obs []sim.Observation) []sim.Observation {
	if a.samples == nil {
		return obs
	}
	groups := a.groupValues(obs)
	a.samples.values = slices.Grow(a.samples.values[:0], len(obs))
	free := a.samples.values[:len(obs)]
	kept := obs[:0]
	for i, n := range a.samples.numbers {
		if n < 0 || groups[n].count < leastBatched+2 {
			kept = append(kept, obs[i])
			continue
		}
		g := &groups[n]
		switch {
		case g.values == nil:
			g.values, free = free[:0], free[g.count:]
			g.place = len(kept)
			kept = append(kept, obs[i])
		case len(g.values) < g.count-2:
			_, value := a.series[obs[i].Series].labelAndValue(&obs[i])
			g.values = append(g.values, value)
		default:
			first := &kept[g.place]
			first.Op, first.Row = sim.OpRow, a.samples.appendBatch(slices.Clip(first.Row), g.values)
			kept = append(kept, obs[i])
		}
	}
	return kept
}

// groupValues sets a.samples.numbers, and returns the groups with their counts.
func (a *Adder) groupValues(obs []sim.Observation) (groups []valueGroup) {
	a.groups.reset()
	numbers := slices.Grow(a.samples.numbers[:0], len(obs))[:len(obs)]
	cursor := a.grid.cursor()
	for i := range obs {
		o := &obs[i]
		numbers[i] = -1
		if !a.isExactValue(o) || a.series[o.Series].check(o) != "" {
			continue
		}
		label, _ := a.series[o.Series].labelAndValue(o)
		key := subtotalKey{int(o.Series), label, cursor.at(o.Time), o.Time >= a.warmUp}
		n := a.groups.number(key)
		if n == len(groups) {
			groups = append(groups, valueGroup{firsts: a.firstValuesOf(key)})
		}
		if !key.counts || groups[n].firsts.precede(o.Time) {
			numbers[i] = n
			groups[n].count++
		}
	}
	a.samples.numbers = numbers
	return groups
}

func (a *Adder) firstValuesOf(key subtotalKey) *firstValues {
	key.bin = 0
	if !isKeyed(a.series[key.series].info) {
		key.label = 0 // declared labels have no quantiles
	}
	if a.samples.firsts[key] == nil {
		a.samples.firsts[key] = new(firstValues)
	}
	return a.samples.firsts[key]
}

// precede notes a value at time t, and reports whether any recording that has it also has
// exactValues others.
func (f *firstValues) precede(t sim.Time) bool {
	if f.count == exactValues {
		return t >= f.latest
	}
	f.count++
	f.latest = max(f.latest, t)
	return false
}

// appendBatch is the reverse of readBatch.
func (a *sampleAdder) appendBatch(b []byte, values []float64) []byte {
	var sums exactSums
	a.used = a.used[:0]
	for _, v := range values {
		sums.add(v)
		at := uint32(bucket(v + 0))
		if a.counts[at] == 0 {
			a.used = append(a.used, at)
		}
		a.counts[at]++
	}
	b = binary.AppendUvarint(b, uint64(len(values)))
	b = sums.save(appendFloats(b, []float64{slices.Min(values), slices.Max(values)}))
	slices.Sort(a.used)
	before := uint32(0)
	for _, at := range a.used {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(at-before)), uint64(a.counts[at]))
		a.counts[at], before = 0, at
	}
	return b
}
