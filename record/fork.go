package record

import (
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// Fork returns a recorder without files whose statistics continue from a state that Save returned.
// It needs none of that recording's files. As a result, Rows yields only later rows, and if the
// program has another end time, the saved bins are redistributed approximately over the new ones.
// All other statistics are exact. The warm-up may change to a time after all saved observations.
func Fork(p *sim.Program, state []byte) (*Recorder, error) { return ForkAt(p, state, 0) }

// ForkAt is Fork with the time of the state's checkpoint; see Options.ResumeAt.
func ForkAt(p *sim.Program, state []byte, at sim.Time) (*Recorder, error) {
	r, s, err := decodeSaved(p, Options{ResumeAt: at}, state)
	if change, ok := errors.AsType[*ChangeError](err); ok {
		remedy := strings.TrimSuffix(change.Remedy, orNewRun)
		change.Remedy = "do not change the parameters that determine it; if the model was edited, " + remedy
	}
	if err != nil {
		return nil, err
	}
	if s.warmUp != r.warmUp && r.warmUp <= s.now {
		return nil, &ChangeError{What: "warm-up", Saved: s.warmUp.String(), Asked: r.warmUp.String(),
			Remedy: "that time has passed: leave warm_up unchanged, " +
				"or set it to the time of the checkpoint or later"}
	}
	if err := r.adoptEditions(s); err != nil {
		return nil, err
	}
	r.now = s.now
	for i, to := range r.series {
		to.meter, to.kept.lacking = s.series[i].meter, s.series[i].kept > 0
		if s.warmUp != r.warmUp && !to.throughout {
			postponeWarmUp(to.meter, r.warmUp)
		}
		if g, ok := to.meter.(*gauge); ok {
			g.setSampleTimes(s.series[i].at, to.info.At)
		}
		if s.grid != r.cursor.grid {
			regrid(to.meter, s.grid, r.cursor.grid, s.now.Add(1))
		}
	}
	r.startAdded()
	if p.Interval > 0 && !s.grid.divides(p.Interval) {
		r.warnings = append(r.warnings, warning.Markf(warning.IncompleteOutput, "record.interval",
			"the intervals before the fork are estimated from "+
				"others, since the original run recorded %v: give it the same record.interval", s.grid))
	}
	if err := r.restoreCurves(s); err != nil {
		return nil, err
	}
	return r, nil
}

// LacksRows reports whether a table had rows before the fork, which Rows omits.
func (r *Recorder) LacksRows(series int) bool {
	return series >= 0 && series < len(r.series) && r.series[series].kept.lacking
}

// PrependRows supplies the rows that a forked table lacks, from a recording that ended at the fork.
// The table goes on lacking them if that recording has no matching table.
func (r *Recorder) PrependRows(series int, past *Recorder) {
	s := r.series[series]
	earlier := &edition{description: description{series: past.series}}
	earlier.now = earlier.ownNames()
	earlier.follow(r.prog.Declared().Edits.Since(past.prog.Declared().Edits.Marks()), r.prog)
	i := slices.Index(earlier.now.series, s.info.Name)
	if i < 0 {
		return
	}
	m, err := matchSeries(past.series[i], s, earlier.now.columns[i])
	if err != nil {
		return
	}
	s.past = m
	s.kept.lacking = false
}

// setSampleTimes changes the times at which the gauge's level is sampled, from before to times. A
// new time that has already passed gets NaN.
func (g *gauge) setSampleTimes(before, times []sim.Time) {
	known := g.at
	hasAdvanced := g.count > 0 || g.since > 0 || len(known) > 0
	for g.at, g.asked = nil, times; len(g.asked) > 0 && hasAdvanced && g.asked[0] <= g.since; g.asked = g.asked[1:] {
		level := math.NaN()
		if i, ok := slices.BinarySearch(before[:len(known)], g.asked[0]); ok {
			level = known[i]
		}
		g.at = append(g.at, level)
	}
}

// regrid moves a meter's bins to another grid. All of its observations must be earlier than until.
func regrid(m meter, from, to grid, until sim.Time) {
	switch m := m.(type) {
	case *labeled:
		regrid(m.total, from, to, until)
	case *counter:
		m.bins = spread(m.bins, from, to, until)
	case *gauge:
		m.bins, m.cursor = spread(m.bins, from, to, m.since), to.cursor()
	case *sample:
		m.regrid(from, to, until)
	}
}

// regrid moves each bin as a whole to the new bin that holds its middle.
func (s *sample) regrid(from, to grid, until sim.Time) {
	moved := withSums(&sample{counts: make([]int64, to.n)}, s.rounded == nil).(*sample)
	newBin := func(i int) int { return to.bin(from.start(i)/2 + min(from.stop(i), until)/2) }
	reached := s.counts[:from.bin(until)+1]
	for i, n := range reached {
		moved.counts[newBin(i)] += n
		if s.rounded != nil {
			moved.rounded.bins[newBin(i)] += s.rounded.bins[i]
		}
	}
	s.counts = moved.counts
	if s.rounded != nil {
		s.rounded.bins = moved.rounded.bins
		return
	}
	moved.sums.counted.rest = s.sums.all()
	for i, sum := range s.sums.bins(reached) {
		if reached[i] > 0 {
			moved.sums.addToBin(newBin(i), sum.long(), moved.counts)
		}
	}
	s.sums = moved.sums
}

// spread divides each bin among the new bins in proportion to their overlap before until.
func spread(bins []float64, from, to grid, until sim.Time) []float64 {
	out := make([]float64, to.n)
	for i, total := range bins {
		start, stop := from.start(i), min(from.stop(i), until)
		for t := start; t < stop; {
			bin := to.bin(t)
			next := min(stop, to.stop(bin))
			out[bin] += float64(total * (float64(next-t) / float64(stop-start)))
			t = next
		}
	}
	return out
}
