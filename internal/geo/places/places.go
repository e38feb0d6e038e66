// Package places keeps an even sample of where the observations of a series happened.
//
// Each observation has a rank, the leading zeros of a hash of its key. The sample is all
// observations from the least rank on that leaves at most Most of them, so it depends on the
// observations alone. A region applies the same rule to its own observations. It has seen only some
// of them, so its least rank is never too high, and it works out the positions of few.
package places

import (
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/sim"
)

const (
	// Op marks a copy of an observation whose Value holds the position of its entity.
	Op = sim.OpMove + 1
	// Most is the size of the largest sample. One that has been thinned has about half or more.
	Most = 2048
	// TopRank is the highest rank.
	TopRank = 64
)

// Rank returns the rank of an observation, or of its copy.
func Rank(o *sim.Observation) uint8 {
	h := sim.Digest(uint64(o.Entity), uint64(o.Time), o.Key)
	return uint8(bits.LeadingZeros64(sim.Finish(sim.Digest(h, o.Seq, uint64(o.Index)), o.Entity)))
}

// Of returns the copy of an observation that tells its position.
func Of(o *sim.Observation, at sim.Vec) sim.Observation {
	place := *o
	x, y := math.Float32bits(float32(at.X)), math.Float32bits(float32(at.Y))
	place.Op, place.Row, place.Value = Op, nil, math.Float64frombits(uint64(x)<<32|uint64(y))
	return place
}

// Sieve finds the least rank of a sample.
type Sieve struct {
	// Least is the least rank that is kept.
	Least uint8
	// counts is by rank, and kept is its sum from Least on.
	counts [TopRank + 1]uint16
	kept   uint16
}

// Count notes an observation, and reports whether Least has risen.
func (s *Sieve) Count(rank uint8) (risen bool) {
	if rank < s.Least {
		return false
	}
	s.counts[rank]++
	for s.kept++; s.kept > Most; s.Least++ {
		s.kept, risen = s.kept-s.counts[s.Least], true
	}
	return risen
}

// Place is an observation in a sample.
type Place struct {
	Rank uint8
	// Bits holds x and y as float32, x in the upper half.
	Bits uint64
}

// Position returns where the observation happened.
func (p Place) Position() sim.Vec {
	return sim.Vec{X: float64(math.Float32frombits(uint32(p.Bits >> 32))), Y: float64(math.Float32frombits(uint32(p.Bits)))}
}

// Sample holds the places of one series, in the order of events.
type Sample struct {
	Sieve
	Places []Place
}

// Add offers a place to the sample.
func (s *Sample) Add(p Place) {
	if p.Rank >= s.Least {
		s.Places = append(s.Places, p)
	}
	if s.Count(p.Rank) {
		s.Places = slices.DeleteFunc(s.Places, func(p Place) bool { return p.Rank < s.Least })
	}
}
