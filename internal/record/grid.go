package record

import (
	"math"
	"math/bits"

	"github.com/simnode/simnode/internal/base/edges"
	"github.com/simnode/simnode/sim"
)

// grid divides the run [0, end) into n equal bins, using integers: tick t is in bin floor(t*n/end).
// Times at or after end belong to the last bin.
type grid struct {
	n   int
	end sim.Time
}

// newGrid returns a grid of n bins, or fewer if a bin would be shorter than a tick.
func newGrid(n int, end sim.Time) grid {
	end = max(end, 1)
	return grid{n: int(min(int64(n), int64(end))), end: end}
}

// gridOf returns the bins of a recording.
func gridOf(p *sim.Program, o Options) grid {
	switch {
	case o.grid.n > 0:
		return o.grid
	case o.Bins > 0:
		return newGrid(o.Bins, p.End)
	case p.Interval > 0:
		return newGrid(p.Intervals(p.End))
	case p.Steps.Every > 0:
		return newGrid(p.Steps.Rows(p.End))
	}
	g := plainGrid(p)
	if all := p.Iterations(); len(all) > 0 {
		// Each plain bin is divided into a whole number of bins, so that a sweep or an earlier
		// state can join them into plain bins again.
		parts := min((all[0].Count-1)/iterationsPerGrid+1, mostParts, maxBins/g.n)
		return newGrid(g.n*parts, p.End)
	}
	return g
}

const (
	// iterationsPerGrid is the most iterations that share defaultBins, so that each shows its peak.
	iterationsPerGrid = 3
	// mostParts is the most parts into which iterations divide a plain bin.
	mostParts = 100
)

// plainGrid returns the default bins of a run, whatever its iterations.
func plainGrid(p *sim.Program) grid {
	// A run that may last longer than planned gets further bins of the same width.
	laps := max(p.End/max(p.Horizon(0), 1), 1)
	return newGrid(defaultBins*int(min(laps, maxBins/defaultBins)), p.End)
}

// keepsPlainGrid reports whether a saved grid is the plain one, which earlier releases gave to runs
// with iterations too. Such a run keeps it, since it may lack the values to fill a finer one.
func keepsPlainGrid(p *sim.Program, o Options, saved grid) bool {
	isDefault := o.Bins == 0 && p.Interval == 0 && p.Steps.Every == 0
	return isDefault && saved == plainGrid(p) && saved != gridOf(p, o)
}

// bin returns the index of the bin that contains t.
func (g grid) bin(t sim.Time) int {
	if t >= g.end {
		return g.n - 1
	}
	hi, lo := bits.Mul64(uint64(max(t, 0)), uint64(g.n))
	i, _ := bits.Div64(hi, lo, uint64(g.end))
	return int(i)
}

// start returns the first tick of bin i: ceil(i*end/n).
func (g grid) start(i int) sim.Time { return sim.Time(g.edgeAt(i).Tick) }

// edgeAt returns the start of bin i.
func (g grid) edgeAt(i int) edges.Edge { return edges.At(i, g.n, int64(g.end)) }

// stop returns the first tick after bin i, or sim.Never for the last bin.
func (g grid) stop(i int) sim.Time {
	if i >= g.n-1 {
		return sim.Never
	}
	return g.start(i + 1)
}

// blank sets to NaN the bins that a run has not reached, if the run has ended early.
func (g grid) blank(bins []float64, end sim.Time) {
	if end >= g.end {
		return
	}
	reached := 0
	if end > 0 {
		reached = g.bin(end-1) + 1
	}
	for i := reached; i < len(bins); i++ {
		bins[i] = math.NaN()
	}
}

// cursor tracks the bin of a time that never decreases.
type cursor struct {
	grid grid
	bin  int
	// stop is the first tick after the bin.
	stop sim.Time
}

func (g grid) cursor() cursor { return cursor{grid: g, stop: g.stop(0)} }

// at moves to the bin of t and returns it.
func (c *cursor) at(t sim.Time) int {
	if t >= c.stop {
		c.bin = c.grid.bin(t)
		c.stop = c.grid.stop(c.bin)
	}
	return c.bin
}
