package chaos

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// recorder is the additional state of the member that is the job's recorder.
type recorder struct {
	w        *world
	task     *task
	merger   *node.Merger
	assembly *node.Assembly
	tape     *tape
	sink     node.UntilRefusal
	frames   []uint64
	ended    []bool
	given    []bool
	at       sim.Time
	how      control.Ending
	uneven   bool
	// saving is the checkpoint that is waiting for all observations before its time, or nil.
	saving *saving
	// lastFloor is the highest floor passed to the merger.
	lastFloor sim.Time
	// later holds the floors that are deferred because they lie beyond the time of r.saving.
	later []*control.Floor
	// resumed is set once the number of observations recorded before this epoch is known.
	resumed bool
	// hasToldRefusal is set once Collect has returned the refusal of an observation.
	hasToldRefusal bool
}

func newRecorder(w *world, s *task) (*recorder, error) {
	ref, err := w.referenceOf(s.truth.wanted)
	if err != nil {
		return nil, err
	}
	n := len(s.job.Members)
	r := &recorder{w: w, task: s, frames: make([]uint64, n), ended: make([]bool, n), given: make([]bool, n)}
	r.tape = &tape{w: w, ref: ref, prog: s.prog, refusedFrom: w.refusedFrom(s.truth.wanted)}
	r.sink.Sink = r.tape
	r.merger, r.assembly = node.NewMerger(s.prog, n, &r.sink), node.NewAssembly(s.prog, n)
	return r, nil
}

func (r *recorder) take(from int, n uint64, data []byte) error {
	r.frames[from] = n
	return r.merger.Take(from, n, data)
}

func (r *recorder) end(at sim.Time, how control.Ending, uneven bool) {
	r.at = at
	r.how = how
	r.uneven = uneven
}

func (r *recorder) final(from int, data []byte, last bool) error {
	r.ended[from] = r.ended[from] || last
	if len(data) == 0 && !r.given[from] {
		return nil
	}
	r.given[from] = true
	_, err := r.assembly.Take(from, data, last)
	return err
}

func (r *recorder) complete() bool { return r.how != 0 && !slices.Contains(r.ended, false) }

// save makes v the pending checkpoint, unless v is already over. Floors beyond v's time are then
// deferred, so that v covers exactly the observations before its time.
func (r *recorder) save(v *saving) error {
	if v.over {
		return nil
	}
	r.saving = v
	return r.savePosition()
}

// floor releases the observations before the floor to the tape. A floor beyond a pending checkpoint
// is deferred.
func (r *recorder) floor(f *control.Floor) error {
	if r.saving != nil && f.At > r.saving.at {
		if r.lastFloor < r.saving.at {
			return errors.New("the floor passes the time of a checkpoint without having been there")
		}
		r.later = append(r.later, f)
		return nil
	}
	r.lastFloor = max(r.lastFloor, f.At)
	if err := r.merger.Floor(f.At, f.Frames); err != nil {
		return err
	}
	return r.savePosition()
}

// savePosition does nothing until the tape has every observation before the pending checkpoint's
// time. It then stores their number in the checkpoint and releases the deferred floors.
func (r *recorder) savePosition() error {
	v := r.saving
	if v == nil {
		return nil
	}
	done := r.merger.Done()
	if done < v.at {
		return nil
	}
	if refused := r.sink.Refused(); refused != nil {
		r.task.saveFails(v, refused.Text)
		return r.releaseFloors()
	}
	r.tape.compareSums(done)
	if done > v.at || r.tape.n != r.tape.ref.below(v.at) {
		return errors.New("what was recorded passed the time of a checkpoint, or is not all there")
	}
	v.part.tape, v.logged = r.tape.n, true
	r.task.seal(v)
	return r.releaseFloors()
}

// forget stops waiting for an abandoned checkpoint.
func (r *recorder) forget(v *saving) {
	if r.saving == v {
		if err := r.releaseFloors(); err != nil {
			r.w.fail("%s cannot record: %v", r.task.p.boot, err)
		}
	}
}

func (r *recorder) releaseFloors() error {
	later := r.later
	r.saving, r.later = nil, nil
	for _, f := range later {
		if err := r.floor(f); err != nil {
			return err
		}
	}
	return nil
}

// outcome is the result that a job stores in the log.
type outcome struct {
	Digest   uint64         `json:"digest"`
	Events   uint64         `json:"events"`
	Dropped  uint64         `json:"dropped"`
	Entities int            `json:"entities"`
	Results  string         `json:"results"`
	Seen     int            `json:"seen"`
	End      sim.Time       `json:"end"`
	How      control.Ending `json:"how"`
	Uneven   bool           `json:"uneven,omitempty"`
	Refusal  string         `json:"refusal,omitempty"`
}

// result assembles and encodes the job's outcome.
func (r *recorder) result() ([]byte, error) {
	if err := r.merger.Floor(r.at, r.frames); err != nil {
		return nil, err
	}
	if refused := r.sink.Refused(); refused != nil {
		o := &outcome{Seen: r.tape.n, End: refused.Time, How: control.EndFailed, Refusal: refused.Text}
		return json.Marshal(o)
	}
	r.tape.compareSums(r.at)
	o := &outcome{Seen: r.tape.n, End: r.at, How: r.how, Uneven: r.uneven}
	if r.how == control.EndFailed {
		return json.Marshal(o)
	}
	out, err := r.assembly.Outcome(r.at, r.how)
	if err != nil {
		return nil, err
	}
	o.Digest = out.Digest
	o.Events = out.Events
	o.Dropped = out.Dropped
	o.Entities = out.Entities
	if o.Results, err = resultsOf(r.task.prog, out); err != nil {
		return nil, err
	}
	return json.Marshal(o)
}

// tape is a sink that compares each observation with the reference.
type tape struct {
	w    *world
	ref  *reference
	prog *sim.Program
	// n is the number of the reference's observations that the tape has passed.
	n int
	// refusedFrom is the time from which the tape refuses an observation, or Never.
	refusedFrom sim.Time
	// summed holds the values and partial sums that compareSums has yet to check, and wanted holds
	// the reference's values for the same time.
	summed, wanted []sim.Observation
}

// Observe implements sim.Sink.
func (t *tape) Observe(obs []sim.Observation) error {
	for i := range obs {
		o := observed(t.prog, &obs[i])
		if obs[i].Op == sums.Op {
			t.w.partialSums++
		}
		if t.w.settings.sums && o.isSummed {
			t.summed = append(t.summed, *cloneObservation(&obs[i]))
			continue
		} else if t.w.settings.sums {
			t.skipValues(sim.Never)
		}
		if t.n >= len(t.ref.obs) {
			t.w.fail("observation %d at %v, where the undisturbed run has %d", t.n, o.at, len(t.ref.obs))
			return nil
		}
		if want := t.ref.obs[t.n]; o != want {
			t.w.fail("observation %d: %+v (hash %016x), where the undisturbed run has one at %v (hash %016x)", t.n, obs[i], o.hash, want.at, want.hash)
			return nil
		}
		if o.isRefused(t.refusedFrom) {
			return refusalAt(o.at)
		}
		t.n++
	}
	return nil
}
