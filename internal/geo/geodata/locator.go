package geodata

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/boxindex"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Locator finds, among things in a space that are numbered from 0, those at a position or along a
// motion. Altitude does not count. It is immutable and safe for concurrent use.
type Locator struct {
	count int
	// index is nil if the things are few.
	index *thingIndex
}

// thingIndex holds the boxes of things. A thing that runs over a seam has a box on each side.
type thingIndex struct {
	space *spatial.Space
	boxes boxindex.Index
	// owners holds the thing of each box.
	owners []int
	// sizes holds the longer side of each thing's bounds.
	sizes []float64
}

// NewLocator returns the locator of count things, given bounds that hold each despite rounding.
func NewLocator(space *spatial.Space, count int, boundsOf func(thing int) sim.Box) Locator {
	if count <= boxindex.Few {
		return Locator{count: count}
	}
	x := &thingIndex{space: space}
	var parts []sim.Box
	for thing := range count {
		bounds := boundsOf(thing)
		x.sizes = append(x.sizes, max(bounds.Max.X-bounds.Min.X, bounds.Max.Y-bounds.Min.Y))
		parts = x.cutAtSeams(bounds, parts)
		for len(x.owners) < len(parts) {
			x.owners = append(x.owners, thing)
		}
	}
	x.boxes = boxindex.New(len(parts), func(i int) boxindex.Box { return flatBox(parts[i]) })
	return Locator{count: count, index: x}
}

func (x *thingIndex) cutAtSeams(box sim.Box, out []sim.Box) []sim.Box {
	box.Min.Z, box.Max.Z = 0, 0
	return x.space.Pieces(box, out)
}

func flatBox(b sim.Box) boxindex.Box { return boxindex.At(b.Min.X, b.Min.Y).With(b.Max.X, b.Max.Y) }

// Any reports whether a test holds for any thing. The test must fail for a thing whose bounds do
// not hold the position.
func (l Locator) Any(at sim.Vec, holds func(thing int) bool) (found bool) {
	x := l.index
	if x == nil {
		for thing := 0; thing < l.count && !found; thing++ {
			found = holds(thing)
		}
		return found
	}
	at = x.space.Wrap(at)
	x.boxes.Overlapping(boxindex.At(at.X, at.Y), func(box int) bool {
		found = holds(x.owners[box])
		return !found
	})
	return found
}

// advance passes a time through the things in their order, and returns the last time, or sim.Never
// as soon as there is one. leave must keep the time if m is then outside the thing's bounds.
func (l Locator) advance(m sim.Motion, t sim.Time, leave func(thing int, t sim.Time) sim.Time) sim.Time {
	for thing := l.nextAt(m, t, 0); thing < l.count; thing = l.nextAt(m, t, thing+1) {
		if t = leave(thing, t); t == sim.Never {
			break
		}
	}
	return t
}

// nextAt returns the lowest number from first on of a thing that m may be in at a time, or l.count.
func (l Locator) nextAt(m sim.Motion, t sim.Time, first int) int {
	if l.index == nil {
		return first
	}
	lowest := l.count
	l.Any(l.index.space.Position(m, t), func(thing int) bool {
		if thing >= first {
			lowest = min(lowest, thing)
		}
		return lowest == first
	})
	return lowest
}

// earliest returns the least of limit and of the times that enter returns for the things. Each such
// time must be sim.Never, or a time from from on at which m is in the thing's bounds.
func (l Locator) earliest(m sim.Motion, from, limit sim.Time, enter func(thing int) sim.Time) sim.Time {
	if l.index == nil {
		for thing := 0; thing < l.count && limit > from; thing++ {
			limit = min(limit, enter(thing))
		}
		return limit
	}
	s := pathSearch{thingIndex: l.index, motion: m, earliest: limit, splits: splitsPerThing * l.count}
	s.search(from, min(l.index.lastNewPlace(m, from), limit), map[int]bool{}, enter)
	return s.earliest
}

// lastNewPlace returns a time, from from on, after which m comes to no place where it has not been
// since from.
func (x *thingIndex) lastNewPlace(m sim.Motion, from sim.Time) sim.Time {
	speed := x.space.Speed(m)
	if speed == 0 {
		return from
	}
	last := min(m.Stop, sim.Never-1)
	const lap = 2.001 * math.Pi * spatial.EarthRadius // with room for rounding
	ticks := lap / speed * float64(sim.Second)
	if x.space.Spec().Kind == sim.Earth && ticks < math.MaxInt64 {
		last = min(last, max(from, m.Start).Add(sim.Duration(ticks)+1))
	}
	return max(from, last)
}

// splitsPerThing bounds a search by about the cost of asking every thing. Without a bound, a motion
// that laps a torus for ever would be followed through every lap.
const splitsPerThing = 2

// pathSearch follows a motion through time, and asks the things near it when the motion enters.
type pathSearch struct {
	*thingIndex
	motion   sim.Motion
	earliest sim.Time
	// splits is how often a stretch of the path may still be halved.
	splits int
}

// search asks the things near the stretch of the path between two times, unless they have been
// asked. It halves a stretch that is longer than such a thing, since most of those are then missed.
func (s *pathSearch) search(begin, end sim.Time, asked map[int]bool, enter func(thing int) sim.Time) {
	if begin >= s.earliest {
		return
	}
	middle := begin.Add(end.Sub(begin) / 2)
	bounds := s.boundsOfStretch(middle, end)
	maySplit := s.splits > 0 && middle > begin
	split := false
	var buffer [4]sim.Box
	for _, part := range s.cutAtSeams(bounds, buffer[:0]) {
		s.boxes.Overlapping(flatBox(part), func(box int) bool {
			switch thing := s.owners[box]; {
			case asked[thing]:
			case maySplit && s.sizes[thing] < bounds.Max.Y-bounds.Min.Y:
				split = true
			default:
				asked[thing] = true
				s.earliest = min(s.earliest, enter(thing))
			}
			return !split
		})
	}
	if split {
		s.splits--
		s.search(begin, middle, asked, enter)
		s.search(middle, end, asked, enter)
	}
}

// boundsOfStretch returns a box that holds the stretch of the path with the given middle and end.
func (s *pathSearch) boundsOfStretch(middle, end sim.Time) sim.Box {
	m := s.motion
	speed := s.space.Speed(m)
	// The rounding of a position grows with the coordinates of the start, and with the way since.
	magnitude := math.Abs(m.From.X) + math.Abs(m.From.Y) + fp.Unfused(speed*math.Abs(end.Sub(m.Start).Seconds()))
	reach := fp.Unfused(speed*end.Sub(middle).Seconds()) + fp.Unfused(1e-12*magnitude)
	at := s.space.Position(m, middle)
	return s.space.Around(sim.Box{Min: at, Max: at}, reach)
}
