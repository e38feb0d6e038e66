package roads

import (
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/streets"
)

// turnList is a piece of a route, as a number of 128 bits. Of the links that may follow a link, one
// counts as straight on. A run is a number of junctions in a row at which a route goes straight on.
//
// The lowest runBits bits hold what is left of the current run. Then come pairs of a turn and the
// run after that turn. A turn is an index among the links that are not straight on, and a run has
// Elias's gamma code. So a long run takes few bits, and a route that zigzags through a grid takes
// two bits for each link. Every code has a bit set, so a list that is used up is 0.
type turnList struct{ Low, High uint64 }

const (
	runBits    = 10
	longestRun = 1<<runBits - 1
	// pairBits is the room for the pairs of a list.
	pairBits = 128 - runBits
)

// push returns the list with a value of 1 to 63 bits below its other bits.
func (l turnList) push(value uint64, width int) turnList {
	return turnList{l.Low<<width | value, l.High<<width | l.Low>>(64-width)}
}

// drop returns the list without its lowest 1 to 63 bits.
func (l turnList) drop(width int) turnList {
	return turnList{l.Low>>width | l.High<<(64-width), l.High >> width}
}

// takeTurn removes a turn of so many bits from a list whose run has ended, and starts the next run.
func (l *turnList) takeTurn(width int) uint64 {
	pair := l.Low >> runBits
	run, runWidth := decodeRun(pair >> width)
	*l = l.drop(runBits+width+runWidth).push(run, runBits)
	return pair & (1<<width - 1)
}

// encodeRun returns the gamma code of run+1: a 0 for each of its digits but the leading one, a 1,
// and then those digits.
func encodeRun(run uint64) (code uint64, width int) {
	digits := bits.Len64(run+1) - 1
	return (run+1-1<<digits)<<(digits+1) | 1<<digits, 2*digits + 1
}

// decodeRun reads the lowest bits of code.
func decodeRun(code uint64) (run uint64, width int) {
	digits := bits.TrailingZeros64(code)
	return 1<<digits + code>>(digits+1)&(1<<digits-1) - 1, 2*digits + 1
}

// turnWidth returns the bits of a turn at the end of a link that has at least two next links.
func turnWidth(next []int32) int { return bits.Len(uint(len(next) - 2)) }

// straightest returns the index in l.Next of the link that most routes are likely to take: the one
// that bends least, with a preference for a road of the same capacity.
func straightest(net *streets.Network, l *streets.Link) (index uint8) {
	if len(l.Next) < 2 {
		return 0
	}
	from, at := net.Junctions[l.From].At, net.Junctions[l.To].At
	inX, inY := direction(at.X-from.X, at.Y-from.Y)
	best := math.Inf(-1)
	for i, link := range l.Next[:min(len(l.Next), math.MaxUint8)] {
		next := &net.Links[link]
		to := net.Junctions[next.To].At
		outX, outY := direction(to.X-at.X, to.Y-at.Y)
		score := fp.Unfused(inX*outX) + fp.Unfused(inY*outY)
		if next.Capacity == l.Capacity && next.To != l.From {
			score++
		}
		if score > best {
			best, index = score, uint8(i)
		}
	}
	return index
}

// direction scales a vector to the length 1, unless the vector is 0.
func direction(x, y float64) (unitX, unitY float64) {
	length := math.Sqrt(fp.Unfused(x*x) + fp.Unfused(y*y))
	if length == 0 {
		return 0, 0
	}
	return x / length, y / length
}

// fork is a copy of the links that may follow a link, which spares a vehicle the look into the router.
type fork struct {
	// straight is noLink in a dead end.
	straight int32
	// others is filled up with noLink. It holds nothing else if there are more than two such links.
	others [2]int32
}

func (r *Router) forkOf(link int32) fork {
	f := fork{noLink, [2]int32{noLink, noLink}}
	next, straight := r.next(link), r.steps[link].straight
	if len(next) > 0 {
		f.straight = next[straight]
	}
	if len(next) == 2 || len(next) == 3 {
		f.others[0] = next[otherIndex(0, straight)]
	}
	if len(next) == 3 {
		f.others[1] = next[otherIndex(1, straight)]
	}
	return f
}

// otherIndex returns the index of a turn among all next links.
func otherIndex(turn uint64, straight uint8) uint64 {
	if turn < uint64(straight) {
		return turn
	}
	return turn + 1
}

// pack returns a journey that follows a route, and has not started.
func (r *Router) pack(route []int32) journey { return r.packAfter(0, route) }

// packAfter is pack for a vehicle that has driven so many metres before the route's first link. It
// works backwards, so that the last list is full, and the vehicle soon needs no other.
func (r *Router) packAfter(driven float64, route []int32) (j journey) {
	var pairs turnList
	var run uint64
	used := 0
	flush := func() {
		j.Rest = append(j.Rest, pairs.push(run, runBits))
		pairs = turnList{}
		run, used = 0, 0
	}
	metres := driven + r.steps[route[len(route)-1]].length
	for i := len(route) - 2; i >= 0; i-- {
		s, next := &r.steps[route[i]], r.next(route[i])
		metres += s.length
		if next[s.straight] == route[i+1] {
			if run == longestRun {
				flush()
			}
			run++
			continue
		}
		turn := slices.Index(next, route[i+1])
		if turn > int(s.straight) {
			turn--
		}
		code, width := encodeRun(run)
		if used+turnWidth(next)+width > pairBits {
			flush()
			code, width = encodeRun(0)
		}
		width += turnWidth(next)
		pairs = pairs.push(code<<turnWidth(next)|uint64(turn), width)
		used += width
		run = 0
	}
	j.Vehicle = vehicle{
		crossing: crossing{Link: noLink, Next: route[0]},
		Distance: uint32(min(math.Round(metres*distanceSteps), math.MaxUint32)),
		Turns:    pairs.push(run, runBits),
	}
	return j
}

// advance moves a vehicle to its next link, which ends in the fork f.
func (r *Router) advance(j *journey, f *fork) {
	v := &j.Vehicle
	v.Link = v.Next
	if last := len(j.Rest) - 1; last >= 0 && v.Turns == (turnList{}) {
		v.Turns, j.Rest = j.Rest[last], j.Rest[:last]
	}
	switch {
	case v.Turns.Low&longestRun > 0:
		v.Turns.Low--
		v.Next = f.straight
	case v.Turns == turnList{}:
		v.Next = noLink
	case f.others[1] != noLink:
		v.Next = f.others[v.Turns.takeTurn(1)]
	case f.others[0] != noLink:
		v.Next = f.others[v.Turns.takeTurn(0)]
	default:
		next := r.next(v.Link)
		v.Next = next[otherIndex(v.Turns.takeTurn(turnWidth(next)), r.steps[v.Link].straight)]
	}
}

// unpack appends the links that a journey has yet to enter to route.
func (r *Router) unpack(route []int32, j journey) []int32 {
	for j.Vehicle.Next != noLink {
		route = append(route, j.Vehicle.Next)
		r.advance(&j, new(r.forkOf(j.Vehicle.Next)))
	}
	return route
}

// divert returns a journey that takes a route instead of the links that j has yet to enter.
func (r *Router) divert(j journey, route []int32) journey {
	ahead := r.lengthOf(r.unpack(nil, j))
	diverted := r.packAfter(max(j.Vehicle.metres()-ahead, 0), route)
	diverted.Vehicle.Trip = j.Vehicle.Trip
	diverted.Vehicle.Link = j.Vehicle.Link
	return diverted
}

func (r *Router) lengthOf(route []int32) (metres float64) {
	for _, link := range route {
		metres += r.steps[link].length
	}
	return metres
}
