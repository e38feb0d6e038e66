package sensing

import (
	"iter"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// locator is part of a memo. It narrows down which of many tracks or contacts is the nearest, so
// that its owner need not measure them all. Their keys are IDs, or any other numbers above 0.
type locator struct {
	// index is nil while questions are so rare that measuring all is cheaper than keeping it.
	index *spatial.Index
	// lost holds the keys of the motions that are not finite, which no index can find.
	lost map[sim.EntityID]bool
	// changesLeft is how many more changes may come before the next question, if the index is to pay.
	changesLeft int
	hits        []spatial.Hit
	keys        []sim.EntityID
}

// put notes a new or changed motion.
func (l *locator) put(p *platform.Platform, key sim.EntityID, m sim.Motion) {
	if l.noteChange(key) {
		l.place(p, key, m)
	}
}

func (l *locator) place(p *platform.Platform, key sim.EntityID, m sim.Motion) {
	if p.World().Space().CheckMotion(m) != nil {
		l.lost[key] = true
		return
	}
	l.index.Put(key, 0, m, p.Context().Now())
}

func (l *locator) remove(key sim.EntityID) {
	if l.noteChange(key) {
		l.index.Remove(key)
	}
}

// noteChange reports whether the index is kept.
func (l *locator) noteChange(key sim.EntityID) bool {
	l.changesLeft--
	if l.changesLeft < 0 {
		l.index = nil
	}
	delete(l.lost, key)
	return l.index != nil
}

// candidates returns sorted keys, among which are all that have the least World.Range from the
// platform. If it returns none, the caller must measure all. all yields about count motions.
func (l *locator) candidates(p *platform.Platform, count int, all iter.Seq2[sim.EntityID, sim.Motion]) []sim.EntityID {
	if p.Context() == nil || p.Context().Now() != p.Now() { // a formula may look ahead
		return nil
	}
	isAskedOften := l.changesLeft > 0
	l.changesLeft = count / 8
	if l.index == nil && isAskedOften {
		l.index = spatial.NewIndex(p.World().Space())
		l.lost = map[sim.EntityID]bool{}
		for key, m := range all {
			l.place(p, key, m)
		}
	}
	if l.index == nil || len(l.lost) > 0 {
		return nil
	}
	own := p.Position()
	if l.hits = l.index.Nearest(p.Now(), own, 1, l.hits[:0]); len(l.hits) == 0 {
		return nil
	}
	radius := fp.Unfused(1.000001*p.World().Range(own, l.hits[0].Pos)) + 1e-3 // allows for rounding
	if p.World().Slant() {
		// From the earth's centre, a ball around the platform fills this angle.
		radius = spatial.EarthRadius * fp.Asin(radius/(spatial.EarthRadius+own.Z))
	}
	if !(radius > 0 && radius < math.Inf(1)) {
		return nil
	}
	l.hits = l.index.Near(p.Now(), own, radius, l.hits[:0])
	l.keys = l.keys[:0]
	for _, hit := range l.hits {
		l.keys = append(l.keys, hit.ID)
	}
	slices.Sort(l.keys)
	return l.keys
}
