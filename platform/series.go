package platform

import (
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/script"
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
	if i := slices.IndexFunc(w.series, func(o *series) bool { return o.name == name }); i >= 0 {
		o := w.series[i]
		if o.function != c.Name || o.typ != value.Type && !script.FitsAnyUnit(value) {
			c.Report("choose another name, or check the units", "%s is given %v by %s at %v", name, o.typ, o.function, o.first)
		}
		return o
	}
	if !namePattern.MatchString(name) || w.isResult(name) || len(w.series) == maxSeries {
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

// figure is a number among the results.
type figure struct {
	name string
	typ  script.Type
	of   func(f *sim.Final) float64
}

// figures lists the results of a series. Those of an empty sample are NaN.
func (o *series) figures() []figure {
	sample := func(pick func(sim.Stats) float64) func(*sim.Final) float64 {
		return func(f *sim.Final) float64 {
			if s := o.sample.Of(f); s.Count > 0 {
				return pick(s)
			}
			return math.NaN()
		}
	}
	switch o.function {
	case "count":
		return []figure{{"", o.typ, func(f *sim.Final) float64 { return o.counter.Of(f).Sum }}}
	case "observe":
		return []figure{
			{"count", plainType(), func(f *sim.Final) float64 { return float64(o.sample.Of(f).Count) }},
			{"mean", o.typ, sample(func(s sim.Stats) float64 { return s.Mean })},
			{"min", o.typ, sample(func(s sim.Stats) float64 { return s.Min })},
			{"max", o.typ, sample(func(s sim.Stats) float64 { return s.Max })},
			{"sum", o.typ, func(f *sim.Final) float64 { return o.sample.Of(f).Sum }},
		}
	}
	return []figure{
		{"mean", o.typ, func(f *sim.Final) float64 { return o.gauge.Of(f).Mean }},
		{"min", o.typ, func(f *sim.Final) float64 { return o.gauge.Of(f).Min }},
		{"max", o.typ, func(f *sim.Final) float64 { return o.gauge.Of(f).Max }},
		{"last", o.typ, func(f *sim.Final) float64 { return o.gauge.Of(f).Last }},
	}
}

// resultScope is the scope of the section results. Its Frame.Self is a *sim.Final.
type resultScope struct{ *scope }

func (s resultScope) Names() (names []string) {
	for _, o := range s.world.series {
		names = append(names, o.name)
	}
	return append(names, "params", "end")
}

func (s resultScope) Lookup(name string, want script.Type) *script.Expr {
	compile := func(g figure) *script.Expr {
		return &script.Expr{Type: g.typ, Number: func(f *script.Frame) float64 { return g.of((*sim.Final)(f.Self)) }}
	}
	i := slices.IndexFunc(s.world.series, func(o *series) bool { return o.name == name })
	switch {
	case i < 0 && name == "end":
		return compile(figure{typ: secondsType(), of: func(f *sim.Final) float64 { return f.End.Seconds() }})
	case i < 0:
		return s.scope.Lookup(name, want)
	}
	e := &script.Expr{Type: script.Type{Kind: script.Object, Name: "series"}}
	for _, g := range s.world.series[i].figures() {
		if g.name == "" {
			return compile(g)
		}
		e.Members = append(e.Members, script.Member{Name: g.name, Get: func() *script.Expr { return compile(g) }})
	}
	return e
}

// readResults compiles the section results, and returns the function that makes all results.
func (w *World) readResults() func(*sim.Final) (map[string]any, error) {
	own := map[string]*script.Expr{}
	for _, e := range w.doc.Section("results").Entries() {
		if validName(e.Key, e.Value.Key()) && w.isResult(e.Key) {
			e.Value.Key().Errorf("choose another name", "there is already a result called %s", e.Key)
		}
		value := w.literal(e.Value, boolType())
		if value == nil {
			value = w.compiler.Steady(source(e.Value), resultScope{&scope{world: w, at: e.Value}}, script.Want{})
		}
		if own[e.Key] = value; value.OK() && value.Type.Kind != script.Number && value.Type.Kind != script.Bool {
			e.Value.Errorf("", "expected a number or true or false, not %v", value.Type)
		}
	}
	return func(f *sim.Final) (map[string]any, error) {
		results := w.census(f)
		for _, o := range w.series {
			figures := map[string]any{}
			results[o.name] = figures
			for _, g := range o.figures() {
				if figures[g.name] = orNull(g.of(f)); g.name == "" {
					results[o.name] = figures[""]
				}
			}
		}
		for name, e := range own {
			results[name] = w.result(e, f)
		}
		return results, nil
	}
}

func orNull(x float64) any {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return nil
	}
	return x
}

// result computes an expression of the section results. It is nil if that fails, as in a division
// by a count of 0.
func (w *World) result(e *script.Expr, f *sim.Final) (value any) {
	defer func() {
		if r := recover(); r != nil {
			if _, ok := r.(*sim.Breach); !ok {
				panic(r)
			}
		}
	}()
	frame := &w.newPlatform().frame
	if frame.Self = unsafe.Pointer(f); e.Type.Kind == script.Bool {
		return e.Bool(frame)
	}
	return orNull(e.Number(frame))
}

// census returns the number of platforms of each template at the end, and the strength of each side.
func (w *World) census(f *sim.Final) map[string]any {
	var counts [maxTemplates]int
	var strengths [maxSides + 1]float64
	f.States(func(_ sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		if t := w.byKind[kind]; t != nil {
			public := (*core)(state).Public
			strengths[public.Side] += public.Strength
			counts[t.number]++
		}
		return true
	})
	platforms, strength := map[string]any{}, map[string]any{}
	for _, t := range w.templates {
		platforms[t.name] = counts[t.number]
	}
	for i, name := range w.sides.names {
		strength[name] = orNull(strengths[i+1])
	}
	if len(strength) == 0 {
		return map[string]any{"platforms": platforms}
	}
	return map[string]any{"platforms": platforms, "strength": strength}
}
