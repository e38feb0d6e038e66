package sweep

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/saved/spotcheck"
)

// maxWarningsPerKind limits a summary's warnings about outputs and, separately, the warnings of its
// runs with each code.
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
	rules            rowRules
}

// leftOut counts the values of an output that its statistics lack.
type leftOut struct{ missing, infinite int }

// modelWarning is a warning from the model, in the wording of the first run that gave it.
type modelWarning struct {
	warning.Warning
	key warningKey
	// first and last each hold a point and a replication.
	first, last [2]int
	runs        int
}

// warningKey is what warnings have in common that count as one.
type warningKey struct {
	code, subject string
	// earlier counts the warnings of the same run with this code and subject.
	earlier int
}

// modelWarnings counts the warnings of runs.
type modelWarnings struct {
	list []*modelWarning
	// more has the codes for which the list had no room.
	more []string
}

// add counts a warning of a run.
func (m *modelWarnings) add(key warningKey, w warning.Warning, run [2]int) {
	switch i := slices.IndexFunc(m.list, func(n *modelWarning) bool { return n.key == key }); {
	case i >= 0 && m.list[i].last != run:
		m.list[i].last = run
		m.list[i].runs++
	case i < 0 && m.count(key.code) < maxWarningsPerKind:
		m.list = append(m.list, &modelWarning{Warning: w, key: key, first: run, last: run, runs: 1})
	case i < 0 && !slices.Contains(m.more, key.code):
		m.more = append(m.more, key.code)
	}
}

func (m *modelWarnings) count(code string) (n int) {
	for _, w := range m.list {
		if w.key.code == code {
			n++
		}
	}
	return n
}

// keyOf returns the key of a warning, with earlier still 0. A warning without a code can be told
// from others only by its words, so its subject is its text without the words that have digits.
func keyOf(w warning.Warning) warningKey {
	if w.Code != warning.Other || w.Subject != "" {
		return warningKey{code: w.Code, subject: w.Subject}
	}
	words := slices.DeleteFunc(strings.Fields(w.Text), func(word string) bool {
		word = strings.TrimLeft(word, "(-")
		return word != "" && '0' <= word[0] && word[0] <= '9'
	})
	return warningKey{code: w.Code, subject: strings.Join(words, " ")}
}

func newSummaryWarnings() summaryWarnings {
	return summaryWarnings{constant: map[string]int{}, leftOut: map[string]leftOut{}}
}

func (d *summaryWarnings) addRow(r Row) {
	d.rules.add(r)
	d.builds = r.addBuilds(d.builds)
	run := [2]int{r.Point, r.Replication}
	var keys []warningKey
	for _, line := range r.Warnings {
		w := warning.Read(line)
		key := keyOf(w)
		for key.code != warning.Other && slices.Contains(keys, key) {
			key.earlier++
		}
		keys = append(keys, key)
		d.ofSweep.add(key, w, run)
		d.ofPoint.add(key, w, run)
	}
}

// endPoint returns the warnings of the rows that were added since its last call, apart from those
// that are accepted.
func (d *summaryWarnings) endPoint(accept []string) (list []RunWarning) {
	var all []warning.Warning
	for _, n := range d.ofPoint.list {
		all = append(all, n.Warning)
	}
	for i, w := range warning.Judge(all, accept) {
		if !w.Accepted {
			runs := d.ofPoint.list[i].runs
			list = append(list, RunWarning{w.String(), runs, w.Code, w.Subject, w.CanBias})
		}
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
	for name := range t.outputs {
		if t.statsOf(name).constant() {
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
	add := func(code, subject, format string, args ...any) {
		list = append(list, warning.Markf(code, subject, format, args...))
	}
	if s.Partial {
		add(warning.PartialSweep, "",
			"these results are partial: the sweep ended early, with %d of %d points complete; "+
				"runs that take long may be under-represented", w.finished, w.planned)
	}
	if text := w.Sweep.mixedRules(ctx, d.rules, w.differs); text != "" {
		add(warning.EarlierRules, "", "%s", text)
	}
	if lacked := compat.WithoutForks(w.Review.Corrections()); len(lacked) > 0 && w.Sweep.hasStoredFork() {
		add(warning.EarlierRules, "--from", "the forks start from a checkpoint that was computed before "+
			"simnode was corrected (%s): compute its run again, and fork from a new checkpoint",
			strings.Join(lacked, "; "))
	}
	s.OtherProgram = spotcheck.Headline(w.Sweep.Template.Model, d.builds, w.Requester)
	if text := spotcheck.BuildsWarning(d.builds, w.Requester); text != "" {
		add(warning.OtherProgram, "", "%s", text)
	}
	if text := w.Sweep.Spec.ForkNote; text != "" {
		add(warning.OtherProgram, "", "%s", text)
	}
	if fork := w.Sweep.fork; fork != nil && len(s.Tables) > 0 && w.Sweep.warmUp() < fork.At {
		add(warning.IncompleteOutput, "sweep.tables",
			"the kept tables have the rows from the checkpoint at %v on, although the results cover "+
				"the whole run; the earlier rows are in the output of the original run", fork.At)
	}
	list = append(list, w.Sweep.Template.Warnings...)
	list = append(list, w.warningsOfRuns()...)
	if len(d.unreached) > 0 {
		add(warning.Imprecise, "sweep.split",
			"at %d of %d points no trial of the splitting reached the last level (none reached %g%s), "+
				"so a probability of 0 only indicates that the event was too rare to find: "+
				"raise sweep.split.effort, or add levels below that one",
			len(d.unreached), len(s.Points), d.unreached[0].level,
			withLabel(w.Sweep.PointLabel(d.unreached[0].point)))
	}
	if d.imprecise > 0 {
		add(warning.Imprecise, "sweep.until",
			"%d of %d points did not reach the requested precision, which for a number also takes %d "+
				"runs that differ from its commonest value; raise sweep.most (%d) to continue",
			d.imprecise, len(s.Points), fewestDiffering, w.Sweep.Most)
	}
	for _, name := range s.Outputs {
		if n := d.constant[name]; n > 0 && w.Sweep.isTarget(name) {
			add(warning.Imprecise, name,
				"%s did not vary at %d of %d points, so its precision there is unknown: a rare different "+
					"value may have been missed; raise sweep.fewest to look further", name, n, len(s.Points))
		}
	}
	if s.Failed > 0 {
		add(warning.FailedRuns, "",
			"%d of %d runs failed and are excluded, which biases the statistics if failure depends on "+
				"the outcome; see %s", s.Failed, s.Runs, failedFile)
	}
	if len(s.Outputs) == 0 && s.Failed < s.Runs {
		add(warning.IncompleteOutput, "sweep.outputs",
			"the model has no numeric results; list its series in sweep.outputs, %s", w.Sweep.seriesToList())
	}
	renamed := w.renamed[:min(len(w.renamed), maxWarningsPerKind)]
	return slices.Concat(list, renamed, d.aboutOutputs(s))
}

// warningsOfRuns returns the warnings that runs have given, each with the number of those runs.
func (w *writer) warningsOfRuns() (list []string) {
	for _, n := range w.warned.ofSweep.list {
		if slices.Contains(w.Sweep.Template.Warnings, n.String()) {
			continue
		}
		list = append(list, warning.Markf(n.Code, n.Subject, "%s (in %d of %d runs, first in %s)",
			n.Text, n.runs, w.summary.Runs, w.Sweep.runName(n.first[0], n.first[1])))
	}
	for _, code := range w.warned.ofSweep.more {
		list = append(list, warning.Mark(code, "unlisted",
			"the model produced more warnings; repeat individual runs to see them"))
	}
	return list
}

// AddWarnings is like summary.Summary.AddWarnings.
func (s *Summary) AddWarnings(lines ...string) {
	all := warning.Lines(s.WarningDetails, slices.Concat(s.Warnings, lines))
	s.Warnings = warning.Unaccepted(all, s.AcceptWarnings)
	s.WarningDetails = warning.Details(all, s.AcceptWarnings)
}

func (d *summaryWarnings) aboutOutputs(s *Summary) (list []string) {
	var missing []string
	for _, name := range s.Outputs {
		if n := d.leftOut[name].infinite; n > 0 {
			list = append(list, warning.Markf(warning.NotFinite, name,
				"%s is infinite in %d of %d runs; its mean, extremes and "+
					"quantiles are those of the finite values only", name, n, s.Runs))
		}
		if n := d.leftOut[name].missing; n > 0 {
			missing = append(missing, warning.Markf(warning.NotFinite, name,
				"%s is NaN or missing in %d of %d runs, which its "+
					"statistics exclude", name, n, s.Runs))
		}
	}
	if list = append(list, missing...); len(list) > maxWarningsPerKind {
		list = append(list[:maxWarningsPerKind], warning.Markf(warning.NotFinite, "",
			"more outputs have missing values; see the columns "+
				"missing and infinite of %s", pointsFile))
	}
	return list
}
