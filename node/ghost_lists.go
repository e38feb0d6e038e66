package node

import (
	"math/bits"
	"slices"
	"unsafe"
)

// ghostLists holds the ghost lists of a region's entities. They share the few lists that differ, so
// neither an entity's memory nor the cost of a publication grows with the number of regions.
type ghostLists struct {
	// of holds each entity's index in distinct, by slot. Index 0 is the empty list.
	of       []uint32
	distinct []ghostList
	// index finds a list by the bytes of its set. It is never iterated.
	index map[string]uint32
	// last is the index that set found last.
	last uint32
	// scratch is a set for callers to fill.
	scratch regionSet
}

// ghostList is a set of regions in two forms. Neither may be changed.
type ghostList struct {
	set     regionSet
	regions []int
}

// spareGhostLists is how many more lists than entities a region may keep.
const spareGhostLists = 256

func newGhostLists(words int) ghostLists {
	g := ghostLists{index: map[string]uint32{}, scratch: make(regionSet, words)}
	g.intern(g.scratch)
	return g
}

// at returns the list of the entity in a slot. With one region, no entity has an index.
func (g *ghostLists) at(slot uint32) *ghostList {
	if len(g.scratch) == 0 {
		return &g.distinct[0]
	}
	return &g.distinct[g.of[slot]]
}

// grow gives the slots below n a list, which is empty for those that had none.
func (g *ghostLists) grow(n int) {
	if len(g.scratch) > 0 {
		g.of = slices.Grow(g.of, n-len(g.of))[:n]
	}
}

// blank returns an empty set, which is valid until the next call.
func (g *ghostLists) blank() regionSet {
	clear(g.scratch)
	return g.scratch
}

// set makes a copy of set the list of the entity in a slot.
func (g *ghostLists) set(slot uint32, set regionSet) {
	if len(g.scratch) == 0 {
		return
	}
	if !slices.Equal(set, g.distinct[g.last].set) {
		if len(g.distinct) > 2*len(g.of)+spareGhostLists {
			g.dropUnused()
		}
		g.last = g.intern(set)
	}
	g.of[slot] = g.last
}

// drop empties the list of the entity in a slot.
func (g *ghostLists) drop(slot uint32) {
	if len(g.scratch) > 0 {
		g.of[slot] = 0
	}
}

func (g *ghostLists) intern(set regionSet) uint32 {
	key := unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(set))), 8*len(set))
	k, ok := g.index[string(key)]
	if !ok {
		k = uint32(len(g.distinct))
		g.index[string(key)] = k
		g.distinct = append(g.distinct, ghostList{slices.Clone(set), set.appendWithout(nil, nil)})
	}
	return k
}

// dropUnused forgets the lists that no entity has.
func (g *ghostLists) dropUnused() {
	old := g.distinct
	g.distinct, g.index = nil, map[string]uint32{}
	g.last = g.intern(old[0].set)
	for slot, k := range g.of {
		g.of[slot] = g.intern(old[k].set)
	}
}

// appendWithout appends the regions of s that other lacks, in order. other may be nil.
func (s regionSet) appendWithout(list []int, other regionSet) []int {
	for w, word := range s {
		if other != nil {
			word &^= other[w]
		}
		for ; word != 0; word &= word - 1 {
			list = append(list, w<<6+bits.TrailingZeros64(word))
		}
	}
	return list
}
