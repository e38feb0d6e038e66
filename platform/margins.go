package platform

import (
	"maps"
	"math"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Margins declares how far some results of a service may be off, as sim.Builder.Margins does for a
// model. The keys are full names, such as "city.trip_time". The formulas of the section "results"
// get their margins from these.
func (s *Slot) Margins(of func(f *sim.Final) map[string]sim.Margin) {
	s.compiler.outputs.margins = append(s.compiler.outputs.margins, of)
}

// ownResult is an entry of the section results.
type ownResult struct {
	name  string
	value *script.Expr
	uses  *resultUses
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
			if m, has := x.margin(w, f, all); has {
				all[x.name] = m
			}
		}
		return all
	})
}

// margin adds up how far the formula moves when each result in it is moved by its own margin. The
// setting is that of the result that moves it most.
func (x ownResult) margin(w *World, f *sim.Final, known map[string]sim.Margin) (m sim.Margin, has bool) {
	defer func() { x.uses.offsets = nil }()
	valueWith := func(path string, offset float64) float64 {
		x.uses.offsets = map[string]float64{path: offset}
		switch v := w.result(x.value, f).(type) {
		case float64:
			return v
		case bool:
			return map[bool]float64{true: 1}[v]
		}
		return math.NaN()
	}
	sum := 0.0
	isDone := map[string]bool{}
	for _, path := range x.uses.paths {
		source, isKnown := known[path]
		if !isKnown || isDone[path] {
			continue
		}
		isDone[path] = true
		value, moved := valueWith(path, 0), 0.0
		for _, offset := range []float64{-source.Size, source.Size} {
			if by := math.Abs(valueWith(path, offset) - value); by > moved { // NaN is not
				moved = by
			}
		}
		sum += moved
		if !has || moved > m.Size {
			m, has = source, true
			m.Size = moved
		}
	}
	m.Size = sum
	return m, has
}
