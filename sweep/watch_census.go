package sweep

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sweep/internal/selection"
)

const (
	// A Status has estimates for so many points, and outputs of each.
	statusPoints  = 20
	statusOutputs = 3
)

// census is what the stored rows say about a sweep.
type census struct {
	*Drive
	points []pointCensus
	// runs counts the rows that would enter partial results, and failures those that have failed.
	runs, failures int
	// fatal is the first failed run that ends the sweep, or nil.
	fatal *FailedRun
	// processor is the processor time of the runs, in seconds, and timed is their number.
	processor  float64
	timed      int
	peakMemory int64
	// shown has the tallies of the points whose estimates a Status has.
	shown map[int]*tally
}

// pointCensus is what the stored rows say about one point.
type pointCensus struct {
	// stored counts the rows that need not be computed again.
	stored int
	// needed is the number of runs that the point will have, or 0 if its runs do not tell yet.
	needed     int
	isFinished bool
	// wall is the mean time of a run, or 0 if it is unknown.
	wall time.Duration
}

// takeCensus counts the rows that have been read.
func (w *Watcher) takeCensus(ctx context.Context) (*census, error) {
	c := &census{Drive: w.newDrive(), shown: map[int]*tally{}}
	c.onPoint = func(point int, t *tally) {
		n := t.n + t.failed
		c.add(point, t, pointCensus{stored: n, needed: n, isFinished: true})
	}
	err := w.replay(ctx, c.Drive, func(point int, t *tally) error { return c.addUnfinished(ctx, point, t) })
	if err == nil && c.Sweep.Fit != nil {
		err = c.showBestFit(ctx)
	}
	return c, err
}

// addUnfinished adds a point, given the tally of its rows before the first gap.
func (c *census) addUnfinished(ctx context.Context, point int, t *tally) error {
	s, gap := c.Sweep, t.n+t.failed
	retried := 0
	err := c.eachRangeFrom(ctx, point, gap, s.Most, func(rows []Row) error {
		for _, r := range rows {
			t.add(r)
			if r.Error == "" {
				continue
			}
			if !s.reusable(r) {
				retried++
			}
			if c.fatal == nil && (r.Refused || !s.Skip) {
				c.fatal = &FailedRun{Point: point, Replication: r.Replication, Error: r.Error}
			}
		}
		return nil
	})
	p := pointCensus{stored: t.n + t.failed - retried, needed: c.neededAt(point, gap, t)}
	if p.needed > gap { // However many rows follow the gap, its run is left.
		p.needed = max(p.needed, p.stored+1)
	}
	c.add(point, t, p)
	return err
}

// neededAt is pointCensus.needed for an unfinished point whose first missing replication is gap.
func (c *census) neededAt(point, gap int, t *tally) int {
	s := c.Sweep
	switch {
	case c.isChoosing():
		return c.choice.runs[point]
	case len(s.Until) == 0:
		return s.Fewest
	case t.n <= 1 && gap < s.Fewest:
		return 0
	}
	excess := t.excess()
	guess := float64(t.n+t.failed) * excess * excess
	if !(guess < float64(s.Most)) {
		return s.Most
	}
	beyondFewest := max(int(math.Ceil(guess)), gap+1, s.Fewest) - s.Fewest
	return min(s.Fewest+(beyondFewest+s.Round-1)/s.Round*s.Round, s.Most)
}

func (c *census) add(point int, t *tally, p pointCensus) {
	if missing := point + 1 - len(c.points); missing > 0 {
		c.points = append(c.points, make([]pointCensus, missing)...)
	}
	p.wall = t.usage.wall.mean()
	c.points[point] = p
	c.runs += t.n + t.failed
	c.failures += t.failed
	c.processor += t.usage.processor.total.Seconds()
	c.timed += t.usage.processor.n
	c.peakMemory = max(c.peakMemory, t.usage.peakMemory)
	status := c.choice.verdict(point).Status
	if t.n > 0 && (status == selection.Undecided || status == selection.Chosen) {
		c.shown[point] = t
	}
	if len(c.shown) > statusPoints {
		delete(c.shown, slices.Max(slices.Collect(maps.Keys(c.shown))))
	}
}

// showBestFit shows only the best finished point of a fit, if there is one.
func (c *census) showBestFit(ctx context.Context) error {
	best, lowest := -1, math.Inf(1)
	for point, p := range c.points {
		if !p.isFinished {
			continue
		}
		score, err := c.score(ctx, point)
		if err != nil {
			return err
		}
		if score.loss < lowest {
			best, lowest = point, score.loss
		}
	}
	if best < 0 {
		return nil
	}
	t := c.Sweep.newTally()
	c.shown = map[int]*tally{best: t}
	return c.eachRow(ctx, best, int(c.counts[best]), func(r Row) error {
		t.add(r)
		return nil
	})
}

func (c *census) isComplete() bool { return c.finished == c.planned }

// workLeft is the runs that a sweep lacks.
type workLeft struct {
	runs int
	// wall is the sum of their times in seconds, and longest is the time of the longest. Both are 0
	// if no run has a known time.
	wall, longest float64
}

// left judges each point by its own runs, or else by the mean of the other points.
func (c *census) left() (left workLeft) {
	var needed, wall mean
	for _, p := range c.points {
		needed.addIfKnown(float64(p.needed))
		wall.addIfKnown(p.wall.Seconds())
	}
	usualRuns := max(int(math.Round(needed.value())), c.Sweep.Fewest)
	unplaced := make([]pointCensus, max(c.planned-len(c.points), 0))
	for _, p := range slices.Concat(c.points, unplaced) {
		runs, each := p.needed-p.stored, p.wall.Seconds()
		if p.needed == 0 {
			runs = max(usualRuns-p.stored, 1)
		}
		if runs <= 0 {
			continue
		}
		if each == 0 {
			each = wall.value()
		}
		left.runs += runs
		left.wall += fp.Unfused(float64(runs) * each)
		left.longest = max(left.longest, each)
	}
	return left
}

// mean is that of the values other than 0, which stands for an unknown one.
type mean struct{ n, sum float64 }

func (m *mean) addIfKnown(x float64) {
	if x > 0 {
		m.n++
		m.sum += x
	}
}

func (m mean) value() float64 { return m.sum / max(m.n, 1) }

// estimates returns those of the first outputs at the points that are shown.
func (c *census) estimates() []PointEstimate {
	s, list := c.Sweep, []PointEstimate{}
	points := slices.Sorted(maps.Keys(c.shown))
	// Only the first replication of a point has these, and it may be missing.
	own, units := c.own, map[string]string(nil)
	for _, point := range points {
		if t := c.shown[point]; t.units != nil || t.own != nil {
			own, units = t.own, t.units
		}
	}
	for _, point := range points {
		t := c.shown[point]
		if t.units == nil {
			t.units = units
		}
		answers := titles.Answers(s.titleSet(own, t.units).Apply(slices.Sorted(maps.Keys(t.outputs))))
		names := s.order(maps.Keys(t.outputs), answers)
		for _, name := range names[:min(len(names), statusOutputs)] {
			m := t.statsOf(name)
			o := Output{Estimate: t.estimate(name), Min: Number(m.runs.Min), Max: Number(m.runs.Max)}
			(&writer{Drive: c.Drive}).boundIfUnseen(name, &o, t)
			list = append(list, PointEstimate{point, s.PointLabel(point), name, t.unitOf(name), o.Estimate})
		}
	}
	return list
}
