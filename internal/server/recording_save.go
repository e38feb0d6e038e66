package server

import (
	"errors"

	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/replica"
)

// This file saves a recording for checkpoints. A checkpoint waits for its answer, so every request
// gets one, unless a later request replaces it.

// beginSave schedules saving the recording at time w.at. Any earlier save that is still pending was
// abandoned, and a floor that was held back for it lies before w.at.
func (r *recording) beginSave(w *work) error {
	later := r.later
	r.save, r.later = w, nil
	if later == nil {
		return r.saveIfDue()
	}
	return r.floor(later)
}

// floor records the observations before the floor w.at. If w.at has reached the time of a pending
// checkpoint, the observations from that time on are held back until the recording is saved.
func (r *recording) floor(w *work) error {
	if r.save == nil || w.at < r.save.at {
		return r.merger.Floor(w.at, w.frames)
	}
	if r.later == nil {
		if err := r.merger.Floor(r.save.at, w.frames); err != nil {
			return err
		}
	}
	r.later = w
	return r.saveIfDue()
}

// saveIfDue saves the recording if a checkpoint is pending and all observations before its time are
// recorded.
func (r *recording) saveIfDue() error {
	if r.save == nil || r.merger.Done() < r.save.at {
		return nil
	}
	r.save.saved(r.saveNow())
	r.save.saved = nil
	later := r.later
	r.save, r.later = nil, nil
	if later == nil {
		return nil
	}
	return r.merger.Floor(later.at, later.frames)
}

// saveNow returns the state of the recording. A recording that has refused an observation has none:
// a resume from there would go on without the refused observation and those after it.
func (r *recording) saveNow() (rec replica.Recorded, err error) {
	if refused := r.sink.Refused(); refused != nil {
		return rec, errors.New(refused.Text)
	}
	state, err := r.recorder.Save()
	if err != nil {
		return rec, err
	}
	rec.Dir = r.dir
	rec.Recording, err = saved.NewRecording(state)
	return rec, err
}

// errRecordingOver answers a request to save a recording that has ended.
var errRecordingOver = errors.New("it has ended")

// refuseSave answers w with an error, if w is a request to save that has had no answer. w may be nil.
func (w *work) refuseSave(err error) {
	if w != nil && w.saved != nil {
		w.saved(replica.Recorded{}, err)
		w.saved = nil
	}
}

// refuseSaves answers the requests to save among work that will not be done.
func refuseSaves(list []work) {
	for i := range list {
		list[i].refuseSave(errRecordingOver)
	}
}
