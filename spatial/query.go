package spatial

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Query describes a search in a Scene. Its result and the motions that the result points to are
// valid until Scene.Release.
type Query struct {
	Now sim.Time
	// Center is the point that distances are measured from, unless FromSelf is set.
	Center sim.Vec
	// Radius is the largest distance, in metres.
	Radius float64
	// Kinds selects the kinds of entity to find.
	Kinds sim.KindSet
	// Self is excluded from the result.
	Self Handle
	// FromSelf makes the position of Self the centre, which is then computed only if there are
	// candidates.
	FromSelf bool
}

// Near returns the entities within the radius, ordered by (distance, id).
func (sc *Scene) Near(q *Query) []sim.Seen {
	if sc.listedCandidates(q, nil) {
		return sc.sortedAmong(q)
	}
	sc.findCandidates(q, q.Radius, nil)
	seen := sc.byDistance(q, q.Radius)
	sc.tuning.found(len(seen))
	return seen
}

// Nearest returns the first k entities that Near would return.
func (sc *Scene) Nearest(q *Query, k int) []sim.Seen {
	if k = min(k, sc.count); k <= 0 {
		return nil
	}
	// Start with a circle that holds about 2k entities at the typical density, then widen it.
	radius := max(sc.tuning.height*math.Sqrt(float64(2*k+2)/(math.Pi*cellAspect*targetOccupancy)), 1e-9*sc.chart.size)
	if sc.cells.closed() && q.Now >= sc.now {
		sc.advance(q.Now, sc.tuning.meanRadius)
		radius = max(sc.radiusInBoxes(q, k), float64Error*sc.chart.size)
	}
	for enough := k; ; {
		if !(radius <= q.Radius) || radius > sc.chart.maxMagnitude {
			radius = q.Radius
		}
		sc.findCandidates(q, radius, nil)
		within := radius
		if c := &sc.candidates; len(c.handles) > enough+2 {
			if r := sc.chart.metres(c.radiusOf(enough)); r < radius {
				within = r
				sc.tuning.treeSavings -= (candidateCost - 2*slotCost) * c.narrow(r)
			}
		}
		last := !(within < q.Radius)
		if len(sc.candidates.handles) >= k || last {
			if seen := sc.byDistance(q, within); len(seen) >= k || last {
				sc.tuning.found(min(enough, len(seen)))
				return seen[:min(k, len(seen))]
			}
		}
		if within < radius {
			enough *= 4 // some candidates are of other kinds
		} else {
			radius *= 2
		}
	}
}

// Within returns the entities within the radius that are in a box, ordered by id.
func (sc *Scene) Within(q *Query, b sim.Box) []sim.Seen {
	sc.findCandidates(q, q.Radius, &b)
	c := &sc.candidates
	if sc.Large() {
		sc.Expect(c.handles...)
	}
	sc.tuning.found(len(c.handles))
	named := c.named[:0]
	for _, h := range c.handles {
		if r := sc.at(h); r.is(q.Kinds) && sc.space.Contains(b, sc.Position(h, q.Now)) {
			named = append(named, namedHandle{r.id, h})
		}
	}
	slices.SortFunc(named, func(a, b namedHandle) int { return cmp.Compare(a.id, b.id) })
	for i, n := range named {
		c.handles[i] = n.handle
	}
	c.named = named
	return sc.refine(q, q.Radius, c.handles[:len(named)])
}

// byDistance returns the candidates that are within a radius, ordered by (distance, id).
func (sc *Scene) byDistance(q *Query, radius float64) []sim.Seen {
	c := &sc.candidates
	if len(c.handles) == 0 {
		return sc.results.seen[:0:0]
	}
	if sc.Large() {
		sc.Expect(c.handles...)
	}
	seen := sc.refine(q, radius, c.sorted())
	finishSort(seen)
	return seen
}

// finishSort sorts a nearly sorted slice by (distance, id).
func finishSort(seen []sim.Seen) {
	before := func(a, b *sim.Seen) bool { return a.Distance <= b.Distance && (a.Distance < b.Distance || a.ID < b.ID) }
	moves := 0
	for i := 1; i < len(seen); i++ {
		if !before(&seen[i], &seen[i-1]) {
			continue
		}
		s, j := seen[i], i
		for ; j > 0 && before(&s, &seen[j-1]); j-- {
			seen[j] = seen[j-1]
		}
		seen[j] = s
		if moves += i - j; moves > 8*len(seen) { // many distances are equal
			slices.SortFunc(seen, func(a, b sim.Seen) int {
				return cmp.Or(cmp.Compare(a.Distance, b.Distance), cmp.Compare(a.ID, b.ID))
			})
			return
		}
	}
}
