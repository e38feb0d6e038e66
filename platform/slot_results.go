package platform

import (
	"math"
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/results/formulas"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Result adds a number in a base unit to the results, as SERVICE.NAME. The result is null if the
// callback returns NaN. The section "results" can use the number. A callback that reads it from
// states names it with f.WholeRun, if it then includes the warm-up.
func (s *Slot) Result(name, unit string, of func(f *sim.Final) float64) {
	if !s.part.service {
		panic("only a service can call Result")
	}
	s.compiler.world.numericResults = append(s.compiler.world.numericResults,
		numericResult{s.name + "." + name, s.numberType(unit), of})
}

// Outcome adds the mean, min and max of a number to the results, as TEMPLATE.PART.NAME. They are
// taken over the template's platforms that exist at the end. The section "results" can also use the
// number of a single platform. The callback runs outside any event, so it can only read states.
// A run with a warm-up therefore names the outcome as one that covers the whole run.
func (s *Slot) Outcome(name, unit string, of func(p *Platform, end sim.Time) float64) {
	s.mustBePart("Outcome")
	c := s.compiler
	w := c.world
	path := s.String() + "." + name
	typ := s.numberType(unit)
	s.template.isReadAtEnd = true
	over := func(only sim.EntityID, pick func(stats.Moments) float64) func(*sim.Final) float64 {
		return func(f *sim.Final) float64 {
			f.WholeRun(path)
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
	w.numericResults = append(w.numericResults, numericResult{path + ".mean", typ, over(0, mean)},
		numericResult{path + ".min", typ, over(0, func(m stats.Moments) float64 { return m.Min })},
		numericResult{path + ".max", typ, over(0, func(m stats.Moments) float64 { return m.Max })})
	ofOne := script.NewFunction(func(call *script.Call) *script.Expr {
		call.Takes("platform")
		switch one := call.Arg("platform", platformType()); {
		case !one.OK():
			return one
		case one.Const && one.Handle(nil) != 0:
			return numericResult{path + " of one platform", typ, over(sim.EntityID(one.Handle(nil)), mean)}.expr()
		}
		return call.Report("specify it by name", "the platform must be known before the run")
	})
	c.outputs.outcomes = append(c.outputs.outcomes, script.Member{
		Name: path + "." + resultpath.ByLabel,
		Get:  func() *script.Expr { return ofOne },
	})
}

// Gauges declares gauges called TEMPLATE.PART.NAME, which are plotted together. The section results
// can use them.
func (s *Slot) Gauges(doc string, names ...string) (gauges []sim.Gauge) {
	var plotted []string
	for _, name := range names {
		o := s.compiler.outputs.defineSeries(&series{name: s.String() + "." + name,
			function: "gauge", typ: plainType()}, doc)
		s.gauges = append(s.gauges, o)
		gauges = append(gauges, o.gauge)
		plotted = append(plotted, o.name)
	}
	s.compiler.builder.Plot(s.String(), plotted...)
	return gauges
}

// Series is a counter, gauge or sample of a part or service, with labels of type L.
type Series[L sim.None | int | ~uint64] struct{ of *series }

// DefineSeries declares a series that is among the results like those of scripts, as
// TEMPLATE.PART.NAME or SERVICE.NAME. The unit is a base unit, or "own". L is sim.None for a series
// without labels, int, sim.EntityID, or a handle such as Text or Side.
func DefineSeries[L sim.None | int | ~uint64](
	s *Slot, kind sim.SeriesKind, name, unit, doc string,
) Series[L] {
	o := &series{name: s.String() + "." + name, function: seriesFunctions()[kind], typ: s.numberType(unit)}
	if t := reflect.TypeFor[L](); t != reflect.TypeFor[sim.None]() {
		o.label = s.fieldOf(t, "").Type
	}
	if o.label == platformType() {
		s.labelByPlatform(o)
	}
	s.compiler.world.series = append(s.compiler.world.series, s.compiler.outputs.defineSeries(o, doc))
	return Series[L]{o}
}

// Add adds a whole number to a counter, or changes the level of a gauge.
func (s Series[L]) Add(c *sim.Context, label L, x float64) { s.of.write(c, sim.OpAdd, s.key(label), x) }

// Set gives a sample a value, or sets the level of a gauge. The total of a gauge is the sum of the
// levels of its labels.
func (s Series[L]) Set(c *sim.Context, label L, x float64) { s.of.write(c, sim.OpSet, s.key(label), x) }

// Writer returns a function that is Set for a sample, and otherwise Add. The label, if the series
// has labels, is the platform's ID. Platforms that number over 1,000 share the label 0
// instead. Spawned ones do after Slot.ShareLabels.
func (s Series[L]) Writer() func(p *Platform, x float64) {
	switch o, labels := s.of, s.of.labelling; {
	case labels != nil && o.function == "observe":
		return func(p *Platform, x float64) { o.keyed.Set(p.context, labels.key(p.ID()), x) }
	case labels != nil:
		return func(p *Platform, x float64) { o.keyed.Add(p.context, labels.key(p.ID()), x) }
	case o.function == "observe":
		return func(p *Platform, x float64) { o.write(p.context, sim.OpSet, uint64(p.ID()), x) }
	case o.labeled():
		return func(p *Platform, x float64) { o.keyed.Add(p.context, uint64(p.ID()), x) }
	default:
		return func(p *Platform, x float64) { o.write(p.context, sim.OpAdd, 0, x) }
	}
}

// Of returns the statistics of all labels together.
func (s Series[L]) Of(f *sim.Final) sim.Stats { return f.Measured.Stats(s.of.index(f)) }

func (s Series[L]) key(label L) uint64 {
	if !s.of.labeled() {
		return 0
	}
	return *(*uint64)(unsafe.Pointer(&label)) // fieldOf has checked the size
}

// WarnsIfAsked declares that the part gives a warning only if isAsked returns true, which depends on
// what the study asks for. The warning has the given code, and the part as its subject. After an edit
// of the section results, a sweep then knows which of its stored runs keep the warning.
//
// mayApply reports whether a stored run may have had cause for the warning. It reads the part's
// results by names such as "wait.count", and gets NaN for one that is not stored.
func (s *Slot) WarnsIfAsked(code string, isAsked func() bool, mayApply func(result func(name string) float64) bool) {
	w := s.compiler.world
	mayApplyTo := func(run formulas.Run) bool {
		stored := storedRun{Run: run}
		return mayApply(func(name string) float64 { return stored.number(s.String() + "." + name) })
	}
	w.studyWarnings = append(w.studyWarnings, func() formulas.Warning {
		return formulas.Warning{Code: code, Subject: s.String(), IsAsked: isAsked(), MayApply: mayApplyTo}
	})
}
