package platform

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// series is a counter, sample or gauge that a part has declared, or a script by using it.
type series struct {
	// name is its path among the results.
	name string
	// function is the one that writes it.
	function string
	typ      script.Type
	// label is the type of its labels, or the zero Type. With labels, it is written through keyed.
	label   script.Type
	first   script.Place
	counter sim.Counter
	sample  sim.Sample
	gauge   sim.Gauge
	keyed   sim.KeyedSeries
}

const maxSeries = 500

// seriesFunctions names the function that writes each sim.SeriesKind.
func seriesFunctions() []string { return []string{"count", "gauge", "observe"} }

func (o *series) labeled() bool { return o.label.Kind != script.Invalid }

// define declares a series to the engine.
func (w *World) define(o *series, doc string) *series {
	kind, unit := sim.SeriesKind(slices.Index(seriesFunctions(), o.function)), o.typ.Dim.Unit()
	switch {
	case o.labeled():
		o.keyed = sim.DefineKeyedSeries(w.builder, kind, o.name, unit, doc, func(key uint64) string { return w.labelText(o.label, key) })
	case kind == sim.CounterSeries:
		o.counter = sim.DefineCounter(w.builder, o.name, unit, doc)
	case kind == sim.SampleSeries:
		o.sample = sim.DefineSample(w.builder, o.name, unit, doc)
	default:
		o.gauge = sim.DefineGauge(w.builder, o.name, unit, doc, 0)
	}
	return o
}

// write adds to the series, or sets it. The key is that of a label, if the series has labels.
func (o *series) write(c *sim.Context, op sim.Op, key uint64, x float64) {
	switch {
	case o.labeled() && op == sim.OpAdd:
		o.keyed.Add(c, key, x)
	case o.labeled():
		o.keyed.Set(c, key, x)
	case o.function == "count":
		o.counter.Add(c, int64(x))
	case o.function == "observe":
		o.sample.Observe(c, x)
	case op == sim.OpAdd:
		o.gauge.Add(c, x)
	default:
		o.gauge.Set(c, x)
	}
}

// labelText returns the name that a label has in the results.
func (w *World) labelText(t script.Type, key uint64) string {
	switch t.Kind {
	case script.Bool:
		return fmt.Sprint(key != 0)
	case script.Number:
		return fmt.Sprint(int64(key))
	}
	return cmp.Or(w.handleText(t.Name, key), "(none)")
}

// labelKey compiles the key of a label. It returns nil after a problem.
func labelKey(c *script.Call, label *script.Expr) func(*script.Frame) uint64 {
	switch {
	case label.Type.Kind == script.Handle:
		return label.Handle
	case label.Type.Kind == script.Bool:
		return func(f *script.Frame) uint64 {
			if label.Bool(f) {
				return 1
			}
			return 0
		}
	case label.Type == plainType():
		return func(f *script.Frame) uint64 {
			x := label.Number(f)
			if x != math.Trunc(x) || math.Abs(x) > 1<<53 {
				c.Fail(f, "the label is %g, which is not a whole number: use floor(...) or round(...)", x)
			}
			return uint64(int64(x))
		}
	case label.OK():
		c.Report("use a text, a name such as a side, a platform, true or false, or a whole number such as floor(now / (1 h))",
			"%v cannot be a label", label.Type)
	}
	return nil
}

// seriesOf returns the series that a call names, and the key of its label. They must not be used
// after a problem.
func (s *scope) seriesOf(c *script.Call, value *script.Expr) (*series, func(*script.Frame) uint64) {
	w, name := s.world, c.Word("name")
	label, key := script.Type{}, func(*script.Frame) uint64 { return 0 }
	if c.Has("label") {
		e := c.Arg("label", script.Type{})
		if label, key = e.Type, labelKey(c, e); key != nil && e.Const {
			key(nil) // reports a fraction
		}
	}
	if name == "" || !value.OK() || key == nil {
		w.brokenSeries = append(w.brokenSeries, name)
		return nil, nil
	}
	if e := s.own(name); e != nil && e.Type.Kind == script.Handle && !c.Has("label") {
		c.Warn("choose another name; for results by "+name+", add label="+name, "this is one series called %s, whatever the value of %[1]s", name)
	}
	if o := firstWith(w.series, func(o *series) bool { return o.name == name }); o != nil {
		switch {
		case o.function != c.Name || o.typ != value.Type && !script.FitsAnyUnit(value):
			c.Report("choose another name, or check the units", "%s is given %v by %s at %v", name, o.typ, o.function, o.first)
		case o.label != label:
			c.Report("give it a label of one type everywhere, or none", "%s is labelled differently at %v", name, o.first)
		}
		return o, key
	}
	if !isScriptName(name) || w.isResult(name) || len(w.series) == maxSeries {
		c.Report(fmt.Sprintf("use letters, digits and _, and at most %d names; platforms, strength and those of other results are taken", maxSeries),
			"%q cannot name a series", name)
		return nil, nil
	}
	o := w.define(&series{name: name, function: c.Name, typ: value.Type, label: label, first: c.Place}, "")
	w.series = append(w.series, o)
	return o, key
}

// isResult reports whether a name is taken among the results and tables.
func (w *World) isResult(name string) bool {
	return name == "platforms" || name == "strength" || w.table(name) != nil ||
		slices.ContainsFunc(w.figures, func(g figure) bool { return strings.HasPrefix(g.name, name+".") }) ||
		slices.ContainsFunc(w.series, func(o *series) bool { return o.name == name || strings.HasPrefix(o.name, name+".") })
}

func (s *scope) count(c *script.Call) *script.Expr {
	c.Takes("name", "n", "label")
	n := script.Constant(plainType(), 1)
	if c.Has("n") {
		n = c.Arg("n", plainType())
	}
	o, key := s.seriesOf(c, n)
	return script.NewAction(func(f *script.Frame) {
		x := n.Number(f)
		if x != math.Trunc(x) || math.Abs(x) > 1<<53 {
			c.Fail(f, "count is given %g, which is not a whole number: use observe, and take the sum", x)
		}
		o.write(platformOf(f).context, sim.OpAdd, key(f), x)
	})
}

func (s *scope) observe(c *script.Call) *script.Expr {
	c.Takes("name", "value", "label")
	return s.write(c, "value", sim.OpSet)
}

func (s *scope) gauge(c *script.Call) *script.Expr {
	c.Takes("name", "value", "by", "label")
	switch {
	case !c.Has("by"):
		return s.write(c, "value", sim.OpSet)
	case c.Has("value"):
		return c.Report("keep one; a label is written label=...", "gauge has both a value and by")
	}
	return s.write(c, "by", sim.OpAdd)
}

// write compiles a call that gives the number in one of its arguments to a series.
func (s *scope) write(c *script.Call, param string, op sim.Op) *script.Expr {
	value := c.Number(param)
	o, key := s.seriesOf(c, value)
	return script.NewAction(func(f *script.Frame) {
		x := value.Number(f)
		if math.IsInf(x, 0) {
			c.Fail(f, "%s is given %g, which is not finite: test the value first", c.Name, x)
		}
		o.write(platformOf(f).context, op, key(f), x)
	})
}

// Gauges declares gauges called TEMPLATE.PART.NAME, which are plotted together. The section results
// can use them.
func (s *Slot) Gauges(doc string, names ...string) (gauges []sim.Gauge) {
	var plotted []string
	for _, name := range names {
		o := s.world.define(&series{name: s.String() + "." + name, function: "gauge", typ: plainType()}, doc)
		s.gauges, gauges, plotted = append(s.gauges, o), append(gauges, o.gauge), append(plotted, o.name)
	}
	s.world.builder.Plot(s.String(), plotted...)
	return gauges
}

// Series is a counter, gauge or sample of a part or service, with labels of type L.
type Series[L sim.None | int | ~uint64] struct{ of *series }

// DefineSeries declares a series that is among the results like those of scripts, as
// TEMPLATE.PART.NAME or SERVICE.NAME. The unit is a base unit, or "own". L is sim.None for a series
// without labels, int, sim.EntityID, or a handle such as Text or Side.
func DefineSeries[L sim.None | int | ~uint64](s *Slot, kind sim.SeriesKind, name, unit, doc string) Series[L] {
	o := &series{name: s.String() + "." + name, function: seriesFunctions()[kind], typ: s.numberType(unit)}
	if t := reflect.TypeFor[L](); t != reflect.TypeFor[sim.None]() {
		o.label = s.fieldOf(t, "").Type
	}
	s.world.series = append(s.world.series, s.world.define(o, doc))
	return Series[L]{o}
}

// Add adds a whole number to a counter, or changes the level of a gauge.
func (s Series[L]) Add(c *sim.Context, label L, x float64) { s.of.write(c, sim.OpAdd, s.key(label), x) }

// Set gives a sample a value, or sets the level of a gauge. The total of a gauge is the sum of the
// levels of its labels.
func (s Series[L]) Set(c *sim.Context, label L, x float64) { s.of.write(c, sim.OpSet, s.key(label), x) }

// Of returns the statistics of all labels together.
func (s Series[L]) Of(f *sim.Final) sim.Stats { return f.Measured.Stats(s.of.index(f)) }

func (s Series[L]) key(label L) uint64 {
	if !s.of.labeled() {
		return 0
	}
	return *(*uint64)(unsafe.Pointer(&label)) // fieldOf has checked the size
}
