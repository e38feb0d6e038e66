package sweep

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/scenario"
)

const (
	sampleFile = "sample.csv"

	// mostSamples is how many combinations of listed values can each have a sample of their own.
	mostSamples = 30
)

// Sample sums up points that are drawn from distributions. A sweep has one, or one for each
// combination of the values that it lists beside its distributions.
type Sample struct {
	// Params has those listed values, like Point.Params.
	Params map[string]any `json:"params"`
	// Draws counts the points that are complete. The others are left out.
	Draws int `json:"draws"`
	// SharesLuck is set if all draws have the same random numbers. Their spread then hides how far
	// off a mean may be, so no mean has an interval.
	SharesLuck bool                `json:"shares_luck,omitempty"`
	Outputs    map[string]*Outcome `json:"outputs"`
}

// Outcome is the distribution of an output in a Sample. Its N counts the draws that have a value,
// since the replications of one draw are not independent. All but its Estimate describes single runs.
type Outcome struct {
	Output
	// Bins is nil for a boolean, and without values.
	Bins *Bins `json:"histogram,omitempty"`
}

// Bins is a histogram. Counts[i] runs lie between Edges[i] and Edges[i+1].
type Bins struct {
	Edges  []Number `json:"edges"`
	Counts []int    `json:"counts"`
}

func newBins(sorted []float64) *Bins {
	h := stats.NewHistogram(sorted, maxBins)
	if h == nil {
		return nil
	}
	b := &Bins{Counts: h.Counts}
	for i := range len(h.Counts) + 1 {
		b.Edges = append(b.Edges, Number(h.First+fp.Unfused((float64(i)-0.5)*h.Width)))
	}
	return b
}

// drawTerms has the runs of one draw as the terms of a ratio of sums. The mean of an output is such
// a ratio too: the sum of its values by their number. So a draw weighs as much as the share of its
// runs that have a value, however many runs it has had.
type drawTerms struct {
	numerator, denominator float64
	hasValue               bool
}

// outcomeStats sums up one output of a sample. Its memory does not grow beyond maxSample values.
type outcomeStats struct {
	// draw has the sums of the current draw.
	draw drawTerms
	// numerators and denominators cover the draws. They come from a first pass over the rows.
	numerators, denominators float64
	draws                    int
	// linear has a value for each draw, as ratioRuns.linearised has for each run.
	linear outputStats
	// runs covers the finite values of all runs, and kept has those behind the quantiles.
	runs              stats.Moments
	kept              []float64
	missing, infinite int
}

// addDraw includes the terms of a draw, each divided by its number of runs, in the first pass.
func (o *outcomeStats) addDraw(t drawTerms) {
	o.numerators += t.numerator
	o.denominators += t.denominator
	o.draws++
}

// addLinear is addDraw for the second pass. If all draws weigh the same, it adds the draw's mean.
func (o *outcomeStats) addLinear(t drawTerms) {
	if o.denominators == 0 {
		return
	}
	ratio := o.numerators / o.denominators
	usual := o.denominators / float64(o.draws)
	x := t.numerator/usual + fp.Unfused(ratio*(1-t.denominator/usual))
	if o.runs.Min == o.runs.Max {
		x = o.runs.Min // without rounding errors
	}
	o.linear.add(o.linear.runs.N, x)
}

// sampleStats sums up the draws that share their listed values.
type sampleStats struct {
	// values are the listed values.
	values []scenario.Value
	// outcomes are in the order of Summary.Outputs.
	outcomes []outcomeStats
	draws    int
	// runs counts the runs of the current draw, including those that have failed.
	runs int
}

// endDraw passes the terms of the current draw to add, for each output that has had a value.
func (s *sampleStats) endDraw(add func(*outcomeStats, drawTerms)) {
	runs := float64(s.runs)
	for i := range s.outcomes {
		o := &s.outcomes[i]
		if o.draw.hasValue {
			add(o, drawTerms{numerator: o.draw.numerator / runs, denominator: o.draw.denominator / runs})
		}
		o.draw = drawTerms{}
	}
	s.runs = 0
}

// sampler is the analysis of a sweep whose points are drawn from distributions.
type sampler struct {
	*writer
	// listed has the indexes of the factors whose values tell the samples apart.
	listed  []int
	samples map[string]*sampleStats
	// index is that of the current point in Summary.Points.
	index int
	// isRandom is set unless the rows show that no run draws a random number.
	isRandom bool
}

// listedFactors returns the indexes of the factors that list values, and the number of their
// combinations. It stops counting above mostSamples.
func (s *Sweep) listedFactors() (listed []int, combinations int) {
	combinations = 1
	var axes []int
	for i, span := range s.Template.Spans() {
		if span.Count == 0 {
			continue
		}
		listed = append(listed, i)
		if !slices.Contains(axes, span.Axis) {
			axes = append(axes, span.Axis)
			combinations = min(combinations*min(span.Count, mostSamples+1), mostSamples+1)
		}
	}
	return listed, combinations
}

// findAlternatives decides whether the listed values name alternatives. If they have too many
// combinations, they are drawn like the values of a distribution.
func (c *sampler) findAlternatives() {
	listed, combinations := c.Sweep.listedFactors()
	if combinations <= mostSamples {
		c.listed = listed
		c.summary.alternatives = combinations
		return
	}
	for _, i := range listed {
		c.summary.pooled = append(c.summary.pooled, c.Sweep.Template.Factors[i].Path)
	}
}

// newSampler makes the first pass over the rows.
func (w *writer) newSampler(ctx context.Context) (*sampler, error) {
	c := &sampler{writer: w, samples: map[string]*sampleStats{}}
	c.findAlternatives()
	for index, p := range w.summary.Points {
		sample := c.sampleOf(p)
		if w.unfinished[p.Point] {
			continue
		}
		isCertain := false
		err := w.eachRow(ctx, p.Point, int(w.counts[p.Point]), func(r Row) error {
			isCertain = isCertain || r.isCertain()
			c.addTerms(sample, r)
			c.addRun(sample, r, c.keeps(index, r.Replication))
			return nil
		})
		if err != nil {
			return nil, err
		}
		c.isRandom = c.isRandom || !isCertain
		sample.draws++
		sample.endDraw((*outcomeStats).addDraw)
	}
	return c, nil
}

func (c *sampler) sampleOf(p Point) *sampleStats {
	var values []scenario.Value
	var key strings.Builder
	for _, i := range c.listed {
		values = append(values, p.Values[i])
		fmt.Fprintf(&key, "%q", p.Values[i].Text)
	}
	sample := c.samples[key.String()]
	if sample == nil {
		sample = &sampleStats{values: values, outcomes: make([]outcomeStats, len(c.summary.Outputs))}
		c.samples[key.String()] = sample
	}
	return sample
}

// keeps reports whether a run of the point with an index enters the quantiles. Every point gives
// the same number of runs, since until gives more runs to the points with a wider spread. The points
// take turns among the replications, which matters if they share their seeds.
func (c *sampler) keeps(index, replication int) bool {
	fewest := c.Sweep.Fewest
	each := max(1, maxSample/len(c.summary.Points))
	return index < maxSample && replication < fewest && (index+replication)%fewest < each
}

// addTerms adds a run to the sums of the current draw.
func (c *sampler) addTerms(sample *sampleStats, r Row) {
	sample.runs++
	if r.Error != "" {
		return
	}
	for i, name := range c.summary.Outputs {
		numerator, denominator := number(r.output(name)), 1.0
		if of, isRatio := c.Sweep.ratios[name]; isRatio {
			numerator = number(r.output(of.numerator))
			denominator = number(r.output(of.denominator))
		}
		if finite(numerator) && finite(denominator) {
			draw := &sample.outcomes[i].draw
			draw.numerator += numerator
			draw.denominator += denominator
			draw.hasValue = true
		}
	}
}

// addRun adds a run to what describes single runs.
func (c *sampler) addRun(sample *sampleStats, r Row, isKept bool) {
	if r.Error != "" {
		return
	}
	for i, name := range c.summary.Outputs {
		o := &sample.outcomes[i]
		switch x := number(r.output(name)); {
		case math.IsNaN(x):
			o.missing++
		case !finite(x):
			o.infinite++
		default:
			o.runs.Add(x)
			if isKept {
				o.kept = append(o.kept, x)
			}
		}
	}
}

func (c *sampler) addRow(r Row) {
	if !c.unfinished[r.Point] {
		c.addTerms(c.sampleOf(c.summary.Points[c.index]), r)
	}
}

func (c *sampler) addPoint(_ context.Context, p *Point) error {
	c.sampleOf(*p).endDraw((*outcomeStats).addLinear)
	c.index++
	return nil
}

func (c *sampler) finish(_ context.Context, dir string) error {
	samples := slices.SortedFunc(maps.Values(c.samples), func(a, b *sampleStats) int {
		return slices.CompareFunc(a.values, b.values, func(x, y scenario.Value) int {
			return cmp.Or(cmp.Compare(x.Number, y.Number), cmp.Compare(x.Text, y.Text))
		})
	})
	listed := Summary{}
	for _, i := range c.listed {
		listed.Factors = append(listed.Factors, c.summary.Factors[i])
	}
	for _, from := range samples {
		sample := Sample{
			Params: listed.paramsOf(from.values), Draws: from.draws,
			SharesLuck: c.Sweep.Common && c.isRandom, Outputs: map[string]*Outcome{},
		}
		for i, name := range c.summary.Outputs {
			sample.Outputs[name] = c.outcome(name, &from.outcomes[i], sample.SharesLuck)
		}
		c.summary.Samples = append(c.summary.Samples, sample)
	}
	return c.writeSamples(dir, samples)
}

func (c *sampler) outcome(name string, from *outcomeStats, sharesLuck bool) *Outcome {
	m := &from.linear
	m.runs.Min = from.runs.Min
	m.runs.Max = from.runs.Max
	isBoolean := c.columns[name] == booleanOutput && m.runs.N > 0
	// Draws that are all yes or no get Wilson's interval, even if they all agree.
	m.numeric = !isBoolean || !m.isYesOrNo(1)
	unit := func() string {
		if isBoolean {
			return ""
		}
		return (&tally{sweep: c.Sweep, units: c.units}).unitOf(name)
	}
	o := &Outcome{Output: m.distribution(from.kept, m.estimateIn(unit, c.Sweep.Confidence))}
	o.Proportion = isBoolean
	o.Missing = from.missing
	o.Infinite = from.infinite
	if !isBoolean {
		o.Bins = newBins(from.kept)
	}
	switch {
	case sharesLuck:
		o.StdErr = Number(math.NaN())
		o.Interval = noInterval()
	case m.constant() && o.Min == o.Max:
		o.Interval = noInterval()
		o.NonzeroShareHigh = c.Sweep.boundAfter(o.N)
	}
	return o
}

// writeSamples writes sampleFile. samples are in the order of Summary.Samples.
func (c *sampler) writeSamples(dir string, samples []*sampleStats) (err error) {
	ofPoints := c.keyColumns()[1:]
	columns := columnsLike(0, "sample")
	for _, i := range c.listed {
		columns = append(columns, ofPoints[i])
	}
	t, err := record.NewTable(dir, sampleFile, slices.Concat(columns, columnsLike("", "output"),
		columnsLike(0, "n"), distributionColumns(), columnsLike(0, "missing", "infinite"),
		columnsLike(0.0, "nonzero_share_high")))
	if err != nil {
		return err
	}
	defer func() { err = t.Close(err) }()
	for index, sample := range c.summary.Samples {
		key := []any{index}
		for k, v := range samples[index].values {
			if c.summary.Factors[c.listed[k]].Numeric {
				key = append(key, v.Number)
			} else {
				key = append(key, v.Plain())
			}
		}
		for _, name := range c.summary.Outputs {
			o := sample.Outputs[name]
			last := []any{o.Missing, o.Infinite, boundCell(o.NonzeroShareHigh)}
			if err := t.Write(slices.Concat(key, []any{name, o.N}, o.cells(), last)); err != nil {
				return err
			}
		}
	}
	return nil
}
