package sweep

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// tally sums up the rows of a point, which must come in order.
type tally struct {
	sweep *Sweep
	// n counts the replications that have succeeded.
	n int
	// warned counts those of n that have a warning which can bias a result, or that do not repeat.
	warned  int
	failed  int
	outputs map[string]*outputStats
	// ratios has the terms of those outputs that are ratios of sums.
	ratios map[string]*ratioRuns
	// own is Row.Own.
	own []string
	// onlyOwn is set if any row has Row.OnlyOwn.
	onlyOwn bool
	// certain is set if the runs draw no random numbers.
	certain bool
	// fixed is Row.Fixed.
	fixed []string
	// units is Row.Units.
	units map[string]string
	// networks names the networks that have flows in any row.
	networks []string
	// choice is nil unless the rounds of a choice depend on this tally.
	choice *choiceValues
	// usage enters no result.
	usage usageTotal
}

func (s *Sweep) newTally() *tally {
	return &tally{sweep: s, outputs: map[string]*outputStats{}, ratios: map[string]*ratioRuns{}}
}

func (t *tally) add(r Row) {
	t.usage.add(r.Usage)
	if r.Error != "" {
		t.failed++
		return
	}
	t.n++
	t.choice.add(t.sweep, r)
	if r.Units != nil {
		t.units = r.Units
	}
	if r.Own != nil {
		t.own = r.Own
	}
	if r.Fixed != nil {
		t.fixed = r.Fixed
	}
	t.onlyOwn = t.onlyOwn || r.OnlyOwn
	t.certain = t.certain || r.isCertain()
	if t.sweep.hasBiasWarning(r) {
		t.warned++
	}
	for _, f := range r.Flows {
		if !slices.Contains(t.networks, f.Network) {
			t.networks = append(t.networks, f.Network)
		}
	}
	for name := range r.Outputs {
		if !t.sweep.shows(name) {
			continue
		}
		m := t.outputs[name]
		if m == nil {
			m = &outputStats{paired: t.sweep.Antithetic, previous: -1}
			t.outputs[name] = m
			if runs := t.sweep.newRatioRuns(name); runs != nil {
				t.ratios[name] = runs
			}
		}
		t.ratios[name].add(r)
		m.add(r.Replication, r.output(name))
		m.nullBoolean = m.nullBoolean || slices.Contains(r.NullBooleans, name)
	}
}

// statsOf returns what the estimate of an output rests on, or nil if no run has the output.
func (t *tally) statsOf(name string) *outputStats {
	if r := t.ratios[name]; r != nil {
		return &r.linearised(t.outputs[name]).outputStats
	}
	return t.outputs[name]
}

// estimate returns the estimate of an output as it is shown and written.
func (t *tally) estimate(name string) Estimate {
	m := t.statsOf(name)
	if m == nil {
		m = &outputStats{}
	}
	return m.estimateIn(func() string { return t.unitOf(name) }, t.sweep.Confidence)
}

func (t *tally) unitOf(name string) string {
	set := t.sweep.titleSet(nil, t.units)
	if unit := titles.Find(set.Apply([]string{name}), name).Unit; unit != "" {
		return unit
	}
	key, _ := resultpath.Find(t.units, name)
	return t.units[key]
}

// shownUnits is Summary.chooseUnits for the runs so far. list has the titles of the outputs.
func (t *tally) shownUnits(list []sim.ResultTitle) map[string]titles.Shown {
	valuesOf := func(name string) *titles.Values {
		m := t.outputs[name]
		if m == nil || m.runs.N == 0 {
			return nil
		}
		return &titles.Values{
			Min: m.runs.Min, Max: m.runs.Max, Typical: math.Abs(m.runs.Mean), AreBooleans: m.proportion(),
		}
	}
	names := outputNames{titles: list, units: t.units}
	units := map[string]titles.Shown{}
	for name := range t.outputs {
		title := titles.Find(list, name)
		title.Unit = names.unit(name)
		if shown := titles.Show(title, valuesOf); shown.Unit != "" {
			units[name] = shown
		}
	}
	return units
}

// outputType is the type of an output, as far as runs have shown it. If runs disagree, the highest
// value wins.
type outputType int

const (
	// unknownOutput has had no value. It is written as a number, since NaN is the usual cause.
	unknownOutput outputType = iota
	booleanOutput
	numericOutput
)

func (m *outputStats) outputType() outputType {
	switch {
	case m.numeric:
		return numericOutput
	case m.proportion() || m.nullBoolean:
		return booleanOutput
	}
	return unknownOutput
}

// fewestDiffering is how many runs must differ from a target's commonest value before its interval
// can end a point. A few small values of a rare loss would otherwise look precise.
const fewestDiffering = 30

// excess returns the largest ratio of an interval's width to its target. A result of at most 1
// means that the point needs no more runs, and its square is about how many times as many it needs.
func (t *tally) excess() (worst float64) {
	for _, target := range t.sweep.Until {
		m := t.statsOf(target.Output)
		if m == nil {
			return math.Inf(1)
		}
		worst = max(worst, m.excess(target))
	}
	return worst
}

func (m *outputStats) excess(target scenario.Target) float64 {
	e := m.uncutEstimate(target.Confidence)
	half := float64(e.Interval[1]-e.Interval[0]) / 2
	size := math.Abs(float64(e.Mean))
	tolerance := max(target.Absolute, target.Relative*size)
	switch {
	// All zeros say nothing about a rare event.
	case math.IsNaN(half) || (m.constant() && size == 0):
		return math.Inf(1)
	case m.constant():
		// The rule of three: after so many equal values, the share of other values is too
		// small to matter, unless they differ by more than the mean.
		stopWaiting := -fp.Log(1-target.Confidence) * size / tolerance
		return math.Sqrt(stopWaiting / float64(m.units.N))
	case m.proportion(): // A boolean has no larger value that the runs could have missed.
		return half / tolerance
	}
	longerSide := float64(max(e.Interval[1]-e.Mean, e.Mean-e.Interval[0]))
	return max(longerSide/tolerance, math.Sqrt(fewestDiffering/float64(m.variety.differing())))
}

// precise reports whether all targets are met by intervals that mean something.
func (t *tally) precise() bool {
	return t.excess() <= 1 && !slices.ContainsFunc(t.sweep.Until, func(target scenario.Target) bool {
		m := t.statsOf(target.Output)
		return m.constant() || m.infinite > 0
	})
}

func (s *Sweep) isTarget(output string) bool {
	return slices.ContainsFunc(s.Until, func(t scenario.Target) bool { return t.Output == output })
}
