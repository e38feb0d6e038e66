package record

// This file rejects the observations that cannot be recorded.

import (
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// check describes what is wrong with an observation, or returns "".
func (r *Recorder) check(o *sim.Observation) string {
	if r.hasKey(o) {
		if reason := r.series[o.Series].checkKey(keyOf(o)); reason != "" {
			return reason
		}
	}
	return r.checkAlone(o)
}

// hasKey reports whether o is a value of a series by key.
func (r *Recorder) hasKey(o *sim.Observation) bool {
	if o.Op != sim.OpRow || int(o.Series) >= len(r.series) {
		return false
	}
	s := r.series[o.Series]
	return isKeyed(s.info) && len(o.Row) == s.size
}

// checkAlone is check without the limit on keys. It reads nothing that changes, so workers use it.
func (r *Recorder) checkAlone(o *sim.Observation) string {
	switch {
	case o.Op == places.Op, o.Series == sim.TraceSeries:
		return ""
	case int(o.Series) >= len(r.series):
		return fmt.Sprintf("the model declares only %d series", len(r.series))
	}
	return r.series[o.Series].check(o)
}

// takesRows reports whether the observations of the series are rows.
func (s *series) takesRows() bool { return s.info.Kind == sim.TableSeries || s.hasLabels() }

// check describes what is wrong with an observation, or returns "".
func (s *series) check(o *sim.Observation) string {
	isRow := s.takesRows()
	switch {
	case isRow != (o.Op == sim.OpRow), o.Op > sim.OpRow:
		return fmt.Sprintf("operation %d is not valid for a %s", o.Op, s.info.Kind)
	case !isRow && (math.IsNaN(o.Value) || math.IsInf(o.Value, 0)):
		return fmt.Sprintf("the value is %g: observe finite numbers", o.Value)
	case isRow && len(o.Row) != s.size && !s.hasLine(o):
		return fmt.Sprintf("the row has %d bytes, not %d", len(o.Row), s.size)
	case s.hasLabels():
		return s.checkLabeled(o)
	}
	for i := range s.texts {
		if f := &s.texts[i]; !utf8.Valid(f.text(o.Row)) {
			return fmt.Sprintf("column %s is not valid UTF-8: %q: truncate text at a character boundary", f.name, f.text(o.Row))
		}
	}
	return ""
}

func (r *Recorder) reject(o *sim.Observation, reason string) error {
	e := &ObservationError{Series: fmt.Sprintf("%d", o.Series), Kind: r.kindName(o.Kind), Entity: o.Entity, Time: o.Time, Reason: reason}
	switch {
	case o.Series == sim.TraceSeries:
		e.Series = "events"
	case int(o.Series) < len(r.series):
		e.Series = r.series[o.Series].info.Name
	}
	return e
}
