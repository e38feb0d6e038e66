package replicate

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// maxFlow is the limit that sim.Flows states.
const maxFlow = 1e12

// flowsOf returns the value of Result.Flows.
func flowsOf(f *sim.Final) (byNetwork map[string][]float64, err error) {
	model := f.Program.Model.Name
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("model %s: reading its flows panicked: %v", model, v)
		}
	}()
	for _, n := range f.Program.DrawnNetworks() {
		if n.Flows() == nil {
			continue
		}
		totals := n.Flows().Read(f)
		isInvalid := func(total float64) bool { return !(total >= 0 && total <= maxFlow) }
		if i := slices.IndexFunc(totals, isInvalid); i >= 0 {
			return nil, fmt.Errorf("model %s: link %d of network %s has a flow of %v: "+
				"expected a number from 0 to %g", model, i, n.Title, totals[i], maxFlow)
		}
		if byNetwork == nil {
			byNetwork = map[string][]float64{}
		}
		byNetwork[n.Title] = slices.Clone(totals) // the model may reuse its memory
	}
	return byNetwork, nil
}
