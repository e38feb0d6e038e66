package sweep

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

const (
	// maxLeaders is how many of the lowest, and of the highest, points every point is tested against.
	// Testing against all would take the square of their number, and fewer only keep more candidates.
	maxLeaders = 2
	// maxCandidates is how many candidates a summary lists.
	maxCandidates = 100
)

// Best holds the points that may have the lowest true mean of an output, and the highest. Each set
// contains that point with at least the confidence of the sweep.
type Best struct {
	Lowest  Candidates `json:"lowest"`
	Highest Candidates `json:"highest"`
}

// Candidates is a set of points.
type Candidates struct {
	Count int `json:"count"`
	// Points has the numbers of the first 100.
	Points []int `json:"points"`
}

func (c *Candidates) add(point int) {
	if c.Count++; c.Count <= maxCandidates {
		c.Points = append(c.Points, point)
	}
}

// screener is the analysis that finds the points which may be the best.
type screener struct {
	*writer
	// screened are the outputs for which it does so.
	screened []string
	current  observations
	// rivals has, by output, the points against which screen tests each candidate.
	rivals map[string][]int
	// known has the observations of the rivals, by point. The baseline is always a rival.
	known map[int]observations
	// hasLeaders holds the outputs of which some point has an interval or a certain value. In the
	// others, the runs can rule out no point.
	hasLeaders map[string]bool
	best       map[string]*Best
}

// preferredAnswers returns the titles that say what is better, among those of the outputs that can
// become columns of a Decision.
func (w *writer) preferredAnswers() []sim.ResultTitle {
	list := w.Sweep.titleSet(w.own, nil).Apply(w.summary.Outputs)
	if n := len(titles.Answers(list)); n > 0 {
		list = list[:min(n, mostColumns)]
	}
	return slices.DeleteFunc(list, func(t sim.ResultTitle) bool { return t.Better == "" })
}

// addScreener adds the analysis to a sweep without a baseline, if it has a best point to mark.
func (w *writer) addScreener(ctx context.Context) error {
	var answers []string
	for _, t := range w.preferredAnswers() {
		answers = append(answers, t.Result)
	}
	if len(answers) == 0 || len(w.summary.Points) < 2 || w.Sweep.Fit != nil || w.Sweep.block > 1 {
		return nil
	}
	c, err := w.newScreener(ctx, answers)
	if err == nil {
		w.analyses = append(w.analyses, c)
	}
	return err
}

func (w *writer) newScreener(ctx context.Context, outputs []string) (*screener, error) {
	c := &screener{
		writer: w, screened: outputs, current: w.Sweep.newObservations(outputs),
		rivals: map[string][]int{}, known: map[int]observations{},
		hasLeaders: map[string]bool{}, best: map[string]*Best{},
	}
	for _, name := range outputs {
		c.best[name] = &Best{Candidates{Points: []int{}}, Candidates{Points: []int{}}}
	}
	return c, c.findRivals(ctx)
}

// read returns the observations of some outputs at a point.
func (c *screener) read(ctx context.Context, point int, outputs []string) (observations, error) {
	all := c.Sweep.newObservations(outputs)
	return all, c.eachRow(ctx, point, int(c.counts[point]), func(r Row) error {
		c.Sweep.observe(all, r)
		return nil
	})
}

// findRivals reads all rows to find the leaders of each output, and keeps their observations and
// those of the baseline.
func (c *screener) findRivals(ctx context.Context) (err error) {
	type leader struct {
		point int
		mean  float64
	}
	leaders := map[string][]leader{}
	for _, p := range c.summary.Points {
		all, err := c.read(ctx, p.Point, c.screened)
		if err != nil {
			return err
		}
		for name, o := range all {
			o = o.settled()
			if o.units.N < 2 && !o.isExact() {
				continue
			}
			list := append(leaders[name], leader{p.Point, o.units.Mean})
			slices.SortStableFunc(list, func(a, b leader) int { return cmp.Compare(a.mean, b.mean) })
			if len(list) > 2*maxLeaders {
				list = slices.Delete(list, maxLeaders, maxLeaders+1)
			}
			leaders[name] = list
		}
	}
	needed := map[int][]string{}
	for _, name := range c.screened {
		list := leaders[name]
		c.hasLeaders[name] = len(list) > 0
		if baseline := c.Sweep.Baseline; baseline != nil {
			list = append(list, leader{point: *baseline})
		}
		for _, l := range list {
			c.rivals[name] = append(c.rivals[name], l.point)
			needed[l.point] = append(needed[l.point], name)
		}
	}
	for _, point := range slices.Sorted(maps.Keys(needed)) {
		if c.known[point], err = c.read(ctx, point, needed[point]); err != nil {
			return err
		}
	}
	return nil
}

func (c *screener) addRow(r Row) { c.Sweep.observe(c.current, r) }

func (c *screener) addPoint(_ context.Context, p *Point) error {
	for _, name := range c.screened {
		c.screen(name, p.Point, p.Outputs[name])
	}
	c.current = c.Sweep.newObservations(c.screened)
	return nil
}

// screen keeps a point as a candidate for the best unless a rival beats it in a one-sided test
// (Nelson, Swann, Goldsman and Song 2001). Each test has the error probability Sweep.risk, since
// the true best could lose any of the comparisons by chance. A rival must win by more than the sum
// of the two points' margins.
func (c *screener) screen(name string, point int, o *Output) {
	lowest, highest := o.N > 0, o.N > 0
	for _, rival := range c.rivals[name] {
		if rival != point && (lowest || highest) {
			own, other := c.current[name], c.known[rival][name]
			ends := c.limits(own, other)
			margin := Number(own.margins.size.Mean + other.margins.size.Mean)
			lowest, highest = lowest && !(ends[0] > margin), highest && !(ends[1] < -margin)
		}
	}
	o.MayBeLowest = lowest
	if lowest {
		c.best[name].Lowest.add(point)
	}
	o.MayBeHighest = highest
	if highest {
		c.best[name].Highest.add(point)
	}
}

// limits returns one-sided confidence limits of the mean of a less that of b.
func (c *screener) limits(a, b *observed) [2]Number {
	a = a.settled()
	b = b.settled()
	if !a.isExact() || !b.isExact() {
		oneSided := 1 - fp.Unfused(2*c.Sweep.risk())
		return c.Sweep.contrast(a, b).interval(oneSided)
	}
	difference := a.units.Mean - b.units.Mean
	rounding := fp.Unfused(1e-12 * max(math.Abs(a.units.Mean), math.Abs(b.units.Mean)))
	return [2]Number{Number(difference - rounding), Number(difference + rounding)}
}

// isExact reports whether a single run would tell the mean, since the runs draw no random numbers.
func (o *observed) isExact() bool { return o.certain && o.units.N > 0 && o.units.Min == o.units.Max }

func (c *screener) finish(context.Context, string) error {
	if c.summary.Partial {
		return nil // The best point may be among those that have not run.
	}
	for _, t := range c.preferredAnswers() {
		if !c.hasLeaders[t.Result] || len(c.summary.Points) < 2 {
			continue
		}
		if c.summary.Best == nil {
			c.summary.Best = map[string]Candidates{}
		}
		c.summary.Best[t.Result] = c.best[t.Result].Lowest
		if t.Better == sim.HigherIsBetter {
			c.summary.Best[t.Result] = c.best[t.Result].Highest
		}
	}
	return nil
}
