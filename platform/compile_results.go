package platform

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/formulas"
	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// outputs declares the series, tables and results of a run, whose names must all differ.
type outputs struct {
	*compilation
	tables []*table
	// outcomes holds the functions that give an outcome of one platform.
	outcomes []script.Member
	// brokenSeries names the series that a problem has kept from being declared.
	brokenSeries []string
	// margins holds the functions of Slot.Margins.
	margins []func(*sim.Final) map[string]sim.Margin
	// titles and unplotted hold what Slot.Titles and Slot.LeaveUnplotted were given.
	titles    []partTitle
	unplotted []string
	// checks holds the titles of the series that exist only for a check of the scenario.
	checks []sim.ResultTitle
}

// resultScope is the scope of the section results. Its Frame.Self is a *resultSource.
type resultScope struct {
	*scope
	uses *resultUses
}

// resultUses says what the formula of a result has named.
type resultUses struct {
	warmUp bool
	// paths lists the series and other results among the names.
	paths []string
	// offsets moves some of those results while the margin of the formula is computed.
	offsets map[string]float64
	// repeated is the path of the result that is the whole formula, or empty.
	repeated string
}

// moving makes the number of a result follow u.offsets.
func (u *resultUses) moving(path string, e *script.Expr) *script.Expr {
	of := e.Number
	e.Number = func(f *script.Frame) float64 {
		if offset := u.offsets[path]; offset != 0 {
			return of(f) + offset
		}
		return of(f)
	}
	return e
}

// warmUpName is the name of the scenario's warm-up, unless the scenario declares that name itself.
const warmUpName = "warm_up"

// expr compiles a number that sweeps do not store. g.name says what it is.
func (g numericResult) expr() *script.Expr {
	return g.exprOr(func(r *storedRun) float64 { return r.miss(g.name) })
}

// exprOr compiles a number that a function can also read from a stored run.
func (g numericResult) exprOr(stored func(*storedRun) float64) *script.Expr {
	return &script.Expr{Type: g.typ, Steady: true, Number: func(f *script.Frame) float64 {
		from := (*resultSource)(f.Self)
		if from.stored != nil {
			return stored(from.stored)
		}
		return g.of(from.final)
	}}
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
		groups[first] = append(groups[first], script.Member{Name: rest, Get: n.Get})
		if len(groups[first]) == 1 {
			members = append(members, script.Member{Name: first, Get: func() *script.Expr {
				return objectOf(nested(groups[first]))
			}})
		}
	}
	return members
}

// names lists what the section results can use besides params.
func (s resultScope) names() []script.Member {
	c := s.compiler
	w := c.world
	var names []script.Member
	addWith := func(path string, t script.Type, of func(*sim.Final) float64, stored func(*storedRun) float64) {
		names = append(names, script.Member{Name: path, Get: func() *script.Expr {
			s.uses.paths = append(s.uses.paths, path)
			return s.uses.moving(path, numericResult{typ: t, of: of}.exprOr(stored))
		}})
	}
	add := func(path string, t script.Type, of func(*sim.Final) float64) {
		addWith(path, t, of, func(r *storedRun) float64 { return r.number(path) })
	}
	addSeries := func(list []*series) {
		for _, o := range list {
			names = append(names, script.Member{Name: o.name, Get: func() *script.Expr {
				s.uses.paths = append(s.uses.paths, o.name)
				return selected{series: o}.expr(c)
			}})
		}
	}
	addSeries(w.series)
	addWith("end", secondsType(), func(f *sim.Final) float64 { return f.End.Seconds() }, (*storedRun).endInSeconds)
	for _, t := range w.templates {
		for _, slot := range t.slots {
			addSeries(slot.gauges)
		}
	}
	for _, g := range w.numericResults {
		add(g.name, g.typ, g.of)
	}
	for _, t := range w.templates {
		add("platforms."+t.name, plainType(), func(f *sim.Final) float64 {
			return float64(w.takeCensus(f).counts[t.number])
		})
	}
	for i, name := range w.sides.names {
		add("strength."+name, plainType(), func(f *sim.Final) float64 {
			return w.takeCensus(f).strengths[i+1]
		})
	}
	for _, m := range c.outputs.outcomes {
		names = append(names, script.Member{Name: m.Name, Get: func() *script.Expr {
			s.uses.paths = append(s.uses.paths, m.Name)
			return m.Get()
		}})
	}
	if w.machines != nil {
		names = append(names, script.Member{Name: timeshares.Result, Get: func() *script.Expr {
			s.uses.paths = append(s.uses.paths, timeshares.Result)
			return w.machines.expr()
		}})
	}
	return nested(c.withFailedParts(names))
}

// withFailedParts replaces the names of each part or service that may lack some by its own name,
// after which anything may follow.
func (c *compiler) withFailedParts(names []script.Member) []script.Member {
	for _, t := range append([]*template{c.services}, c.world.templates...) {
		for _, slot := range t.slots {
			if !slot.mayLackNames() {
				continue
			}
			path := slot.name
			if t != c.services {
				path = t.name + "." + path
			}
			names = slices.DeleteFunc(names, func(m script.Member) bool {
				return strings.HasPrefix(m.Name, path+".")
			})
			names = append(names, script.Member{Name: path, Get: script.Failed})
		}
	}
	return names
}

var seriesPattern = regexp.MustCompile(`\b(?:count|gauge|observe)\s*\(\s*["']?([\pL_][\pL\d_]*)`)

// isBrokenSeries reports whether a problem has kept a series from being declared. The scripts are
// searched as text, since a rule with a problem may not have been compiled.
func (c *compiler) isBrokenSeries(name string) bool {
	if known := slices.Contains(c.outputs.brokenSeries, name); known || !c.doc.Failed() {
		return known
	}
	for _, t := range c.world.templates {
		for _, d := range t.line {
			for _, g := range seriesPattern.FindAllStringSubmatch(c.names.scriptsOf(d), -1) {
				if g[1] == name {
					return true
				}
			}
		}
	}
	return false
}

func (s resultScope) Names() []string {
	names := namesOf(s.names(), func(m script.Member) string { return m.Name })
	return append([]string{"params", warmUpName}, names...)
}

func (s resultScope) Lookup(name string, want script.Type) *script.Expr {
	for _, m := range s.names() {
		if m.Name == name {
			e := m.Get()
			if name == "end" {
				e.Powers.End = 1
			}
			return e
		}
	}
	if s.compiler.isBrokenSeries(name) {
		return script.Failed()
	}
	if e := s.scope.Lookup(name, want); e != nil || name != warmUpName {
		return e
	}
	s.uses.warmUp = true
	warmUp := numericResult{typ: secondsType(), of: func(f *sim.Final) float64 { return f.WarmUp().Seconds() }}
	return warmUp.exprOr(func(r *storedRun) float64 { return r.warmUp })
}

func (s resultScope) Help(name string) string {
	if help := s.scope.Help(name); help != "" {
		return help
	}
	return spelling.Help(name, "names", s.Names())
}

// inUnitPattern matches a result that ends with the unit in which it is wanted.
var inUnitPattern = regexp.MustCompile(
	`(?s)^(.*\S)[\s\p{Zs}]+in[\s\p{Zs}]+([^\s\p{Zs}().]+)[\s\p{Zs}]*$`)

// readResult compiles an entry of the section results, and returns it with its unit.
func (out *outputs) readResult(node scenario.Node, uses *resultUses) (value *script.Expr, unit string) {
	value = out.values.literal(node, boolType())
	if value != nil {
		return value, ""
	}
	text := source(node)
	want := script.Want{}
	size := big.NewRat(1, 1)
	if match := inUnitPattern.FindStringSubmatch(text.Text); match != nil {
		var known bool
		text.Text = match[1]
		unit = units.Symbol(match[2])
		want.Type = plainType()
		size, want.Type.Dim, known = units.Read(unit)
		if unit == "%" {
			size = big.NewRat(1, 100)
		} else if !known {
			node.Errorf(fmt.Sprintf("write, for example, %q", "in "+cmp.Or(units.Meant(unit), "min")),
				"unknown unit %q", unit)
			return script.Failed(), ""
		}
	}
	uses.repeated = pathOfFormula(text.Text)
	// A result that cannot be computed is null, and does not prevent the run.
	out.scripts.Under(script.Undecided, func() {
		value = out.scripts.Steady(text, resultScope{out.values.globalScope(node), uses}, want)
	})
	if unit == "" || !value.OK() {
		return value, value.Type.Dim.Unit()
	}
	base := value.Number
	divisor, _ := size.Float64()
	return &script.Expr{Type: value.Type, Powers: value.Powers, Steady: true,
		Number: func(f *script.Frame) float64 { return base(f) / divisor }}, unit
}

// The refusal of a rate that ignores the warm-up.
const (
	rateProblem = "relates a total to end, but totals count only what follows the warm-up"
	rateHelp    = "write (end - warm_up) in place of end"
)

// hasWarmUp reports whether the scenario gives a warm-up as a duration. Any other, such as a date or
// the iterations of road traffic, is known only to the results.
func (out *outputs) hasWarmUp() bool {
	node := out.doc.Section(warmUpName)
	if !node.IsText() {
		return false
	}
	seconds, ok := node.Quantity("s")
	return ok && seconds > 0
}

// readResults compiles the section results, and returns the function that makes all results.
func (out *outputs) readResults() func(*sim.Final) (map[string]any, error) {
	w := out.world
	own := map[string]*script.Expr{}
	names := []string{}
	var ignoringWarmUp []string
	var entries []ownResult
	unitOf := map[string]string{}
	sources := map[string][]string{"end": nil, "platforms": nil, "strength": nil}
	for _, e := range out.doc.Section(formulas.Key).Entries() {
		if ValidName(e.Key, e.Value.Key()) && out.isResult(e.Key) {
			e.Value.Key().Errorf("choose another name", "there is already a result called %s", e.Key)
		}
		var uses resultUses
		value, unit := out.readResult(e.Value, &uses)
		switch {
		case !value.Powers.HasRate || uses.warmUp:
		case out.hasWarmUp():
			e.Value.Warn(warning.Refused, rateHelp, "this "+rateProblem)
		default:
			ignoringWarmUp = append(ignoringWarmUp, e.Key)
		}
		if value.OK() && value.Type.Kind != script.Number && value.Type.Kind != script.Bool {
			e.Value.Errorf("", "expected a number or true or false, not %v", value.Type)
		}
		own[e.Key] = value
		unitOf[e.Key] = unit
		sources[e.Key] = uses.paths
		names = append(names, e.Key)
		entry := ownResult{name: e.Key, value: value, uses: &uses, node: e.Value}
		entry.ignoresWarmUp = slices.Contains(ignoringWarmUp, e.Key)
		entries = append(entries, entry)
	}
	out.declareMargins(entries)
	w.markAnswers(len(names) > 0, out.doc.NamedAnswers())
	info := out.describeResults(names, unitOf)
	info.Sources = sources
	info.Shown.Titles = out.resultTitles(names)
	info.Shown.Repeats = repeatedResults(entries)
	info.Shown.Unplotted = out.unplotted
	if all := w.machines; all != nil && !all.inResults {
		info.SkipShares = func() { all.skipped = true }
	}
	out.builder.DescribeResults(info)
	out.doc.DescribeFormulas(func(p *sim.Program) *formulas.Section {
		return out.values.compiler.describeFormulas(p, entries)
	})
	out.doc.ListResults(func() []string { return slices.Concat(names, w.resultPaths()) })
	return func(f *sim.Final) (map[string]any, error) {
		if f.WarmUp() > 0 && len(ignoringWarmUp) > 0 {
			f.Warn(warning.Refused, "results", "results.%s "+rateProblem+": "+rateHelp, ignoringWarmUp[0])
		}
		return w.allResults(f, own), nil
	}
}

// describeResults describes the results for summaries and sweeps. On entry, unitOf holds the units
// of the results that the user has defined.
func (out *outputs) describeResults(own []string, unitOf map[string]string) sim.ResultsInfo {
	for _, g := range out.world.numericResults {
		unitOf[g.name] = g.typ.Dim.Unit()
	}
	absent := map[string]any{}
	for _, o := range out.world.series {
		for _, s := range o.statistics() {
			suffix := strings.TrimSuffix("."+s.name, ".")
			unitOf[o.name+suffix] = s.typ.Dim.Unit()
			if o.labeled() {
				path := o.name + "." + resultpath.ByLabel + "." + resultpath.AnyLabel + suffix
				unitOf[path], absent[path] = s.typ.Dim.Unit(), orNull(s.of(sim.Stats{}))
			}
		}
	}
	_, ofOneMachine := out.world.machines.paths()
	for _, path := range ofOneMachine {
		absent[path] = nil
	}
	maps.DeleteFunc(unitOf, func(_, unit string) bool { return unit == "" })
	return sim.ResultsInfo{Own: own, Units: unitOf, Absent: absent}
}
