package node

import "github.com/simnode/simnode/sim"

// NearPassing implements sim.ShortcutEngine.
func (r *region) NearPassing(radius float64, kinds sim.KindSet, f sim.Filter) []sim.Seen {
	q := r.queryNear(radius, kinds)
	return r.untag(r.view.scene.NearPassing(q, f))
}

// Revision implements sim.ShortcutEngine.
func (r *region) Revision(kinds sim.KindSet) uint64 {
	r.needSpace("See")
	r.view.advance(r.msg.Time)
	return r.view.scene.Revision(kinds)
}

// Memos implements sim.ShortcutEngine.
func (r *region) Memos() map[any]any {
	t, slot := &r.ents, r.slot
	if t.memos == nil {
		t.memos = map[uint32]map[any]any{}
	}
	memos := t.memos[slot]
	if memos == nil {
		memos = map[any]any{}
		t.memos[slot] = memos
	}
	return memos
}
