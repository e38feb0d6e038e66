// Package gaplist inserts into and removes from a long sorted list, and moves only few of the other
// elements. A removed element leaves a gap, and an insertion fills a gap nearby. Where there is
// none, the elements of a stretch of the list are spread out, as in a packed-memory array.
//
// These rules hold for every list:
//   - A list that is shorter than Long has no gaps. Its owner changes it as any other slice.
//   - The first and the last element are no gaps, and at most half of the elements are.
//   - A gap has a key, so that the list stays sorted. Among equal keys, only the last can be a real
//     element. So search for the first greater key, and look at the element before that.
//
// Digests and checkpoints omit gaps. A resumed run therefore has other gaps, and no result may
// depend on them.
package gaplist

import (
	"math/bits"
	"slices"
)

// Long is the length from which a list can have gaps.
const Long = 256

// reach is how many elements an insertion may move to get to a gap.
const reach = 16

// Element is a pointer to an element of a list.
type Element[E any] interface {
	*E
	IsGapInState() bool
	// BecomeGap must keep the key.
	BecomeGap()
}

// Tally remembers how many gaps a list has. The zero Tally counts them when it is first used, so a
// Tally can be a memo. It stays right when elements are appended.
type Tally struct {
	isCounted bool
	gaps      int
	// array is the []E that holds the list, and before it the places that its first elements have
	// left. It is nil, or another slice, until a first element is removed.
	array any
}

// placesBefore returns the array of a list, and how many free places it has before the list.
func placesBefore[E any](list []E, t *Tally) (array []E, places int) {
	array, _ = t.array.([]E)
	places = len(array) - cap(list)
	if places < 0 || &array[places] != &list[0] {
		return nil, 0
	}
	return array, places
}

// Count returns the number of elements of a long list that are no gaps.
func Count[E any, P Element[E]](list []E, t *Tally) int {
	if !t.isCounted {
		t.isCounted = true
		t.gaps = gapsIn[E, P](list)
	}
	return len(list) - t.gaps
}

func gapsIn[E any, P Element[E]](list []E) (gaps int) {
	for i := range list {
		if P(&list[i]).IsGapInState() {
			gaps++
		}
	}
	return gaps
}

// Insert adds an element to a long list, before the first greater key, which is at an index. It
// returns the list and the index of the element. Any other element may get another index.
func Insert[E any, P Element[E]](list []E, t *Tally, at int, element E) ([]E, int) {
	count := Count[E, P](list, t)
	if count == len(list) && len(list)-at < Long {
		return slices.Insert(list, at, element), at
	}
	if array, places := placesBefore(list, t); places > 0 && at < 4*reach {
		list = array[places-1 : places+len(list)]
		copy(list, list[1:at+1])
	} else {
		list, at = makeRoom[E, P](list, at)
	}
	list[at] = element
	t.gaps = len(list) - count - 1
	return list, at
}

// makeRoom returns the list with a place for a new element, and the index of that place.
func makeRoom[E any, P Element[E]](list []E, at int) ([]E, int) {
	if len(list)-at < reach {
		return slices.Insert(list, at, *new(E)), at
	}
	for distance := range reach {
		if after := at + distance; P(&list[after]).IsGapInState() {
			copy(list[at+1:], list[at:after])
			return list, at
		}
		if before := at - 1 - distance; before > 0 && P(&list[before]).IsGapInState() {
			copy(list[before:], list[before+1:at])
			return list, at - 1
		}
	}
	// The longer a stretch is, the greater is the share of gaps that it needs, up to a quarter for
	// the whole list. So once a stretch is spread out, each of its parts has gaps to spare.
	levels := bits.Len(uint(len(list)-1) / (2 * reach))
	for level := 1; ; level++ {
		size := 2 * reach << level
		first := at / size * size
		stretch := list[first:min(first+size, len(list))]
		gaps := gapsIn[E, P](stretch)
		if 4*levels*gaps <= level*len(stretch) {
			if level < levels {
				continue
			}
			count := len(list) - gaps
			list = slices.Grow(list, count+count/2-len(list))[:count+count/2]
			for i := len(stretch); i < len(list); i++ {
				P(&list[i]).BecomeGap()
			}
			stretch = list
		}
		even := (2*level - 1) * len(stretch) / (8 * levels)
		return list, first + spread[E, P](stretch, at-first, even)
	}
}

// spread makes a place before the element at an index, and returns the index of the place. It puts
// up to even gaps evenly between the elements. All other gaps follow the place, since one insertion
// is often followed by more, as at the end of one priority in a queue.
func spread[E any, P Element[E]](stretch []E, at, even int) int {
	before := at - gapsIn[E, P](stretch[:at])
	count := len(Close[E, P](stretch))
	even = min(even, len(stretch)-count-1)
	indexOf := func(i int) int {
		switch {
		case i < 0:
			return -1
		case i < before:
			return i + even*i/count
		}
		return len(stretch) - count + i - even + even*(i+1)/count
	}
	to := len(stretch) - 1
	for i := count - 1; i >= 0; i-- {
		stretch[to] = stretch[i]
		previous := indexOf(i - 1)
		for gap := previous + 1; gap < to; gap++ {
			stretch[gap] = stretch[to]
			P(&stretch[gap]).BecomeGap()
		}
		to = previous
	}
	return indexOf(before-1) + 1
}

// Remove returns a long list without the element at an index. Any other element may get another
// index.
func Remove[E any, P Element[E]](list []E, t *Tally, at int) []E {
	count := Count[E, P](list, t) - 1
	if array, _ := placesBefore(list, t); array == nil && at == 0 {
		t.array = list[:cap(list)]
	}
	P(&list[at]).BecomeGap()
	for P(&list[0]).IsGapInState() {
		list = list[1:]
	}
	for P(&list[len(list)-1]).IsGapInState() {
		list = list[:len(list)-1]
	}
	if 2*count < len(list) || (count < len(list) && len(list) < Long) {
		list = Close[E, P](list)
	}
	t.gaps = len(list) - count
	if len(list) < Long {
		*t = Tally{}
	}
	return list
}

// InsertBoth is Insert for two lists whose elements belong together by their indices. The lists share
// a Tally, and only the first needs keys. Use only InsertBoth and RemoveBoth on such lists.
func InsertBoth[E, F any, P Element[E], Q Element[F]](
	first []E, second []F, t *Tally, at int, e E, f F,
) ([]E, []F, int) {
	twin := *t
	second, _ = Insert[F, Q](second, &twin, at, f)
	first, at = Insert[E, P](first, t, at, e)
	return first, second, at
}

// RemoveBoth is Remove for the lists of InsertBoth.
func RemoveBoth[E, F any, P Element[E], Q Element[F]](first []E, second []F, t *Tally, at int) ([]E, []F) {
	twin := *t
	second = Remove[F, Q](second, &twin, at)
	first = Remove[E, P](first, t, at)
	// The lists outgrow their arrays at different times, so only one might have places before it.
	t.array = nil
	return first, second
}

// Close closes the gaps of a list in place. The list then needs a new Tally.
func Close[E any, P Element[E]](list []E) []E {
	kept := 0
	for i := range list {
		if P(&list[i]).IsGapInState() {
			continue
		}
		if kept != i {
			list[kept] = list[i]
		}
		kept++
	}
	return list[:kept]
}
