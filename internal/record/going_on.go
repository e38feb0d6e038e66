package record

import (
	"fmt"
	"math/big"

	"github.com/simnode/simnode/sim"
)

// The sum in a bin cannot be divided. So a recording that goes on without its values, as a fork or
// a run on nodes does, keeps its bins or joins whole ones, whatever its new end is.

// gridAfter returns the bins with which the recording can go on from sums in the bins old. Those
// are its own bins, if possible.
func (r *Recorder) gridAfter(old grid) (grid, error) {
	own := r.cursor.grid
	if own.joins(old) {
		return own, nil
	}
	if r.prog.Interval > 0 {
		unit := sim.Duration(old.width().Num().Int64())
		return own, &ChangeError{What: "setting record.interval",
			Saved: fmt.Sprint("a timeline of ", old), Asked: r.prog.Interval.String(),
			Remedy: fmt.Sprintf("the values so far have been summed, and the sums cannot be divided: "+
				"use %v or a multiple of it, or start a new run with this interval", unit)}
	}
	ratio := new(big.Rat).Quo(own.width(), old.width())
	each := max(new(big.Int).Quo(ratio.Num(), ratio.Denom()).Int64(), 1)
	for ; each > 0; each *= 2 {
		width := new(big.Rat).Mul(old.width(), big.NewRat(each, 1))
		if g, ok := gridOfWidth(width, r.prog.End); ok {
			return g, nil
		}
	}
	return own, &ChangeError{What: "end of the run", Saved: old.end.String(), Asked: r.prog.End.String(),
		Remedy: "the intervals of its timeline cannot reach that far: choose an earlier end"}
}

// gridOfWidth returns the shortest grid with bins of a width that reaches a time, and false if that
// grid is too large. A grid ends on a whole tick, so several of its bins may begin after that time.
func gridOfWidth(width *big.Rat, until sim.Time) (grid, bool) {
	if !width.Num().IsInt64() {
		return grid{}, false
	}
	// A lap is the fewest bins that last a whole number of ticks.
	ticks := sim.Time(width.Num().Int64())
	bins := sim.Time(width.Denom().Int64())
	laps := (max(until, 1)-1)/ticks + 1
	if laps > maxBins/bins || laps > sim.Never/ticks {
		return grid{}, false
	}
	return grid{n: int(laps * bins), end: laps * ticks}, true
}

// width returns the length of a bin in ticks.
func (g grid) width() *big.Rat { return big.NewRat(int64(g.end), int64(g.n)) }

// joins reports whether each bin of g consists of whole bins of old.
func (g grid) joins(old grid) bool {
	return g == old || new(big.Rat).Quo(g.width(), old.width()).IsInt()
}

// joinBins moves a meter's bins to a grid that joins them.
func joinBins(m meter, from, to grid) {
	if from == to {
		return
	}
	switch m := m.(type) {
	case *labeled:
		joinBins(m.total, from, to)
	case *counter:
		m.bins = joined(m.bins, from, to)
	case *gauge:
		m.bins = joined(m.bins, from, to)
		m.cursor = to.cursor()
	case *sample:
		m.joinBins(from, to)
	}
}

func (s *sample) joinBins(from, to grid) {
	counts := s.counts
	s.counts = joined(counts, from, to)
	if s.rounded != nil {
		s.rounded.bins = joined(s.rounded.bins, from, to)
		return
	}
	moved := withSums(&sample{counts: s.counts}, true).(*sample)
	moved.sums.counted.rest = s.sums.all()
	for i, sum := range s.sums.bins(counts) {
		if counts[i] > 0 {
			moved.sums.addToBin(to.bin(from.start(i)), sum.long(), s.counts)
		}
	}
	s.sums = moved.sums
}

func joined[T int64 | float64](bins []T, from, to grid) []T {
	sums := make([]T, to.n)
	for i, sum := range bins {
		sums[to.bin(from.start(i))] += sum
	}
	return sums
}

// Intervals returns how many of the timeline's intervals it takes to reach a time, and the end of
// the last one.
func (r *Recorder) Intervals(until sim.Time) (n int, span sim.Time) {
	g := r.cursor.grid
	n = g.bin(until-1) + 1
	return n, min(g.stop(n-1), g.end)
}

// untilEnd drops the bins that begin after the end of the program; see gridOfWidth.
func (r *Recorder) untilEnd(st sim.Stats) sim.Stats {
	n, _ := r.Intervals(r.prog.End)
	st.Bins = st.Bins[:min(n, len(st.Bins))]
	st.BinCounts = st.BinCounts[:min(n, len(st.BinCounts))]
	return st
}
