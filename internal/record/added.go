package record

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/sim"
)

// This file deals with the series, labels and columns that were added during the run.

// startAdded makes each added series and label count from the time at which it was added, and
// writes the warnings about all additions.
func (r *Recorder) startAdded() {
	if len(r.editions) == 0 {
		return
	}
	for i, s := range r.series {
		labels := make([]sim.Time, len(s.info.Labels))
		columns := make([]sim.Time, len(s.fields))
		for _, e := range r.editions {
			if m := e.matches[i]; m == nil {
				s.added = e.until
			} else {
				markAdded(labels, m.labels, e.until)
				markAdded(columns, m.columns, e.until)
			}
		}
		if s.added > 0 {
			countFrom(s.meter, s.added)
			r.warnings = append(r.warnings, warning.Markf(warning.EditedModel, s.info.Name,
				"%s %q was added at %v, and covers only the "+
					"time since then", s.info.Kind, s.info.Name, s.added))
		}
		for label, added := range labels {
			countFrom(s.meter.(*labeled).each[label], added)
		}
		r.warnOfAdded(s, "labels, which cover only the time since then", s.info.Labels, labels)
		r.warnOfAdded(s, "columns, which are zero in earlier rows", s.columnNames(), columns)
	}
}

// markAdded sets all times to at, except for those with the known indexes.
func markAdded(times []sim.Time, known []int, at sim.Time) {
	before := slices.Clone(times)
	for i := range times {
		times[i] = at
	}
	for _, i := range known {
		if i != undeclared {
			times[i] = before[i]
		}
	}
}

func (r *Recorder) warnOfAdded(s *series, what string, names []string, added []sim.Time) {
	const mostNamed = 10
	var list []string
	for i, at := range added {
		if at > 0 {
			list = append(list, fmt.Sprintf("%q at %v", names[i], at))
		}
	}
	list = wording.Abridge(list, mostNamed)
	if len(list) > 0 {
		r.warnings = append(r.warnings, warning.Markf(warning.EditedModel, s.info.Name,
			"%s %q got new %s: %s",
			s.info.Kind, s.info.Name, what, strings.Join(list, ", ")))
	}
}

// countFrom keeps the time before t out of the statistics of a meter's gauges. Other meters need no
// such thing, since they count only observations.
func countFrom(m meter, t sim.Time) {
	switch m := m.(type) {
	case *gauge:
		m.warmUp = max(m.warmUp, t)
	case *labeled:
		m.warmUp = max(m.warmUp, t)
		countFrom(m.total, t)
		for _, label := range m.each {
			countFrom(label, t)
		}
	}
}

// blankBefore returns statistics with NaN in the bins and samples from before they were
// added. A gauge has no average for the bin in which it was added either.
func (s *series) blankBefore(added sim.Time, st sim.Stats, g grid) sim.Stats {
	if added == 0 {
		return st
	}
	st.Bins = slices.Clone(st.Bins)
	for i := range st.Bins {
		if g.stop(i) <= added || (s.info.Kind == sim.GaugeSeries && g.start(i) < added) {
			st.Bins[i] = math.NaN()
		}
	}
	st.At = slices.Clone(st.At)
	for i := range st.At {
		if s.info.At[i] < added {
			st.At[i] = math.NaN()
		}
	}
	return st
}
