package platform

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/results/formulas"
	"github.com/simnode/simnode/sim"
)

// This file lets the formulas of the section results read the stored results of a run in place of
// the run itself. The compiled formulas are the same. Only the numbers that they name have a second
// source, and a number without one counts as missing.

// resultSource is what a formula reads. Exactly one of its fields is set.
type resultSource struct {
	final  *sim.Final
	stored *storedRun
}

// storedRun is a stored run while one formula reads it.
type storedRun struct {
	formulas.Run
	// end is NaN if the run may have ended at another time than planned.
	end    float64
	warmUp float64
	// lacks names the first number that the formula has missed.
	lacks string
}

// miss notes that the formula needs something which is not stored.
func (r *storedRun) miss(what string) float64 {
	r.lacks = cmp.Or(r.lacks, what)
	return math.NaN()
}

// number returns a stored result. A null is missing too, since it may have been NaN or infinite,
// and a formula can tell those apart.
func (r *storedRun) number(path string) float64 {
	value, isStored := r.Results[path]
	if x, isNumber := value.(float64); isNumber {
		return x
	}
	if isStored {
		return r.miss("a finite value of " + path)
	}
	return r.miss(path)
}

func (r *storedRun) endInSeconds() float64 {
	if math.IsNaN(r.end) || r.MayStop {
		return r.miss("the time at which each run has ended")
	}
	return r.end
}

// stored returns a statistic of the series or of its label.
func (s selected) stored(w *World, of statistic, r *storedRun) float64 {
	group := s.name
	statistic := "." + of.name
	if s.function == "count" {
		statistic = ""
	}
	if s.key == nil && s.function == "count" && s.labeled() {
		statistic = ".total"
	}
	if s.key != nil {
		label := w.labelText(s.series, *s.key)
		group += "." + resultpath.ByLabel + "." + label
		// A label in brackets may be one that simnode has made up.
		if s.labelling.leavesOut() || strings.HasPrefix(label, "(") {
			return r.miss(group + statistic)
		}
		if _, occurs := r.Results[group+s.countSuffix()]; !occurs && s.hasAllLabels(r) {
			return of.of(sim.Stats{})
		}
	}
	if s.function == "observe" && r.Results[group+".count"] == 0.0 {
		return of.of(sim.Stats{})
	}
	return r.number(group + statistic)
}

// countSuffix returns the end of the path of the number that a label adds to the series' count.
func (o *series) countSuffix() string {
	if o.function == "count" {
		return ""
	}
	return ".count"
}

// hasAllLabels reports whether a stored run shows that it has kept every label of the series. A
// gauge has no count that could show it.
func (o *series) hasAllLabels(r *storedRun) bool {
	suffix := o.countSuffix()
	rest, hasTotal := r.Results[o.name+cmp.Or(suffix, ".total")].(float64)
	prefix := o.name + "." + resultpath.ByLabel + "."
	for path, value := range r.Results {
		if n, isNumber := value.(float64); isNumber && strings.HasPrefix(path, prefix) && strings.HasSuffix(path, suffix) {
			rest -= n // These are whole numbers, so their order does not matter.
		}
	}
	return r.IsWhole && hasTotal && rest == 0
}

// describeFormulas describes the section results of a finished setup to a sweep.
func (c *compiler) describeFormulas(p *sim.Program, own []ownResult) *formulas.Section {
	w := c.world
	section := &formulas.Section{Standard: w.standardPaths(), Asked: w.askedSeries()}
	blank := storedRun{end: p.End.Seconds(), warmUp: p.WarmUp.Seconds()}
	if c.stops || !c.hasEnd {
		blank.end = math.NaN()
	}
	for _, x := range own {
		compute := func(run formulas.Run) (formulas.Value, string) {
			r := blank
			r.Run = run
			value := x.storedValue(w, &r)
			return value, r.lacks
		}
		section.Entries = append(section.Entries, formulas.Entry{Name: x.name, Formula: x.node.Text(), Compute: compute})
		if x.ignoresWarmUp && p.WarmUp > 0 {
			section.Effects = append(section.Effects, "results."+x.name+" ignores the warm-up")
		}
	}
	if w.machines != nil {
		section.Effects = append(section.Effects, "the time of machines is measured")
	}
	for _, o := range w.series {
		section.Effects = append(section.Effects, w.chosenLabels(o)...)
	}
	for _, warning := range w.studyWarnings {
		section.Warnings = append(section.Warnings, warning())
	}
	return section
}

// storedValue computes the entry and its margin.
func (x ownResult) storedValue(w *World, r *storedRun) (v formulas.Value) {
	from := &resultSource{stored: r}
	v.Result = w.result(x.value, from)
	if v.Result == (*bool)(nil) {
		v = formulas.Value{IsNullBoolean: true}
	}
	if m, has := x.margin(w, from, r.Margins); has {
		v.Margin = &m
	}
	return v
}

// standardPaths returns those of resultPaths that do not depend on the run or on the sweep.
func (w *World) standardPaths() []string {
	shares, _ := w.machines.paths()
	return slices.DeleteFunc(w.resultPaths(), func(path string) bool {
		return strings.Contains(path, resultpath.AnyLabel) || slices.Contains(shares, path)
	})
}

// chosenLabels names the labels that a series has only because the section results asks for them.
func (w *World) chosenLabels(o *series) (effects []string) {
	if !o.labelling.leavesOut() {
		return nil
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(o.labelling.chosen))) {
		if id > o.labelling.last {
			effects = append(effects, fmt.Sprintf("%s has the label %s", o.name, w.PlatformName(id)))
		}
	}
	return effects
}
