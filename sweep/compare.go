package sweep

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/record"
)

const compareFile = "compare.csv"

// Comparison says how the points were compared. Each Output has its own Difference.
type Comparison struct {
	// Baseline is the number of the point that the others are compared with.
	Baseline int `json:"baseline"`
	// Label has its settings.
	Label string `json:"label"`
	// Paired is set if the points have common random numbers.
	Paired bool `json:"paired"`
	// Comparisons is the number of differences of one output.
	Comparisons int `json:"comparisons"`
	// Best has the candidates by output.
	Best map[string]*Best `json:"best"`
	// Flows compares the traffic of links at the first 8 other points, if the model has any.
	Flows []FlowComparison `json:"flows,omitempty"`
}

// Difference is the mean of an output at a point less that at the baseline. N counts the runs of
// the point that enter it.
type Difference struct {
	Estimate
	// Joint is the interval by Bonferroni's correction: those of all points hold together.
	Joint [2]Number `json:"joint_interval"`
	// Warned counts the runs of the point whose warnings mark verdicts, and BaselineWarned those of the
	// baseline. Unless both are 0, the difference may mislead.
	Warned         int `json:"warned,omitempty"`
	BaselineWarned int `json:"baseline_warned,omitempty"`
	// Unseen is set if the difference is 0 in every run, although the runs draw random numbers.
	Unseen bool `json:"unseen,omitempty"`
	// NonzeroShareHigh is like Output.NonzeroShareHigh, for a difference that is the same in every
	// run. The difference then has no intervals.
	NonzeroShareHigh Number `json:"nonzero_share_high,omitempty"`
	// Margin is nil unless the model says how far the output may be off.
	Margin *Margin `json:"margin,omitempty"`
}

// isConstant reports whether random runs have all had the same difference.
func (d *Difference) isConstant() bool { return d.StdErr == 0 && !finite(float64(d.Joint[0])) }

// verdict says on which side of the baseline the joint interval lies, or a constant difference.
func (d *Difference) verdict() string {
	switch {
	case d.Joint[0] > 0, d.isConstant() && d.Mean > 0:
		return "higher"
	case d.Joint[1] < 0, d.isConstant() && d.Mean < 0:
		return "lower"
	case d.Joint == [2]Number{}:
		return "same"
	}
	return "unclear"
}

// comparer is the analysis of sweep.baseline.
type comparer struct {
	*screener
	*Comparison
	table *record.Table
	// unmatched counts the points with a difference that leaves out runs of either side.
	unmatched int
	// unmatchedOutputs holds the outputs that have such a difference.
	unmatchedOutputs map[string]bool
	// baselineWarned counts the runs of the baseline for which hasBiasWarning holds.
	baselineWarned int
}

func (w *writer) newComparer(ctx context.Context, dir string) (_ *comparer, err error) {
	s := w.Sweep
	screener, err := w.newScreener(ctx, w.summary.Outputs)
	if err != nil {
		return nil, err
	}
	c := &comparer{screener: screener, Comparison: &Comparison{
		Baseline: *s.Baseline, Paired: s.Common, Comparisons: s.comparisons(), Best: screener.best,
	}}
	c.Label = s.label(c.Baseline)
	c.unmatchedOutputs = map[string]bool{}
	if err := c.countBaselineWarnings(ctx); err != nil {
		return nil, err
	}
	c.table, err = w.newTable(dir, compareFile, columnsLike("", "output"), columnsLike(0, "n"),
		columnsLike(0.0, "difference", "stderr", "low", "high", "joint_low", "joint_high"),
		columnsLike("", "verdict"), columnsLike(false, "may_be_lowest", "may_be_highest"),
		columnsLike(0, "warned", "baseline_warned"),
		columnsLike(0.0, "margin"), columnsLike(false, "within_margin"), columnsLike("", "advice"),
		columnsLike(0.0, "nonzero_share_high"))
	return c, err
}

// label names a point by its name, or else by its settings.
func (s *Sweep) label(point int) string {
	if _, name := s.Template.PointName(point); name != "" {
		return name
	}
	var settings []string
	for _, set := range s.Describe(point) {
		settings = append(settings, strings.TrimPrefix(set, "params."))
	}
	return strings.Join(settings, ", ")
}

// countBaselineWarnings reads ahead, since points may be written before the baseline.
func (c *comparer) countBaselineWarnings(ctx context.Context) error {
	return c.eachRow(ctx, c.Baseline, int(c.counts[c.Baseline]), func(r Row) error {
		if c.Sweep.hasBiasWarning(r) {
			c.baselineWarned++
		}
		return nil
	})
}

// comparisons returns the value of Comparison.Comparisons.
func (s *Sweep) comparisons() int { return max(s.Template.Points-1, 1) }

// risk is the probability of error that each comparison may have.
func (s *Sweep) risk() float64 { return (1 - s.Confidence) / float64(s.comparisons()) }

func (c *comparer) addPoint(_ context.Context, p *Point) error {
	s := c.Sweep
	key := c.key(*p)
	unmatched := false
	c.screen(p)
	for _, name := range c.summary.Outputs {
		o := p.Outputs[name]
		here := c.current[name].settled()
		base := c.known[c.Baseline][name].settled()
		cells := []any{name, o.N, nil, nil, nil, nil, nil, nil, "baseline"}
		var margin Margin
		var bound Number
		if p.Point != c.Baseline {
			d := s.difference(here, base)
			bound = d.NonzeroShareHigh
			d.Warned = p.Warned
			d.BaselineWarned = c.baselineWarned
			margin = d.Margin.orZero()
			o.Difference = d
			pairs := d.N / s.runsPerObservation()
			if c.Paired && pairs > 0 && pairs < max(here.units.N, base.units.N) {
				unmatched = true
				c.unmatchedOutputs[name] = true
			}
			cells = slices.Concat([]any{name, d.N},
				numberCells(d.Mean, d.StdErr, d.Interval[0], d.Interval[1], d.Joint[0], d.Joint[1]),
				[]any{d.verdict()})
		}
		cells = append(cells, o.MayBeLowest, o.MayBeHighest, p.Warned, c.baselineWarned,
			float64(margin.Size), margin.Within, margin.Advice, boundCell(bound))
		if err := c.table.Write(append(key, cells...)); err != nil {
			return err
		}
	}
	c.current = s.newObservations(c.summary.Outputs)
	if unmatched {
		c.unmatched++
	}
	return nil
}

func (c *comparer) finish(ctx context.Context, dir string) error {
	s := c.summary
	s.Comparison = c.Comparison
	if !slices.ContainsFunc(s.Points, func(p Point) bool { return p.Point == c.Baseline && p.N > 0 }) {
		s.AddWarnings(warning.Markf(warning.FailedRuns, "sweep.baseline",
			"the baseline, %s, has no successful run, "+
				"so there are no differences from it", c.Label))
	}
	if c.unmatched > 0 {
		s.AddWarnings(warning.Markf(warning.NotFinite, "sweep.baseline",
			"at %d of %d points, some runs could not be paired "+
				"with the baseline's; the differences in %s exclude them, and so do not equal the differences of the means",
			c.unmatched, c.Comparisons, wording.Some(slices.Sorted(maps.Keys(c.unmatchedOutputs)))))
	}
	return c.screener.finish(ctx, dir)
}
