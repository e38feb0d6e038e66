package platform

import (
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// The runs of a sweep share one compiled scenario. This file draws the places and variables of
// their platforms again for each seed.

// mostRedrawn is the size of the largest batch that is kept for that. With more platforms,
// compiling is a small share of a run.
const mostRedrawn = 10_000

// allowRedraw lets other seeds reuse a batch, unless its draws reach more than its own platforms.
func (ros *roster) allowRedraw(b *batch) {
	isPlain := b.tracks == nil && b.publics == nil && len(b.positions) <= mostRedrawn
	placesReachMore := b.drawPlace != nil && (ros.places.fitsSpace || b.public.Name != 0 || b.isKept)
	if isPlain && !placesReachMore && ros.areOrdinary(b, b.positions) {
		ros.builder.SetRedraw(b.random, func(r *sim.Rand, reset resetEntity) bool {
			return ros.redraw(b, r, reset)
		})
	}
}

type resetEntity = func(id sim.EntityID, at sim.Vec) unsafe.Pointer

func (ros *roster) redraw(b *batch, r *sim.Rand, reset resetEntity) (ok bool) {
	defer func() {
		if recover() != nil {
			ok = false // a whole setup reports the failure with its place
		}
	}()
	f := &ros.world.newPlatform(ros.world.frameSlots).frame
	f.Rand = r
	positions := b.positions
	if b.drawPlace != nil {
		positions = make([]sim.Vec, len(b.positions))
		drawPlaces(positions, b.drawPlace, f)
	}
	for i, at := range positions {
		b.fill((*core)(reset(b.first+sim.EntityID(i), at)), i, at, f)
	}
	return ros.areOrdinary(b, positions)
}

// areOrdinary reports whether drawn positions would cause no message of their own: they are within
// the space, and at the altitudes that the checks of sensors have seen.
func (ros *roster) areOrdinary(b *batch, positions []sim.Vec) bool {
	const everywhere = Area(1)
	for i := 0; b.drawPlace != nil && i < len(positions); i++ {
		at := positions[i]
		isInside := ros.world.space.CheckPosition(at) == nil && ros.world.Contains(everywhere, at)
		if !isInside || at.Z != b.positions[i].Z || ros.compiler.survey.usesTerrain {
			return false
		}
	}
	return true
}

func drawPlaces(positions []sim.Vec, draw func(*script.Frame) sim.Vec, f *script.Frame) {
	for i := range positions {
		positions[i] = draw(f)
		f.Steps = 0
	}
}
