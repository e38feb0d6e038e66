package platforms

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// longList is the length from which a scan merges all its additions into a list at once, instead of
// inserting them one by one.
const longList = 64

// mergeByID merges added into list, and moves each element at most once. Both slices must be sorted
// by ID.
func mergeByID[T any](list, added []T, id func(*T) sim.EntityID) []T {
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

// insertAt is slices.Insert, but faster at the end of the list.
func insertAt[T any](list []T, at int, element T) []T {
	if at == len(list) {
		return append(list, element)
	}
	return slices.Insert(list, at, element)
}

// deleteAt removes an element. Near the front of the list, it moves the few elements before the
// index instead of the many after it.
func deleteAt[T any](list []T, at int) []T {
	if at == len(list)-1 {
		return list[:at]
	}
	if at >= len(list)/8 {
		return slices.Delete(list, at, at+1)
	}
	copy(list[1:], list[:at])
	return list[1:]
}
