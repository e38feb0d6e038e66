package platform

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// series is a counter, sample or gauge that a script has declared by using it.
type series struct {
	name string
	// function is the one that writes it.
	function string
	typ      script.Type
	first    script.Place
	counter  sim.Counter
	sample   sim.Sample
	gauge    sim.Gauge
}

const maxSeries = 500

// seriesOf returns the series that a call names. It is nil after a problem.
func (s *scope) seriesOf(c *script.Call, value *script.Expr) *series {
	w, name := s.world, c.Word("name")
	if name == "" || !value.OK() {
		return nil
	}
	if e := s.own(name); e != nil && e.Type.Kind == script.Handle {
		c.Warn("choose another name; for results by "+name+", write a table with record", "this is one series called %s, whatever the value of %[1]s", name)
	}
	if o := firstWith(w.series, func(o *series) bool { return o.name == name }); o != nil {
		if o.function != c.Name || o.typ != value.Type && !script.FitsAnyUnit(value) {
			c.Report("choose another name, or check the units", "%s is given %v by %s at %v", name, o.typ, o.function, o.first)
		}
		return o
	}
	if !isScriptName(name) || w.isResult(name) || len(w.series) == maxSeries {
		c.Report(fmt.Sprintf("use letters, digits and _, and at most %d names; platforms, strength and those of tables are taken", maxSeries),
			"%q cannot name a series", name)
		return nil
	}
	o, unit := &series{name: name, function: c.Name, typ: value.Type, first: c.Place}, value.Type.Dim.Unit()
	switch w.series = append(w.series, o); c.Name {
	case "count":
		o.counter = sim.DefineCounter(w.builder, name, "", "")
	case "observe":
		o.sample = sim.DefineSample(w.builder, name, unit, "")
	default:
		o.gauge = sim.DefineGauge(w.builder, name, unit, "", 0)
	}
	return o
}

// isResult reports whether a name is taken among the results and tables.
func (w *World) isResult(name string) bool {
	return name == "platforms" || name == "strength" || w.table(name) != nil ||
		slices.ContainsFunc(w.services.slots, func(s *Slot) bool { return s.name == name && s.results != nil }) ||
		slices.ContainsFunc(w.series, func(o *series) bool { return o.name == name })
}

// finite compiles a number that must be finite.
func finite(c *script.Call, value *script.Expr) func(*script.Frame) float64 {
	number := value.Number
	return func(f *script.Frame) float64 {
		x := number(f)
		if math.IsInf(x, 0) {
			c.Fail(f, "%s is given %g, which is not finite: test the value first", c.Name, x)
		}
		return x
	}
}

func (s *scope) count(c *script.Call) *script.Expr {
	c.Takes("name", "n")
	if !c.Has("n") {
		o := s.seriesOf(c, script.Constant(plainType(), 1))
		return script.NewAction(func(f *script.Frame) { o.counter.Add(platformOf(f).context, 1) })
	}
	n := c.Arg("n", plainType())
	o := s.seriesOf(c, n)
	return script.NewAction(func(f *script.Frame) {
		x := n.Number(f)
		if x != math.Trunc(x) || math.Abs(x) > 1<<53 {
			c.Fail(f, "count is given %g, which is not a whole number: use observe, and take the sum", x)
		}
		o.counter.Add(platformOf(f).context, int64(x))
	})
}

func (s *scope) observe(c *script.Call) *script.Expr {
	c.Takes("name", "value")
	value := c.Number("value")
	o, x := s.seriesOf(c, value), finite(c, value)
	return script.NewAction(func(f *script.Frame) { o.sample.Observe(platformOf(f).context, x(f)) })
}

func (s *scope) gauge(c *script.Call) *script.Expr {
	c.Takes("name", "value", "by")
	if !c.Has("by") {
		value := c.Number("value")
		o, x := s.seriesOf(c, value), finite(c, value)
		return script.NewAction(func(f *script.Frame) { o.gauge.Set(platformOf(f).context, x(f)) })
	}
	if c.Has("value") {
		return c.Report("keep one", "gauge has both a value and by")
	}
	change := c.Number("by")
	o, x := s.seriesOf(c, change), finite(c, change)
	return script.NewAction(func(f *script.Frame) { o.gauge.Add(platformOf(f).context, x(f)) })
}

// Gauges declares gauges called TEMPLATE.PART.NAME, which are plotted together. The section results
// can use them.
func (s *Slot) Gauges(doc string, names ...string) (gauges []sim.Gauge) {
	var plotted []string
	for _, name := range names {
		o := &series{name: name, function: "gauge", typ: plainType(), gauge: sim.DefineGauge(s.world.builder, s.String()+"."+name, "", doc, 0)}
		s.gauges, gauges, plotted = append(s.gauges, o), append(gauges, o.gauge), append(plotted, s.String()+"."+name)
	}
	s.world.builder.Plot(s.String(), plotted...)
	return gauges
}
