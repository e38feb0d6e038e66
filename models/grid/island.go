package grid

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// island is a connected part of the network. It caches sums, which saves a pass over its buses each
// time a unit fails or is repaired.
type island struct {
	// buses are in breadth-first order from the lowest. Shares are added in this order.
	buses    []int
	shares   float64
	capacity watts
	// mostDemand bounds the demand of its buses in every hour.
	mostDemand watts
	// deficit is what the buses were last ordered to shed; it is valid if balanced is set.
	deficit  watts
	balanced bool
}

// isAmple reports whether the island has no deficit at the load of any hour.
func (is *island) isAmple() bool { return is.capacity >= is.mostDemand }

// breakers holds which lines are open, and the islands that follow from that. Only the former is
// saved; the islands are derived again when they are first needed.
type breakers struct {
	// open is indexed by line.
	open []bool
	// islandOf is indexed by bus. It is nil until the islands are derived.
	islandOf []*island
	// load is the system's load in MW when all islands were last balanced, or unbalanced.
	load float64
	// ample is set only while all islands are balanced, and isAmple holds for each. No bus sheds
	// load then, and a new hour cannot change that, so the hour needs no balancing.
	ample bool
}

// unbalanced differs from every load, so that all islands are balanced at the next occasion.
const unbalanced = math.MaxFloat64

// AppendState implements sim.StateCodec. It uses the encoding of a []bool, which is what stored
// runs contain.
func (b *breakers) AppendState(dst []byte) []byte {
	for _, open := range b.open {
		if open {
			dst = append(dst, 1)
		} else {
			dst = append(dst, 0)
		}
	}
	return dst
}

// LoadState implements sim.StateCodec.
func (b *breakers) LoadState(data []byte) error {
	*b = breakers{open: make([]bool, len(data))}
	for i, open := range data {
		b.open[i] = open != 0
	}
	return nil
}

func (b breakers) String() string { return fmt.Sprint(b.open) }

// islandsByBus returns the island of each bus.
func (m *model) islandsByBus(s *operator) []*island {
	if s.Open.islandOf == nil {
		s.Open.islandOf, s.Open.load = make([]*island, len(s.Buses)), unbalanced
		for _, buses := range s.Islands {
			m.formIsland(s, buses[0], len(buses))
		}
	}
	return s.Open.islandOf
}

// formIsland builds the island of the buses that closed lines connect to bus first. None of them
// may have an island yet. size is an estimate of their number.
func (m *model) formIsland(s *operator, first, size int) *island {
	is, islandOf := &island{}, s.Open.islandOf
	buses := append(make([]int, 0, size), first)
	islandOf[first] = is
	for i := 0; i < len(buses); i++ {
		bus := buses[i]
		is.capacity += s.Buses[bus].Capacity
		is.shares += m.buses[bus].Share
		for _, line := range m.Arcs(bus) {
			if !s.Open.open[line.Edge] && islandOf[line.To] == nil {
				islandOf[line.To], buses = is, append(buses, line.To)
			}
		}
	}
	is.buses = buses
	is.mostDemand = m.mostDemandOf(is.shares)
	if len(buses) < size {
		// A small island must not retain the memory of a large one.
		is.buses = slices.Clone(buses)
	}
	return is
}

// switchLine opens or closes a line, and replaces the islands at its ends. It returns the old and
// the new ones, in the order of s.Islands.
func (m *model) switchLine(s *operator, l lineStatus) (old, formed []*island) {
	islandOf, line := m.islandsByBus(s), m.Edges()[l.Row]
	old = slices.Compact([]*island{islandOf[line.From], islandOf[line.To]})
	s.Open.open[l.Row] = l.Open
	var unassigned []int
	for _, is := range old {
		at := s.islandIndex(is)
		s.Islands, unassigned = slices.Delete(s.Islands, at, at+1), append(unassigned, is.buses...)
	}
	for _, bus := range unassigned {
		islandOf[bus] = nil
	}
	for len(unassigned) > 0 {
		is := m.formIsland(s, slices.Min(unassigned), len(unassigned))
		s.Islands, formed = slices.Insert(s.Islands, s.islandIndex(is), is.buses), append(formed, is)
		unassigned = slices.DeleteFunc(unassigned, func(bus int) bool { return islandOf[bus] != nil })
	}
	return old, formed
}

// islandIndex returns the index at which an island is, or belongs, in s.Islands.
func (s *operator) islandIndex(is *island) int {
	at, _ := slices.BinarySearchFunc(s.Islands, is.buses[0], func(buses []int, first int) int {
		return cmp.Compare(buses[0], first)
	})
	return at
}
