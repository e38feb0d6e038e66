package sweep

import (
	"maps"
	"slices"
)

// A sweep that names no outputs has all results as outputs. If those exceed maxOutputs, it has only
// the scenario's own results. That choice holds for all points, so that no output lacks some runs.

// mayKeepOnly reports whether the scenario's own results can stand for too many outputs.
func (s *Sweep) mayKeepOnly(own []string) bool { return len(s.Outputs) == 0 && len(own) > 0 }

// keepOwn removes the outputs that are neither among own nor named by the sweep.
func keepOwn[T any](s *Sweep, outputs map[string]T, own []string) {
	maps.DeleteFunc(outputs, func(name string, _ T) bool {
		return !slices.Contains(own, name) && !s.names(name)
	})
}

// countShown returns how many outputs of a row belong in the tables.
func (s *Sweep) countShown(r Row) (n int) {
	for name := range r.Outputs {
		if s.shows(name) {
			n++
		}
	}
	return n
}

// narrowRow leaves only the scenario's own results in a row that has too many outputs.
func (s *Sweep) narrowRow(r *Row, own []string) {
	if s.mayKeepOnly(own) && s.countShown(*r) > maxOutputs {
		keepOwn(s, r.Outputs, own)
		keepOwn(s, r.Infinite, own)
		r.Own = own
		r.OnlyOwn = true
	}
}

// narrowColumns does the same for the whole sweep, after a point has ended. d.mu must be held.
func (d *Drive) narrowColumns(t *tally) {
	d.onlyOwn = d.onlyOwn || t.onlyOwn || len(d.columns) > maxOutputs
	if d.onlyOwn && d.Sweep.mayKeepOnly(d.own) {
		keepOwn(d.Sweep, d.columns, d.own)
	}
}
