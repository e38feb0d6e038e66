package platform

import (
	"cmp"
	"fmt"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// series is a counter, sample or gauge that a part has declared, or a script by using it.
type series struct {
	// name is its path among the results.
	name string
	// function is the one that writes it.
	function string
	// kind is what function stands for.
	kind sim.SeriesKind
	typ  script.Type
	// label is the type of its labels, or the zero Type. With labels, it is written through keyed.
	label   script.Type
	first   script.Place
	counter sim.Counter
	sample  sim.Sample
	gauge   sim.Gauge
	keyed   sim.KeyedSeries
	// inResults is set if the section results uses the series.
	inResults bool
	// isAnswer is set if the study asks for the series; see Series.IsAnswer.
	isAnswer bool
	// isTimed is set if a script observes a time in it, or something that it computes from now.
	isTimed bool
	// labelling is nil unless a part gives it platforms as labels.
	labelling *labelling
	// writers holds the calls in scripts that write a gauge.
	writers []gaugeWriter
	// setters holds the calls that may set a gauge to one platform's own level.
	setters []*setter
}

// seriesFunctions names the function that writes each sim.SeriesKind.
func seriesFunctions() []string { return []string{"count", "gauge", "observe"} }

func (o *series) labeled() bool { return o.label.Kind != script.Invalid }

// write adds to the series, or sets it. The key is that of a label, if the series has labels.
func (o *series) write(c *sim.Context, op sim.Op, key uint64, x float64) {
	switch {
	case o.labeled() && op == sim.OpAdd:
		o.keyed.Add(c, key, x)
	case o.labeled():
		o.keyed.Set(c, key, x)
	case o.kind == sim.CounterSeries:
		o.counter.Add(c, int64(x))
	case o.kind == sim.SampleSeries:
		o.sample.Observe(c, x)
	case op == sim.OpAdd:
		o.gauge.Add(c, x)
	default:
		o.gauge.Set(c, x)
	}
}

// labelText returns the name that a label of a series has in the results.
func (w *World) labelText(o *series, key uint64) string {
	if key == othersKey && o.labelling.leavesOut() {
		return othersLabel
	}
	switch o.label.Kind {
	case script.Bool:
		return fmt.Sprint(key != 0)
	case script.Number:
		return fmt.Sprint(int64(key))
	}
	return cmp.Or(w.handleText(o.label.Name, key), "(none)")
}
