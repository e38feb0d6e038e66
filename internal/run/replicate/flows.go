package replicate

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/sim"
)

// maxFlow is the limit that sim.Flows states.
const maxFlow = 1e12

// Trips describes the trips that have arrived on a network.
type Trips struct {
	Arrived float64 `json:"arrived"`
	// Seconds is their mean time.
	Seconds float64 `json:"seconds"`
}

// readFlows sets Flows and Trips.
func (r *Result) readFlows(f *sim.Final) (err error) {
	model := f.Program.Model.Name
	defer func() {
		if v := recover(); v != nil {
			err = oserror.FromPanic(v, fmt.Errorf("model %s: reading its flows panicked: %v", model, v))
		}
	}()
	for _, n := range f.Program.DrawnNetworks() {
		if n.Flows() == nil {
			continue
		}
		totals := n.Flows().Read(f)
		isInvalid := func(total float64) bool { return !(total >= 0 && total <= maxFlow) }
		if i := slices.IndexFunc(totals, isInvalid); i >= 0 {
			return fmt.Errorf("model %s: link %d of network %s has a flow of %v: "+
				"expected a number from 0 to %g", model, i, n.Title, totals[i], maxFlow)
		}
		if r.Flows == nil {
			r.Flows = map[string][]float64{}
			r.Trips = map[string]Trips{}
		}
		r.Flows[n.Title] = slices.Clone(totals) // the model may reuse its memory
		if n.Flows().Trips == nil {
			continue
		}
		if arrived, seconds := n.Flows().Trips(f); !isInvalid(arrived) && !isInvalid(seconds) {
			r.Trips[n.Title] = Trips{arrived, seconds}
		}
	}
	return nil
}
