package record

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// counts reports whether an observation enters the statistics. One within the warm-up reaches only
// the bins, the level of a gauge, and the files of tables and events.
func (r *Recorder) counts(o *sim.Observation) bool {
	return o.Time >= r.warmUp || (int(o.Series) < len(r.series) && r.series[o.Series].throughout)
}

// WarmUp returns the end of the warm-up in a state that Save has returned, or 0.
func WarmUp(state []byte) (sim.Time, error) {
	all, err := openState(state)
	if err != nil {
		return 0, err
	}
	var s saved
	err = s.readRun(all)
	return s.warmUp, err
}

// countsThroughout reports whether a series is exempt from a warm-up of iterations.
func countsThroughout(p *sim.Program, series string) bool {
	return slices.ContainsFunc(p.Iterations(), func(it sim.Iterations) bool {
		return it.OnlyLast && slices.Contains(it.Throughout, series)
	})
}

// postponeWarmUp makes a meter forget what it has counted, and count from a time that is later than
// all its observations. Bins, levels and keys stay.
func postponeWarmUp(m meter, warmUp sim.Time) {
	switch m := m.(type) {
	case *counter:
		*m = counter{rows: m.rows, bins: m.bins}
	case *sample:
		m.sums.forgetCounted()
		m.rounded.forgetCounted()
		*m = sample{sums: m.sums, counts: m.counts, rounded: m.rounded}
	case *smallSample:
		m.rounded.forgetCounted()
		*m = smallSample{rounded: m.rounded}
	case *gauge:
		*m = gauge{level: m.level, since: m.since, warmUp: warmUp,
			asked: m.asked, at: m.at, cursor: m.cursor, bins: m.bins}
	case *labeled:
		m.warmUp = warmUp
		postponeWarmUp(m.total, warmUp)
		for _, label := range m.each {
			postponeWarmUp(label, warmUp)
		}
	}
}
