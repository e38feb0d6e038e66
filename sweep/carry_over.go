package sweep

import (
	"bytes"
	"encoding/json"
	"errors"
)

// A row with Unrepeatable shows that a worker carries values from run to run. Any row of a used
// worker may then be wrong. The mark travels with the rows, so a restart, a merge, another design
// and the next leader of a cluster all hide the same rows, and need no other state.

// errOvertaken ends a pass of a Drive that has counted rows which are now hidden.
var errOvertaken = errors.New("the sweep must start again with a worker for each run")

// NeedsWorkerPerRun reports whether the ledger hides the rows of used workers. A Runner must then
// call Pool.UseWorkerPerRun before it starts further runs.
func (v *Review) NeedsWorkerPerRun() bool { return v != nil && v.carriesOver.Load() }

func (v *Review) noteCarryOver(r Row) {
	if v != nil && len(r.Unrepeatable) > 0 {
		v.carriesOver.Store(true)
	}
}

// noteStored is noteCarryOver for the JSON of a row.
func (v *Review) noteStored(data []byte) {
	// Decoding every row would be slow.
	if v.NeedsWorkerPerRun() || !bytes.Contains(data, []byte(`"unrepeatable":[`)) {
		return
	}
	var r Row
	if json.Unmarshal(data, &r) == nil {
		v.noteCarryOver(r)
	}
}

// isOvertaken reports whether the present pass began before the rows of used workers were hidden.
// Such a pass lets its runs end, since those in fresh workers will count, but asks for no more.
func (d *Drive) isOvertaken() bool { return d.Review.NeedsWorkerPerRun() && !d.isIsolating }
