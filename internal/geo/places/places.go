// Package places keeps an even sample of where the observations of a series happened.
//
// Each observation has a rank: the number of leading zeros in a hash of its key. The sample holds
// the observations whose rank reaches a threshold. The threshold is the lowest that leaves no more
// than Most, so the sample depends on the observations alone.
//
// A region applies the same rule to its own observations, and so has to compute few positions. It
// sees only a part of all observations, so its threshold is never too high.
package places

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/sim"
)

const (
	// Op marks a copy of an observation whose Value holds the position of its entity. Its Row, if it
	// has one, holds the observed value.
	Op = sim.OpMove + 1
	// Most is the size of the largest sample. A thinned sample has at least about half that size.
	Most = 2048
	// TopRank is the highest rank.
	TopRank = 64
	// ValueSize is the length of a row that holds only a value.
	ValueSize = 8
)

// Rank returns the rank of an observation, or of its copy.
func Rank(o *sim.Observation) uint8 {
	h := sim.Digest(uint64(o.Entity), uint64(o.Time), o.Key)
	return uint8(bits.LeadingZeros64(sim.Finish(sim.Digest(h, o.Seq, uint64(o.Index)), o.Entity)))
}

// Of returns a copy of an observation whose Value holds the given position.
func Of(o *sim.Observation, at sim.Vec) sim.Observation {
	place := *o
	x := math.Float32bits(float32(at.X))
	y := math.Float32bits(float32(at.Y))
	place.Op = Op
	place.Row = nil
	place.Value = math.Float64frombits(uint64(x)<<32 | uint64(y))
	return place
}

// PutValue fills a row of ValueSize bytes for the copy of an observation without a label. The copy
// of an observation with a label shares the row of its original instead.
func PutValue(row []byte, value float64) []byte {
	binary.LittleEndian.PutUint64(row, math.Float64bits(value))
	return row
}

// From returns the place that the copy of an observation describes.
func From(o *sim.Observation) Place {
	value := math.NaN()
	switch {
	case len(o.Row) == ValueSize:
		value = math.Float64frombits(binary.LittleEndian.Uint64(o.Row))
	case len(o.Row) >= sim.LabeledSize:
		_, _, value = o.Labeled()
	}
	return Place{Rank: Rank(o), Bits: math.Float64bits(o.Value), Value: value}
}

// Sieve finds the least rank of a sample.
type Sieve struct {
	// Least is the least rank that is kept.
	Least uint8
	// counts holds the number of observations of each rank.
	counts [TopRank + 1]uint16
	// kept is the sum of counts from the rank Least on.
	kept uint16
}

// Count notes an observation, and reports whether Least has risen.
func (s *Sieve) Count(rank uint8) (risen bool) {
	if rank < s.Least {
		return false
	}
	s.counts[rank]++
	s.kept++
	for s.kept > Most {
		s.kept -= s.counts[s.Least]
		s.Least++
		risen = true
	}
	return risen
}

// Place is an observation in a sample.
type Place struct {
	Rank uint8
	// Bits holds x and y as float32, x in the upper half.
	Bits uint64
	// Value is what was observed, or NaN if that is not known.
	Value float64
}

// Position returns where the observation happened.
func (p Place) Position() sim.Vec {
	return sim.Vec{
		X: float64(math.Float32frombits(uint32(p.Bits >> 32))),
		Y: float64(math.Float32frombits(uint32(p.Bits))),
	}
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
