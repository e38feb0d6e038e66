package titles

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/sim"
)

// This file decides what is a share, and in which unit people see a result.

// Percent is the unit in which a share is shown.
const Percent = "%"

// Shown is the unit in which a result is shown.
type Shown struct {
	// Unit is empty for a plain number.
	Unit string `json:"unit"`
	// Factor converts the result's values to Unit.
	Factor float64 `json:"factor"`
}

// Values describes the values of a result in one run, or in the runs of a sweep.
type Values struct {
	Min, Max float64
	// Typical is the value that should be easy to read.
	Typical float64
	// AreBooleans is set if 0 and 1 stand for no and yes.
	AreBooleans bool
}

// Show chooses the unit of a result: a share is a percentage, and a large quantity has a longer unit.
// valuesOf looks up any result by its path, and returns nil if that is no number.
func Show(t sim.ResultTitle, valuesOf func(path string) *Values) Shown {
	v := valuesOf(t.Result)
	if v == nil {
		return Shown{Unit: wording.Unit(t.Unit), Factor: 1}
	}
	isNamedShare := (isCalledShare(t.Title) && sharesUnit(t.Result)) || timeshares.IsShare(t.Result)
	isShare := isFraction(t.Unit, v.Min, v.Max) && (isNamedShare || isMeanOfYesOrNo(t.Result, valuesOf))
	if isShare || v.AreBooleans {
		return Shown{Unit: Percent, Factor: 100}
	}
	unit, size := numeral.LongerUnit(v.Typical, t.Unit)
	return Shown{Unit: wording.Unit(unit), Factor: 1 / size}
}

func isCalledShare(title string) bool { return strings.HasPrefix(title, "Share ") }

func isFraction(unit string, least, most float64) bool {
	return (unit == "" || unit == "1") && least >= 0 && most <= 1
}

// isMeanOfYesOrNo reports whether a result is the mean of a sample of noughts and ones, as far as
// the sample's other statistics among the results can tell.
func isMeanOfYesOrNo(path string, valuesOf func(path string) *Values) bool {
	series, isMean := strings.CutSuffix(path, ".mean")
	least := valuesOf(series + ".min")
	most := valuesOf(series + ".max")
	areWhole := least.areWhole() && most.areWhole() && valuesOf(series+".sum").areWhole()
	return isMean && areWhole && least.Min == 0 && most.Max == 1
}

func (v *Values) areWhole() bool {
	return v != nil && math.Mod(v.Min, 1) == 0 && math.Mod(v.Max, 1) == 0
}

// SeriesIsShare reports whether the title calls a series a share, or the series is a sample of
// noughts and ones. Of all values from 0 to 1, only those have the variance mean * (1 - mean).
func SeriesIsShare(title string, kind sim.SeriesKind, unit string, s sim.Stats) bool {
	if kind == sim.CounterSeries || kind == sim.TableSeries || !isFraction(unit, s.Min, s.Max) {
		return false
	}
	n := float64(s.Count)
	hasBoth := kind == sim.SampleSeries && s.Min == 0 && s.Max == 1
	return isCalledShare(title) || (hasBoth && math.Abs(s.Variance*(n-1)/n/(s.Mean*(1-s.Mean))-1) < 1e-6)
}

// IsMeanInPercent reports whether a result makes a series a share, by being the mean of the series
// or of one of its labels. A percentage such as busy.mean / capacity.mean makes no share of either.
func IsMeanInPercent(result *Values, unit string, stats sim.Stats) bool {
	if result == nil || unit != Percent {
		return false
	}
	isMean := func(s sim.Stats) bool { return math.Abs(result.Typical/100/s.Mean-1) < 1e-9 }
	return isMean(stats) || slices.ContainsFunc(stats.ByLabel, isMean)
}

// MayBeShare reports whether a result with this unit and these source series can make a series a
// share. It serves the view of a run, which has no values yet.
func MayBeShare(s *sim.SeriesInfo, unit string, sources []string) bool {
	return unit == Percent && s.Unit == "" && s.Kind == sim.SampleSeries && len(sources) == 1
}
