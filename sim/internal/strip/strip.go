// Package strip examines many cells of a grid's tile at once. A cell has one byte in each of
// several planes, and a strip is a narrow rectangle of cells.
//
// The functions take the address of the strip's first cell in each plane. They read whole words, so
// Width bytes must be readable in each row, however narrow the strip is.
package strip

import (
	"math/bits"
	"unsafe"
)

const (
	// Stride is the distance between two rows of a plane, and the largest height of a strip.
	Stride = 64
	// Width is the largest width of a strip.
	Width = 16
)

const (
	ones  = 0x0101_0101_0101_0101
	lows  = 0x7f7f_7f7f_7f7f_7f7f
	pairs = 0x00ff_00ff_00ff_00ff
)

// Wanted describes the cells to count: those that hold Value, and whose tag equals Tag in the bits
// of Mask.
type Wanted uint32

// Want returns the Wanted for a value, a tag and a mask.
func Want(value, tag, mask byte) Wanted { return Wanted(value) | Wanted(tag)<<8 | Wanted(mask)<<16 }

func word(plane unsafe.Pointer, at int) uint64 { return *(*uint64)(unsafe.Add(plane, at)) }

// nonZero returns 1 in the lowest bit of each byte that is not 0. The other bits mean nothing.
func nonZero(w uint64) uint64 { return (w&lows + lows | w) >> 7 }

// sum adds the first n bytes of a word, from 1 to 8.
func sum(w uint64, n int) int {
	w <<= (8 - n) * 8 & 63
	return int((w&pairs + w>>8&pairs) * 0x0001_0001_0001_0001 >> 48)
}

// countPlain is Count without vector instructions.
func countPlain(values, tags, chosen unsafe.Pointer, width, height int, w Wanted) (n int) {
	value := uint64(byte(w)) * ones
	tag := uint64(byte(w>>8)) * ones
	mask := uint64(byte(w>>16)) * ones
	for x := 0; x < width; x += 8 {
		var equal uint64
		for at := (height-1)*Stride + x; at >= 0; at -= Stride {
			equal += word(chosen, at) &^ nonZero((word(values, at)^value)|(word(tags, at)&mask^tag))
		}
		n += sum(equal, min(width-x, 8))
	}
	return n
}

// CountEqual counts the cells that hold a value, in a strip that is at most 8 wide. For a few rows,
// it is faster than Count.
func CountEqual(values unsafe.Pointer, width, height int, value byte) int {
	wants := uint64(value) * ones
	equal := uint64(height) * ones
	for at := (height - 1) * Stride; at >= 0; at -= Stride {
		equal -= nonZero(word(values, at)^wants) & ones
	}
	return sum(equal, width)
}

// Row returns the set of those of the first width cells of a row whose byte has a bit set.
func Row(plane unsafe.Pointer, width int, bit uint) (set uint64) {
	for x := 0; x < width; x += 8 {
		set |= word(plane, x) >> (bit & 7) & ones * 0x0102_0408_1020_4080 >> 56 << (x & 63)
	}
	return set & (1<<width - 1)
}

// Square is a set of the cells in a strip of at most 8 by 8.
type Square uint64

// Marked returns those cells of a strip of at most 8 by 8 whose byte has a bit set, and whose byte
// in chosen is 1 rather than 0.
func Marked(plane, chosen unsafe.Pointer, width, height int, bit uint) Square {
	var set uint64
	for at := (height - 1) * Stride; at >= 0; at -= Stride {
		set = set<<1 | word(plane, at)>>(bit&7)&word(chosen, at)
	}
	return Square(set & (^uint64(0) >> ((8 - width) * 8 & 63)))
}

// First returns the distance from the strip's first cell to a cell of the set, which is not empty.
func (s Square) First() int {
	i := bits.TrailingZeros64(uint64(s))
	return i%8*Stride + i/8
}

// Rest returns the set without the cell of First.
func (s Square) Rest() Square { return s & (s - 1) }
