package view

import "context"

// seriesSoFar answers "series". A count over a part of an interval looks like a fall, so the answer
// says whether the last interval may be such a one.
func (v *Viewer) seriesSoFar(ctx context.Context, d *description) (*Series, error) {
	// The time is read first, since a run may end in between.
	at, st, err := v.where(ctx)
	if err != nil {
		return nil, err
	}
	s, err := v.series(ctx, d)
	if err != nil {
		return nil, err
	}
	// The series of a stored run come from a replay, which may still be intervals from the end.
	n := len(s.Times)
	behind := n > 1 && s.Times[n-1]+1.5*s.Times[1] < d.prog.End.Seconds()
	s.Unfinished = behind || max(at.time, st.Now) < d.prog.End
	return s, nil
}
