// Package sortedlist changes the sorted lists of parts with few moves.
package sortedlist

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// LongList is the length from which a scan merges all its additions into a list at once, instead of
// inserting them one by one.
const LongList = 64

// MergeByID merges added into list, and moves each element at most once. Both slices must be sorted
// by ID.
func MergeByID[T any](list, added []T, id func(*T) sim.EntityID) []T {
	old := len(list)
	list = append(list, added...)
	for left := len(added); left > 0; {
		to := &list[old+left-1]
		if old > 0 && id(&list[old-1]) > id(&added[left-1]) {
			old--
			*to = list[old]
		} else {
			left--
			*to = added[left]
		}
	}
	return list
}

// InsertAt is slices.Insert, but faster at the end of the list.
func InsertAt[T any](list []T, at int, element T) []T {
	if at == len(list) {
		return append(list, element)
	}
	return slices.Insert(list, at, element)
}

// DeleteAt removes an element. Near the front of the list, it moves the few elements before the
// index instead of the many after it.
func DeleteAt[T any](list []T, at int) []T {
	if at == len(list)-1 {
		return list[:at]
	}
	if at >= len(list)/8 {
		return slices.Delete(list, at, at+1)
	}
	copy(list[1:], list[:at])
	return list[1:]
}
