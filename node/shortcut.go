package node

import "github.com/simnode/simnode/sim"

// NearWhere implements sim.Engine.
func (r *region) NearWhere(radius float64, kinds sim.KindSet, where []sim.Condition) []sim.Seen {
	if r.findsNothing(radius, kinds, where) {
		return nil
	}
	q := r.queryNear(radius, kinds)
	return r.untag(r.view.scene.NearWhere(q, where))
}

// CountNear implements sim.Engine.
func (r *region) CountNear(radius float64, kinds sim.KindSet, where []sim.Condition) int {
	q := r.queryNear(radius, kinds)
	return r.view.scene.CountNear(q, where)
}

// findsNothing reports whether the current entity has made the same query before, which has checked
// its arguments, and nobody can be within the radius yet.
func (r *region) findsNothing(radius float64, kinds sim.KindSet, where []sim.Condition) bool {
	v, now := r.view, r.msg.Time
	mayLook := !r.hasWatching || r.isWatching()
	return v != nil && mayLook && now < v.due && kinds != 0 && (r.isUsualQuery(radius) || r.isCoveredAtHome(radius, kinds)) &&
		v.published(r.slot) && v.inScene(r.slot) &&
		v.scene.FindsNothing(v.own(r.slot).handle, now, radius, kinds, where)
}

// Revision implements sim.Engine.
func (r *region) Revision(kinds sim.KindSet) uint64 {
	r.needSpace("See")
	r.checkQuery()
	r.view.advance(r.msg.Time)
	return r.view.scene.Revision(kinds)
}

// Memos implements sim.Engine.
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
