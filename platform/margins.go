package platform

import (
	"math"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// ownResult is an entry of the section results.
type ownResult struct {
	name  string
	value *script.Expr
	uses  *resultUses
	node  scenario.Node
	// ignoresWarmUp is set if a run with a warm-up must refuse the formula.
	ignoresWarmUp bool
}

// margin adds up how far the formula moves when each result in it is moved by its own margin. The
// setting is that of the result that moves it most.
func (x ownResult) margin(w *World, from *resultSource, known map[string]sim.Margin) (m sim.Margin, has bool) {
	defer func() { x.uses.offsets = nil }()
	valueWith := func(path string, offset float64) float64 {
		x.uses.offsets = map[string]float64{path: offset}
		switch v := w.result(x.value, from).(type) {
		case float64:
			return v
		case bool:
			if v {
				return 1
			}
			return 0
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
