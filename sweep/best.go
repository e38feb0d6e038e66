package sweep

import (
	"context"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// maxCandidates is how many candidates a summary lists.
const maxCandidates = 100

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
	// Tied is set if there are several, and they are equal but for rounding. Otherwise the runs have
	// not decided between them.
	Tied bool `json:"tied,omitempty"`
}

func (c *Candidates) add(point int) {
	if c.Count++; c.Count <= maxCandidates {
		c.Points = append(c.Points, point)
	}
}

// contest finds the points that may be the best at one end of an output's range.
type contest struct {
	// winning is the verdict with which a point beats another: "lower" or "higher".
	winning string
	// leader is the first point with the best mean, among those that have an interval or a certain
	// value. It is -1 if there is none, and the runs can then rule out no point.
	leader     int
	leaderMean float64
	candidates *Candidates
	// equal counts the candidates besides the leader that are equal to it.
	equal int
	// unseen counts those that differ from the leader in no run, although the runs are random.
	unseen int
	// withinMargin counts those whose difference from the leader a margin could explain.
	withinMargin int
	// advice is the Margin.Advice of the first of those.
	advice string
}

func newContest(better sim.Better, candidates *Candidates) *contest {
	candidates.Points = []int{}
	return &contest{winning: string(better), leader: -1, candidates: candidates}
}

// offer makes a point the leader if its mean is the best so far.
func (c *contest) offer(point int, mean float64) {
	isBetter := mean < c.leaderMean
	if c.winning == string(sim.HigherIsBetter) {
		isBetter = mean > c.leaderMean
	}
	if c.leader < 0 || isBetter {
		c.leader = point
		c.leaderMean = mean
	}
}

// isWon reports whether the first point of a difference beats the second.
func (c *contest) isWon(d *Difference) bool { return d.verdict() == c.winning && !d.Margin.isWithin() }

// countOpen records why a difference from the leader has not ruled out a candidate.
func (c *contest) countOpen(d *Difference) {
	switch {
	case d.Margin.isWithin():
		if c.withinMargin++; c.withinMargin == 1 {
			c.advice = d.Margin.Advice
		}
	case d.verdict() == "same":
		c.equal++
	case d.Unseen:
		c.unseen++
	}
}

// standings is what the conclusion needs to know about the answers that say what is better.
type standings struct {
	contests map[string]*contest
	// pullApart is set if every point is ruled out in one of the answers.
	pullApart bool
}

// screener is the analysis that finds the points which may be the best.
type screener struct {
	*writer
	// screened are the outputs for which it does so.
	screened []string
	current  observations
	// preferred is the result of preferredAnswers.
	preferred []sim.ResultTitle
	// contests has, by output, the contest for the lowest mean and that for the highest.
	contests map[string][2]*contest
	// known has the observations of the leaders and of the baseline, by point.
	known map[int]observations
	best  map[string]*Best
	// allRounders counts the points that may be the best in all preferred answers.
	allRounders int
}

// preferredAnswers returns the titles that say what is better, among those of the outputs that can
// become columns of a Decision.
func (w *writer) preferredAnswers() []sim.ResultTitle {
	if w.Sweep.Choose != nil {
		return nil // A second test could contradict the choice.
	}
	if w.Sweep.Template.IsSample() {
		return nil // A lucky draw is nothing that one could choose.
	}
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
		preferred: w.preferredAnswers(), contests: map[string][2]*contest{},
		known: map[int]observations{}, best: map[string]*Best{},
	}
	for _, name := range outputs {
		best := new(Best)
		c.best[name] = best
		c.contests[name] = [2]*contest{
			newContest(sim.LowerIsBetter, &best.Lowest), newContest(sim.HigherIsBetter, &best.Highest),
		}
	}
	if err := c.findLeaders(ctx); err != nil {
		return nil, err
	}
	return c, c.readRivals(ctx)
}

// contestOf returns the contest at the better end of an answer.
func (c *screener) contestOf(answer sim.ResultTitle) *contest {
	if answer.Better == sim.HigherIsBetter {
		return c.contests[answer.Result][1]
	}
	return c.contests[answer.Result][0]
}

// read returns the observations of some outputs at a point.
func (c *screener) read(ctx context.Context, point int, outputs []string) (observations, error) {
	all := c.Sweep.newObservations(outputs)
	return all, c.eachRow(ctx, point, int(c.counts[point]), func(r Row) error {
		c.Sweep.observe(all, r)
		return nil
	})
}

// findLeaders reads all rows, to find the leaders of each output and Summary.Unbeaten.
func (c *screener) findLeaders(ctx context.Context) error {
	var scored []scoredPoint
	for _, p := range c.summary.Points {
		all, err := c.read(ctx, p.Point, c.screened)
		if err != nil {
			return err
		}
		for name, o := range all {
			if o = o.settled(); o.units.N > 1 || o.isExact() {
				for _, contest := range c.contests[name] {
					contest.offer(p.Point, o.units.Mean)
				}
			}
		}
		if scores := scoresOf(all, c.preferred); scores != nil {
			scored = append(scored, scoredPoint{p.Point, scores})
		}
	}
	c.summary.Unbeaten = unbeaten(scored)
	if c.excerpt != nil {
		c.excerpt.keep(c.summary, c.summary.listedUnbeaten()...)
		for _, answer := range c.preferred {
			c.excerpt.keep(c.summary, c.contestOf(answer).leader)
		}
	}
	return nil
}

// readRivals keeps the observations of the leaders and of the baseline.
func (c *screener) readRivals(ctx context.Context) (err error) {
	needed := map[int][]string{}
	for _, name := range c.screened {
		for _, contest := range c.contests[name] {
			if contest.leader >= 0 {
				needed[contest.leader] = append(needed[contest.leader], name)
			}
		}
	}
	if baseline := c.Sweep.Baseline; baseline != nil {
		needed[*baseline] = c.screened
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
	c.screen(p)
	c.current = c.Sweep.newObservations(c.screened)
	return nil
}

// screen enters the current point into all contests.
func (c *screener) screen(p *Point) {
	for _, name := range c.screened {
		if o := p.Outputs[name]; o.N > 0 {
			o.MayBeLowest = c.enter(c.contests[name][0], name, p.Point)
			o.MayBeHighest = c.enter(c.contests[name][1], name, p.Point)
		}
	}
	isRuledOut := func(t sim.ResultTitle) bool {
		return c.contestOf(t).leader >= 0 && !p.Outputs[t.Result].mayBeBest(t.Better)
	}
	if !slices.ContainsFunc(c.preferred, isRuledOut) {
		c.allRounders++
	}
}

// enter keeps the current point as a candidate unless the leader or the baseline beats it, as in the
// screening of Nelson, Swann, Goldsman and Song (2001). The test is that of a verdict. Only the
// leader can rule out the baseline, so a sole candidate never has an unclear verdict.
func (c *screener) enter(contest *contest, name string, point int) (isCandidate bool) {
	if contest.leader >= 0 && contest.leader != point {
		own := c.current[name]
		lead := c.Sweep.difference(c.known[contest.leader][name], own)
		if contest.isWon(lead) {
			return false
		}
		if baseline := c.Sweep.Baseline; baseline != nil && *baseline != point &&
			contest.isWon(c.Sweep.difference(c.known[*baseline][name], own)) {
			return false
		}
		contest.countOpen(lead)
	}
	contest.candidates.add(point)
	contest.candidates.Tied = contest.equal > 0 && contest.equal == contest.candidates.Count-1
	return true
}

// mayBeBest reports whether the output is a candidate at its better end. o may be nil.
func (o *Output) mayBeBest(better sim.Better) bool {
	if better == sim.HigherIsBetter {
		return o != nil && o.MayBeHighest
	}
	return o != nil && o.MayBeLowest
}

func (c *screener) finish(context.Context, string) error {
	s := c.summary
	if s.Partial || len(s.Points) < 2 {
		return nil // The best point may be among those that have not run.
	}
	s.standings = standings{contests: map[string]*contest{}, pullApart: c.allRounders == 0}
	for _, answer := range c.preferred {
		contest := c.contestOf(answer)
		if contest.leader < 0 {
			continue
		}
		if s.Best == nil {
			s.Best = map[string]Candidates{}
		}
		s.Best[answer.Result] = *contest.candidates
		s.standings.contests[answer.Result] = contest
	}
	return nil
}
