package platform

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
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

// afterNextReview returns the tick after an event that the platform will certainly have. No search
// needs to look further.
func (p *Platform) afterNextReview() sim.Time {
	next := sim.Never
	for _, w := range p.template.watches {
		if review := w.state.Of(p).Review; review >= p.Now() {
			next = min(next, review.Add(1))
		}
	}
	return next
}

// rival is a motion that cannot be the nearest for some seconds.
type rival struct {
	motion  sim.Motion
	seconds float64
	place   int
}

// NextNearer returns the next time at which another of some motions may be the nearest to the
// platform, as World.Range measures. nearest returns the key of the one that is nearest at
// Platform.Now, which may be a later time. It is for Member.Follows.
func (p *Platform) NextNearer[K comparable](motions iter.Seq2[K, sim.Motion], nearest func() K) sim.Time {
	key := nearest()
	others := func(yield func(sim.Motion) bool) {
		for k, m := range motions {
			if k != key && !yield(m) {
				return
			}
		}
	}
	for k, m := range motions {
		if k == key {
			return p.nextOvertaking(m, others, func(*script.Frame) bool { return nearest() == key })
		}
	}
	return sim.Never
}

func (p *Platform) nextOvertaking(nearest sim.Motion, others iter.Seq[sim.Motion], isSame func(*script.Frame) bool) sim.Time {
	w, now := p.world, p.Now()
	present, next := w.pairOf(p.core.Motion, nearest, now)
	next = min(next, p.afterNextReview())
	rangeOf := func(m sim.Motion) float64 { return w.Range(p.Position(), w.space.Position(m, p.Now())) }
	for r := range p.rivals(nearest, others) {
		if r.seconds > next.Sub(now).Seconds() {
			break
		}
		// This is much faster than isSame in a crowd, but the part may round in another way.
		isBehind := func(*script.Frame) bool { return rangeOf(r.motion) >= rangeOf(nearest) }
		if !isBehind(nil) {
			isBehind = isSame
		}
		other, until := w.pairOf(p.core.Motion, r.motion, now)
		next = script.NextPassing(&p.frame, present.sensedDistance(), other.sensedDistance(), min(next, until), isBehind)
	}
	return next
}

// rivals yields the others in the order in which their speeds could make them the nearest. It sorts
// only a few at a time, since the caller needs few of a crowd.
func (p *Platform) rivals(nearest sim.Motion, others iter.Seq[sim.Motion]) iter.Seq[rival] {
	const batch = 32
	w, now := p.world, p.Now()
	own := p.Position()
	least := w.Range(own, w.space.Position(nearest, now))
	closing := fp.Unfused(2*w.fastest(p.core.Motion, now)) + w.fastest(nearest, now)
	return func(yield func(rival) bool) {
		// Each batch holds those after the last one, by their seconds and then by their places in others.
		for last := (rival{seconds: -1}); ; {
			var first []rival
			place := 0
			for m := range others {
				place++
				lead := max(w.Range(own, w.space.Position(m, now))-least, 0)
				r := rival{m, lead / (closing + w.fastest(m, now)), place}
				if !(last.compare(r) < 0) || (len(first) == batch && r.compare(first[batch-1]) > 0) {
					continue
				}
				at, _ := slices.BinarySearchFunc(first, r, rival.compare)
				first = slices.Insert(first[:min(len(first), batch-1)], at, r)
			}
			for _, last = range first {
				if last.seconds == math.Inf(1) || !yield(last) {
					return
				}
			}
			if len(first) < batch {
				return
			}
		}
	}
}

// compare puts NaN first, which is that of two that rest side by side and never overtake each other.
func (r rival) compare(other rival) int {
	return cmp.Or(cmp.Compare(r.seconds, other.seconds), cmp.Compare(r.place, other.place))
}

// fastest bounds how fast a motion changes a Range from now on.
func (g *geometry) fastest(m sim.Motion, now sim.Time) float64 {
	switch {
	case !m.Moving() || now >= m.Stop:
		return 0
	case g.slant: // the speed is that over the ground
		highest := max(m.From.Z, g.space.Position(m, m.Stop).Z, 0)
		return fp.Unfused(g.space.Speed(m)*(1+highest/spatial.EarthRadius)) + math.Abs(m.Vel.Z)
	}
	return g.space.Speed(m)
}
