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

// sifted is a batch of observations, prepared so that little is left to do in order.
type sifted struct {
	// valid is false if the observations must be taken one by one. The lists are then incomplete.
	valid bool
	// values holds the observations for which isBareValue holds, and others the rest.
	values []binnedValue
	others []*sim.Observation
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
	r.team.Ranges(len(obs), siftBatch, func(from, to int) {
		r.sift(&r.batches[from/siftBatch], obs[from:to])
	})
	for i := range r.batches {
		batch := obs[i*siftBatch : min((i+1)*siftBatch, len(obs))]
		if err := r.takeBatch(&r.batches[i], batch); err != nil {
			return err
		}
	}
	return nil
}

func (r *Recorder) sift(to *sifted, obs []sim.Observation) {
	values, others := to.values[:0], to.others[:0]
	cursor := r.cursor
	to.valid = false
	for i := range obs {
		o := &obs[i]
		switch {
		case i > 0 && o.Time < obs[i-1].Time:
			return
		case r.isBareValue(o):
			values = append(values, binnedValue{o.Value, int32(cursor.at(o.Time)), o.Series, r.counts(o)})
		case r.surelyAccepts(o):
			others = append(others, o)
		default:
			return
		}
	}
	*to = sifted{true, values, others}
}

func (r *Recorder) takeBatch(b *sifted, obs []sim.Observation) error {
	if !b.valid || obs[0].Time < r.now {
		return r.take(obs)
	}
	r.now = obs[len(obs)-1].Time
	for _, v := range b.values {
		r.series[v.series].addValue(v.value, int(v.bin), v.counts)
	}
	const ahead = 8 // the observations are in the caches of other cores
	for i, o := range b.others {
		if i+ahead < len(b.others) {
			prefetch.Value(b.others[i+ahead])
		}
		if err := r.observe(o); err != nil {
			return err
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
