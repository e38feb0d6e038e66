// Package shortcut lets platforms and their parts use services of the engine that save time and
// change no result, so that package sim needs no exported names for them. Each function also works
// with an engine that lacks the services.
package shortcut

import (
	"github.com/simnode/simnode/internal/base/annex"
	"github.com/simnode/simnode/sim"
)

// Engine is a sim.Engine that has the services. Its methods are for the current event.
type Engine interface {
	// NearPassing is sim.Engine.Near for the entities that pass a filter.
	NearPassing(radius float64, kinds sim.KindSet, f Filter) []sim.Seen
	// Revision serves RevisionOf.
	Revision(kinds sim.KindSet) uint64
	// Memos returns the entity's memos by their owners. The caller may change the map.
	Memos() map[any]any
}

func engineOf(c *sim.Context) (Engine, bool) {
	e, ok := (*annex.Of(c)).(Engine)
	return e, ok
}

// Memo returns the T that an owner, such as a part, keeps for the current entity. A memo holds what
// can be derived from the entity's state, such as an index, and is in no digest or checkpoint.
//
// The memo is zero at first, and again after the entity has migrated, the run has resumed, or an
// event that has asked for the memo was undone. So an event that changes what the memo is derived
// from must bring the memo up to date, or call Forget.
func Memo[T any](c *sim.Context, owner any) *T {
	e, ok := engineOf(c)
	if !ok {
		return new(T)
	}
	memos := e.Memos()
	memo, ok := memos[owner].(*T)
	if !ok {
		memo = new(T)
		memos[owner] = memo
	}
	return memo
}

// Forget drops an owner's memo for the current entity.
func Forget(c *sim.Context, owner any) {
	if e, ok := engineOf(c); ok {
		delete(e.Memos(), owner)
	}
}

// Membership returns the word of a platform's published attributes that has its groups in the low
// half, and its side in the next byte.
func Membership(public *sim.Body) uint64 { return public.D }

// RevisionOf returns a number that grows whenever an entity of some kinds appears, disappears or
// changes its Membership. The number depends on the region, so only a memo may hold it.
func RevisionOf(c *sim.Context, kinds sim.KindSet) uint64 {
	if e, ok := engineOf(c); ok {
		return e.Revision(kinds)
	}
	return 0 // no memo lasts either
}

// Filter rules out platforms by their Membership. All pass the zero Filter.
type Filter struct {
	// NotSides has a bit for each side that does not pass.
	NotSides uint32
	// Groups, unless 0, has a bit for each group that passes.
	Groups uint32
}

// Passes reports whether a platform with a Membership passes.
func (f Filter) Passes(membership uint64) bool {
	side, groups := uint8(membership>>32), uint32(membership)
	return f.NotSides>>side&1 == 0 && (f.Groups == 0 || f.Groups&groups != 0)
}

// Near is sim.Context.Near, but may leave out the entities that do not pass a filter.
func Near(c *sim.Context, radius float64, kinds sim.KindSet, f Filter) []sim.Seen {
	if e, ok := engineOf(c); ok {
		return e.NearPassing(radius, kinds, f)
	}
	return c.Near(radius, kinds)
}
