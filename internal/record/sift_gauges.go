package record

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// bareGauge is a gauge whose changes only its meter needs.
type bareGauge struct {
	// total is the meter, or for a gauge with labels that of their sum.
	total *gauge
	// labels is nil for a gauge without labels.
	labels *labeled
	// rowSize is that of a change with a label.
	rowSize int
	// levels holds the level of each label while changeAll runs, for the task that sums them.
	levels []float64
}

// bareGauges is by series, and has no total for a series that is no bareGauge.
type bareGauges []bareGauge

// gaugeChange is a valid observation of a bareGauge.
type gaugeChange struct {
	time   sim.Time
	value  float64
	label  uint32
	series uint16
	op     sim.Op
	counts bool
}

func (r *Recorder) bareGauges() bareGauges {
	if r.options.Rebin || r.prog.Steps.Every > 0 {
		return nil
	}
	list := make(bareGauges, len(r.series))
	for i, s := range r.series {
		if s.info.Kind != sim.GaugeSeries || s.curves != nil || s.isSummedGauge() {
			continue
		}
		switch m := s.meter.(type) {
		case *gauge:
			list[i].total = m
		case *labeled:
			list[i] = bareGauge{total: m.total.(*gauge), labels: m, rowSize: s.size}
		}
	}
	return list
}

// of returns the gauge that an observation changes, or nil.
func (list bareGauges) of(o *sim.Observation) *bareGauge {
	if int(o.Series) >= len(list) || o.Op == places.Op || list[o.Series].total == nil {
		return nil
	}
	return &list[o.Series]
}

// decode fills in the change of a gauge without labels, and reports whether that is valid.
func (g *bareGauge) decode(c *gaugeChange, o *sim.Observation, counts bool) bool {
	*c = gaugeChange{time: o.Time, value: o.Value, series: o.Series, op: o.Op, counts: counts}
	return o.Op < sim.OpRow && math.Abs(o.Value) <= math.MaxFloat64
}

// decodeLabeled is decode for a gauge with labels. It returns false for a new key too.
func (g *bareGauge) decodeLabeled(c *gaugeChange, o *sim.Observation, counts bool) bool {
	if o.Op != sim.OpRow || len(o.Row) != g.rowSize {
		return false
	}
	label, op, value := o.Labeled()
	isKnown := label < len(g.labels.each)
	if g.labels.byKey != nil {
		label, isKnown = g.labels.byKey[keyOf(o)]
	}
	*c = gaugeChange{o.Time, value, uint32(label), o.Series, op, counts}
	return isKnown && math.Abs(value) <= math.MaxFloat64
}

// changeAll measures the changes in batches. Each meter needs its changes in order, but the meters
// of labels need not wait for those of totals.
func (list bareGauges) changeAll(batches []sifted, team parallel.Team) {
	if !slices.ContainsFunc(batches, func(b sifted) bool { return len(b.byLabel) > 0 }) {
		list.changeTotals(batches)
		return
	}
	for i := range list {
		if g := &list[i]; g.labels != nil {
			g.levels = g.labels.appendLevels(g.levels[:0])
		}
	}
	team.Do(func() { list.changeTotals(batches) }, func() { list.changeLabels(batches) })
}

func (list bareGauges) changeTotals(batches []sifted) {
	for i := range batches {
		for _, c := range batches[i].changes {
			list[c.series].total.change(c.time, c.op, c.value, c.counts)
		}
		for _, c := range batches[i].byLabel {
			g := &list[c.series]
			before := g.levels[c.label]
			g.levels[c.label] = changed(before, c.op, c.value)
			g.total.change(c.time, sim.OpSet, g.labels.replaceLevel(before, g.levels[c.label]), c.counts)
		}
	}
}

func (list bareGauges) changeLabels(batches []sifted) {
	for i := range batches {
		for _, c := range batches[i].byLabel {
			list[c.series].labels.each[c.label].(*gauge).change(c.time, c.op, c.value, c.counts)
		}
	}
}
