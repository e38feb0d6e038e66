package platform

import (
	"math"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// figure is a number among the results.
type figure struct {
	name string
	typ  script.Type
	of   func(f *sim.Final) float64
}

// ofSample returns a statistic of a sample, which is NaN if that is empty.
func (o *series) ofSample(pick func(sim.Stats) float64) func(*sim.Final) float64 {
	return func(f *sim.Final) float64 {
		if s := o.sample.Of(f); s.Count > 0 {
			return pick(s)
		}
		return math.NaN()
	}
}

// figures lists the results of a series.
func (o *series) figures() []figure {
	switch o.function {
	case "count":
		return []figure{{"", o.typ, func(f *sim.Final) float64 { return o.counter.Of(f).Sum }}}
	case "observe":
		return []figure{
			{"count", plainType(), func(f *sim.Final) float64 { return float64(o.sample.Of(f).Count) }},
			{"mean", o.typ, o.ofSample(func(s sim.Stats) float64 { return s.Mean })},
			{"min", o.typ, o.ofSample(func(s sim.Stats) float64 { return s.Min })},
			{"max", o.typ, o.ofSample(func(s sim.Stats) float64 { return s.Max })},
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

// Result adds a number in a base unit to the results, as SERVICE.NAME. It is null where of returns
// NaN. The section results can use it.
func (s *Slot) Result(name, unit string, of func(f *sim.Final) float64) {
	if !s.part.service {
		panic("only a service can call Result")
	}
	s.results = append(s.results, figure{name, s.numberType(unit), of})
}

// resultScope is the scope of the section results. Its Frame.Self is a *sim.Final.
type resultScope struct{ *scope }

// quantiles lists further figures of a sample, which only the section results has.
func (o *series) quantiles() (list []figure) {
	for i, name := range []string{"p05", "p25", "p50", "p75", "p95", "p99"} {
		list = append(list, figure{name, o.typ, o.ofSample(func(s sim.Stats) float64 { return s.Quantiles[i] })})
	}
	return list
}

func (g figure) expr() *script.Expr {
	return &script.Expr{Type: g.typ, Number: func(f *script.Frame) float64 { return g.of((*sim.Final)(f.Self)) }}
}

func objectOf(members []script.Member) *script.Expr {
	return &script.Expr{Type: script.Type{Kind: script.Object, Name: "group of results"}, Members: members}
}

func (o *series) expr() *script.Expr {
	figures := o.figures()
	switch o.function {
	case "count":
		return figures[0].expr()
	case "observe":
		figures = append(figures, o.quantiles()...)
	}
	var members []script.Member
	for _, g := range figures {
		members = append(members, script.Member{Name: g.name, Get: g.expr})
	}
	return objectOf(members)
}

// names lists what the section results can use besides params.
func (s resultScope) names() (names []script.Member) {
	w := s.world
	add := func(to *[]script.Member, name string, members []script.Member) {
		if members != nil {
			*to = append(*to, script.Member{Name: name, Get: func() *script.Expr { return objectOf(members) }})
		}
	}
	for _, o := range w.series {
		names = append(names, script.Member{Name: o.name, Get: o.expr})
	}
	names = append(names, script.Member{Name: "end", Get: figure{typ: secondsType(), of: func(f *sim.Final) float64 { return f.End.Seconds() }}.expr})
	var counts, strengths []script.Member
	for _, t := range w.templates {
		count := func(f *sim.Final) float64 { return float64(w.takeCensus(f).counts[t.number]) }
		counts = append(counts, script.Member{Name: t.name, Get: figure{typ: plainType(), of: count}.expr})
		var parts []script.Member
		for _, slot := range t.slots {
			var gauges []script.Member
			for _, o := range slot.gauges {
				gauges = append(gauges, script.Member{Name: o.name, Get: o.expr})
			}
			add(&parts, slot.name, gauges)
		}
		add(&names, t.name, parts)
	}
	for _, service := range w.services.slots {
		var results []script.Member
		for _, g := range service.results {
			results = append(results, script.Member{Name: g.name, Get: g.expr})
		}
		add(&names, service.name, results)
	}
	for i, name := range w.sides.names {
		strength := func(f *sim.Final) float64 { return w.takeCensus(f).strengths[i+1] }
		strengths = append(strengths, script.Member{Name: name, Get: figure{typ: plainType(), of: strength}.expr})
	}
	add(&names, "platforms", counts)
	add(&names, "strength", strengths)
	return names
}

func (s resultScope) Names() []string {
	names := []string{"params"}
	for _, m := range s.names() {
		names = append(names, m.Name)
	}
	return names
}

func (s resultScope) Lookup(name string, want script.Type) *script.Expr {
	for _, m := range s.names() {
		if m.Name == name {
			return m.Get()
		}
	}
	return s.scope.Lookup(name, want)
}

func (s resultScope) Help(name string) string {
	if help := s.scope.Help(name); help != "" {
		return help
	}
	return spelling.Help(name, "names", s.Names())
}

// readResults compiles the section results, and returns the function that makes all results.
func (w *World) readResults() func(*sim.Final) (map[string]any, error) {
	own := map[string]*script.Expr{}
	for _, e := range w.doc.Section("results").Entries() {
		if ValidName(e.Key, e.Value.Key()) && w.isResult(e.Key) {
			e.Value.Key().Errorf("choose another name", "there is already a result called %s", e.Key)
		}
		value := w.literal(e.Value, boolType())
		if value == nil {
			// A result that fails is null, and refuses no run.
			w.compiler.Under(script.Undecided, func() {
				value = w.compiler.Steady(source(e.Value), resultScope{&scope{world: w, at: e.Value}}, script.Want{})
			})
		}
		if own[e.Key] = value; value.OK() && value.Type.Kind != script.Number && value.Type.Kind != script.Bool {
			e.Value.Errorf("", "expected a number or true or false, not %v", value.Type)
		}
	}
	return func(f *sim.Final) (map[string]any, error) {
		results := w.standardResults(f)
		for _, o := range w.series {
			figures := map[string]any{}
			results[o.name] = figures
			for _, g := range o.figures() {
				if figures[g.name] = orNull(g.of(f)); g.name == "" {
					results[o.name] = figures[""]
				}
			}
		}
		for _, service := range w.services.slots {
			figures := map[string]any{}
			for _, g := range service.results {
				results[service.name], figures[g.name] = figures, orNull(g.of(f))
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
		value = (*bool)(nil) // If the expression fails, a sweep still knows the type.
		return e.Bool(frame)
	}
	return orNull(e.Number(frame))
}

// census is the number of platforms of each template at the end, and the strength of each side.
type census struct {
	counts    [maxTemplates]int
	strengths [maxSides + 1]float64
}

func (w *World) takeCensus(f *sim.Final) (c census) {
	f.States(func(_ sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		if t := w.byKind[kind]; t != nil {
			public := (*core)(state).Public
			c.strengths[public.Side] += public.Strength
			c.counts[t.number]++
		}
		return true
	})
	return c
}

func (w *World) standardResults(f *sim.Final) map[string]any {
	c := w.takeCensus(f)
	platforms, strength := map[string]any{}, map[string]any{}
	for _, t := range w.templates {
		platforms[t.name] = c.counts[t.number]
	}
	for i, name := range w.sides.names {
		strength[name] = orNull(c.strengths[i+1])
	}
	if len(strength) == 0 {
		return map[string]any{"platforms": platforms}
	}
	return map[string]any{"platforms": platforms, "strength": strength}
}
