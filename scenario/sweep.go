package scenario

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// Sweep says how the points of a sweep are replicated. Defaults are filled in.
type Sweep struct {
	// Design is grid, latin, sobol, saltelli, morris, table or fit.
	Design string
	// Fewest and Most bound the replications of a point. They are equal without Until. Both are
	// even numbers if Antithetic is set.
	Fewest, Most int
	// Round is the number of replications between two checks of precision. It is an even number if
	// Antithetic is set.
	Round int
	Until []Target
	// Confidence is the level of the intervals shown.
	Confidence         float64
	Common, Antithetic bool
	// Outputs are those to keep; empty means all.
	Outputs []string
	// Skip makes the sweep continue when a run still fails after Retries further attempts.
	Skip    bool
	Retries int
	Split   *Split
	// Timeout is the wall time after which a run fails; 0 means no limit.
	Timeout time.Duration
	// Baseline is the point that the others are compared with, or nil.
	Baseline *int
	// OverTime names the series that are summarised over time.
	OverTime []string
	// Fit is nil unless Design is fit.
	Fit *Fit
}

// combines reports whether the design has a point for each combination of values.
func (s *Sweep) combines() bool { return s.Design == gridDesign || s.Design == tableDesign }

// Target is the half-width that the interval of an output must reach. Either Relative or Absolute
// is set.
type Target struct {
	Output                         string
	Relative, Absolute, Confidence float64
}

// Split asks for the probability that a series reaches the last of Levels, by multilevel splitting.
type Split struct {
	Series string
	Levels []float64
	// Effort is the number of runs per level.
	Effort int
	// Every is how often the series is inspected.
	Every sim.Duration
}

const (
	gridDesign      = "grid"
	latinDesign     = "latin"
	sobolDesign     = "sobol"
	saltelliDesign  = "saltelli"
	morrisDesign    = "morris"
	tableDesign     = "table"
	fitDesign       = "fit"
	maxSeries       = 8
	maxReplications = 1_000_000_000
	maxRetries      = 100
)

// readSweep reads the sweep section and the flags that amend it.
func (l *loader) readSweep() {
	if l.root.Get("sweep") == nil && !l.sweeping {
		return
	}
	before := l.count
	var keys sweepKeys
	n := l.section("sweep")
	if !l.readKeys(n, "sweep", &keys, "vary", "linked", "until", "split", "fit", "baseline") || l.count != before {
		return
	}
	l.sweep = Sweep{Design: cmp.Or(keys.Design, gridDesign), Common: keys.Common, Antithetic: keys.Antithetic, Outputs: keys.Outputs}
	l.readUntil(n.Present("until"), &keys)
	if l.count == before {
		l.readReplications(keys)
		l.checkRepeats("sweep.outputs", keys.Outputs, quote)
	}
	l.readOnError(keys.OnError)
	l.sweep.Timeout = time.Duration(keys.Timeout)
	l.readSplit(n.Present("split"))
	l.sweep.OverTime = keys.OverTime
	l.checkSeries("sweep.over_time", keys.OverTime)
	before = l.count
	l.readImpliedDesign(n)
	if l.readFit(n); l.count == before {
		l.readDesign(n, keys.Points)
	}
	if l.count == before {
		l.readBaseline(n.Present("baseline"))
	}
}

// readImpliedDesign handles the keys that are a design of their own.
func (l *loader) readImpliedDesign(section *node) {
	for _, name := range []string{tableDesign, fitDesign} {
		if section.Present(name) == nil {
			continue
		}
		l.sweep.Design = name
		for _, other := range []string{"design", "points", fitDesign} {
			if other != name && section.Present(other) != nil {
				l.reject("sweep."+other, "keep one", "cannot be combined with %s, which chooses the points", name)
			}
		}
	}
}

// checkSeries checks a list of series that runs are to follow over time.
func (l *loader) checkSeries(path string, names []string) {
	switch {
	case len(names) > maxSeries:
		l.reject(path, fmt.Sprintf("name at most %d", maxSeries), "%d series are too many", len(names))
	case len(names) > 0 && l.sweep.Split != nil:
		l.reject(path, "keep one", "cannot be combined with split")
	case slices.Contains(names, ""):
		l.reject(path, "name a series of the model", "a name is empty")
	default:
		l.checkRepeats(path, names, quote)
	}
}

// reject reports a problem at the place where path was written.
func (l *loader) reject(path, help, format string, args ...any) {
	l.add(l.place(path), path, faultf(help, format, args...))
}

// checkFraction reports a fraction of 1 or more, which was probably meant as a percentage.
func (l *loader) checkFraction(path string, x float64, example string) {
	if x >= 1 {
		l.reject(path, "expected a fraction between 0 and 1, such as "+example, "%v is out of range", x)
	}
}

func (l *loader) readUntil(n *node, keys *sweepKeys) {
	l.checkFraction("sweep.confidence", keys.Confidence, "0.95 for 95%")
	switch {
	case n == nil:
	case n.Kind == yamltree.List:
		for i, item := range n.Items {
			l.readTarget(item, fmt.Sprintf("sweep.until[%d]", i), keys, len(n.Items) == 1)
		}
	default:
		l.readTarget(n, "sweep.until", keys, true)
	}
	highest := 0.0
	for _, t := range l.sweep.Until {
		highest = max(highest, t.Confidence)
	}
	l.sweep.Confidence = cmp.Or(keys.Confidence, highest, 0.95)
}

func (l *loader) readTarget(n *node, path string, keys *sweepKeys, single bool) {
	var t targetKeys
	if !l.readKeys(n, path, &t) {
		return
	}
	l.checkFraction(path+".confidence", t.Confidence, "0.95 for 95%")
	l.checkFraction(path+".relative", t.Relative, "0.05 for 5%")
	const help = "write, for example, {output: wait, relative: 0.05}"
	switch {
	case t.Output == "":
		l.reject(path, help, "no output is named")
	case (t.Relative == 0) == (t.Absolute == 0):
		l.reject(path, help, "expected exactly one of relative and absolute")
	case !single && t.Fewest+t.Most > 0:
		l.reject(path, "move them up, next to until", "fewest and most apply to all targets")
	}
	keys.Fewest, keys.Most = l.innerOrOuter(path, "fewest", t.Fewest, keys.Fewest), l.innerOrOuter(path, "most", t.Most, keys.Most)
	l.sweep.Until = append(l.sweep.Until, Target{t.Output, t.Relative, t.Absolute, cmp.Or(t.Confidence, keys.Confidence, 0.95)})
}

// innerOrOuter returns the value of fewest or most, which may be written inside a target or outside
// it. If it is written in both places, one must be an override.
func (l *loader) innerOrOuter(target, key string, inside, outside int) int {
	if inside == 0 || outside != 0 && l.place("sweep."+key).File == setFlag {
		return outside
	}
	if path := join(target, key); outside != 0 && l.place(path).File != setFlag {
		l.reject(path, "keep one", "%s is given twice", key)
	}
	return inside
}

func (l *loader) readReplications(keys sweepKeys) {
	const pairs = "antithetic replications come in pairs: use an even number"
	s := &l.sweep
	s.Round = cmp.Or(keys.Round, 100)
	switch n := l.options.Replications; {
	case n < 0 || n > maxReplications:
		l.add(place{File: "--replications"}, "", faultf(fmt.Sprintf("expected 1 to %d", maxReplications), "%d is out of range", n))
	case n%2 == 1 && s.Antithetic:
		l.add(place{File: "--replications"}, "", faultf(pairs, "%d is odd", n))
	case n > 0:
		s.Until, s.Fewest, s.Most = nil, n, n
		keys = sweepKeys{Round: keys.Round}
	case s.Until == nil && keys.Fewest+keys.Most > 0:
		l.reject("sweep", "add until, or use replications for a fixed number", "fewest and most have no effect without until")
	case s.Until == nil:
		s.Fewest = cmp.Or(keys.Replications, 30)
		s.Most = s.Fewest
	case keys.Replications > 0:
		l.reject("sweep.replications", "bound until with fewest and most, or replace it with --replications", "cannot be combined with until")
	default:
		s.Most = cmp.Or(keys.Most, max(keys.Fewest, 100_000))
		if s.Fewest = cmp.Or(keys.Fewest, min(s.Most, 30)); s.Fewest > s.Most {
			l.reject("sweep.fewest", "lower fewest or raise most", "%d is more than most (%d)", s.Fewest, s.Most)
		}
	}
	counts := []int{keys.Replications, keys.Fewest, keys.Most, keys.Round}
	for i, key := range []string{"replications", "fewest", "most", "round"} {
		if s.Antithetic && counts[i]%2 == 1 {
			l.reject("sweep."+key, pairs, "%d is odd", counts[i])
		}
	}
}

// checkRepeats reports each name that a list has already. show formats a name for the message.
func (l *loader) checkRepeats(path string, names []string, show func(string) string) {
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			l.reject(fmt.Sprintf("%s[%d]", path, i), "keep one", "%s is given twice", show(name))
		}
	}
}

func (l *loader) readOnError(text string) {
	l.sweep.Skip = text != "" && text != "stop"
	if !l.sweep.Skip || text == "skip" {
		return
	}
	n, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(text, "retry("), ")"))
	if n < 1 || n > maxRetries || text != fmt.Sprintf("retry(%d)", n) {
		l.reject("sweep.on_error", fmt.Sprintf("expected stop, skip or retry(N) with N from 1 to %d", maxRetries), "unknown policy %s", quote(text))
	}
	l.sweep.Retries = n
}

func (l *loader) readSplit(n *node) {
	s := splitKeys{Effort: 100}
	if n == nil || !l.readKeys(n, "sweep.split", &s) {
		return
	}
	if s.Series == "" || len(s.Levels) == 0 || s.Every == 0 {
		l.reject("sweep.split", "write, for example, {series: in_system, levels: [5, 10, 15], every: 1 s}", "series, levels and every are required")
	}
	for i := 1; i < len(s.Levels); i++ {
		if s.Levels[i] <= s.Levels[i-1] {
			l.reject("sweep.split.levels", "list the levels in increasing order", "%v follows %v", s.Levels[i], s.Levels[i-1])
			break
		}
	}
	l.sweep.Split = (*Split)(&s)
}

// readKeys fills the tagged struct that to points to from the mapping n, and reports whether it
// found no problems. The keys in others are allowed, but left for the caller to read.
func (l *loader) readKeys(n *node, path string, to any, others ...string) bool {
	before := l.count
	v := reflect.ValueOf(to).Elem()
	for i, f := range keyFields(v.Type()) {
		others = append(others, f.name)
		if value := n.Present(f.name); value != nil {
			l.bind(f, join(path, f.name), value, v.Field(i))
		}
	}
	if n.Kind != yamltree.Mapping {
		l.add(n.At, path, faultf("its keys are "+strings.Join(others, ", "), "expected a mapping, not %v", n.Kind))
	}
	l.knownKeys(n, path, others)
	return l.count == before
}
