package record

import "github.com/simnode/simnode/sim"

// If a resume changes the bins, the recorder computes the new bins from the values in the spool.
// This file handles the series that members have summed, whose values the spool lacks. Their bins
// are kept or joined; see going_on.go.

// spoolUnlessSummed spools the observations of a series up to its first partial sum.
func (r *Recorder) spoolUnlessSummed(s *series, o *sim.Observation) error {
	if s.summed {
		return nil
	}
	return r.spool.add(o)
}

// encodeSummed returns the section tagSummed, or nil if the state needs none.
func (r *Recorder) encodeSummed() (b []byte) {
	for _, s := range r.series {
		if s.summed {
			b = appendNamed(b, s.info.Name, nil)
		}
	}
	return b
}

// hasSummed reports whether the spool of a state lacks the values of a series.
func (from *saved) hasSummed(s *series) bool {
	_, ok := from.summed[s.info.Name]
	return ok
}

// rebinSummed gives the summed series the recorder's bins and curves. They must have the meters of
// the state.
func (r *Recorder) rebinSummed(from *saved) error {
	for i, s := range r.series {
		if !s.summed {
			continue
		}
		joinBins(s.meter, from.grid, r.cursor.grid)
		if err := r.restoreCurvesOf(i, from); err != nil {
			return err
		}
	}
	return nil
}
