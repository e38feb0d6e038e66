package record

import (
	"maps"
	"math"

	"github.com/simnode/simnode/sim"
)

// Peak is a sink that keeps only the maximum of one series: of a gauge's level, a counter's total,
// a sample's values or a table's number of rows, from the warm-up on. The labels of a series count
// together.
type Peak struct {
	Max float64

	index int
	// series, which has no meter, and kinds, the names of the entity kinds, are used to check
	// observations. Neither keeps the program from being garbage collected.
	series *series
	kinds  []string
	value  sum
	// levels holds a gauge's level for each label or key, and is nil for other series.
	levels map[uint64]float64
	warmUp sim.Time
	// warming is set until the run has passed warmUp. Max lacks the level of a gauge until then.
	warming bool
}

// Peak returns a Peak for a series, starting from its current value. It does not change the
// recorder.
func (r *Recorder) Peak(index int) *Peak {
	s := r.series[index]
	p := &Peak{index: index, series: &series{info: s.info, fields: s.fields, size: s.size}}
	p.kinds = kindNames(r.prog)
	if l, ok := s.meter.(*labeled); ok && l.kind == sim.GaugeSeries {
		p.levels = map[uint64]float64{}
		for i, each := range l.each {
			key := uint64(i)
			if l.byKey != nil {
				key = l.keys[i]
			}
			p.levels[key] = each.(*gauge).level
		}
	}
	p.Max = r.Level(index)
	if s.info.Kind == sim.SampleSeries {
		p.Max = math.Inf(-1)
	}
	p.value.total = p.Max
	p.warmUp = r.warmUp
	if p.warming = r.now < r.warmUp; p.warming {
		p.Max = math.Inf(-1)
	}
	return p
}

// Reach tells p that the run has reached a time. Once that is after the warm-up, the level which a
// gauge has kept from the warm-up counts.
func (p *Peak) Reach(t sim.Time) {
	if p.warming && t > p.warmUp {
		p.warming = false
		p.Max = max(p.Max, p.value.value())
	}
}

// Clone returns an independent copy.
func (p *Peak) Clone() *Peak {
	c := *p
	c.levels = maps.Clone(p.levels)
	return &c
}

// Observe implements sim.Sink.
func (p *Peak) Observe(obs []sim.Observation) error {
	s := p.series
	for i := range obs {
		if o := &obs[i]; int(o.Series) == p.index {
			if reason := s.check(o); reason != "" {
				return &ObservationError{Series: s.info.Name, Kind: p.kinds[o.Kind], Entity: o.Entity, Time: o.Time, Reason: reason}
			}
			p.Reach(o.Time)
			if o.Time >= p.warmUp {
				p.observe(o)
				p.Max = max(p.Max, p.value.value())
			} else if s.info.Kind == sim.GaugeSeries {
				p.observe(o)
			}
		}
	}
	return nil
}

func (p *Peak) observe(o *sim.Observation) {
	label := 0
	op := o.Op
	v := o.Value
	if p.series.hasLabels() {
		label, op, v = o.Labeled()
	}
	switch key := uint64(label); {
	case p.levels != nil:
		if isKeyed(p.series.info) {
			key = keyOf(o)
		}
		if op == sim.OpAdd {
			v += p.levels[key]
		}
		p.value.add(-p.levels[key])
		p.value.add(v)
		p.levels[key] = v
	case op == sim.OpRow:
		p.value.total++
	case op == sim.OpAdd:
		p.value.total += v
	default:
		p.value.total = v
	}
}
