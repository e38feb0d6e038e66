package scenario

import (
	"cmp"

	"github.com/simnode/simnode/internal/base/annex"
	"github.com/simnode/simnode/internal/edit/sketch"
	"github.com/simnode/simnode/sim"
)

// sketchHolder holds nil, except in the editor.
type sketchHolder = annex.Holder[*sketch.Sketch]

// fillSketch gives the editor the result of the setup that counts, since there may be several.
func (l *loader) fillSketch() {
	s := *annex.Of(&l.options)
	if s == nil {
		return
	}
	if l.document != nil {
		s.Layout = (*annex.Of(l.document)).Layout
	}
	s.Program = cmp.Or(l.scenario.Program, l.unfinished, &sim.Program{Space: l.space})
	s.Bounded = l.space.Kind != sim.NoSpace && len(l.root.Present("space").Entries) > 1
}
