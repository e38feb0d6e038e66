package sweep

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/timeshares"
	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/internal/wording"
)

// percent is the unit in which the page shows a share.
const percent = "%"

// inShownUnits returns a copy of the summary in which some outputs have the units that are easiest
// to read: a share is a percentage, and a long time is not in seconds. factors has, for each output
// that has changed, the number by which its values were multiplied.
func (s *Summary) inShownUnits(outputs []string) (_ *Summary, factors map[string]Number) {
	shown := *s
	shown.units = map[string]string{}
	factors = map[string]Number{}
	for _, name := range outputs {
		unit, factor := s.shownUnit(name)
		shown.units[name] = wording.Unit(unit)
		if factor != 1 {
			factors[name] = factor
		}
	}
	if len(factors) == 0 {
		return &shown, nil
	}
	shown.Points = slices.Clone(s.Points)
	for i, p := range s.Points {
		shown.Points[i].Outputs = maps.Clone(p.Outputs)
		for name, factor := range factors {
			if o := p.Outputs[name]; o != nil {
				shown.Points[i].Outputs[name] = o.scaled(factor)
			}
		}
	}
	shown.Sensitivity = slices.Clone(s.Sensitivity)
	for i, of := range s.Sensitivity {
		if factor, has := factors[of.Output]; has && s.Design == morrisDesign {
			shown.Sensitivity[i] = of.scaled(factor)
		}
	}
	return &shown, factors
}

// shownUnit returns the unit in which the page shows an output, and the factor that converts to it.
func (s *Summary) shownUnit(name string) (string, Number) {
	lowest, highest := s.extremes(name)
	low, high := s.Points[lowest].Outputs[name], s.Points[highest].Outputs[name]
	if low == nil || high == nil {
		return s.unit(name), 1
	}
	if (low.Proportion && high.Proportion) || s.isShare(name, lowest, highest) {
		return percent, 100
	}
	largest := max(math.Abs(float64(low.Mean)), math.Abs(float64(high.Mean)))
	unit, size := numeral.LongerUnit(largest, s.unit(name))
	return unit, Number(1 / size)
}

// isShare reports whether an output without a unit lies from 0 to 1 at some points, and either its
// title calls it a share, or it is the mean of a sample of noughts and ones.
func (s *Summary) isShare(name string, points ...int) bool {
	isCalledShare := titles.IsShare(s.declared.Declared(name)) || timeshares.IsShare(name)
	series, isMean := strings.CutSuffix(name, ".mean")
	hasBoth := false
	for _, i := range points {
		at := s.Points[i].Outputs
		if s.unit(name) != "" || !(at[name].Min >= 0 && at[name].Max <= 1) {
			return false
		}
		least, most := at[series+".min"], at[series+".max"]
		isWhole := least.isWhole() && most.isWhole() && at[series+".sum"].isWhole()
		isMean = isMean && isWhole && least.Min >= 0 && most.Max <= 1
		hasBoth = hasBoth || (isMean && least.Min == 0 && most.Max == 1)
	}
	return isCalledShare || (isMean && hasBoth)
}

// isWhole reports whether the output exists, and its extremes are whole numbers.
func (o *Output) isWhole() bool {
	return o != nil && math.Mod(float64(o.Min), 1) == 0 && math.Mod(float64(o.Max), 1) == 0
}

// scaled returns the distribution of the values multiplied by a positive factor.
func (o Output) scaled(factor Number) *Output {
	o.Estimate = o.times(factor)
	q := &o.Quantiles
	for _, x := range []*Number{&o.Min, &o.Max, &q.P05, &q.P25, &q.P50, &q.P75, &q.P95} {
		*x *= factor
	}
	if o.Difference != nil {
		d := *o.Difference
		d.Estimate = d.times(factor)
		d.Joint = [2]Number{d.Joint[0] * factor, d.Joint[1] * factor}
		if d.Margin != nil {
			d.Margin = new(*d.Margin)
			d.Margin.Size *= factor
		}
		o.Difference = &d
	}
	if o.Histogram != nil && !o.Proportion { // the bins of booleans are categories
		o.Histogram = new(*o.Histogram)
		o.Histogram.First *= float64(factor)
		o.Histogram.Width *= float64(factor)
	}
	o.Convergence = slices.Clone(o.Convergence)
	for i, e := range o.Convergence {
		o.Convergence[i] = e.times(factor)
	}
	return &o
}

// scaled is Output.scaled for the effects of the design morris, which have the output's unit.
func (s Sensitivity) scaled(factor Number) Sensitivity {
	s.Effects = slices.Clone(s.Effects)
	for i, e := range s.Effects {
		e.MuStar = new(e.MuStar.times(factor))
		e.Mu = new(e.Mu.times(factor))
		e.Sigma = new(*e.Sigma * factor)
		s.Effects[i] = e
	}
	return s
}

// seriesTitle returns the title of a series, or else its name.
func (s *Summary) seriesTitle(name string) string {
	for _, path := range []string{titles.SeriesPrefix + name, name} {
		if title := s.declared.Declared(path); title != "" {
			return title
		}
	}
	return name
}

// RunValue prints the value of the section's output in a single run.
func (s *section) RunValue(r notableRun) string {
	if factor, has := s.factors[s.Name]; has {
		r.Value *= float64(factor)
	}
	return r.Text() + s.unitSuffix(s.Name)
}

// unitSuffix returns what follows a value of an output.
func (s *Summary) unitSuffix(name string) string {
	if unit := s.unit(name); unit != "" {
		return " " + wording.Unit(unit)
	}
	return ""
}
