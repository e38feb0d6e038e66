package sweep

// A sweep that release 1.2 or an earlier one has begun ends with the values in points.csv that
// that release would have written. Those include intervals from 0 to 0, and ends below 0.

// noteRelease sets w.begunEarlier from the sweep's first row: only release 1.2 and earlier ones
// leave Row.Random unset there. It is called for every row, in order.
func (w *writer) noteRelease(r Row) {
	if r.Point == w.summary.Points[0].Point && r.Replication == 0 {
		w.begunEarlier = r.Error == "" && r.Random == nil
	}
}

// pointCells returns the cells of an output in points.csv. m is nil if no run has the output.
func (w *writer) pointCells(o *Output, m *outputStats) []any {
	if !w.begunEarlier || m == nil {
		return o.cells()
	}
	earlier := *o
	earlier.Estimate = m.uncutEstimate(w.Sweep.Confidence)
	return earlier.cells()
}
