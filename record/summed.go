package record

import (
	"encoding/binary"

	"github.com/simnode/simnode/internal/sums"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// If a resume changes the bins, the recorder computes the new bins from the values in the spool.
// This file handles the series that members have summed, whose values the spool lacks: it joins
// their old bins, or estimates the new ones.

// Repeater simulates the beginning of a run again.
//
// Deprecated: No run is repeated for its timeline. See Options.Rebin.
type Repeater interface {
	// Repeat passes the observations before until to sink.
	Repeat(until sim.Time, sink sim.Sink) error
}

// NeedsRepeat returns false, and the error of CheckResume.
//
// Deprecated: Use CheckResume.
func NeedsRepeat(p *sim.Program, o Options, state []byte) (bool, error) {
	return false, CheckResume(p, o, state)
}

// spoolUnlessSummed spools the observations of a series up to its first partial sum.
func (r *Recorder) spoolUnlessSummed(s *series, o *sim.Observation) error {
	if s.info.Kind == sim.CounterSeries {
		_, value := s.labelAndValue(o)
		s.magnitude += sums.WholeSize(value)
	}
	if s.summed {
		return nil
	}
	return r.spool.add(o)
}

// encodeSummed returns the section tagSummed, or nil if the state needs none.
func (r *Recorder) encodeSummed() (b []byte) {
	for _, s := range r.series {
		if s.summed {
			b = appendNamed(b, s.info.Name, appendFloat(nil, s.magnitude))
		}
	}
	return b
}

// encodeEstimated returns the section tagEstimated, or nil if the state needs none.
func (r *Recorder) encodeEstimated() (b []byte) {
	for _, s := range r.series {
		if s.estimatedUntil > 0 {
			b = appendNamed(b, s.info.Name, binary.AppendUvarint(nil, uint64(s.estimatedUntil)))
		}
	}
	return b
}

func (s *series) restoreSummed(from *saved) {
	if data, ok := from.summed[s.info.Name]; ok {
		s.summed = true
		s.magnitude = newReader(data).float()
	}
	if data, ok := from.estimated[s.info.Name]; ok {
		s.estimatedUntil = sim.Time(newReader(data).Uvarint())
	}
}

// rebinSummed gives the summed series the recorder's bins and curves. They must have the meters of
// the state.
func (r *Recorder) rebinSummed(from *saved) error {
	for i, s := range r.series {
		if !s.summed {
			continue
		}
		if !r.canJoinBins(s, from) {
			s.estimatedUntil = max(r.options.ResumeAt, r.now)
		}
		regrid(s.meter, from.grid, r.cursor.grid, r.now.Add(1))
		if err := r.restoreCurvesOf(i, from); err != nil {
			return err
		}
	}
	return nil
}

// canJoinBins reports whether adding up the saved bins of a series gives exactly the new ones.
func (r *Recorder) canJoinBins(s *series, from *saved) bool {
	old, g := from.grid, r.cursor.grid
	if old == g {
		return true
	}
	if s.magnitude > sums.ExactLimit {
		return false
	}
	for i := range old.bin(from.now) + 1 {
		if g.bin(old.start(i)) != g.bin(min(old.stop(i)-1, from.now)) {
			return false
		}
	}
	return true
}

// warnOfEstimates warns of each timeline that this resume or an earlier one has estimated.
func (r *Recorder) warnOfEstimates() {
	for _, s := range r.series {
		if s.estimatedUntil > 0 {
			r.warnings = append(r.warnings, warning.Markf(warning.IncompleteOutput, s.info.Name,
				"the timeline of %q before %v is estimated, because the nodes had summed its values for "+
					"other intervals: for an exact one, start the run again, or set record.interval "+
					"from the start and keep it", s.info.Name, s.estimatedUntil))
		}
	}
}
