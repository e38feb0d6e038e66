package record

import (
	"slices"

	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// This file gives new bins to the series that members have summed, whose values the spool lacks.

// Repeater simulates the beginning of a run again.
type Repeater interface {
	// Repeat passes the observations before until to sink.
	Repeat(until sim.Time, sink sim.Sink) error
}

// NeedsRepeat is CheckResume, and also reports whether Resume would call Options.Repeater.
func NeedsRepeat(p *sim.Program, o Options, state []byte) (bool, error) {
	r, s, err := planResume(p, o, state)
	return err == nil && r.recomputes(s) && r.needsRepeat(s), err
}

func (r *Recorder) needsRepeat(from *saved) bool {
	needsValues := func(s *series) bool { return s.summed && !r.canJoinBins(s, from) }
	return slices.ContainsFunc(r.series, needsValues)
}

// spoolUnlessSummed spools the observations of a series up to its first subtotal or batch.
func (r *Recorder) spoolUnlessSummed(s *series, o *sim.Observation) error {
	if s.info.Kind == sim.CounterSeries {
		_, value := s.labelAndValue(o)
		s.magnitude += wholeSize(value)
	}
	s.summed = s.summed || s.isSubtotal(o) || s.hasBatch(o)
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

func (s *series) restoreSummed(from *saved) {
	if data, ok := from.summed[s.info.Name]; ok {
		s.summed = true
		s.magnitude = newReader(data).float()
	}
}

// rebinSummed gives the summed series the recorder's bins and curves. They must have the meters of
// the state.
func (r *Recorder) rebinSummed(from *saved) error {
	var past *Recorder
	if r.options.Repeater != nil && r.needsRepeat(from) {
		var err error
		if past, err = r.repeat(); err != nil {
			return err
		}
	}
	for i, s := range r.series {
		if !s.summed {
			continue
		}
		if past != nil && sameTotals(s.meter.stats(r.now), past.series[i].meter.stats(r.now)) {
			s.meter, s.curves = past.series[i].meter, past.series[i].curves
			continue
		}
		if !r.canJoinBins(s, from) {
			r.warnings = append(r.warnings, warning.Markf(warning.IncompleteOutput, s.info.Name,
				"the timeline of %q before %v is estimated "+
					"from sums for %v, since the model has changed or is too large to repeat here",
				s.info.Name, max(r.options.ResumeAt, r.now), from.grid))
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
	if s.magnitude > exactLimit || (s.curves != nil && from.curves[s.info.Name] == nil) {
		return false
	}
	old, g := from.grid, r.cursor.grid
	for i := range old.bin(from.now) + 1 {
		if g.bin(old.start(i)) != g.bin(min(old.stop(i)-1, from.now)) {
			return false
		}
	}
	return true
}

// sameTotals tells a repeated series from that of a model which has been edited or corrected.
func sameTotals(a, b sim.Stats) bool {
	return a.Key == b.Key && a.Count == b.Count && a.Sum == b.Sum &&
		slices.EqualFunc(a.ByLabel, b.ByLabel, sameTotals)
}

// repeat records the summed series again, up to the time that r has reached.
func (r *Recorder) repeat() (*Recorder, error) {
	past, err := prepare(r.prog, Options{Bins: r.options.Bins})
	if err != nil {
		return nil, err
	}
	return past, r.options.Repeater.Repeat(r.now.Add(1), summedOnly{r.series, past})
}

// summedOnly is a sink that passes on the observations of the summed series.
type summedOnly struct {
	series []*series
	to     *Recorder
}

func (f summedOnly) Observe(obs []sim.Observation) error {
	for i := range obs {
		n := int(obs[i].Series)
		if n >= len(f.series) || !f.series[n].summed || obs[i].Time < f.series[n].added {
			continue
		}
		if err := f.to.take(obs[i : i+1]); err != nil {
			return err
		}
	}
	return nil
}
