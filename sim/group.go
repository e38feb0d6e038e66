package sim

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/idmap"
	"github.com/simnode/simnode/sim/internal/codec"
)

// Group is a set of entities that any entity can list and send to. That an entity has joined or
// left is visible one lookahead later. A removed entity leaves all its groups.
type Group struct {
	*groups
	name  string
	index int
	kinds KindSet
	// added lists the entities of other kinds that setup has added.
	added []EntityID
	// isClosed is set by Close.
	isClosed bool
}

// groups is the layer that holds all groups of a model, in one tile.
type groups struct {
	b    *Builder
	list []*Group
	tile uint32
	kind uint16
	// keepsLists is declared.Program.KeepMembers.
	keepsLists bool
	// possible holds the kinds whose entities can be members of any group.
	possible KindSet
}

// everyGroup is the index of the group in the change that a removal makes.
const everyGroup = math.MaxUint64

// DefineGroup declares a group. Every entity of the given kinds joins it when it is added or
// spawned. The set may be empty.
func DefineGroup(b *Builder, name string, kinds KindSet) *Group {
	p := b.prog
	if p.groups == nil {
		k := DefineKind[groupsTile](b, "groups", "holds the members of the groups")
		Draw(k, Style[groupsTile]{Hidden: true})
		p.groups = &groups{b: b, tile: uint32(len(p.Tiles)), kind: k.id}
		b.addTile(Tile{Kind: k.id, layer: p.groups})
	}
	for _, other := range p.groups.list {
		if other.name == name {
			b.faultf("group %s is declared twice", name)
		}
	}
	g := &Group{groups: p.groups, name: name, index: len(p.groups.list), kinds: kinds}
	g.list, g.possible = append(g.list, g), g.possible|kinds
	b.later = append(b.later, func() {
		if !g.isClosed {
			g.possible = AnyKind
		}
		for i, kind := range p.EntityKind {
			if kinds>>kind&1 != 0 {
				g.Add(EntityID(i + 1))
			}
		}
	})
	return g
}

// Add makes an entity of the scenario a member from the start. It is for setup.
func (g *Group) Add(id EntityID) {
	switch {
	case g.b.done:
		panic(breach("group %s: Add may only be called in setup: in a handler, call Join", g.name))
	case id == 0 || int(id) > len(g.b.prog.EntityKind):
		g.b.faultf("entity %d is assigned to group %s, but has not been added", id, g.name)
	default:
		(*groupsTile)(g.b.initial(g.tile)).grown(g.index).add(id)
		if g.kinds>>g.b.prog.EntityKind[id-1]&1 == 0 {
			g.added = append(g.added, id)
			g.possible |= 1 << g.b.prog.EntityKind[id-1]
		}
	}
}

// Close limits the members to the group's kinds and those of Add, so that Join fails the run. It is
// for setup. Every region must hear of the removal of an entity that can be a member of any group, so
// a model with many removals runs better in parallel if all its groups are closed.
func (g *Group) Close() {
	g.b.mustBeInSetup("Close")
	g.isClosed = true
}

// Join makes the entity a member, unless it is one.
func (g *Group) Join(c *Context) {
	if g.isClosed {
		panic(breach("group %s is closed, so nobody can join it: remove the call of Close from setup", g.name))
	}
	if c.self != c.shared.removed {
		g.write(c, opEnter, c.self, uint64(g.index))
	}
}

// Leave ends the entity's membership, if it has one.
func (g *Group) Leave(c *Context) { g.write(c, opLeave, c.self, uint64(g.index)) }

// Members returns the visible members, in an order that is arbitrary but the same in every layout.
// The caller must not change the slice. It is valid until the handler returns or changes a group.
func (g *Group) Members(c *Context) []EntityID { return g.members(c.shared.tile(g.tile)).ids }

// Has reports whether an entity is a visible member.
func (g *Group) Has(c *Context, id EntityID) bool {
	_, ok := g.members(c.shared.tile(g.tile)).places.Get(mix64(uint64(id)))
	return ok && id != 0
}

// Of returns the members at the end of the run, in the order of Members.
func (g *Group) Of(f *Final) (ids []EntityID) {
	eachFinalTile(f, g.kind, func(_ *Tile, state unsafe.Pointer) { ids = append(ids, g.members(state).ids...) })
	return ids
}

// Broadcast sends event e to every visible member of a group but the entity itself, as Send would.
func (e Event[P]) Broadcast(c *Context, to *Group, d Duration, payload P) {
	for _, id := range to.Members(c) {
		if id != c.self {
			e.Send(c, id, d, payload)
		}
	}
}

func (g *Group) members(state unsafe.Pointer) *members {
	if t := (*groupsTile)(state); g.index < len(t.groups) {
		return &t.groups[g.index]
	}
	return new(members)
}

// spawned makes a new entity join the groups of its kind.
func (gs *groups) spawned(c *Context, id EntityID, kind uint16) {
	for _, g := range gs.list {
		if g.kinds>>kind&1 != 0 {
			gs.write(c, opEnter, id, uint64(g.index))
		}
	}
}

// removed makes the current entity leave all groups, for good.
func (gs *groups) removed(c *Context) {
	c.shared.removed = c.self
	if gs.possible>>c.shared.engine.Kind()&1 != 0 {
		gs.write(c, opLeave, c.self, everyGroup)
	}
}

func (gs *groups) write(c *Context, op uint8, id EntityID, group uint64) {
	s := c.shared
	s.change = Change{Visible: c.now.Add(s.lookahead), Source: id, Value: [2]uint64{group}, Tile: gs.tile, Op: op}
	c.write(false)
}

func (gs *groups) apply(state unsafe.Pointer, ch *Change) bool {
	switch t, group := (*groupsTile)(state), ch.Value[0]; {
	case group >= uint64(len(gs.list)):
		for i := range t.groups {
			t.groups[i].remove(ch.Source, gs.keepsLists)
		}
	case ch.Op == opEnter:
		t.grown(int(group)).add(ch.Source)
	default:
		t.grown(int(group)).remove(ch.Source, gs.keepsLists)
	}
	return true
}

func (gs *groups) patch(*shared, unsafe.Pointer, *Patch) {}

func (gs *groups) addresses(unsafe.Pointer, uint16) (uintptr, uintptr) { return 0, 0 }

func (gs *groups) describe(_ Cell, ch *Change) string {
	switch {
	case ch.Value[0] == everyGroup:
		return "leaves all groups"
	case ch.Op == opEnter:
		return fmt.Sprintf("puts entity %d into group %s", ch.Source, gs.list[ch.Value[0]].name)
	}
	return "leaves group " + gs.list[ch.Value[0]].name
}

func (gs *groups) shape() string {
	text := "groups"
	for _, g := range gs.list {
		text += fmt.Sprintf(" %s (kinds %b)", g.name, g.kinds)
	}
	return text
}

// groupsTile holds the members of each group. It may lack the last groups if they are empty.
type groupsTile struct{ groups []members }

type members struct {
	ids []EntityID
	// places holds the index in ids, by the hash of the ID.
	places idmap.Map
}

// grown returns the members of a group, for a change.
func (t *groupsTile) grown(group int) *members {
	for len(t.groups) <= group {
		t.groups = append(t.groups, members{})
	}
	return &t.groups[group]
}

func (m *members) add(id EntityID) {
	if _, ok := m.places.Get(mix64(uint64(id))); !ok {
		m.places.Set(mix64(uint64(id)), uint64(len(m.ids)))
		m.ids = append(m.ids, id)
	}
}

// mostKept is the size of the largest list that is copied for groups.keepsLists.
const mostKept = 4096

func (m *members) remove(id EntityID, keepsList bool) {
	i, ok := m.places.Get(mix64(uint64(id)))
	if !ok {
		return
	}
	if keepsList && len(m.ids) <= mostKept {
		m.ids = slices.Clone(m.ids)
	}
	last := m.ids[len(m.ids)-1]
	m.ids[i], m.ids = last, m.ids[:len(m.ids)-1]
	m.places.Set(mix64(uint64(last)), i)
	m.places.Delete(mix64(uint64(id)))
}

// AppendState implements StateCodec.
func (t *groupsTile) AppendState(dst []byte) []byte {
	for i := range t.groups {
		ids := t.groups[i].ids
		dst = append(binary.LittleEndian.AppendUint64(dst, uint64(len(ids))), sliceAs[byte](ids)...)
	}
	return dst
}

// LoadState implements StateCodec.
func (t *groupsTile) LoadState(data []byte) error {
	for t.groups = nil; len(data) > 0; {
		n, rest, err := codec.ReadCount(data, 8)
		if err != nil {
			return err
		}
		m := t.grown(len(t.groups))
		for data = rest; n > 0; n, data = n-1, data[8:] {
			m.add(EntityID(word(data)))
		}
	}
	return nil
}
