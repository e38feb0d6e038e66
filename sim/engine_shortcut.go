package sim

import "slices"

// ShortcutEngine is a TileEngine with extra methods that save time without changing any result. The
// methods apply to the current event. A Context also works with an engine that lacks these methods.
type ShortcutEngine interface {
	// NearPassing is Engine.Near for the entities that pass a filter.
	NearPassing(radius float64, kinds KindSet, f Filter) []Seen
	// Revision serves Context.Revision.
	Revision(kinds KindSet) uint64
	// Memos returns the entity's memos by their owners. The caller may change the map.
	Memos() map[any]any
}

// shortcuts returns the engine as a ShortcutEngine, if it is one. It uses the engine passed to Bind
// rather than c.eng, which an audit or a trace may have wrapped.
func (c *Context) shortcuts() (ShortcutEngine, bool) {
	e, ok := c.shared.engine.(ShortcutEngine)
	return e, ok
}

// Membership returns the word of published attributes that a Filter reads. Its low half has a bit
// for each group of the entity, and the next byte holds the entity's side.
func (b *Body) Membership() uint64 { return b.D }

// Filter rules out entities by their Body.Membership. All entities pass the zero Filter. It serves
// only Context.NearPassing.
type Filter struct {
	// NotSides has a bit for each side that does not pass.
	NotSides uint32
	// Groups, unless 0, has a bit for each group that passes.
	Groups uint32
}

// Passes reports whether an entity with the given membership passes.
func (f Filter) Passes(membership uint64) bool {
	side, groups := uint8(membership>>32), uint32(membership)
	return f.NotSides>>side&1 == 0 && (f.Groups == 0 || f.Groups&groups != 0)
}

// NearPassing is Near for the entities that pass a filter.
//
// Deprecated: Use NearWhere or, in a part, platform.Platform.Near.
func (c *Context) NearPassing(radius float64, kinds KindSet, f Filter) []Seen {
	if e, ok := c.shortcuts(); ok {
		return e.NearPassing(radius, kinds, f)
	}
	fails := func(s Seen) bool { return !f.Passes(s.Public.Membership()) }
	return slices.DeleteFunc(c.Near(radius, kinds), fails)
}

// Revision returns a number that grows whenever an entity of the given kinds appears or disappears,
// or changes the last 8 of the 32 bytes of its attributes. The number depends on the region, so it
// may serve only to tell whether a Memo is still valid.
func (c *Context) Revision(kinds KindSet) uint64 {
	if e, ok := c.shortcuts(); ok {
		return e.Revision(kinds)
	}
	return 0 // an engine without shortcuts keeps no memos either
}
