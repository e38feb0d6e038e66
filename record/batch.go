package record

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// leastBatched is the number of values from which a batch costs the recorder less than they do.
const leastBatched = 4

// A batch is for a sample what a subtotal is for a counter. Of the values with one subtotalKey, the
// first and the last remain observations, since the order of keys and the last value are results. A
// batch stands for those between, and is appended to the row of the first.
//
// Quantiles have neither bins nor declared labels. So of the batches that are made together and
// differ only in those, one carries the distribution of all.
type batch struct {
	count    int64
	min, max float64
	sums     longSums
	// pooled is the number of values in distribution.
	pooled int64
	// distribution holds up to exactValues values as they are, since the quantiles of so few are
	// exact. Of more values, it holds each bucket's distance from the previous one, and its count.
	distribution []byte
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
	b.pooled = r.integer(math.MaxInt32)
	b.distribution = r.Bytes(r.Len())
	return b, r.Err() == nil
}

// distribute reports whether the distribution is valid, and adds it to q unless that is nil.
func (b *batch) distribute(q *quantiles) bool {
	if b.pooled > exactValues {
		return b.countBuckets(q)
	}
	if int64(len(b.distribution)) != 8*b.pooled {
		return false
	}
	for data := b.distribution; len(data) > 0; data = data[8:] {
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

// countBuckets is distribute for many values. This is most of the recorder's work for a batch, so it
// does without a reader.
func (b *batch) countBuckets(q *quantiles) bool {
	if q != nil {
		if q.counts == nil {
			q.startHistogram()
		}
		q.n += b.pooled
	}
	at, left := uint64(0), uint64(b.pooled)
	for data := b.distribution; len(data) > 0; {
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
	if b, ok := readBatch(o.Row[s.size:]); !ok || !b.distribute(nil) {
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
	s.counts[bin] += b.count
	s.sums.addToBin(bin, &b.sums.total, s.counts)
	if !counts {
		return
	}
	s.sums.counted.ownRest().merge(&b.sums)
	q := &s.quantiles
	q.min, q.max = min(q.min, b.min+0), max(q.max, b.max+0) // adding 0 turns -0 into 0
	b.distribute(q)
}

func (s *smallSample) addBatch(b *batch) {
	s.count += b.count
	s.min, s.max = min(s.min, b.min), max(s.max, b.max)
	s.sums.ownRest().merge(&b.sums)
}

// sampleAdder is the part of an Adder that makes batches. Its fields are buffers.
type sampleAdder struct {
	// numbers holds the group of each observation, or -1 if it cannot be batched.
	numbers []int
	groups  []valueGroup
	// pools holds the values of each distribution, by their number in poolKeys.
	pools    [][]float64
	poolKeys groups
	// values is the memory of all pools.
	values []float64
	// counts is by bucket, and is all 0 between batches.
	counts []uint32
	// used lists the buckets whose counts are not 0.
	used []uint32
}

// valueGroup holds the values that share a subtotalKey.
type valueGroup struct {
	// count is the number of all values, and seen that of those which batchValues has passed.
	count, seen int
	// place is the index of the first value in the result of batchValues.
	place int
	// pool is an index into sampleAdder.pools.
	pool     int
	min, max float64
	sums     exactSums
}

func (g *valueGroup) isBatched() bool { return g.count >= leastBatched+2 }

func newSampleAdder() *sampleAdder { return &sampleAdder{counts: make([]uint32, pages<<pageBits)} }

// isExactValue reports whether o is a value of a sample with exact sums.
func (a *Adder) isExactValue(o *sim.Observation) bool {
	return int(o.Series) < len(a.series) && a.series[o.Series].exact && o.Op != places.Op
}

// SumSamples shortens obs in place by summing the values of samples, if the program has ExactSums,
// and by dropping places that no sample would keep. obs must be in event order. Unlike Sum, it does
// not depend on IsExact.
func (a *Adder) SumSamples(obs []sim.Observation) []sim.Observation {
	if a.samples != nil {
		obs = a.batchValues(obs)
	}
	return thinPlaces(obs)
}

func (a *Adder) batchValues(obs []sim.Observation) []sim.Observation {
	a.groupValues(obs)
	groups, pools := a.samples.groups, a.samples.pools
	kept := obs[:0]
	for i, n := range a.samples.numbers {
		if n < 0 || !groups[n].isBatched() {
			kept = append(kept, obs[i])
			continue
		}
		g := &groups[n]
		g.seen++
		if g.seen == 1 {
			g.place = len(kept)
		}
		if g.seen == 1 || g.seen == g.count {
			kept = append(kept, obs[i])
			continue
		}
		_, value := a.series[obs[i].Series].labelAndValue(&obs[i])
		g.min, g.max = min(g.min, value), max(g.max, value)
		g.sums.add(value)
		pools[g.pool] = append(pools[g.pool], value)
	}
	for i := range groups {
		if g := &groups[i]; g.isBatched() {
			first := &kept[g.place]
			first.Op, first.Row = sim.OpRow, a.samples.appendBatch(slices.Clip(first.Row), g, pools[g.pool])
			pools[g.pool] = nil
		}
	}
	return kept
}

// groupValues sets the numbers, the groups with their counts, and the empty pools of a.samples.
func (a *Adder) groupValues(obs []sim.Observation) {
	to := a.samples
	a.groups.reset()
	to.poolKeys.reset()
	to.groups = to.groups[:0]
	to.numbers = slices.Grow(to.numbers[:0], len(obs))[:len(obs)]
	cursor := a.grid.cursor()
	for i := range obs {
		o := &obs[i]
		to.numbers[i] = -1
		if !a.isExactValue(o) || a.series[o.Series].check(o) != "" {
			continue
		}
		label, _ := a.series[o.Series].labelAndValue(o)
		key := subtotalKey{int(o.Series), label, cursor.at(o.Time), o.Time >= a.warmUp}
		n := a.groups.number(key)
		if n == len(to.groups) {
			pool := to.poolKeys.number(a.poolKey(key))
			to.groups = append(to.groups, valueGroup{pool: pool, min: math.Inf(1), max: math.Inf(-1)})
		}
		to.numbers[i] = n
		to.groups[n].count++
	}
	to.dividePools(len(obs))
}

// poolKey returns what the values of one distribution have in common.
func (a *Adder) poolKey(key subtotalKey) subtotalKey {
	key.bin = 0
	if !isKeyed(a.series[key.series].info) {
		key.label = 0
	}
	return key
}

// dividePools gives each pool room for the values of its groups, of which there are at most n.
func (a *sampleAdder) dividePools(n int) {
	sizes := make([]int, len(a.poolKeys.keys))
	for i := range a.groups {
		sizes[a.groups[i].pool] += a.groups[i].count
	}
	a.values = slices.Grow(a.values[:0], n)
	free := a.values[:n]
	a.pools = a.pools[:0]
	for _, size := range sizes {
		a.pools = append(a.pools, free[:0:size])
		free = free[size:]
	}
}

// appendBatch is the reverse of readBatch.
func (a *sampleAdder) appendBatch(b []byte, g *valueGroup, pooled []float64) []byte {
	b = binary.AppendUvarint(b, uint64(g.count-2))
	b = g.sums.long().save(appendFloats(b, []float64{g.min, g.max}))
	b = binary.AppendUvarint(b, uint64(len(pooled)))
	if len(pooled) > exactValues {
		return a.appendBuckets(b, pooled)
	}
	b = slices.Grow(b, 8*len(pooled))
	for _, v := range pooled {
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(v))
	}
	return b
}

func (a *sampleAdder) appendBuckets(b []byte, values []float64) []byte {
	a.used = a.used[:0]
	for _, v := range values {
		at := uint32(bucket(v + 0))
		if a.counts[at] == 0 {
			a.used = append(a.used, at)
		}
		a.counts[at]++
	}
	slices.Sort(a.used)
	before := uint32(0)
	for _, at := range a.used {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(at-before)), uint64(a.counts[at]))
		a.counts[at], before = 0, at
	}
	return b
}
