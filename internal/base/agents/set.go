package agents

import "slices"

// Set holds a table for each kind of entities, which is nil unless they hold agents. It lets
// questions and answers about entities name agents too.
type Set []*Table

// Any reports whether any entities hold agents.
func (s Set) Any() bool { return slices.ContainsFunc(s, func(t *Table) bool { return t != nil }) }

// Initial returns the number of all agents at the start.
func (s Set) Initial() (n int) {
	for _, t := range s {
		if t != nil {
			for _, count := range t.Initial {
				n += count
			}
		}
	}
	return n
}

// FirstKind returns the number of a table's first kind of agents among all kinds. The kinds of agents
// follow those of entities, table by table, so FirstKind(len(s)) is the number of all kinds.
func (s Set) FirstKind(kind int) int {
	n := len(s)
	for _, t := range s[:kind] {
		if t != nil {
			n += len(t.Kinds)
		}
	}
	return n
}

// An address holds the ID of an agent in its low bits, and above them the place of its table among
// the tables, plus firstPlace. The IDs of entities are below 1<<61, and so below all addresses.
const (
	idBits     = 58
	firstPlace = 1 << (61 - idBits)
	lastPlace  = 1<<(64-idBits) - 1
)

// Address returns a number that tells an agent from all entities, and from the agents of other
// tables. It is 0 if no agent can have the ID. Tables after the 56th share their addresses with it.
func (s Set) Address(kind int, id uint64) uint64 {
	if id>>idBits != 0 {
		return 0
	}
	place := uint64(firstPlace)
	for _, t := range s[:kind] {
		if t != nil {
			place++
		}
	}
	return min(place, lastPlace)<<idBits | id
}

// IsAddress reports whether a number is too large for the ID of an entity.
func IsAddress(number uint64) bool { return number>>idBits >= firstPlace }

// Split undoes Address. It returns false if the number is no address.
func (s Set) Split(address uint64) (kind int, id uint64, ok bool) {
	id = address % (1 << idBits)
	for kind, t := range s {
		if t != nil && id != 0 && s.Address(kind, id) == address {
			return kind, id, true
		}
	}
	return 0, 0, false
}
