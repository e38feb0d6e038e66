package platform

import (
	"iter"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file tells conditions what the motions of a platform and of others will do to a value.

func ownPath(f *script.Frame) (sim.Motion, sim.Time) { return platformOf(f).core.Motion, sim.Never }

// forecastOfPair returns the forecast of a value that is measured between two paths, or nil if one of
// them is nil. An unknown position leaves the value as it is.
func (g *geometry) forecastOfPair(
	value *script.Expr, from, to script.Path, curve func(*script.Frame, pair) script.Curve,
) script.Forecast {
	if from == nil || to == nil {
		return nil
	}
	return func(f *script.Frame) (script.Curve, sim.Time) {
		a, aUntil := from(f)
		b, bUntil := to(f)
		if isUnknown(a.From) || isUnknown(b.From) {
			return script.Level(value.Number(f)), min(aUntil, bUntil)
		}
		p, until := g.pairOf(a, b, f.Now)
		return curve(f, p), min(until, aUntil, bUntil)
	}
}

// forecastOfPath is forecastOfPair for a value that depends on one path.
func forecastOfPath(path script.Path, curve func(sim.Motion) script.Curve) script.Forecast {
	if path == nil {
		return nil
	}
	return func(f *script.Frame) (script.Curve, sim.Time) {
		m, until := path(f)
		if isUnknown(m.From) {
			return script.Level(math.NaN()), until
		}
		return curve(m), min(until, nextStartOrStop(m, f.Now))
	}
}

func isUnknown(position sim.Vec) bool { return math.IsNaN(position.X) }

// NextNearer returns the next time at which another of some motions may be the nearest to the
// platform, as World.Range measures. nearest returns the key of the one that is nearest at
// Platform.Now, which may be a later time. It is for Member.Follows.
func (p *Platform) NextNearer[K comparable](motions iter.Seq2[K, sim.Motion], nearest func() K) sim.Time {
	w, now, key := p.world, p.Now(), nearest()
	var present pair
	next := sim.Never
	for k, m := range motions {
		if k == key {
			present, next = w.pairOf(p.core.Motion, m, now)
		}
	}
	if present.geometry == nil {
		return sim.Never
	}
	own := p.Position()
	least := w.Range(own, w.space.Position(present.other, now))
	curve, isSame := present.sensedDistance(), func(*script.Frame) bool { return nearest() == key }
	for k, m := range motions {
		if k == key {
			continue
		}
		// Most are too far away to overtake it before next. On a slant, ground speeds are no bound.
		closing := fp.Unfused(2*w.space.Speed(p.core.Motion)) + w.space.Speed(m) + w.space.Speed(present.other)
		lead := w.Range(own, w.space.Position(m, now)) - least
		if !w.slant && lead > fp.Unfused(closing*next.Sub(now).Seconds()) {
			continue
		}
		rival, until := w.pairOf(p.core.Motion, m, now)
		next = script.NextPassing(&p.frame, curve, rival.sensedDistance(), min(next, until), isSame)
	}
	return next
}
