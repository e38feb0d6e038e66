package node

import (
	"math"

	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// shape returns the description of the program that the coordinator needs, given the matrix of
// the current map.
func (w *world) shape(direct *lbts.Matrix) control.Shape {
	s := control.Shape{
		End: w.prog.End, CutEvery: w.margins.CutEvery, StopEvery: w.stopEvery(),
		Lookahead: []sim.Duration{w.lookahead}, Digest: w.members.digest, Margin: w.margins.Local,
		Clock: stepclock.Of(w.prog),
	}
	if w.placement.Map != nil && !w.placement.IsDealt {
		s.Map, _ = w.placement.Map.MarshalBinary() // never fails
	}
	if w.regions == 1 {
		s.CutEvery = sim.Forever
	}
	if w.hasLocalLookahead() {
		s.Lookahead = direct.List()
	}
	return s
}

// computeDigest sets members.digest, a hash of the program and its partition by which members check
// that they have set up the same run. It must run while all scenario entities are still present.
// The digest includes the label of the arithmetic, since a model's floating-point results may
// differ between architectures.
func (w *world) computeDigest(owner []uint16) {
	p := w.prog
	h := sim.DigestBytes(0, []byte(arithmetic.Of(p.Model)+" "+p.Model.Name))
	h = sim.Digest(h, p.Seed, uint64(p.End))
	h = sim.Digest(h, uint64(w.lookahead), uint64(p.StopEvery))
	h = sim.Digest(h, math.Float64bits(w.limits.Range), math.Float64bits(w.limits.Speed))
	h = sim.Digest(h, math.Float64bits(w.margins.Usual), uint64(w.margins.CutEvery))
	if w.limits.Distant > 0 || p.LongestRange() > w.limits.Range {
		h = sim.Digest(h, uint64(w.limits.Distant), math.Float64bits(p.LongestRange()))
	}
	if w.visibility > w.lookahead {
		h = sim.Digest(h, uint64(w.visibility), 0)
	}
	h = sim.DigestBytes(h, schema.Of(p).Encode())
	h = sim.Digest(h, p.StatesDigest(), 0)
	for i, kind := range p.EntityKind {
		h = sim.Digest(h, uint64(kind), uint64(owner[i]))
		if w.space != nil {
			at := p.EntityPos[i]
			h = sim.Digest(h, math.Float64bits(at.X)^math.Float64bits(at.Z), math.Float64bits(at.Y))
		}
	}
	w.members.digest = h
}
