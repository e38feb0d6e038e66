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

// straightOn returns the link with which a run continues after a link, or noLink in a dead end.
func (r *Router) straightOn(link int32) int32 {
	if next := r.next(link); len(next) > 0 {
		return next[r.steps[link].straight]
	}
	return noLink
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
		pairs, run, used = turnList{}, 0, 0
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
		Link:     noLink,
		Next:     route[0],
		Distance: uint32(min(math.Round(metres*distanceSteps), math.MaxUint32)),
		Turns:    pairs.push(run, runBits),
	}
	return j
}

// advance moves a vehicle to its next link. straight is straightOn of that link.
func (r *Router) advance(j *journey, straight int32) {
	v := &j.Vehicle
	v.Link = v.Next
	if last := len(j.Rest) - 1; last >= 0 && v.Turns == (turnList{}) {
		v.Turns, j.Rest = j.Rest[last], j.Rest[:last]
	}
	if v.Turns.Low&longestRun == 0 {
		v.Next = r.turn(v)
		return
	}
	v.Turns.Low--
	v.Next = straight
}

// turn takes the next pair from a vehicle whose run has ended, and returns the link into which the
// vehicle turns, or noLink.
func (r *Router) turn(v *vehicle) int32 {
	if v.Turns == (turnList{}) {
		return noLink
	}
	next := r.next(v.Link)
	width := turnWidth(next)
	pair := v.Turns.Low >> runBits
	turn := pair & (1<<width - 1)
	if turn >= uint64(r.steps[v.Link].straight) {
		turn++
	}
	run, runWidth := decodeRun(pair >> width)
	v.Turns = v.Turns.drop(runBits+width+runWidth).push(run, runBits)
	return next[turn]
}

// unpack appends the links that a journey has yet to enter to route.
func (r *Router) unpack(route []int32, j journey) []int32 {
	for j.Vehicle.Next != noLink {
		route = append(route, j.Vehicle.Next)
		r.advance(&j, r.straightOn(j.Vehicle.Next))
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
