package record

import (
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// Fork returns a recorder without files whose statistics continue from a state that Save returned.
// It needs none of that recording's files. As a result, Rows yields only later rows, and the
// saved bins are kept or joined, whatever the end is. An interval that would divide them gives a
// *ChangeError. The warm-up may change to a time after all saved observations.
func Fork(p *sim.Program, state []byte) (*Recorder, error) { return ForkAt(p, state, 0) }

// ForkAt is Fork with the time of the state's checkpoint; see Options.ResumeAt.
func ForkAt(p *sim.Program, state []byte, at sim.Time) (*Recorder, error) {
	return fork(p, Options{ResumeAt: at}, state)
}

func fork(p *sim.Program, o Options, state []byte) (*Recorder, error) {
	r, s, err := decodeSaved(p, o, state)
	if change, ok := errors.AsType[*ChangeError](err); ok {
		remedy := strings.TrimSuffix(change.Remedy, orNewRun)
		change.Remedy = "do not change the parameters that determine it; if the model was edited, " + remedy
	}
	if err != nil {
		return nil, err
	}
	if len(r.series) > 0 {
		if o.grid, err = r.gridAfter(s.grid); err != nil {
			return nil, err
		}
		if o.grid != r.cursor.grid {
			return fork(p, o, state)
		}
	}
	if s.warmUp != r.warmUp && r.warmUp <= s.now {
		return nil, &ChangeError{What: "warm-up", Saved: s.warmUp.String(), Asked: r.warmUp.String(),
			Remedy: "that time has passed: remove warm_up to count from the checkpoint on, " +
				"set it to a later time, or set it to 0 to keep all that the original run has counted"}
	}
	if err := r.adoptEditions(s); err != nil {
		return nil, err
	}
	r.now = s.now
	r.forkedAt = o.ResumeAt
	for i, to := range r.series {
		to.meter, to.kept.lacking = s.series[i].meter, s.series[i].kept > 0
		if s.warmUp != r.warmUp && !to.throughout {
			postponeWarmUp(to.meter, r.warmUp)
		}
		if g, ok := to.meter.(*gauge); ok {
			g.setSampleTimes(s.series[i].at, to.info.At)
		}
		joinBins(to.meter, s.grid, r.cursor.grid)
	}
	r.startAdded()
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
