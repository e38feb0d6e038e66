package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// Sweep says how the points of a sweep are replicated. Defaults are filled in.
type Sweep struct {
	// Design is grid, latin, sobol, saltelli, morris, table or fit.
	Design string
	// Fewest and Most bound the replications of a point. They are equal without Until and Choose.
	// Both are even numbers if Antithetic is set.
	Fewest, Most int
	// Round is the number of replications between two checks of precision. It is an even number if
	// Antithetic is set.
	Round int
	Until []Target
	// Confidence is the level of the intervals shown.
	Confidence float64
	// Common gives all points the same seeds. That is the default of a grid or a table.
	Common     bool
	Antithetic bool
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
	// KeepTables names the tables of the model that are kept for every run.
	KeepTables []string
	// Fit is nil unless Design is fit.
	Fit *Fit
	// Choose is nil unless the sweep stops running the points that cannot be the best.
	Choose *Choose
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

// sweepReader fills in a sweepPlan.
type sweepReader struct {
	*binder
	*sweepPlan
}

// readSweep reads the sweep section and the flags that amend it.
func (sr sweepReader) readSweep() {
	if sr.root.Get("sweep") == nil && !sr.sweeping {
		return
	}
	before := sr.count
	var keys sweepKeys
	n := sr.section("sweep")
	if !sr.readKeys(n, "sweep", &keys, "vary", "linked", "until", "split", "fit", "choose", "baseline") || sr.count != before {
		return
	}
	sr.sweep = Sweep{Design: cmp.Or(keys.Design, gridDesign), Common: keys.Common, Antithetic: keys.Antithetic, Outputs: keys.Outputs}
	sr.readUntil(n.Present("until"), &keys)
	sr.readChoose(n.Present("choose"))
	if sr.count == before {
		sr.readReplications(keys)
		sr.checkRepeats("sweep.outputs", keys.Outputs, quote)
	}
	sr.readOnError(keys.OnError)
	sr.sweep.Timeout = time.Duration(keys.Timeout)
	sr.readSplit(n.Present("split"))
	sr.sweep.OverTime = keys.OverTime
	sr.checkSeries("sweep.over_time", keys.OverTime)
	sr.sweep.KeepTables = keys.KeepTables
	sr.checkSeries("sweep.keep_tables", keys.KeepTables)
	before = sr.count
	sr.readImpliedDesign(n)
	if sr.readFit(n); sr.count == before {
		sr.readDesign(n, keys.Points)
	}
	if sr.count == before {
		sr.readBaseline(n.Present("baseline"))
		sr.checkAlternatives()
	}
}

// readImpliedDesign handles the keys that are a design of their own.
func (sr sweepReader) readImpliedDesign(section *node) {
	for _, name := range []string{tableDesign, fitDesign} {
		if section.Present(name) == nil {
			continue
		}
		sr.sweep.Design = name
		for _, other := range []string{"design", "points", fitDesign} {
			if other != name && section.Present(other) != nil {
				sr.reject("sweep."+other, "keep one", "cannot be combined with %s, which chooses the points", name)
			}
		}
	}
}

// checkSeries checks a list of series that runs are to follow over time, or to keep.
func (sr sweepReader) checkSeries(path string, names []string) {
	switch {
	case len(names) > maxSeries:
		sr.reject(path, fmt.Sprintf("list at most %d", maxSeries), "too many series (%d)", len(names))
	case len(names) > 0 && sr.sweep.Split != nil:
		sr.reject(path, "keep one", "cannot be combined with split")
	case slices.Contains(names, ""):
		sr.reject(path, "specify a series of the model", "a name is empty")
	default:
		sr.checkRepeats(path, names, quote)
	}
}

func (sr sweepReader) readUntil(n *node, keys *sweepKeys) {
	sr.checkFraction("sweep.confidence", keys.Confidence, "0.95 for 95%")
	switch {
	case n == nil:
	case n.Kind == yamltree.List:
		for i, item := range n.Items {
			sr.readTarget(item, fmt.Sprintf("sweep.until[%d]", i), keys, len(n.Items) == 1)
		}
	default:
		sr.readTarget(n, "sweep.until", keys, true)
	}
	highest := 0.0
	for _, t := range sr.sweep.Until {
		highest = max(highest, t.Confidence)
	}
	sr.sweep.Confidence = cmp.Or(keys.Confidence, highest, 0.95)
}

func (sr sweepReader) readTarget(n *node, path string, keys *sweepKeys, single bool) {
	var t targetKeys
	if !sr.readKeys(n, path, &t) {
		return
	}
	sr.checkFraction(path+".confidence", t.Confidence, "0.95 for 95%")
	sr.checkFraction(path+".relative", t.Relative, "0.05 for 5%")
	const help = "write, for example, {output: wait, relative: 0.05}"
	switch {
	case t.Output == "":
		sr.reject(path, help, "no output is specified")
	case (t.Relative == 0) == (t.Absolute == 0):
		sr.reject(path, help, "expected exactly one of relative and absolute")
	case !single && t.Fewest+t.Most > 0:
		sr.reject(path, "move them up, next to until", "fewest and most apply to all targets")
	}
	keys.Fewest, keys.Most = sr.innerOrOuter(path, "fewest", t.Fewest, keys.Fewest), sr.innerOrOuter(path, "most", t.Most, keys.Most)
	sr.sweep.Until = append(sr.sweep.Until, Target{t.Output, t.Relative, t.Absolute, cmp.Or(t.Confidence, keys.Confidence, 0.95)})
}

// innerOrOuter returns the value of fewest or most, which may be written inside a target or outside
// it. If it is written in both places, one must be an override.
func (t *tree) innerOrOuter(target, key string, inside, outside int) int {
	if inside == 0 || (outside != 0 && t.place("sweep."+key).File == setFlag) {
		return outside
	}
	if path := join(target, key); outside != 0 && t.place(path).File != setFlag {
		t.reject(path, "keep one", "%s is given twice", key)
	}
	return inside
}

func (sr sweepReader) readReplications(keys sweepKeys) {
	const pairs = "antithetic replications come in pairs: use an even number"
	s := &sr.sweep
	s.Round = cmp.Or(keys.Round, 100)
	switch n := sr.options.Replications; {
	case n < 0 || n > maxReplications:
		sr.add(place{File: "--replications"}, "", faultf(fmt.Sprintf("expected 1 to %d", maxReplications), "%d is out of range", n))
	case n%2 == 1 && s.Antithetic:
		sr.add(place{File: "--replications"}, "", faultf(pairs, "%d is odd", n))
	case n > 0 && s.Choose != nil:
		s.Until = nil
		keys = sweepKeys{Replications: n, Round: keys.Round}
		sr.readChoiceRuns(keys)
	case s.Choose != nil:
		sr.readChoiceRuns(keys)
	case n > 0:
		s.Until = nil
		s.Fewest = n
		s.Most = n
		keys = sweepKeys{Round: keys.Round}
	case s.Until == nil && keys.Fewest+keys.Most > 0:
		sr.reject("sweep", "add until or choose, or use replications for a fixed number", "fewest and most have no effect without until")
	case s.Until == nil:
		s.Fewest = cmp.Or(keys.Replications, 30)
		s.Most = s.Fewest
	case keys.Replications > 0:
		conflict := faultf("limit until with fewest and most, or replace it with ", "cannot be combined with until")
		sr.add(sr.place("sweep.replications"), "sweep.replications", conflict.Advise(diagnosis.Flag("--replications")))
	default:
		s.Most = cmp.Or(keys.Most, max(keys.Fewest, 100_000))
		if s.Fewest = cmp.Or(keys.Fewest, min(s.Most, 30)); s.Fewest > s.Most {
			sr.reject("sweep.fewest", "lower fewest or raise most", "%d is more than most (%d)", s.Fewest, s.Most)
		}
	}
	counts := []int{keys.Replications, keys.Fewest, keys.Most, keys.Round}
	for i, key := range []string{"replications", "fewest", "most", "round"} {
		if s.Antithetic && counts[i]%2 == 1 {
			sr.reject("sweep."+key, pairs, "%d is odd", counts[i])
		}
	}
}

func (sr sweepReader) readOnError(text string) {
	sr.sweep.Skip = text != "" && text != "stop"
	if !sr.sweep.Skip || text == "skip" {
		return
	}
	n, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(text, "retry("), ")"))
	if n < 1 || n > maxRetries || text != fmt.Sprintf("retry(%d)", n) {
		sr.reject("sweep.on_error", fmt.Sprintf("expected stop, skip or retry(N) with N from 1 to %d", maxRetries), "unknown policy %s", quote(text))
	}
	sr.sweep.Retries = n
}

func (sr sweepReader) readSplit(n *node) {
	s := splitKeys{Effort: 100}
	if n == nil || !sr.readKeys(n, "sweep.split", &s) {
		return
	}
	if s.Series == "" || len(s.Levels) == 0 || s.Every == 0 {
		sr.reject("sweep.split", "write, for example, {series: in_system, levels: [5, 10, 15], every: 1 s}", "series, levels and every are required")
	}
	for i := 1; i < len(s.Levels); i++ {
		if s.Levels[i] <= s.Levels[i-1] {
			sr.reject("sweep.split.levels", "list the levels in increasing order", "%v follows %v", s.Levels[i], s.Levels[i-1])
			break
		}
	}
	sr.sweep.Split = (*Split)(&s)
}
