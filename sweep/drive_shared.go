package sweep

import (
	"context"
	"slices"

	"github.com/simnode/simnode/sweep/internal/claims"
)

// The Drive of a crew's leader counts rows like any other. But before each step, it has the crew
// compute the rows that the step will need. Whatever is missing nevertheless, it computes itself.

// mostGrowth is the factor by which one round may multiply the runs of a point that stops by
// precision. An estimate from few runs can be far too high.
const mostGrowth = 4

// need is what a point lacks of the replications in [from, to).
type need struct {
	point, from, to int
	missing         []claims.Span
}

// sharePoints has the crew compute the rows of the points from first on.
func (d *Drive) sharePoints(ctx context.Context, first int) error {
	if d.crew == nil {
		return nil
	}
	var points []int
	for point := first; point < len(d.counts); point++ {
		points = append(points, point)
	}
	if len(d.Sweep.Until) > 0 {
		return d.shareUntilPrecise(ctx, points)
	}
	return d.shareReplications(ctx, points, 0, d.Sweep.Fewest)
}

// shareReplications has the crew compute the replications in [from, to) of some points.
func (d *Drive) shareReplications(ctx context.Context, points []int, from, to int) error {
	if d.crew == nil {
		return nil
	}
	needs := make([]need, len(points))
	err := d.inParallel(ctx, len(points), func(ctx context.Context, i int) error {
		needs[i] = need{point: points[i], from: from, to: to}
		return d.findMissing(ctx, &needs[i])
	})
	if err != nil {
		return err
	}
	return d.shareRound(ctx, needs, d.Progress().Done, d.Sweep.Fit == nil && d.Sweep.Choose == nil)
}

// shareUntilPrecise shares rounds until every point has the rows with which it stops. A round covers
// several checks of precision, so some rows may turn out to be surplus.
func (d *Drive) shareUntilPrecise(ctx context.Context, points []int) error {
	open, before := make([]need, len(points)), 0
	for i, point := range points {
		open[i] = need{point: point, from: -1}
	}
	for len(open) > 0 {
		fewest := (d.crew.workers() + len(open) - 1) / len(open) // which leave no worker idle
		next := make([]need, len(open))
		err := d.inParallel(ctx, len(open), func(ctx context.Context, i int) (err error) {
			next[i], err = d.lookAhead(ctx, open[i].point, fewest)
			return err
		})
		if err != nil {
			return err
		}
		var still []need
		for i, n := range next {
			before += n.from - max(open[i].from, 0)
			if len(n.missing) > 0 && n.from > open[i].from { // or the last round has not helped it
				still = append(still, n)
			}
		}
		open = still
		isLast := !slices.ContainsFunc(open, func(n need) bool { return n.to < d.Sweep.Most })
		if err := d.shareRound(ctx, open, before, isLast); err != nil {
			return err
		}
	}
	return nil
}

// lookAhead follows the checks of a point's precision as far as its rows are stored. It returns the
// replications that the point will probably need from there on, and at least fewest, if it needs any.
func (d *Drive) lookAhead(ctx context.Context, point, fewest int) (need, error) {
	s, t := d.Sweep, d.Sweep.newTally()
	n := need{point: point, to: s.Fewest}
	likely := 0
	for n.from < n.to {
		isComplete, err := d.tallyStored(ctx, t, n)
		if err != nil {
			return n, err
		}
		if !isComplete {
			if beyond := max(likely, n.from+fewest) - n.to; beyond > 0 {
				n.to = min(n.to+(beyond+s.Round-1)/s.Round*s.Round, s.Most)
			}
			return n, d.findMissing(ctx, &n)
		}
		n.from = n.to
		if excess := t.excess(); t.n > 0 && excess > 1 {
			n.to = min(n.from+s.Round, s.Most)
			likely = int(float64(n.from) * min(excess*excess, mostGrowth))
		}
	}
	return n, nil
}

// tallyStored adds the replications of a need to a tally, and reports whether all are stored.
func (d *Drive) tallyStored(ctx context.Context, t *tally, n need) (bool, error) {
	step := d.Sweep.rowsAtOnce()
	for from := n.from; from < n.to; from += step {
		rows, all, missing, err := d.storedRows(ctx, n.point, from, min(from+step, n.to))
		if err != nil || len(missing) > 0 {
			return false, err
		}
		for _, i := range all {
			t.add(rows[i])
		}
	}
	return true, nil
}

// findMissing sets n.missing.
func (d *Drive) findMissing(ctx context.Context, n *need) error {
	step := d.Sweep.rowsAtOnce()
	for from := n.from; from < n.to; from += step {
		_, _, missing, err := d.storedRows(ctx, n.point, from, min(from+step, n.to))
		if err != nil {
			return err
		}
		for _, i := range missing {
			if last := len(n.missing) - 1; last >= 0 && n.missing[last].To == i {
				n.missing[last].To++
			} else {
				n.missing = append(n.missing, claims.Span{Point: n.point, From: i, To: i + 1})
			}
		}
	}
	return nil
}

// shareRound passes what some points lack to the crew. before counts the runs outside those needs.
func (d *Drive) shareRound(ctx context.Context, needs []need, before int, isLast bool) error {
	r := claims.Round{Before: before, IsLast: isLast}
	for _, n := range needs {
		r.Runs = append(r.Runs, n.missing...)
		r.Before += n.to - n.from
	}
	for _, span := range r.Runs {
		r.Before -= span.To - span.From
	}
	return d.crew.share(ctx, r)
}
