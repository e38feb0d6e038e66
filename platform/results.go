package platform

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/stats"
)

// figure is a number among the results.
type figure struct {
	name string
	typ  script.Type
	of   func(f *sim.Final) float64
}

// Result adds a number in a base unit to the results, as SERVICE.NAME. It is null where of returns
// NaN. The section results can use it.
func (s *Slot) Result(name, unit string, of func(f *sim.Final) float64) {
	if !s.part.service {
		panic("only a service can call Result")
	}
	s.world.figures = append(s.world.figures, figure{s.name + "." + name, s.numberType(unit), of})
}

// Outcome adds the mean, min and max of a number over the template's platforms that exist at the
// end to the results, as TEMPLATE.PART.NAME. The section results has that of one platform too. No
// event is being handled, so the function of can only read states.
func (s *Slot) Outcome(name, unit string, of func(p *Platform, end sim.Time) float64) {
	s.mustBePart("Outcome")
	w, path, typ := s.world, s.String()+"."+name, s.numberType(unit)
	over := func(only sim.EntityID, pick func(stats.Moments) float64) func(*sim.Final) float64 {
		return func(f *sim.Final) float64 {
			var all stats.Moments
			sim.Each(f, s.template.kind, func(id sim.EntityID, state *core) {
				if state.Started && (only == 0 || id == only) {
					all.Add(of(&Platform{world: w, template: s.template, core: state}, f.End))
				}
			})
			if all.N == 0 {
				return math.NaN()
			}
			return pick(all)
		}
	}
	mean := func(m stats.Moments) float64 { return m.Mean }
	w.figures = append(w.figures, figure{path + ".mean", typ, over(0, mean)},
		figure{path + ".min", typ, over(0, func(m stats.Moments) float64 { return m.Min })},
		figure{path + ".max", typ, over(0, func(m stats.Moments) float64 { return m.Max })})
	ofOne := script.NewFunction(func(c *script.Call) *script.Expr {
		c.Takes("platform")
		switch one := c.Arg("platform", platformType()); {
		case !one.OK():
			return one
		case one.Const && one.Handle(nil) != 0:
			return figure{typ: typ, of: over(sim.EntityID(one.Handle(nil)), mean)}.expr()
		}
		return c.Report("write its name", "the platform must be known before the run")
	})
	w.outcomes = append(w.outcomes, script.Member{Name: path + "." + resultpath.ByLabel, Get: func() *script.Expr { return ofOne }})
}

// resultScope is the scope of the section results. Its Frame.Self is a *sim.Final.
type resultScope struct{ *scope }

func (g figure) expr() *script.Expr {
	return &script.Expr{Type: g.typ, Number: func(f *script.Frame) float64 { return g.of((*sim.Final)(f.Self)) }}
}

func objectOf(members []script.Member) *script.Expr {
	return &script.Expr{Type: script.Type{Kind: script.Object, Name: "group of results"}, Members: members}
}

// nested groups members whose names have dots by their first word.
func nested(names []script.Member) (members []script.Member) {
	groups := map[string][]script.Member{}
	for _, n := range names {
		first, rest, isGroup := strings.Cut(n.Name, ".")
		if !isGroup {
			members = append(members, n)
			continue
		}
		if groups[first] = append(groups[first], script.Member{Name: rest, Get: n.Get}); len(groups[first]) == 1 {
			members = append(members, script.Member{Name: first, Get: func() *script.Expr { return objectOf(nested(groups[first])) }})
		}
	}
	return members
}

// names lists what the section results can use besides params.
func (s resultScope) names() []script.Member {
	w := s.world
	var names []script.Member
	add := func(path string, t script.Type, of func(*sim.Final) float64) {
		names = append(names, script.Member{Name: path, Get: figure{typ: t, of: of}.expr})
	}
	addSeries := func(list []*series) {
		for _, o := range list {
			names = append(names, script.Member{Name: o.name, Get: func() *script.Expr { return selected{series: o}.expr(w) }})
		}
	}
	addSeries(w.series)
	add("end", secondsType(), func(f *sim.Final) float64 { return f.End.Seconds() })
	for _, t := range w.templates {
		for _, slot := range t.slots {
			addSeries(slot.gauges)
		}
	}
	for _, g := range w.figures {
		add(g.name, g.typ, g.of)
	}
	for _, t := range w.templates {
		add("platforms."+t.name, plainType(), func(f *sim.Final) float64 { return float64(w.takeCensus(f).counts[t.number]) })
	}
	for i, name := range w.sides.names {
		add("strength."+name, plainType(), func(f *sim.Final) float64 { return w.takeCensus(f).strengths[i+1] })
	}
	return nested(append(names, w.outcomes...))
}

func (s resultScope) Names() []string {
	return append([]string{"params"}, namesOf(s.names(), func(m script.Member) string { return m.Name })...)
}

func (s resultScope) Lookup(name string, want script.Type) *script.Expr {
	for _, m := range s.names() {
		if m.Name == name {
			return m.Get()
		}
	}
	if slices.Contains(s.world.brokenSeries, name) {
		return script.Failed()
	}
	return s.scope.Lookup(name, want)
}

func (s resultScope) Help(name string) string {
	if help := s.scope.Help(name); help != "" {
		return help
	}
	return spelling.Help(name, "names", s.Names())
}

// inUnitPattern matches a result that ends with the unit in which it is wanted.
var inUnitPattern = regexp.MustCompile(`(?s)^(.*\S)\s+in\s+([^\s().]+)\s*$`)

// readResult compiles an entry of the section results, and returns it with its unit.
func (w *World) readResult(node scenario.Node) (value *script.Expr, unit string) {
	if value = w.literal(node, boolType()); value != nil {
		return value, ""
	}
	text, want, size := source(node), script.Want{}, big.NewRat(1, 1)
	if match := inUnitPattern.FindStringSubmatch(text.Text); match != nil {
		var known bool
		text.Text, unit, want.Type = match[1], match[2], plainType()
		if size, want.Type.Dim, known = units.Parse(unit); unit == "%" {
			size = big.NewRat(1, 100)
		} else if !known {
			node.Errorf(fmt.Sprintf("write, for example, %q", "in "+cmp.Or(units.Meant(unit), "min")), "unknown unit %q", unit)
			return script.Failed(), ""
		}
	}
	// A result that fails is null, and refuses no run.
	w.compiler.Under(script.Undecided, func() { value = w.compiler.Steady(text, resultScope{&scope{world: w, at: node}}, want) })
	if unit == "" || !value.OK() {
		return value, value.Type.Dim.Unit()
	}
	base := value.Number
	divisor, _ := size.Float64()
	return &script.Expr{Type: value.Type, Number: func(f *script.Frame) float64 { return base(f) / divisor }}, unit
}

// readResults compiles the section results, and returns the function that makes all results.
func (w *World) readResults() func(*sim.Final) (map[string]any, error) {
	own, names, unitOf := map[string]*script.Expr{}, []string{}, map[string]string{}
	for _, e := range w.doc.Section("results").Entries() {
		if ValidName(e.Key, e.Value.Key()) && w.isResult(e.Key) {
			e.Value.Key().Errorf("choose another name", "there is already a result called %s", e.Key)
		}
		value, unit := w.readResult(e.Value)
		if value.OK() && value.Type.Kind != script.Number && value.Type.Kind != script.Bool {
			e.Value.Errorf("", "expected a number or true or false, not %v", value.Type)
		}
		own[e.Key], unitOf[e.Key], names = value, unit, append(names, e.Key)
	}
	w.builder.DescribeResults(w.describeResults(names, unitOf))
	return func(f *sim.Final) (map[string]any, error) {
		results := w.standardResults(f)
		for _, o := range w.series {
			putResult(results, o.name, w.results(o, f))
		}
		for _, g := range w.figures {
			putResult(results, g.name, orNull(g.of(f)))
		}
		for name, e := range own {
			results[name] = w.result(e, f)
		}
		return results, nil
	}
}

func putResult(results map[string]any, path string, value any) {
	first, rest, isGroup := strings.Cut(path, ".")
	if !isGroup {
		results[first] = value
		return
	}
	if _, exists := results[first].(map[string]any); !exists {
		results[first] = map[string]any{}
	}
	putResult(results[first].(map[string]any), rest, value)
}

// describeResults tells summaries and sweeps about the results. unitOf has the units of the user's.
func (w *World) describeResults(own []string, unitOf map[string]string) sim.ResultsInfo {
	for _, g := range w.figures {
		unitOf[g.name] = g.typ.Dim.Unit()
	}
	absent := map[string]any{}
	for _, o := range w.series {
		for _, s := range o.statistics() {
			suffix := strings.TrimSuffix("."+s.name, ".")
			if unitOf[o.name+suffix] = s.typ.Dim.Unit(); o.labeled() {
				path := o.name + "." + resultpath.ByLabel + "." + resultpath.AnyLabel + suffix
				unitOf[path], absent[path] = s.typ.Dim.Unit(), orNull(s.of(sim.Stats{}))
			}
		}
	}
	maps.DeleteFunc(unitOf, func(_, unit string) bool { return unit == "" })
	return sim.ResultsInfo{Own: own, Units: unitOf, Absent: absent}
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
		if t := w.byKind[kind]; t != nil && (t.ride.template == nil || t.rideIn((*core)(state)).Stage != rideStowed) {
			public := (*core)(state).Public
			c.strengths[public.Side] += public.Strength
			c.counts[t.number]++
		}
		return true
	})
	return c
}

func (w *World) standardResults(f *sim.Final) map[string]any {
	c, results := w.takeCensus(f), map[string]any{"platforms": map[string]any{}}
	for _, t := range w.templates {
		putResult(results, "platforms."+t.name, c.counts[t.number])
	}
	for i, name := range w.sides.names {
		putResult(results, "strength."+name, orNull(c.strengths[i+1]))
	}
	return results
}
