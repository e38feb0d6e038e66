package platforms

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// longList is the length from which the additions of one scan are merged into a list together.
const longList = 64

// mergeByID adds elements to a list. Both are ordered by ID, and each element moves only once.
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

// deleteAt removes an element. A long list is not moved for an element near its front.
func deleteAt[T any](list []T, at int) []T {
	if at > len(list)/8 {
		return slices.Delete(list, at, at+1)
	}
	copy(list[1:], list[:at])
	return list[1:]
}
