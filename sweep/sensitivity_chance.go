package sweep

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/results/design"
	"github.com/simnode/simnode/internal/results/titles"
)

// Chance is the share of an output's variance that would remain if all varied parameters were known:
// the total index of the random numbers. If the points have too few replications to measure it, an
// estimate has no mean, and its interval spans what the indices of the parameters leave open.
type Chance struct {
	// InRuns is the share in the variance of single runs.
	InRuns Estimate `json:"in_runs"`
	// InMeans is the share in the variance of the points' means, which the indices divide.
	InMeans Estimate `json:"in_means"`
}

// chanceWatch collects how the replications of a point differ, in the design saltelli. It looks only
// at the first two points of each block, which have seeds of their own. All others repeat the luck
// of the first.
type chanceWatch struct {
	// runs covers the runs of the current point, by output.
	runs map[string]*stats.Moments
	// blocks has the noise of each block, by output.
	blocks map[string][]blockNoise
	// isCertain is set if the runs of the current point draw no random numbers, and isRandom if that
	// was not so at an earlier point.
	isCertain, isRandom bool
}

// blockNoise is averaged over the first two points of a block. Its fields add up to an estimate of
// the variance of a run at such a point, also if the runs come in antithetic pairs.
type blockNoise struct {
	// ofMean is the variance of the point's mean, or NaN for a single observation.
	ofMean float64
	// aroundMean is the mean square of the runs' distances from that mean.
	aroundMean float64
}

func (w *sensitivityWriter) watchesChance(point int) bool {
	return w.Sweep.Design == saltelliDesign && point%w.Sweep.block < 2
}

func (w *sensitivityWriter) addRow(r Row) {
	if !w.watchesChance(r.Point) {
		return
	}
	c := &w.chance
	c.isCertain = c.isCertain || r.isCertain()
	if c.runs == nil {
		c.runs = map[string]*stats.Moments{}
	}
	for _, name := range w.summary.Outputs {
		if c.runs[name] == nil {
			c.runs[name] = &stats.Moments{}
		}
		if x := number(r.output(name)); finite(x) {
			c.runs[name].Add(x)
		}
	}
}

// addNoise follows the rows of a point.
func (w *sensitivityWriter) addNoise(p *Point) {
	if !w.watchesChance(p.Point) {
		return
	}
	c := &w.chance
	if c.blocks == nil {
		c.blocks = map[string][]blockNoise{}
	}
	for name, runs := range c.runs {
		if c.blocks[name] == nil {
			c.blocks[name] = make([]blockNoise, len(w.counts)/w.Sweep.block)
		}
		noise := &c.blocks[name][p.Point/w.Sweep.block]
		stdErr := float64(p.Outputs[name].StdErr)
		noise.ofMean += fp.Unfused(stdErr * stdErr / 2)
		if n := float64(runs.N); n > 1 {
			noise.aroundMean += fp.Unfused(runs.Variance() * (n - 1) / n / 2)
		}
	}
	c.isRandom = c.isRandom || (p.N > 0 && !c.isCertain)
	c.isCertain = false
	c.runs = nil
}

// chanceIn returns the share of chance in an output, or nil if the design cannot show it.
func (w *sensitivityWriter) chanceIn(name string) *Chance {
	blocks, numbers := w.completeBlocks(w.means[name])
	switch {
	case w.Sweep.Design != saltelliDesign:
		return nil
	case !w.chance.isRandom:
		return &Chance{InRuns: Estimate{N: len(blocks)}, InMeans: Estimate{N: len(blocks)}}
	case w.Sweep.Common:
		return nil
	}
	var noise []blockNoise
	for _, number := range numbers {
		noise = append(noise, w.chance.blocks[name][number])
	}
	return estimateChance(design.NewSobolTerms(blocks), noise, w.Sweep.Confidence)
}

// estimateChance takes the terms and the noise of the same blocks.
func estimateChance(terms design.SobolTerms, noise []blockNoise, confidence float64) *Chance {
	var measured, widest []float64
	for i, n := range noise {
		measured = append(measured, n.ofMean)
		// Chance and the total effects together cover at least the whole variance.
		widest = append(widest, n.ofMean+(terms.All[i]-terms.LeastLeft[i]))
	}
	// share leaves out the blocks whose part is unknown. A single run adds its distance from the mean
	// of its point to both the part and the whole.
	share := func(parts, wholes []float64, inRuns bool) Estimate {
		var above, below []float64
		for i, part := range parts {
			more := 0.0
			if inRuns {
				more = noise[i].aroundMean
			}
			if finite(part) {
				above = append(above, part+more)
				below = append(below, wholes[i]+more)
			}
		}
		e := studentEstimate(design.ShareOf(above, below), confidence)
		e.Interval = [2]Number{min(max(e.Interval[0], 0), 1), min(max(e.Interval[1], 0), 1)}
		e.Mean = min(e.Mean, 1)
		return e
	}
	estimate := func(inRuns bool) Estimate {
		if e := share(measured, terms.All, inRuns); finite(float64(e.StdErr)) {
			return atLeast(e, share(measured, widest, inRuns))
		}
		least := share(terms.LeastLeft, terms.All, inRuns).Interval
		most := share(terms.MostLeft, terms.All, inRuns).Interval
		if least[0] == 1 { // No parameter has any effect.
			return Estimate{N: len(noise), Mean: 1, Interval: least}
		}
		ends := slices.Concat(least[:], most[:])
		unknown := Number(math.NaN())
		return Estimate{len(noise), unknown, unknown, [2]Number{slices.Min(ends), slices.Max(ends)}}
	}
	return &Chance{InRuns: estimate(true), InMeans: estimate(false)}
}

// atLeast raises the estimate of a share, and each end of its interval, to those of a lower bound.
// A large share of chance needs that: it divides two rough estimates of nearly the same variance,
// while the total effects are precise, since the points behind them share their luck.
func atLeast(e, bound Estimate) Estimate {
	if !finite(float64(bound.StdErr)) {
		return e
	}
	interval := [2]Number{max(e.Interval[0], bound.Interval[0]), max(e.Interval[1], bound.Interval[1])}
	if bound.Mean >= e.Mean {
		e = bound
	}
	e.Interval = interval
	return e
}

// chanceColumns are those of Chance.cells.
const chanceColumns = "chance chance_low chance_high chance_in_means chance_in_means_low chance_in_means_high"

// cells accepts a nil Chance.
func (c *Chance) cells() (cells []any) {
	if c == nil {
		return make([]any, len(strings.Fields(chanceColumns)))
	}
	for _, e := range []Estimate{c.InRuns, c.InMeans} {
		cells = append(cells, numberCells(e.Mean, e.Interval[0], e.Interval[1])...)
	}
	return cells
}

// isMeasured reports whether the replications have shown the share.
func (c *Chance) isMeasured() bool { return finite(float64(c.InRuns.Mean)) }

// shareText prints a share of chance like an index, or else its bounds.
func shareText(e Estimate) string {
	if finite(float64(e.Mean)) {
		return e.String()
	}
	return boundsText(e, "")
}

func boundsText(e Estimate, suffix string) string {
	_, low, high := Estimate{Interval: e.Interval}.texts()
	if low == "" {
		return rounded(e.Interval[0]) + suffix
	}
	return low + " to " + high + suffix
}

// rows returns what the table of an output's indices says about chance. c may be nil.
func (c *Chance) rows() [][]string {
	switch {
	case c == nil:
		return nil
	case shareText(c.InMeans) == shareText(c.InRuns):
		return [][]string{{"(chance)", shareText(c.InRuns), "-"}}
	}
	return [][]string{
		{"(chance, in a point's mean)", shareText(c.InMeans), "-"},
		{"(chance, in a single run)", shareText(c.InRuns), "-"},
	}
}

// percent prints one of the two shares in percent.
func (c *Chance) percent(e Estimate) string {
	if !c.isMeasured() {
		return boundsText(e.times(100), " "+titles.Percent)
	}
	return quantity(e.times(100), " "+titles.Percent)
}

// cardLines returns what the card of an answer says about chance. c may be nil.
func (c *Chance) cardLines() []string {
	switch {
	case c == nil:
		return nil
	case shareText(c.InMeans) == shareText(c.InRuns):
		return []string{"chance: " + c.percent(c.InRuns)}
	}
	return []string{"chance: " + c.percent(c.InMeans), "chance in a single run: " + c.percent(c.InRuns)}
}

// aboutChance explains the shares of chance in the design saltelli.
func (s *display) aboutChance() string {
	isBounded := func(of Sensitivity) bool { return of.Chance != nil && !of.Chance.isMeasured() }
	switch {
	case s.Design != saltelliDesign || len(s.Sensitivity) == 0:
		return ""
	case s.Sensitivity[0].Chance == nil:
		return "The share of chance is unknown, since sweep.common gives all points the same luck."
	case slices.ContainsFunc(s.Sensitivity, isBounded):
		return "The share of chance has only bounds: two replications, or two antithetic pairs, measure it."
	}
	return "Chance is the share that would remain if all parameters were known. " +
		"The indices divide the variance of the points' means."
}
