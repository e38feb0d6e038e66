package platform

import (
	"maps"

	"github.com/simnode/simnode/sim"
)

// Margins declares how far some results of a service may be off, as sim.Builder.Margins does for a
// model. The keys are full names, such as "city.trip_time". The formulas of the section "results"
// get their margins from these.
func (s *Slot) Margins(of func(f *sim.Final) map[string]sim.Margin) {
	s.compiler.outputs.margins = append(s.compiler.outputs.margins, of)
}

// declareMargins gives the model the margins of the services and of the formulas.
func (out *outputs) declareMargins(formulas []ownResult) {
	w, services := out.world, out.margins
	if len(services) == 0 {
		return
	}
	out.builder.Margins(func(f *sim.Final) map[string]sim.Margin {
		all := map[string]sim.Margin{}
		for _, of := range services {
			maps.Copy(all, of(f))
		}
		for _, x := range formulas {
			if m, has := x.margin(w, &resultSource{final: f}, all); has {
				all[x.name] = m
			}
		}
		return all
	})
}
