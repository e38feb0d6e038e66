// Package partsort sorts a list only so far that some indexes have their values (C. A. R. Hoare,
// "Algorithm 65: find", 1961).
package partsort

import (
	"cmp"
	"slices"
)

// shortList is the length up to which sorting all is faster.
const shortList = 12

// Around puts at each needed index what sorting would put there, with no greater value before it and
// no lesser one after it. No value may be NaN.
func Around[T cmp.Ordered](values []T, needed ...int) { sortRange(values, 0, len(values), needed) }

func sortRange[T cmp.Ordered](values []T, from, to int, needed []int) {
	if !slices.ContainsFunc(needed, func(k int) bool { return from <= k && k < to }) {
		return
	}
	if to-from <= shortList {
		slices.Sort(values[from:to])
		return
	}
	pivot := values[(from+to)/2]
	left, right := from, to-1
	for left <= right {
		for values[left] < pivot {
			left++
		}
		for values[right] > pivot {
			right--
		}
		if left <= right {
			values[left], values[right] = values[right], values[left]
			left++
			right--
		}
	}
	sortRange(values, from, right+1, needed)
	sortRange(values, left, to, needed)
}
