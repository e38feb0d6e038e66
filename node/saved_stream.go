package node

import (
	"encoding/binary"
	"math/bits"

	"github.com/simnode/simnode/sim"
)

// A checkpoint stores a random stream as its number of draws, which usually takes one or two bytes
// instead of 16. The generator (PCG in math/rand/v2) has a 128-bit state, and each draw replaces it
// with mul*state + inc. The number of draws can be recovered bit by bit from the lowest, since the
// low n bits of the state do not depend on higher ones (M. O'Neill, "PCG", 2014, section 4.3.1).

// uint128 is an unsigned 128-bit integer.
type uint128 struct{ hi, lo uint64 }

func (a uint128) times(b uint128) uint128 {
	hi, lo := bits.Mul64(a.lo, b.lo)
	return uint128{hi + a.hi*b.lo + a.lo*b.hi, lo}
}

func (a uint128) plus(b uint128) uint128 {
	lo, carry := bits.Add64(a.lo, b.lo, 0)
	hi, _ := bits.Add64(a.hi, b.hi, carry)
	return uint128{hi, lo}
}

// leap is the affine map that a fixed number of draws applies to the state.
type leap struct{ mul, inc uint128 }

// oneDraw is the generator's step.
func oneDraw() leap {
	return leap{uint128{2549297995355413924, 4865540595714422341}, uint128{6364136223846793005, 1442695040888963407}}
}

// twice is the leap of twice as many draws.
func (l leap) twice() leap {
	return leap{l.mul.times(l.mul), l.mul.plus(uint128{0, 1}).times(l.inc)}
}

func (l leap) from(state uint128) uint128 { return l.mul.times(state).plus(l.inc) }

// drawsBetween returns how many draws lead from one state to another, if they are fewer than 2^64.
func drawsBetween(from, to uint128) (n uint64, ok bool) {
	l := oneDraw()
	for bit := 0; from != to; bit++ {
		if bit == 64 {
			return 0, false
		}
		if (from.lo^to.lo)>>bit&1 == 1 {
			from = l.from(from)
			n |= 1 << bit
		}
		l = l.twice()
	}
	return n, true
}

// afterDraws returns the state after n draws.
func afterDraws(state uint128, n uint64) uint128 {
	for l := oneDraw(); n > 0; n >>= 1 {
		if n&1 == 1 {
			state = l.from(state)
		}
		l = l.twice()
	}
	return state
}

// streamMark is the prefix of the output of sim.Rand.AppendState, unless the stream is antithetic.
const (
	streamMark = "pcg:"
	streamSize = len(streamMark) + 16
)

// streamState returns the state in an encoded stream.
func streamState(encoded []byte) uint128 {
	return uint128{binary.BigEndian.Uint64(encoded[len(streamMark):]), binary.BigEndian.Uint64(encoded[len(streamMark)+8:])}
}

// drawn returns the number of draws that lead from an entity's original stream to the encoded one.
// ok is false if the encoded stream is antithetic, or not within 2^64 draws of the original.
func drawn(seed uint64, id sim.EntityID, encoded []byte) (n uint64, ok bool) {
	if string(encoded[:len(streamMark)]) != streamMark {
		return 0, false
	}
	first := sim.NewRand(seed, id)
	return drawsBetween(streamState(first.AppendState(make([]byte, 0, streamSize))), streamState(encoded))
}

// streamAfter returns the stream of an entity after n draws.
func streamAfter(seed uint64, id sim.EntityID, n uint64) sim.Rand {
	r := sim.NewRand(seed, id)
	if n == 0 {
		return r
	}
	buf := r.AppendState(make([]byte, 0, streamSize))
	state := afterDraws(streamState(buf), n)
	buf = binary.BigEndian.AppendUint64(append(buf[:0], streamMark...), state.hi)
	if r.LoadState(binary.BigEndian.AppendUint64(buf, state.lo)) != nil {
		panic("internal error: the random generator rejects its own state")
	}
	return r
}
