package sim

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/callsite"
)

// Roster gives each row of a table the ID of an entity before AddRows adds that entity, so that the
// states can refer to one another in any direction. Make all rosters and row groups first, and then
// add them in the same order, with no other entity in between.
type Roster[R any] struct {
	reservation
	rows Rows[R]
}

// reservation is a range of IDs for entities that setup adds later.
type reservation struct {
	b *Builder
	// path names the table in errors.
	path string
	// made is the line of the model that has reserved the IDs.
	made  string
	first EntityID
	count int
}

func (b *Builder) reserve(path string, count int) reservation {
	b.mustBeInSetup("NewRoster or GroupRows")
	r := reservation{b: b, path: path, first: EntityID(len(b.prog.EntityKind) + 1), count: count}
	r.made = callsite.Find()
	if n := len(b.reserved); n > 0 {
		last := b.reserved[n-1]
		r.first = last.first + EntityID(last.count)
	}
	b.reserved = append(b.reserved, r)
	return r
}

// redeem checks that the next entities will get the reserved IDs.
func (r reservation) redeem() {
	b := r.b
	if len(b.reserved) == 0 || b.reserved[0] != r {
		r.failOrder()
	}
	b.reserved = b.reserved[1:]
	if needed := len(b.prog.EntityKind) + r.count; needed > cap(b.prog.EntityKind) {
		for _, later := range b.reserved {
			needed += later.count
		}
		const others = 1024 // so that a few more entities do not copy the lists
		b.resizeLists(max(needed+others, b.expected))
	}
}

// expect checks the ID that entity i of the range has got.
func (r reservation) expect(i int, id EntityID) {
	if id != r.first+EntityID(i) {
		r.failOrder()
	}
}

func (r reservation) failOrder() {
	panic(breach("the entities of %s that got their IDs at %s are added out of turn: add each roster "+
		"and each set of row groups once, in the order in which they were made, and other entities "+
		"before or after all of that", r.path, r.made))
}

// checkReserved refuses IDs that were given out for entities which do not exist.
func (b *Builder) checkReserved() {
	for _, r := range b.reserved {
		b.faultf("%d entities got their IDs at %s, but are never added: call AddRows or AddRowGroups",
			r.count, r.made)
	}
}

// NewRoster reserves an ID for each row. path names the table in errors, as in "params.people". For
// a table that is a slice, pass RowsOf(slice...). Errors name rows by their place in rows.
func NewRoster[R any](b *Builder, path string, rows Rows[R]) *Roster[R] {
	return &Roster[R]{b.reserve(path, rows.Len()), rows}
}

// Len returns the number of rows.
func (r *Roster[R]) Len() int { return r.count }

// ID returns the entity of a row, counted from 0.
func (r *Roster[R]) ID(row int) EntityID {
	if row < 0 || row >= r.count {
		panic(breach("%s has no row with the index %d: it has %d rows", r.path, row, r.count))
	}
	return r.first + EntityID(row)
}

// AddRows adds an entity for each row of a roster, with the position and state that entity returns.
func AddRows[S, R any](k Kind[S], r *Roster[R], entity func(row R) (Vec, S)) {
	r.redeem()
	for i, row := range r.rows.All() {
		r.b.adding = ParamError{Path: r.path, Row: i + 1}
		pos, state := entity(row)
		r.expect(i, Add(k, pos, state))
	}
	r.b.adding = ParamError{}
}

// Keys finds entities by the values of a column. It does not change after setup, so handlers can
// share it.
type Keys[K comparable] struct {
	of reservation
	// index holds the place of each key's entity within the reservation.
	index map[K]int32
	none  []K
}

// maxBadKeys is the number of errors after which setup reports no further unknown or repeated keys.
const maxBadKeys = 20

// KeysOf returns the entities of a roster by a key, which no two rows may share. The keys in none,
// such as -1 or "", stand for no entity.
func KeysOf[R any, K comparable](r *Roster[R], key func(row R) K, none ...K) *Keys[K] {
	r.b.mustBeInSetup("KeysOf")
	keys := &Keys[K]{r.reservation, make(map[K]int32, r.count), none}
	for i, row := range r.rows.All() {
		k := key(row)
		first, isRepeated := keys.index[k]
		switch {
		case slices.Contains(none, k):
		case !isRepeated:
			keys.index[k] = int32(i)
		case len(r.b.errs) < maxBadKeys:
			r.b.errs = append(r.b.errs, badRow(r.path, i,
				"the key %q is also that of row %d: give each row its own", fmt.Sprint(k), first+1))
		}
	}
	return keys
}

// Find returns the entity of a key, and whether there is one.
func (k *Keys[K]) Find(key K) (EntityID, bool) {
	i, ok := k.index[key]
	if !ok {
		return 0, false
	}
	return k.of.first + EntityID(i), true
}

// ID returns the entity of a key, or 0 for a key that stands for none. An unknown key is an error,
// which names the row that is being added.
func (k *Keys[K]) ID(key K) EntityID {
	id, ok := k.Find(key)
	b := k.of.b
	if ok || slices.Contains(k.none, key) || len(b.errs) >= maxBadKeys {
		return id
	}
	problem := b.adding
	problem.Reason = fmt.Sprintf("no row of %s has the key %q: correct the key, or add that row",
		k.of.path, fmt.Sprint(key))
	if problem.Path == "" {
		panic(breach("%s: %s", callsite.Find(), problem.Reason))
	}
	b.errs = append(b.errs, &problem)
	return 0
}

// RowGroups gives the ID of an entity to each value of a column, such as each household in a table
// of people. AddRowGroups adds those entities.
type RowGroups[R any, K comparable] struct {
	Keys[K]
	roster *Roster[R]
	// groupOf holds the group of each row, or noGroup. It is nil once the groups have been added.
	groupOf []int32
}

const noGroup = -1

// GroupRows reserves an ID for each key that the rows of a roster have, in the order of their first
// rows. A row whose key is in none belongs to no group.
func GroupRows[R any, K comparable](r *Roster[R], key func(row R) K, none ...K) *RowGroups[R, K] {
	index := map[K]int32{}
	groupOf := make([]int32, r.count)
	var previous K
	for i, row := range r.rows.All() {
		k := key(row)
		if i > 0 && k == previous { // the rows of a group often follow one another
			groupOf[i] = groupOf[i-1]
			continue
		}
		previous = k
		if slices.Contains(none, k) {
			groupOf[i] = noGroup
			continue
		}
		group, ok := index[k]
		if !ok {
			group = int32(len(index))
			index[k] = group
		}
		groupOf[i] = group
	}
	var zero K
	if group, ok := index[zero]; ok && fmt.Sprint(zero) == "" {
		r.b.refuse("%s: all rows of %s with an empty key, such as row %d, form one group: fill in their "+
			`keys, pass "" to GroupRows as a key that stands for none, or give that group another key`,
			callsite.Find(), r.path, slices.Index(groupOf, group)+1)
	}
	return &RowGroups[R, K]{Keys[K]{r.b.reserve(r.path, len(index)), index, none}, r, groupOf}
}

// AddRowGroups adds an entity for each group. The function entity gets the group's first row, and
// the entities of all its rows.
func AddRowGroups[S, R any, K comparable](k Kind[S], g *RowGroups[R, K],
	entity func(first R, members []EntityID) (Vec, S)) {
	g.of.redeem()
	members, starts := g.listMembers()
	next := 0
	for i, row := range g.roster.rows.All() {
		if int(g.groupOf[i]) != next {
			continue
		}
		k.b.adding = ParamError{Path: g.of.path, Row: i + 1}
		pos, state := entity(row, slices.Clip(members[starts[next]:starts[next+1]]))
		g.of.expect(next, Add(k, pos, state))
		next++
	}
	k.b.adding = ParamError{}
	g.groupOf = nil
}

// listMembers returns the members of all groups in one list. Those of group i begin at starts[i].
func (g *RowGroups[R, K]) listMembers() (members []EntityID, starts []int32) {
	starts = make([]int32, g.of.count+1)
	for _, group := range g.groupOf {
		if group != noGroup {
			starts[group]++
		}
	}
	for i := range g.of.count {
		starts[i+1] += starts[i]
	}
	members = make([]EntityID, starts[g.of.count])
	for row, group := range slices.Backward(g.groupOf) {
		if group != noGroup {
			starts[group]--
			members[starts[group]] = g.roster.ID(row)
		}
	}
	return members, starts
}
