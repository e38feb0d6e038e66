package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// This file chooses the units in which the page shows a series.

const percent = titles.Percent

// measure says how the values of some series are shown.
type measure struct {
	// unit is empty for a plain number.
	unit string
	// factor converts values to unit.
	factor float64
	// per is the period per which counts are shown. It is zero for series that do not count.
	per rate
	// isTotal is set if counts are shown as running totals, and so refer to no time.
	isTotal bool
	// isMean is set if the series are samples, whose plot shows the mean of each bin.
	isMean bool
}

// rate is the period per which counts are shown, such as an hour.
type rate struct {
	name    string
	seconds float64
}

// rateOf returns the period of a unit such as 1/h.
func rateOf(unit string) (rate, bool) {
	_, below, _ := strings.Cut(unit, "/")
	r, known := map[string]rate{
		"s": {"second", 1}, "min": {"minute", 60}, "h": {"hour", 3600}, "d": {"day", 86400},
		"week": {"week", 7 * 86400}, "yr": {"year", 365 * 86400},
	}[below]
	return r, known
}

// rateFor returns the period per which counts are best shown: that of the wanted unit, or else one
// that suits the length of the plot.
func rateFor(d period, wanted string) rate {
	if r, ok := rateOf(wanted); ok {
		return r
	}
	unit := "1/s"
	switch length := sim.Duration(d.end); {
	case length > 3*365*sim.Day:
		unit = "1/yr"
	case length > 4*sim.Day:
		unit = "1/d"
	case length > 3*sim.Minute:
		unit = "1/h"
	}
	r, _ := rateOf(unit)
	return r
}

// forBins returns the period per which the counts of bins are shown: r if a bin lasts a whole
// number of r, and otherwise the length of a bin. So no count is overstated: ten that arrive
// together once a day are not 48 a day in a bin of five hours, nor 16 a day in a bin of 30 hours
// that happens to hold two arrivals. If a bin's length is needed but is not a round period such as
// 5 min, forBins returns r and false.
func (r rate) forBins(binSeconds float64) (per rate, isRound bool) {
	if _, isWhole := wholeNumber(binSeconds / r.seconds); isWhole {
		return r, true
	}
	const mostUnits = 99
	for _, unit := range []timeUnit{
		{name: "d", seconds: 86400}, {name: "h", seconds: 3600}, {name: "min", seconds: 60},
		{name: "s", seconds: 1}, {name: "ms", seconds: 1e-3}, {name: "us", seconds: 1e-6}, {name: "ns", seconds: 1e-9},
	} {
		n, isWhole := wholeNumber(binSeconds / unit.seconds)
		if !isWhole || n >= 1000 || (n > mostUnits && n%100 != 0) {
			continue
		}
		if one, ok := rateOf("1/" + unit.name); ok && n == 1 {
			return rate{one.name, binSeconds}, true
		}
		return rate{fmt.Sprint(n, " ", unit.name), binSeconds}, true
	}
	return r, false
}

// wholeNumber reports whether x is a whole number from 1, apart from rounding errors.
func wholeNumber(x float64) (n int64, isWhole bool) {
	const rounding = 1e-9
	whole := math.Round(x)
	return int64(min(whole, 1<<53)), whole >= 1 && math.Abs(x-whole) <= x*rounding
}

// areSparse reports whether more than half of the total of some series lies in bins with a count
// below ten. A plot of such bins would look like a bar code.
func areSparse(series ...Series) bool {
	const few = 10
	var inFew, all float64
	for _, s := range series {
		for _, count := range s.Stats.Bins {
			all += magnitude(count)
			if magnitude(count) < few {
				inFew += magnitude(count)
			}
		}
	}
	return 2*inFew > all
}

// measureOf returns a common measure for several series. They must have the same unit, and either
// all or none of them must be counts. The measure has their AnswerUnit, or else a unit that suits
// their values.
func measureOf(d period, series ...Series) measure {
	first := series[0]
	m := measure{unit: namedUnit(first.Unit), factor: 1, isMean: true}
	var wanted string
	var peak, mean float64
	for _, s := range series {
		wanted = cmp.Or(wanted, s.wantedUnit())
		m.isMean = m.isMean && s.Kind == sim.SampleSeries
	}
	if first.counts() {
		per, isRound := rateFor(d, wanted).forBins(d.binSeconds(len(first.Stats.Bins)))
		m.per = per
		m.isTotal = !isRound || areSparse(series...)
	}
	for _, s := range series {
		if wanted == percent && s.wantedUnit() != percent {
			wanted = ""
		}
		mean = max(mean, magnitude(s.Stats.Mean))
		for _, v := range m.bins(s, d) {
			peak = max(peak, magnitude(v))
		}
	}
	if factor, ok := conversion(m.unit, wanted); ok {
		m.unit, m.factor = wanted, factor
	} else {
		unit, size := suitableUnit(m.unit, peak, mean)
		m.unit, m.factor = unit, 1/size
	}
	return m
}

// magnitude returns the absolute value of v, or 0 if v cannot be drawn.
func magnitude(v float64) float64 {
	if !fits(v) {
		return 0
	}
	return math.Abs(v)
}

// wantedUnit returns the unit of the series' answer. Without one, a share is wanted in per cent.
func (s Series) wantedUnit() string {
	if s.AnswerUnit == "" && titles.SeriesIsShare(s.Name, s.Kind, s.Unit, s.Stats) {
		return percent
	}
	return string(s.AnswerUnit)
}

// conversion returns the factor that converts values between two units, if they have one dimension.
func conversion(from, to string) (factor float64, ok bool) {
	if to == percent {
		return 100, from == ""
	}
	fromSize, fromDim, fromKnown := units.Read(from)
	toSize, toDim, toKnown := units.Read(to)
	if from == "" || to == "" || !fromKnown || !toKnown || fromDim != toDim {
		return 0, false
	}
	a, _ := fromSize.Float64()
	b, _ := toSize.Float64()
	return a / b, true
}

// suitableUnit returns the unit in which values up to peak are easiest to read, and its size in the
// given unit.
func suitableUnit(unit string, peak, mean float64) (name string, size float64) {
	const readable = 1000
	switch {
	case unit == "s" && peak > 0 && peak < 1e-4:
		return "us", 1e-6
	case unit == "s" && peak > 0 && peak < 0.1:
		return "ms", 1e-3
	case unit == "s":
		// An answer shows the mean in this unit too.
		if name, size = numeral.LongerUnit(mean, unit); peak/size < readable {
			return name, size
		}
		return numeral.LongerUnit(peak, unit)
	}
	return numeral.LongerUnit(peak, unit)
}

// namedUnit returns a unit, or "" for that of a plain number.
func namedUnit(unit string) string {
	if unit == "1" {
		return ""
	}
	return unit
}

// String returns the unit of the bins, such as "min" or "flights per 5 min".
func (m measure) String() string {
	switch {
	case m.isTotal:
		return strings.TrimPrefix(m.unit+", running total", ", ")
	case m.per.name == "":
		return m.unit
	}
	return strings.TrimSpace(m.unit + " per " + m.per.name)
}

// title returns the title of an axis that shows a quantity, such as "Wait, mean (min)".
func (m measure) title(quantity string) string {
	quantity = Shorten(quantity, maxLabel)
	lower := strings.ToLower(quantity)
	namesStatistic := strings.Contains(lower, "mean") || strings.Contains(lower, "summed")
	if m.isMean && m.unit != percent && !namesStatistic {
		quantity += ", mean"
	}
	const longestSymbol = 3
	if len(m.unit) > longestSymbol && slices.Contains(words(strings.ToLower(quantity)), m.unit) {
		m.unit = "" // "Aircraft in the air" needs no "(aircraft)".
	}
	if m.String() == "" || strings.HasSuffix(quantity, "("+m.String()+")") {
		return quantity
	}
	return quantity + " (" + m.String() + ")"
}

// bins returns the bins of a series in the measure.
func (m measure) bins(s Series, d period) []float64 {
	switch {
	case m.isTotal:
		return scaled(runningTotals(s.Stats.Bins, d), m.factor)
	case m.per.name == "":
		return scaled(s.Stats.Bins, m.factor)
	}
	return scaled(s.Stats.Bins, m.factor*m.per.seconds/d.binSeconds(len(s.Stats.Bins)))
}

// runningTotals returns the cumulative sums of counts. Like a result, the sums leave out the
// warm-up. A bin without a value stays without one.
func runningTotals(counts []float64, d period) []float64 {
	totals := slices.Clone(counts)
	sum := 0.0
	for i, count := range counts {
		if !fits(count) {
			continue
		}
		if middle := (float64(i) + 0.5) * d.binSeconds(len(counts)); middle > d.warmUp.Seconds() {
			sum += count
		}
		totals[i] = sum
	}
	return totals
}

// scaled multiplies values by a factor, and clamps the products to the range that can be drawn.
func scaled(values []float64, factor float64) []float64 {
	values = slices.Clone(values)
	for i, v := range values {
		if fits(v) {
			values[i] = max(-largest, min(fp.Unfused(v*factor), largest))
		}
	}
	return values
}

// convert returns a series with its statistics in the measure. The long-run mean of a count, which
// is per second, is referred to the measure's time.
func (m measure) convert(s Series) Series {
	if m.factor != 1 {
		s.Unit = m.unit
	}
	st, long := &s.Stats, &s.LongRun
	for _, v := range []*float64{&st.Sum, &st.Mean, &st.Min, &st.Max, &st.Last} {
		*v *= m.factor
	}
	st.Variance *= m.factor * m.factor
	for i := range st.Quantiles {
		st.Quantiles[i] *= m.factor
	}
	for _, v := range []*float64{&long.Mean, &long.Low, &long.High} {
		*v *= m.factor * cmp.Or(m.per.seconds, 1)
	}
	return s
}
