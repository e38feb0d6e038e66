package record

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// siftBatch is the number of observations that one task sifts.
const siftBatch = 1024

// ahead is how many observations ahead to prefetch, since they are in the caches of other cores.
const ahead = 8

// sifted is a batch of observations, prepared so that little is left to do in order.
type sifted struct {
	obs []sim.Observation
	// valid is false if the observations must be taken one by one. The lists are then incomplete.
	valid bool
	// values holds the observations for which isBareValue holds. changes and byLabel hold those of
	// each bareGauge, without and with labels. others holds the rest.
	values           []binnedValue
	changes, byLabel []gaugeChange
	others           []*sim.Observation
}

type binnedValue struct {
	value  float64
	bin    int32
	series uint16
	counts bool
}

// takeSifted is take, with the checks done in parallel.
func (r *Recorder) takeSifted(obs []sim.Observation) error {
	n := (len(obs) + siftBatch - 1) / siftBatch
	r.batches = slices.Grow(r.batches[:0], n)[:n]
	gauges := r.bareGauges()
	r.team.Ranges(len(obs), siftBatch, func(from, to int) {
		before := r.now
		if from > 0 {
			before = obs[from-1].Time
		}
		r.sift(&r.batches[from/siftBatch], obs[from:to], before, gauges)
	})
	for rest := r.batches; len(rest) > 0; {
		valid := slices.IndexFunc(rest, func(b sifted) bool { return !b.valid })
		if valid < 0 {
			return r.takeValid(rest, gauges)
		}
		if err := r.takeValid(rest[:valid], gauges); err != nil {
			return err
		}
		if err := r.take(rest[valid].obs); err != nil {
			return err
		}
		rest = rest[valid+1:]
	}
	return nil
}

// sift prepares observations that follow one at the time before.
func (r *Recorder) sift(to *sifted, obs []sim.Observation, before sim.Time, gauges bareGauges) {
	b := sifted{obs: obs, values: to.values[:0], changes: to.changes[:0], byLabel: to.byLabel[:0], others: to.others[:0]}
	defer func() { *to = b }()
	cursor := r.cursor
	for i := range obs {
		o := &obs[i]
		if o.Time < before {
			return
		}
		before = o.Time
		if r.isBareValue(o) {
			b.values = append(b.values, binnedValue{o.Value, int32(cursor.at(o.Time)), o.Series, r.counts(o)})
			continue
		}
		switch g := gauges.of(o); {
		case g == nil && !r.surelyAccepts(o):
			return
		case g == nil:
			b.others = append(b.others, o)
		case g.labels == nil:
			b.changes = append(b.changes, gaugeChange{})
			if !g.decode(&b.changes[len(b.changes)-1], o, r.counts(o)) {
				return
			}
		default:
			if next := i + ahead; next < len(obs) && len(obs[next].Row) > 0 {
				prefetch.Value(&obs[next].Row[0])
			}
			b.byLabel = append(b.byLabel, gaugeChange{})
			if !g.decodeLabeled(&b.byLabel[len(b.byLabel)-1], o, r.counts(o)) {
				return
			}
		}
	}
	b.valid = true
}

// takeValid measures consecutive batches that are valid.
func (r *Recorder) takeValid(batches []sifted, gauges bareGauges) error {
	gauges.changeAll(batches, r.team)
	for i := range batches {
		b := &batches[i]
		r.now = b.obs[len(b.obs)-1].Time
		for _, v := range b.values {
			r.series[v.series].addValue(v.value, int(v.bin), v.counts)
		}
		for i, o := range b.others {
			if i+ahead < len(b.others) {
				prefetch.Value(b.others[i+ahead])
			}
			if err := r.observe(o); err != nil {
				return err
			}
		}
	}
	return nil
}

// isBareValue reports whether o is valid, and only its value and bin are needed.
func (r *Recorder) isBareValue(o *sim.Observation) bool {
	return int(o.Series) < len(r.series) && r.series[o.Series].bare &&
		o.Op < sim.OpRow && math.Abs(o.Value) <= math.MaxFloat64
}

// surelyAccepts reports whether o is valid whatever comes before it. It returns false for a new
// key, which could exceed the limit on the number of keys, and for a partial sum.
func (r *Recorder) surelyAccepts(o *sim.Observation) bool {
	if o.Series == sim.TraceSeries || o.Op == places.Op {
		return true
	}
	if r.checkAlone(o) != "" {
		return false
	}
	if l, ok := r.series[o.Series].meter.(*labeled); ok && l.byKey != nil {
		_, known := l.byKey[keyOf(o)]
		return known
	}
	return true
}

// addValue measures a value of a series for which bare is set.
func (s *series) addValue(v float64, bin int, counts bool) {
	switch m := s.meter.(type) {
	case *counter:
		m.add(v, bin, counts)
	case *sample:
		m.add(v, bin, counts)
	}
}
