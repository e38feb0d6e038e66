package strip

import (
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"
)

// plane has room for the bytes that are read beyond the last row.
type plane [Stride*Stride + Width]byte

func somePlane(r *rand.Rand, bytes ...byte) *plane {
	p := new(plane)
	for i := range p {
		p[i] = bytes[r.IntN(len(bytes))]
	}
	return p
}

func (p *plane) at(i int) unsafe.Pointer { return unsafe.Pointer(&p[i]) }

// cells lists those cells of a strip that pass a test, by their distance from its first.
func cells(width, height int, passes func(i int) bool) (list []int) {
	for y := range height {
		for x := range width {
			if passes(y*Stride + x) {
				list = append(list, y*Stride+x)
			}
		}
	}
	return list
}

func TestStripsEqualLoopsOverTheirCells(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	choices := []byte{0, 1, 0x40, 0x41, 0x7f, 0x80, 0xc1, 0xff}
	for range 2000 {
		// With few bytes to choose from, whole columns match.
		some := choices[r.IntN(len(choices)):]
		values, tags := somePlane(r, some...), somePlane(r, some...)
		chosen := somePlane(r, []byte{1, 0}[:1+r.IntN(2)]...)
		width, height := 1+r.IntN(Width), 1+r.IntN(Stride)
		first := r.IntN(Stride-height+1)*Stride + r.IntN(Stride-width+1)
		value, mask, bit := some[r.IntN(len(some))], choices[r.IntN(len(choices))], r.UintN(8)
		tag := some[r.IntN(len(some))] & mask

		want := len(cells(width, height, func(i int) bool {
			return chosen[i] == 1 && values[first+i] == value && tags[first+i]&mask == tag
		}))
		got := Count(values.at(first), tags.at(first), chosen.at(0), width, height, Want(value, tag, mask))
		plain := countPlain(values.at(first), tags.at(first), chosen.at(0), width, height, Want(value, tag, mask))
		if got != want || plain != want {
			t.Fatalf("%d x %d: counted %d, and %d without vectors, want %d", width, height, got, plain, want)
		}

		width = min(width, 8)
		want = len(cells(width, height, func(i int) bool { return values[first+i] == value }))
		if got := CountEqual(values.at(first), width, height, value); got != want {
			t.Fatalf("%d x %d: %d are equal, want %d", width, height, got, want)
		}

		height = min(height, 8)
		var marked []int
		for set := Marked(tags.at(first), chosen.at(0), width, height, bit); set != 0; set = set.Rest() {
			marked = append(marked, set.First())
		}
		slices.Sort(marked)
		if want := cells(width, height, func(i int) bool { return chosen[i] == 1 && tags[first+i]>>bit&1 != 0 }); !slices.Equal(marked, want) {
			t.Fatalf("%d x %d: %v are marked, want %v", width, height, marked, want)
		}

		width = 1 + r.IntN(Stride-first%Stride)
		var row uint64
		for _, x := range cells(width, 1, func(i int) bool { return tags[first+i]>>bit&1 != 0 }) {
			row |= 1 << x
		}
		if got := Row(tags.at(first), width, bit); got != row {
			t.Fatalf("a row of %d: %b, want %b", width, got, row)
		}
	}
}
