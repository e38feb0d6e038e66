package record

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// exactLimit bounds both a counter and the increments that are added to it out of order. Every
// partial sum is then a whole number of at most 2^53, so no addition rounds.
const exactLimit = 1 << 52

// tally is the sum of some increments of one counter within one bin.
type tally struct {
	counter *counter
	series  uint16
	// counts is false if the increments are within the warm-up.
	counts bool
	bin    int
	count  int64
	sum    float64
	// size is the sum of the increments' wholeSize.
	size float64
}

// wholeSize returns the absolute value of a whole number, and infinity for any other.
func wholeSize(v float64) float64 {
	if v != math.Trunc(v) {
		return math.Inf(1)
	}
	return math.Abs(v)
}

// regionTallies holds the tallies of one region.
type regionTallies struct {
	list []tally
	// latest holds, by a hash of series and label, the index in list of the last such tally.
	latest [256]int32
	// increments is the number of observations that the tallies cover.
	increments int
	// doubtful is set if Observe may reject one of the region's observations.
	doubtful bool
}

// Reduce records the increments of counters whose order cannot affect any result, and removes them
// from the lists. Each list holds the observations of one region in time order. Together they must
// be all observations of the next period, and Observe must receive the rest of them next. Reduce
// implements node.Reducer.
func (r *Recorder) Reduce(regions [][]sim.Observation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	summed := r.summedSeries()
	if r.finished || !slices.Contains(summed, true) {
		return
	}
	r.tallies = slices.Grow(r.tallies[:0], len(regions))[:len(regions)]
	r.team.Each(len(regions), func(i int) { r.tallyRegion(&r.tallies[i], regions[i], summed) })
	if !r.isWorthReducing(regions) {
		return
	}
	// A rejected observation ends the recording, so the increments after it must not be counted.
	r.team.Each(len(regions), func(i int) { r.checkOthers(&r.tallies[i], regions[i], summed) })
	for i := range r.tallies {
		if r.tallies[i].doubtful {
			return
		}
	}
	r.excludeInexact(summed)
	for t := range r.eachTally {
		if !summed[t.series] {
			continue
		}
		if t.counts {
			t.counter.count += t.count
			t.counter.total.add(t.sum)
		}
		t.counter.bins[t.bin] += t.sum
	}
	r.team.Each(len(regions), func(i int) { regions[i] = withoutIncrements(regions[i], summed) })
}

// summedSeries marks the counters whose increments do not go to the spool, which takes them in order.
// Tallies do not cover curves by label.
func (r *Recorder) summedSeries() []bool {
	summed := make([]bool, len(r.series))
	for i, s := range r.series {
		summed[i] = s.info.Kind == sim.CounterSeries && s.curves == nil && (r.spool == nil || !r.spools(s))
	}
	return summed
}

// isIncrement reports whether o belongs to one of the series that are summed.
func isIncrement(o *sim.Observation, summed []bool) bool {
	return int(o.Series) < len(summed) && summed[o.Series] && o.Op != places.Op
}

// tallyRegion sums the increments of a region. The last observation is left to Observe, which
// learns from it the time that the recording has reached.
func (r *Recorder) tallyRegion(to *regionTallies, obs []sim.Observation, summed []bool) {
	tallies := regionTallies{list: to.list[:0]}
	cursor := r.cursor
	for i := range obs {
		o := &obs[i]
		if !isIncrement(o, summed) {
			continue
		}
		s := r.series[o.Series]
		if !r.isBareValue(o) && !r.surelyAccepts(o) {
			tallies.doubtful = true
			break
		}
		isLast := i == len(obs)-1
		value := o.Value
		count := s.increments(o)
		counts := r.counts(o)
		if l, ok := s.meter.(*labeled); ok {
			var label int
			label, _, value = o.Labeled()
			if l.byKey != nil {
				label = l.byKey[keyOf(o)]
			}
			tallies.find(l.each[label], o.Series, label, 0, counts).add(value, count, isLast)
		}
		tallies.find(total(s.meter), o.Series, -1, cursor.at(o.Time), counts).add(value, count, isLast)
		tallies.increments++
	}
	*to = tallies
}

// find returns a tally for a bin of a counter. The label is -1 for the total of the series.
func (t *regionTallies) find(m meter, series uint16, label, bin int, counts bool) *tally {
	c := m.(*counter)
	latest := &t.latest[uint8(int(series)*37+label)]
	if int(*latest) < len(t.list) {
		if last := &t.list[*latest]; last.counter == c && last.bin == bin && last.counts == counts {
			return last
		}
	}
	*latest = int32(len(t.list))
	t.list = append(t.list, tally{counter: c, series: series, counts: counts, bin: bin})
	return &t.list[*latest]
}

func (t *tally) add(value float64, count int64, sizeOnly bool) {
	t.size += wholeSize(value)
	if !sizeOnly {
		t.count += count
		t.sum += value
	}
}

func (r *Recorder) eachTally(yield func(*tally) bool) {
	for i := range r.tallies {
		for k := range r.tallies[i].list {
			if !yield(&r.tallies[i].list[k]) {
				return
			}
		}
	}
}

// isWorthReducing reports whether the increments are enough to pay for two more passes.
func (r *Recorder) isWorthReducing(regions [][]sim.Observation) bool {
	increments, all := 0, 0
	for i, obs := range regions {
		increments += r.tallies[i].increments
		all += len(obs)
	}
	return 4*increments > all
}

// checkOthers checks the observations that tallyRegion has skipped.
func (r *Recorder) checkOthers(t *regionTallies, obs []sim.Observation, summed []bool) {
	if t.increments == len(obs) {
		return
	}
	for i := range obs {
		o := &obs[i]
		if !isIncrement(o, summed) && !r.surelyAccepts(o) {
			t.doubtful = true
			return
		}
	}
}

// excludeInexact clears summed for each series in which an addition could round.
func (r *Recorder) excludeInexact(summed []bool) {
	sizes := make([]float64, len(summed))
	for t := range r.eachTally {
		sizes[t.series] += t.size
		c := t.counter
		if max(sizes[t.series], wholeSize(c.total.total), wholeSize(c.bins[t.bin])) > exactLimit {
			summed[t.series] = false
		}
	}
}

// withoutIncrements removes the observations that tallyRegion has summed.
func withoutIncrements(obs []sim.Observation, summed []bool) []sim.Observation {
	kept := obs[:0]
	for i := range obs {
		if i == len(obs)-1 || !isIncrement(&obs[i], summed) {
			kept = append(kept, obs[i])
		}
	}
	return kept
}
