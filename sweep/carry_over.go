package sweep

import (
	"bytes"
	"encoding/json"
	"errors"
)

// The verdicts on workers travel with the rows, so a restart, a merge, another design and the next
// leader of a cluster all know them, and need no other state. A row with Confirms clears one worker.
// A row with Unrepeatable shows that a worker carries values from run to run. Any row of a used
// worker may then be wrong, and is hidden.

// confirmsKey is in the JSON of each row with Confirms.
const confirmsKey = `"confirms":{`

// errOvertaken ends a pass of a Drive that has counted rows which are now hidden.
var errOvertaken = errors.New("the sweep must start again with a worker for each run")

// NeedsWorkerPerRun reports whether all further runs need fresh workers, since they check the used
// workers or replace their rows. A Runner must then call Pool.UseWorkerPerRun before it starts a run.
func (v *Review) NeedsWorkerPerRun() bool {
	return v != nil && (v.carriesOver.Load() || v.isChecking.Load())
}

func (v *Review) hidesUsedWorkers() bool { return v != nil && v.carriesOver.Load() }

func (v *Review) noteVerdict(r Row) {
	if v == nil {
		return
	}
	if len(r.Unrepeatable) > 0 {
		v.carriesOver.Store(true)
	}
	if past := r.Confirms; past.Runs > 0 {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.confirmed[past.series()] = max(v.confirmed[past.series()], past.Runs)
	}
}

// noteStored is noteVerdict for the JSON of a row.
func (v *Review) noteStored(data []byte) {
	// Decoding every row would be slow.
	if !bytes.Contains(data, []byte(`"unrepeatable":[`)) && !bytes.Contains(data, []byte(confirmsKey)) {
		return
	}
	var r Row
	if json.Unmarshal(data, &r) == nil {
		v.noteVerdict(r)
	}
}

// isConfirmed reports whether a run, or a later one that vouches for it, has been repeated.
func (v *Review) isConfirmed(past WorkerPast) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if past.Kind == atFirstPoint && v.confirmed[runSeries{past.Worker, atOtherPoint}] > past.Runs {
		return true
	}
	return v.confirmed[past.series()] >= past.Runs
}

// isOvertaken reports whether the present pass began before the rows of used workers were hidden.
// Such a pass lets its runs end, since those in fresh workers will count, but asks for no more.
func (d *Drive) isOvertaken() bool { return d.Review.hidesUsedWorkers() && !d.isIsolating }
