package platform

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

const maxSeries = 500

// defineSeries declares a series to the engine.
func (out *outputs) defineSeries(o *series, doc string) *series {
	w := out.world
	o.kind = sim.SeriesKind(slices.Index(seriesFunctions(), o.function))
	unit := o.typ.Dim.Unit()
	switch {
	case o.labeled():
		o.keyed = sim.DefineKeyedSeries(out.builder, o.kind, o.name, unit, doc, func(key uint64) string {
			return w.labelText(o, key)
		})
	case o.kind == sim.CounterSeries:
		o.counter = sim.DefineCounter(out.builder, o.name, unit, doc)
	case o.kind == sim.SampleSeries:
		o.sample = sim.DefineSample(out.builder, o.name, unit, doc)
	default:
		o.gauge = sim.DefineGauge(out.builder, o.name, unit, doc, 0)
	}
	return o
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
		c.Report("use text, a name such as a side, a platform, true or false, or a whole number such as floor(now / (1 h))",
			"%v cannot be a label", label.Type)
	}
	return nil
}

// callLabel is the label of a call. It has no Expr without one, and no key after a problem.
type callLabel struct {
	script.Reading
	typ script.Type
	key func(*script.Frame) uint64
}

func (s *scope) labelOf(call *script.Call) callLabel {
	if !call.Has("label") {
		return callLabel{key: func(*script.Frame) uint64 { return 0 }}
	}
	e := s.compiler.scripts.Read(func() *script.Expr { return call.Arg("label", script.Type{}) })
	key := labelKey(call, e.Expr)
	if key != nil && e.Const {
		key(nil) // reports a fraction
	}
	return callLabel{e, e.Type, key}
}

// seriesOf returns the series that a call names, and its label. They must not be used after a
// problem.
func (s *scope) seriesOf(call *script.Call, value *script.Expr) (*series, callLabel) {
	c := s.compiler
	w := c.world
	name := call.Word("name")
	s.compiler.refs.series(call, name)
	label := s.labelOf(call)
	if name == "" || !value.OK() || label.key == nil {
		c.outputs.brokenSeries = append(c.outputs.brokenSeries, name)
		return nil, label
	}
	if e := s.own(name); e != nil && e.Type.Kind == script.Handle && !call.Has("label") {
		call.Warn(warning.Refused,
			"choose another name; for results by "+name+", add label="+name,
			"this is a single series called %s, regardless of the value of %[1]s", name)
	}
	if o := firstWith(w.series, func(o *series) bool { return o.name == name }); o != nil {
		switch {
		case o.function != call.Name || (o.typ != value.Type && !script.FitsAnyUnit(value)):
			call.Report("choose another name, or check the units",
				"%s is given %v by %s at %v", name, o.typ, o.function, o.first)
		case o.label != label.typ:
			call.Report("use the same type of label everywhere, or no label",
				"%s is labelled differently at %v", name, o.first)
		default:
			s.checkOwnLabels(o, call, label)
		}
		return o, label
	}
	if !script.IsWord(name) || c.outputs.isResult(name) || len(w.series) == maxSeries {
		call.Report(fmt.Sprintf("use letters, digits and _, and at most %d names; "+
			"platforms, strength and the names of other results are reserved",
			maxSeries),
			"%q is not a valid series name", name)
		return nil, label
	}
	o := c.outputs.defineSeries(&series{name: name, function: call.Name, typ: value.Type,
		label: label.typ, first: call.Place}, "")
	w.series = append(w.series, o)
	s.checkOwnLabels(o, call, label)
	return o, label
}

// isResult reports whether a name is taken among the results and tables.
func (out *outputs) isResult(name string) bool {
	return name == "platforms" || name == "strength" || out.table(name) != nil ||
		slices.ContainsFunc(out.world.numericResults, func(g numericResult) bool {
			return strings.HasPrefix(g.name, name+".")
		}) ||
		slices.ContainsFunc(out.world.series, func(o *series) bool {
			return o.name == name || strings.HasPrefix(o.name, name+".")
		})
}

func (s *scope) count(c *script.Call) *script.Expr {
	c.Takes("name", "n", "label")
	n := script.Constant(plainType(), 1)
	if c.Has("n") {
		n = c.Arg("n", plainType())
	}
	o, label := s.seriesOf(c, n)
	key := label.key
	return script.NewAddition(func(f *script.Frame) {
		x := n.Number(f)
		if x != math.Trunc(x) || math.Abs(x) > 1<<53 {
			c.Fail(f, "count is given %g, which is not a whole number: use observe, and take the sum", x)
		}
		o.write(platformOf(f).context, sim.OpAdd, key(f), x)
	})
}

// onlyRecords marks a function that writes statistics. A process decides nothing by its arguments.
func onlyRecords(compile func(*scope, *script.Call) *script.Expr) func(*scope, *script.Call) *script.Expr {
	return func(s *scope, c *script.Call) *script.Expr {
		if s.template == nil || s.template.processOf(s.compiler.currentRule) == nil {
			return compile(s, c)
		}
		return s.compiler.scripts.Unread(func() *script.Expr { return compile(s, c) })
	}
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
	change := s.write(c, "by", sim.OpAdd)
	change.Adds = true
	return change
}

// write compiles a call that gives the number in one of its arguments to a series.
func (s *scope) write(c *script.Call, param string, op sim.Op) *script.Expr {
	reading := s.compiler.scripts.Read(func() *script.Expr { return c.Number(param) })
	value := reading.Expr
	o, label := s.seriesOf(c, value)
	key := label.key
	var call *setter
	if o != nil && o.function == "gauge" && op == sim.OpSet && o.label == label.typ {
		call = s.noteSetter(o, &setter{template: s.template, at: c.Place, label: label}, reading)
	}
	if o != nil && o.function == "gauge" {
		copiesLevel := op == sim.OpSet && value.Rate != nil && !value.Clocked
		o.writers = append(o.writers, gaugeWriter{c.Place, s.compiler.currentRule, copiesLevel})
	}
	if o != nil && o.function == "observe" {
		o.noteTiming(value.Drifts())
	}
	return script.NewAction(func(f *script.Frame) {
		x := value.Number(f)
		if math.IsInf(x, 0) {
			c.Fail(f, "%s is given %g, which is not finite: test the value first", c.Name, x)
		}
		level := key(f)
		o.write(platformOf(f).context, op, level, x)
		if call != nil && call.state.template != nil {
			state := call.state.Of(platformOf(f))
			state.Calls++
			state.Key = level
		}
	})
}
