package replicate

import (
	"fmt"
	"maps"
	"math"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/sim"
)

// FlowMargins is what sim.Flows.Margins has returned.
type FlowMargins struct {
	Seconds sim.Margin
	Links   []float64
}

// readMargins sets Margins and FlowMargins. It follows readFlows.
func (r *Result) readMargins(f *sim.Final) (err error) {
	model := f.Program.Model.Name
	defer func() {
		if v := recover(); v != nil {
			err = oserror.FromPanic(v, fmt.Errorf("model %s: reading its margins panicked: %v", model, v))
		}
	}()
	if of, _ := f.Program.Declared().Margins.(func(*sim.Final) map[string]sim.Margin); of != nil {
		r.Margins = maps.Clone(of(f))
		maps.DeleteFunc(r.Margins, func(_ string, m sim.Margin) bool { return !isMargin(m) })
	}
	for _, n := range f.Program.DrawnNetworks() {
		if n.Flows() == nil || n.Flows().Margins == nil {
			continue
		}
		seconds, links := n.Flows().Margins(f)
		if !isMargin(seconds) || (links != nil && len(links) != len(r.Flows[n.Title])) {
			return fmt.Errorf("model %s: network %s has a margin of %v s, and margins for %d links: "+
				"expected a finite margin of at least 0, and one for each link or none",
				model, n.Title, seconds.Size, len(links))
		}
		kept := FlowMargins{Seconds: seconds}
		for _, size := range links {
			if !(size >= 0 && size <= maxFlow) {
				size = maxFlow
			}
			kept.Links = append(kept.Links, size)
		}
		if r.FlowMargins == nil {
			r.FlowMargins = map[string]FlowMargins{}
		}
		r.FlowMargins[n.Title] = kept
	}
	return nil
}

// isMargin is false for the margin of a result that has no value.
func isMargin(m sim.Margin) bool {
	return min(m.Size, m.Reached) >= 0 && !math.IsInf(max(m.Size, m.Reached), 1)
}
