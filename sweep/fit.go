package sweep

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/usage"
)

// A fit runs its survey like any design. In each round after that, every search that has not
// settled places one more point. Its position follows from the rows of earlier rounds alone, so
// whoever drives the fit again places the same points and finds their rows in the ledger.

// fitCourse is how far the searches have come.
type fitCourse struct {
	// steps has an entry for each point after the survey.
	steps []fitStep
	// unsettled counts the searches that have run out of rounds.
	unsettled int
	// searches is nil until the survey is complete.
	searches []*search
	// sought, unless 0, is a point whose placing ends the drive with errPlaced.
	sought int
}

// fitStep says where a point belongs. Both numbers count from 1, and are 0 in the survey.
type fitStep struct{ round, search int }

// knownPoints is the number of points whose values do not depend on any run.
func (s *Sweep) knownPoints() int {
	if s.Fit != nil {
		return s.Fit.Survey
	}
	return s.Template.Points
}

// runSearches runs the rounds that follow the survey.
func (d *Drive) runSearches(ctx context.Context) error {
	fit := d.Sweep.Fit
	searches, err := d.beginSearches(ctx)
	if err != nil {
		return err
	}
	d.course.searches = searches
	for round, left := 1, len(searches); round <= fit.Rounds && left > 0; round++ {
		if left, err = d.runRound(ctx, round, searches); err != nil {
			return err
		}
		if round == fit.Rounds {
			d.course.unsettled = left
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.planned = len(d.counts)
	return nil
}

// beginSearches starts from the best points of the survey that have a loss.
func (d *Drive) beginSearches(ctx context.Context) (searches []*search, _ error) {
	s := d.Sweep
	for point := range s.Fit.Survey {
		score, err := d.score(ctx, point)
		if err != nil {
			return nil, err
		}
		if finite(score.loss) {
			searches = append(searches, newSearch(point, s.Template.Position(point), score.loss))
		}
	}
	slices.SortStableFunc(searches, func(a, b *search) int { return cmp.Compare(a.losses[0], b.losses[0]) })
	return searches[:min(len(searches), s.Fit.Starts)], nil
}

// runRound returns the number of searches that have not settled after it.
func (d *Drive) runRound(ctx context.Context, round int, searches []*search) (left int, _ error) {
	fit, first := d.Sweep.Fit, len(d.counts)
	var moving []*search
	for i, s := range searches {
		if s.settled(fit.Tolerance) {
			continue
		}
		if err := d.Sweep.Template.Place(len(d.counts), s.next()); err != nil {
			return 0, err
		}
		s.points = append(s.points, len(d.counts))
		if len(d.counts) == d.course.sought {
			return 0, errPlaced
		}
		moving, d.course.steps = append(moving, s), append(d.course.steps, fitStep{round, i + 1})
		d.mu.Lock()
		d.counts = append(d.counts, 0)
		d.mu.Unlock()
	}
	if err := d.runPoints(ctx, first); err != nil {
		return 0, err
	}
	for i, s := range moving {
		score, err := d.score(ctx, first+i)
		if err != nil {
			return 0, err
		}
		s.losses = append(s.losses, score.loss)
		if !s.settled(fit.Tolerance) {
			left++
		}
	}
	return left, nil
}

// fitScore is how good a point is.
type fitScore struct {
	// objective is the mean of the output or the distance to the observations, or NaN.
	objective float64
	// loss is lower for a better objective, and infinite without one.
	loss float64
	// lacking counts the runs without a value of the output.
	lacking int
	// simulated has the values of the runs, by observed series and time.
	simulated [][]stats.Moments
}

// score rates a finished point.
func (d *Drive) score(ctx context.Context, point int) (score fitScore, _ error) {
	fit := d.Sweep.Fit
	all := d.Sweep.newObservations([]string{fit.Output})
	for _, o := range fit.Observed {
		score.simulated = append(score.simulated, make([]stats.Moments, len(o.Times)))
	}
	err := d.eachRow(ctx, point, int(d.counts[point]), func(r Row) error {
		d.Sweep.observe(all, r)
		for i, o := range fit.Observed {
			curve := r.Curves[d.Sweep.fitCurve(o.Series)]
			for k, t := range o.Times {
				if x := curve.At(t.Seconds()); finite(x) {
					score.simulated[i][k].Add(x)
				}
			}
		}
		return nil
	})
	output := all[fit.Output].settled()
	switch score.objective = math.NaN(); {
	case fit.Output == "":
		score.objective = d.Sweep.distance(score.simulated)
	case output.infinite == 0: // The mean of the finite values would flatter such a point.
		score.objective = float64(output.estimate(d.Sweep.Confidence).Mean)
		score.lacking = int(d.counts[point]) - output.runs.N
	}
	if score.loss = score.objective; !finite(score.loss) {
		score.loss = math.Inf(1)
	} else if fit.Maximize {
		score.loss = -score.objective
	}
	return score, err
}

// distance is the root mean square of the differences between the simulated means and the
// observations. Each of several series counts relative to the size of its observations.
func (s *Sweep) distance(simulated [][]stats.Moments) float64 {
	sum := 0.0
	for i, o := range s.Fit.Observed {
		var squares, size float64
		for k, m := range simulated[i] {
			if m.N == 0 {
				return math.NaN()
			}
			off := m.Mean - o.Values[k]
			squares, size = squares+fp.Unfused(off*off), size+fp.Unfused(o.Values[k]*o.Values[k])
		}
		if len(simulated) == 1 || size == 0 {
			size = float64(len(o.Values))
		}
		sum += squares / size
	}
	return math.Sqrt(sum / float64(len(simulated)))
}

// checkObserved refuses a run that ends before the last observation.
func (s *Sweep) checkObserved(r Row) error {
	if s.Fit == nil {
		return nil
	}
	for _, o := range s.Fit.Observed {
		if last := slices.Max(o.Times); last.Seconds() > r.Curves[s.fitCurve(o.Series)].End {
			return usage.Errorf("%s: sweep.fit.observed has a value of %s at %v, after the end of the runs: "+
				"raise end, or remove the late rows", s.Spec.Name, o.Series, last)
		}
	}
	return nil
}
