package sweep

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/run/spotcheck"
)

// maxWarningsPerKind limits a summary's warnings about outputs and, separately, its warnings from
// the model.
const maxWarningsPerKind = 20

// summaryWarnings collects the warnings for the summary, in the order of the rows.
type summaryWarnings struct {
	// imprecise counts the points that have run out of replications.
	imprecise int
	// unreached lists the points of a splitting at which no trial has reached the last level.
	unreached []unreachedLevel
	// builds lists the builds that have computed the rows.
	builds []spotcheck.Build
	// constant counts, by output, the points that stopped while all values of the output were
	// equal.
	constant map[string]int
	leftOut  map[string]leftOut
	// ofSweep holds the warnings of all runs, and ofPoint those of the point that is being written.
	ofSweep, ofPoint modelWarnings
	numbers          *regexp.Regexp
	rules            rowRules
	// unrepeatable joins Row.Unrepeatable of all rows.
	unrepeatable []string
}

// leftOut counts the values of an output that its statistics lack.
type leftOut struct{ missing, infinite int }

// modelWarning is a warning from the model, in the wording of the first run that gave it.
type modelWarning struct {
	pattern, text string
	// first and last each hold a point and a replication.
	first, last [2]int
	runs        int
}

// modelWarnings counts the warnings of runs. Those that differ only in numbers count as one.
type modelWarnings struct {
	list []*modelWarning
	// more is set if the list had no room for a warning.
	more bool
}

// add counts a warning of a run. pattern is its text without numbers.
func (m *modelWarnings) add(pattern, text string, run [2]int) {
	switch i := slices.IndexFunc(m.list, func(n *modelWarning) bool { return n.pattern == pattern }); {
	case i >= 0 && m.list[i].last != run:
		m.list[i].last = run
		m.list[i].runs++
	case i < 0 && len(m.list) < maxWarningsPerKind:
		m.list = append(m.list, &modelWarning{pattern, text, run, run, 1})
	case i < 0:
		m.more = true
	}
}

func newSummaryWarnings() summaryWarnings {
	return summaryWarnings{
		constant: map[string]int{}, leftOut: map[string]leftOut{},
		numbers: regexp.MustCompile(`-?\b\d([.,]?[\wµ]|[+-]\d)*`),
	}
}

func (d *summaryWarnings) addRow(r Row) {
	d.rules.add(r)
	d.builds = r.addBuilds(d.builds)
	run := [2]int{r.Point, r.Replication}
	if len(r.Unrepeatable) > 0 {
		d.unrepeatable = joinDifferences(d.unrepeatable, r.Unrepeatable)
		d.ofPoint.add(doNotRepeat, doNotRepeat, run)
	}
	for _, text := range r.Warnings {
		pattern := d.numbers.ReplaceAllLiteralString(text, "0")
		d.ofSweep.add(pattern, text, run)
		d.ofPoint.add(pattern, text, run)
	}
}

// endPoint returns the warnings of the rows that were added since its last call.
func (d *summaryWarnings) endPoint() (list []RunWarning) {
	for _, n := range d.ofPoint.list {
		list = append(list, RunWarning{n.text, n.runs})
	}
	d.ofPoint = modelWarnings{}
	return list
}

// addPrecision records any warnings about the precision of a finished point.
func (d *summaryWarnings) addPrecision(t *tally) {
	if t.excess() > 1 {
		d.imprecise++
		return
	}
	for name, m := range t.outputs {
		if m.constant() {
			d.constant[name]++
		}
	}
}

// unreachedLevel is the lowest level that no trial of a point is known to have reached.
type unreachedLevel struct {
	point int
	level float64
}

// addSplit records a point of a splitting if all its estimates for some level are 0.
func (d *summaryWarnings) addSplit(p *Point, levels []float64) {
	for i, level := range levels {
		name := fmt.Sprint("reached.", i)
		if i == len(levels)-1 {
			name = "probability"
		}
		if o := p.Outputs[name]; o != nil && o.N > 0 && o.Max == 0 {
			d.unreached = append(d.unreached, unreachedLevel{p.Point, level})
			return
		}
	}
}

// addOutput records any warnings about an output at a point. An output without a value at the point
// has no statistics that could mislead, so it counts only if the user has named it.
func (d *summaryWarnings) addOutput(name string, o *Output, wanted bool) {
	if o.N+o.Infinite > 0 || wanted {
		was := d.leftOut[name]
		d.leftOut[name] = leftOut{was.missing + o.Missing, was.infinite + o.Infinite}
	}
}

func (w *writer) warnings(ctx context.Context) (list []string) {
	s, d := w.summary, &w.warned
	add := func(format string, args ...any) { list = append(list, fmt.Sprintf(format, args...)) }
	if len(d.unrepeatable) > 0 {
		list = append(list, w.Sweep.unrepeatableWarning(d.unrepeatable))
	}
	if s.Partial {
		add("these results are partial: the sweep ended early, with %d of %d points complete; "+
			"runs that take long may be under-represented", w.finished, w.planned)
	}
	if text := w.Sweep.mixedRules(ctx, d.rules, w.differs); text != "" {
		list = append(list, text)
	}
	if text := spotcheck.BuildsWarning(d.builds, w.Requester); text != "" {
		list = append(list, text)
	}
	if text := w.Sweep.Spec.ForkNote; text != "" {
		list = append(list, text)
	}
	if fork := w.Sweep.fork; fork != nil && len(s.Tables) > 0 {
		add("the kept tables have the rows from the checkpoint at %v on, although the results cover "+
			"the whole run; the earlier rows are in the output of the original run", fork.At)
	}
	list = append(list, w.Sweep.Template.Warnings...)
	for _, n := range d.ofSweep.list {
		if slices.Contains(w.Sweep.Template.Warnings, n.text) {
			continue
		}
		add("%s (in %d of %d runs, first in replication %d of point %d)",
			n.text, n.runs, s.Runs, n.first[1], n.first[0])
	}
	if d.ofSweep.more {
		add("the model produced more warnings; repeat individual runs to see them")
	}
	if len(d.unreached) > 0 {
		add("at %d of %d points no trial of the splitting reached the last level (at point %d, none reached %g), "+
			"so a probability of 0 and its interval only indicate that the event was too rare to find: "+
			"raise sweep.split.effort, or add levels below that one",
			len(d.unreached), len(s.Points), d.unreached[0].point, d.unreached[0].level)
	}
	if d.imprecise > 0 {
		add("%d of %d points did not reach the requested precision; raise sweep.most (%d) to continue",
			d.imprecise, len(s.Points), w.Sweep.Most)
	}
	for _, name := range s.Outputs {
		if n := d.constant[name]; n > 0 && w.Sweep.isTarget(name) {
			add("%s did not vary at %d of %d points, so its precision there is unknown: a rare different "+
				"value may have been missed; raise sweep.fewest to look further", name, n, len(s.Points))
		}
	}
	if s.Failed > 0 {
		add("%d of %d runs failed and are excluded, which biases the statistics if failure depends on "+
			"the outcome; see %s", s.Failed, s.Runs, failedFile)
	}
	if len(s.Outputs) == 0 && s.Failed < s.Runs {
		add("the model has no numeric results; list its series in sweep.outputs, %s", w.Sweep.seriesToList())
	}
	return append(list, d.aboutOutputs(s)...)
}

func (d *summaryWarnings) aboutOutputs(s *Summary) (list []string) {
	var missing []string
	for _, name := range s.Outputs {
		if n := d.leftOut[name].infinite; n > 0 {
			list = append(list, fmt.Sprintf("%s is infinite in %d of %d runs; its mean, extremes and "+
				"quantiles are those of the finite values only", name, n, s.Runs))
		}
		if n := d.leftOut[name].missing; n > 0 {
			missing = append(missing, fmt.Sprintf("%s is NaN or missing in %d of %d runs, which its "+
				"statistics exclude", name, n, s.Runs))
		}
	}
	if list = append(list, missing...); len(list) > maxWarningsPerKind {
		list = append(list[:maxWarningsPerKind], fmt.Sprintf("more outputs have missing values; see the columns "+
			"missing and infinite of %s", pointsFile))
	}
	return list
}
