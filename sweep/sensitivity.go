package sweep

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/design"
)

// Sensitivity says how much each parameter matters for an output.
type Sensitivity struct {
	Output string `json:"output"`
	// Effects begin with the parameter that matters most.
	Effects []Effect `json:"effects"`
	// Chance is nil in the design morris, and if all points share their random numbers.
	Chance *Chance `json:"chance,omitempty"`
}

// hasEffect reports whether some parameter changes the output.
func (s Sensitivity) hasEffect() bool { return len(s.Effects) > 0 && s.Effects[0].weight().Mean > 0 }

// Effect has the Sobol indices First and Total in the design saltelli, and the other measures in
// the design morris. The N of an estimate counts blocks, or the paths that change the parameter.
type Effect struct {
	// Parameter is a varied path, or linked paths with " + " between them.
	Parameter string `json:"parameter"`
	// First is the share of the output's variance that the parameter causes alone.
	First *Estimate `json:"first,omitempty"`
	// Total adds the share that it causes together with others.
	Total *Estimate `json:"total,omitempty"`
	// MuStar is the mean size of the output's change over the parameter's range.
	MuStar *Estimate `json:"mu_star,omitempty"`
	// Mu is the mean of that change with its sign.
	Mu *Estimate `json:"mu,omitempty"`
	// Sigma is the standard deviation of that change.
	Sigma *Number `json:"sigma,omitempty"`
}

// weight is the measure by which parameters are ranked.
func (e Effect) weight() Estimate { return *cmp.Or(e.Total, e.MuStar, &Estimate{}) }

// detail is the measure that is shown beside the weight.
func (e Effect) detail() Estimate { return *cmp.Or(e.First, e.Mu, &Estimate{}) }

// blockSize returns how many consecutive points make one observation of every effect.
func (s *Sweep) blockSize() int {
	switch s.Design {
	case saltelliDesign:
		return len(s.Template.Axes()) + 2
	case morrisDesign:
		return len(s.Template.Axes()) + 1
	}
	return 1
}

// seedGroup returns the first point that has the same seeds as the given one. Points whose
// difference is an effect share their seeds, or chance would pass for the effect of a parameter.
// The second point of a block of saltelli is independent of the first in everything.
func (s *Sweep) seedGroup(point int) int {
	switch {
	case s.Common:
		return 0
	case s.block <= 1, s.Design == saltelliDesign && point%s.block == 1:
		return point
	}
	return point - point%s.block
}

// sensitivityWriter is the analysis of the designs saltelli and morris.
type sensitivityWriter struct {
	*writer
	// means has the mean of each output by point, or NaN.
	means map[string][]float64
	// steps is the result of morrisSteps, in the design morris.
	steps  [][]float64
	chance chanceWatch
}

func (w *sensitivityWriter) addPoint(_ context.Context, p *Point) error {
	w.addNoise(p)
	for name, o := range p.Outputs {
		if w.means[name] == nil {
			w.means[name] = slices.Repeat([]float64{math.NaN()}, len(w.counts))
		}
		if !w.unfinished[p.Point] {
			w.means[name][p.Point] = float64(o.Mean)
		}
	}
	return nil
}

func (w *sensitivityWriter) finish(_ context.Context, dir string) error {
	s := w.summary
	var gaps, still []string
	if s.Design == morrisDesign {
		w.steps = w.Sweep.morrisSteps()
	}
	for axis, steps := range w.steps {
		if isStill(steps) {
			still = append(still, w.Sweep.Template.Axes()[axis]...)
		}
	}
	for _, name := range s.Outputs {
		effects, blocks := w.effects(w.means[name])
		if blocks < len(w.counts)/w.Sweep.block {
			gaps = append(gaps, name)
		}
		of := Sensitivity{Output: name, Effects: effects}
		if blocks < 2 {
			continue
		}
		if !of.hasEffect() {
			s.unaffected = append(s.unaffected, name)
		}
		// The indices have no value if the output never varies.
		isAllChance := w.chance.isRandom && len(effects) > 0 && effects[0].weight().N > 0
		if of.hasEffect() || isAllChance {
			of.Chance = w.chanceIn(name)
			s.Sensitivity = append(s.Sensitivity, of)
		}
	}
	warn := func(text string, names []string) {
		if len(names) > 0 {
			text += report.Shorten(strings.Join(names, ", "), 200)
			s.AddWarnings(warning.Mark(warning.DoubtfulDesign, "sweep.design", text))
		}
	}
	warn("a point without a value is excluded together with its whole block, which can bias the sensitivity of: ", gaps)
	warn("no varied parameter had an observable effect on: ", s.unaffected)
	warn("the effect is 0 because every path keeps one value of: ", still)
	return w.writeEffects(dir)
}

// completeBlocks returns the means in the blocks that have all their values, and their numbers.
func (w *sensitivityWriter) completeBlocks(means []float64) (blocks [][]float64, numbers []int) {
	size := w.Sweep.block
	for i := range len(means) / size {
		if y := means[i*size:][:size]; !slices.ContainsFunc(y, func(x float64) bool { return !finite(x) }) {
			blocks = append(blocks, y)
			numbers = append(numbers, i)
		}
	}
	return blocks, numbers
}

// effects returns the ranked effects on an output, and the number of blocks that have all their
// values.
func (w *sensitivityWriter) effects(means []float64) (list []Effect, complete int) {
	s := w.Sweep
	blocks, numbers := w.completeBlocks(means)
	estimate := func(m stats.Moments) *Estimate { return new(studentEstimate(m, s.Confidence)) }
	for axis, paths := range s.Template.Axes() {
		e := Effect{Parameter: strings.Join(paths, " + ")}
		if s.Design == saltelliDesign {
			first, total := design.SobolIndices(blocks, axis)
			e.First, e.Total = estimate(first), estimate(total)
		} else {
			signed, size := w.morrisEffects(blocks, numbers, axis)
			e.MuStar = estimate(size)
			e.Mu = estimate(signed)
			e.Sigma = new(Number(math.Sqrt(signed.Variance())))
		}
		size := cmp.Or(e.Total, e.MuStar)
		size.Interval[0] = max(size.Interval[0], 0)
		list = append(list, e)
	}
	slices.SortStableFunc(list, func(a, b Effect) int { return cmp.Compare(b.weight().Mean, a.weight().Mean) })
	return list, len(blocks)
}

func (w *sensitivityWriter) writeEffects(dir string) (err error) {
	measures := "total total_low total_high first first_low first_high " + chanceColumns
	if w.Sweep.Design == morrisDesign {
		measures = "mu_star mu_star_low mu_star_high mu mu_low mu_high sigma"
	}
	t, err := record.NewTable(dir, sensitivityFile, slices.Concat(columnsLike("", "output", "parameter"),
		columnsLike(0, "n"), columnsLike(0.0, strings.Fields(measures)...)))
	if err != nil {
		return err
	}
	defer func() { err = t.Close(err) }()
	for _, of := range w.summary.Sensitivity {
		for _, e := range of.Effects {
			cells := []any{of.Output, e.Parameter, e.weight().N}
			for _, m := range []Estimate{e.weight(), e.detail()} {
				cells = append(cells, numberCells(m.Mean, m.Interval[0], m.Interval[1])...)
			}
			if e.Sigma != nil {
				cells = append(cells, float64(*e.Sigma))
			} else {
				cells = append(cells, of.Chance.cells()...)
			}
			if err := t.Write(cells); err != nil {
				return err
			}
		}
	}
	return nil
}

// sensitivityFindings returns an overview, and then the effects on each output.
func (s *display) sensitivityFindings() []finding {
	measures := s.measures()
	text := "The total index is the share of an output's variance to which a parameter contributes; " +
		"the first-order index is the share that it causes alone. " + s.aboutChance()
	if s.Design == morrisDesign {
		text = "An effect is the change of an output over the range of a parameter. " +
			"A large spread means that it is not linear, or depends on other parameters or on chance."
	}
	list := []finding{{
		Title: "What matters most", Text: fmt.Sprintf("%s Intervals are at %s; all figures are in %s.", text, s.level(), sensitivityFile),
		Columns: []string{"Output", "Matters most", measures[0], "Next", measures[0], "Lead"},
	}}
	for _, of := range s.Sensitivity[:min(len(s.Sensitivity), pageOutputs)] {
		if len(of.Effects) > 0 {
			list[0].Rows = append(list[0].Rows, of.leaders(s.effectsTitle(of.Output)))
			list = append(list, s.effectsFinding(of))
		}
	}
	return list
}

// leaders returns the output's row in the overview.
func (s Sensitivity) leaders(title string) []string {
	if !s.hasEffect() {
		return []string{title, noEffect, "-", "-", "-", "-"}
	}
	top := s.Effects[0]
	row := []string{title, withoutParams(top.Parameter), top.weight().String()}
	if len(s.Effects) == 1 {
		return append(row, "-", "-", "-")
	}
	next := s.Effects[1]
	lead := "clear"
	if !s.leadIsClear() {
		lead = "not certain"
	}
	return append(row, withoutParams(next.Parameter), next.weight().String(), lead)
}

// leadIsClear reports whether the interval of the first effect lies above those of all others.
func (s Sensitivity) leadIsClear() bool {
	// Equal effects without any spread differ by rounding errors.
	least := s.Effects[0].weight().Interval[0] * (1 - 1e-6)
	return !slices.ContainsFunc(s.Effects[1:], func(e Effect) bool { return !(e.weight().Interval[1] < least) })
}

// measures names the weight of an effect, its detail, and what else the design has.
func (s *display) measures() []string {
	if s.Design == morrisDesign {
		return []string{"Mean size (mu*)", "Mean (mu)", "Spread (sigma)"}
	}
	return []string{"Total index", "First-order index"}
}

// effectsTitle is the title of an output, with its unit if the effects have that unit.
func (s *display) effectsTitle(name string) string {
	if s.Design == morrisDesign {
		return s.withUnit(name)
	}
	return s.title(name)
}

func (s *display) effectsFinding(of Sensitivity) finding {
	f := finding{
		Title: "What matters for " + s.effectsTitle(of.Output), Output: of.Output,
		Columns: append([]string{"Parameter"}, s.measures()...),
		Figures: func() []report.Figure { return []report.Figure{s.effectsChart(of).Figure()} },
	}
	for _, e := range of.Effects[:min(len(of.Effects), maxLines)] {
		row := []string{withoutParams(e.Parameter), e.weight().String(), e.detail().String()}
		if e.Sigma != nil {
			row = append(row, fmt.Sprintf("%.3g", *e.Sigma))
		}
		f.Rows = append(f.Rows, row)
	}
	f.Rows = append(f.Rows, of.Chance.rows()...)
	return f
}

func (s *display) effectsChart(of Sensitivity) report.Chart {
	axis, factor := "share of the variance (%)", Number(100)
	if s.Design == morrisDesign {
		axis, factor = "change in "+s.withUnit(of.Output), 1
	}
	measures := s.measures()
	c := report.Chart{
		Title: "Effects on " + s.title(of.Output), Shape: report.Dots,
		X: report.Axis{Label: "parameter"}, Y: report.Axis{Label: axis},
		Curves: []report.Curve{{Name: measures[0]}, {Name: measures[1]}},
	}
	for i, e := range of.Effects[:min(len(of.Effects), pageFactors)] {
		c.X.Names = append(c.X.Names, longLabel(withoutParams(e.Parameter)))
		c.Curves[0].Marks = append(c.Curves[0].Marks, e.weight().times(factor).mark(float64(i)))
		c.Curves[1].Marks = append(c.Curves[1].Marks, e.detail().times(factor).mark(float64(i)))
	}
	return c
}
