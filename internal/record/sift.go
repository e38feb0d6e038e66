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
	// values holds the observations for which isBareValue holds, changes those for which
	// isBareGauge holds, and others the rest.
	values  []binnedValue
	changes []gaugeChange
	others  []*sim.Observation
}

type gaugeChange struct {
	time   sim.Time
	value  float64
	label  uint32
	series uint16
	op     sim.Op
	counts bool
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
	changes := to.changes[:0]
	cursor := r.cursor
	to.valid = false
	for i := range obs {
		o := &obs[i]
		switch {
		case i > 0 && o.Time < obs[i-1].Time:
			return
		case r.isBareValue(o):
			values = append(values, binnedValue{o.Value, int32(cursor.at(o.Time)), o.Series, r.counts(o)})
		case !r.surelyAccepts(o):
			return
		case r.isBareGauge(o):
			changes = append(changes, r.changeOf(o))
		default:
			others = append(others, o)
		}
	}
	*to = sifted{true, values, changes, others}
}

func (r *Recorder) takeBatch(b *sifted, obs []sim.Observation) error {
	if !b.valid || obs[0].Time < r.now {
		return r.take(obs)
	}
	r.now = obs[len(obs)-1].Time
	for _, v := range b.values {
		r.series[v.series].addValue(v.value, int(v.bin), v.counts)
	}
	for i := range b.changes {
		c := &b.changes[i]
		switch m := r.series[c.series].meter.(type) {
		case *gauge:
			m.change(c.time, c.op, c.value, c.counts)
		case *labeled:
			m.changeLevel(int(c.label), c.time, c.op, c.value, c.counts)
		}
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

// isBareGauge reports whether a valid observation changes a gauge, and only its meter needs it.
func (r *Recorder) isBareGauge(o *sim.Observation) bool {
	if o.Series == sim.TraceSeries || o.Op == places.Op || r.options.Rebin || r.prog.Steps.Every > 0 {
		return false
	}
	s := r.series[o.Series]
	return s.info.Kind == sim.GaugeSeries && s.curves == nil && !s.isSummedGauge()
}

// changeOf decodes an observation for which surelyAccepts and isBareGauge hold.
func (r *Recorder) changeOf(o *sim.Observation) gaugeChange {
	c := gaugeChange{time: o.Time, value: o.Value, series: o.Series, op: o.Op, counts: r.counts(o)}
	if l, ok := r.series[o.Series].meter.(*labeled); ok {
		var label int
		label, c.op, c.value = o.Labeled()
		if l.byKey != nil {
			label = l.byKey[keyOf(o)]
		}
		c.label = uint32(label)
	}
	return c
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
