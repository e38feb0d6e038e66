package sweep

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/titles"
)

// chooseUnits returns Summary.ShownUnits. It judges an output at the points with the lowest and the
// highest mean, which a brief summary has too.
func (s *Summary) chooseUnits() map[string]titles.Shown {
	if len(s.Points) == 0 {
		return nil
	}
	units := map[string]titles.Shown{}
	for _, name := range s.firstShown(pageListed) {
		title := titles.Find(s.Titles, name)
		title.Unit = s.declaredNames().unit(name)
		lowest, highest := s.extremes(name)
		shown := titles.Show(title, func(path string) *titles.Values {
			return valuesOfBoth(s.Points[lowest].Outputs[path], s.Points[highest].Outputs[path])
		})
		if shown.Unit != "" {
			units[name] = shown
		}
	}
	return units
}

func valuesOfBoth(a, b *Output) *titles.Values {
	if a == nil || b == nil {
		return nil
	}
	return &titles.Values{
		Min: float64(min(a.Min, b.Min)), Max: float64(max(a.Max, b.Max)),
		Typical:     max(math.Abs(float64(a.Mean)), math.Abs(float64(b.Mean))),
		AreBooleans: a.Proportion && b.Proportion,
	}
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
func (s *display) seriesTitle(name string) string {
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
	return report.Number(r.Value) + s.unitSuffix(s.Name)
}
