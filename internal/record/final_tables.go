package record

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/callsite"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/sim"
)

// This file records the tables whose rows come from the final states; see sim.FinalTable. No saved
// state, spool or growing file holds anything of them, so a resume has nothing to restore.

// RowsError reports that the model has failed to give the rows of a final table.
type RowsError struct{ table, reason string }

func (e *RowsError) Error() string { return fmt.Sprintf("the rows of table %s: %s", e.table, e.reason) }

func (s *series) isFinal() bool { return s.info.FinalRows != nil }

// Complete is Finish for a run that has final states. It also records the final tables, for which
// it gives f the recorder's team.
func (r *Recorder) Complete(f *sim.Final) error {
	if r.finished {
		return nil
	}
	f.Team = r.team
	var err error
	for _, s := range r.series {
		if !s.isFinal() {
			continue
		}
		if failed := r.recordFinal(s, f); failed != nil {
			err = errors.Join(err, failed, r.abandon(s.finalFiles()))
		}
	}
	return errors.Join(err, r.Finish(f.End))
}

// finalFiles returns all files of a final table, with that of WriteTable.
func (s *series) finalFiles() table { return slices.Concat(s.final, s.table) }

func (r *Recorder) recordFinal(s *series, f *sim.Final) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = oserror.FromPanic(v, &RowsError{s.info.Name, fmt.Sprintf("panic: %v (at %s)", v, callsite.Find())})
		}
	}()
	for _, o := range s.final {
		if err := o.begin(); err != nil {
			return err
		}
	}
	t := finalTable{recorder: r, series: s, files: s.finalFiles(), cursor: r.cursor.grid.cursor(), end: f.End}
	for batch := range s.info.FinalRows(f) {
		if err := cmp.Or(t.count(batch), t.check(batch)); err != nil {
			return err
		}
		if err := t.write(batch); err != nil {
			return err
		}
	}
	return nil
}

// finalTable is a final table that is being recorded.
type finalTable struct {
	recorder *Recorder
	series   *series
	files    table
	cursor   cursor
	// now is the time of the latest row, and end that of the run.
	now, end sim.Time
	// rows is the memory of write.
	rows []*sim.Observation
}

func (t *finalTable) count(batch []sim.Observation) error {
	t.recorder.mu.Lock()
	defer t.recorder.mu.Unlock()
	for i := range batch {
		o := &batch[i]
		if o.Time < t.now || o.Time >= t.end {
			return t.refuse(o, fmt.Sprintf("yield the rows in order, with times from %v and before %v", t.now, t.end))
		}
		t.now = o.Time
		t.series.meter.observe(o, t.cursor.at(o.Time), t.recorder.counts(o))
	}
	return nil
}

func (t *finalTable) check(batch []sim.Observation) error {
	errs := make([]error, len(batch)/siftBatch+1)
	t.recorder.team.Ranges(len(batch), siftBatch, func(from, to int) {
		for i := from; i < to; i++ {
			if reason := t.series.check(&batch[i]); reason != "" {
				errs[from/siftBatch] = t.refuse(&batch[i], reason)
				return
			}
		}
	})
	return cmp.Or(errs...)
}

func (t *finalTable) refuse(o *sim.Observation, reason string) error {
	return &RowsError{t.series.info.Name, fmt.Sprintf("that of entity %d at %v: %s", o.Entity, o.Time, reason)}
}

// write leaves out the rows from before a fork, as other tables do.
func (t *finalTable) write(batch []sim.Observation) error {
	if len(t.files) == 0 {
		return nil
	}
	t.rows = t.rows[:0]
	for i := range batch {
		if batch[i].Time >= t.recorder.forkedAt {
			t.rows = append(t.rows, &batch[i])
		}
	}
	return t.recorder.writeRows(t.files, t.rows)
}
