package node

import (
	"fmt"
	"math/bits"

	"github.com/simnode/simnode/node/internal/margins"
	"github.com/simnode/simnode/sim"
)

// This file checks queries against the margins, and tells the margins where the watchers are.

// setMargins sets the margins of a run with a space. The scenario's entities must still be present.
func (w *world) setMargins(hop float64) {
	w.margins = margins.New(w.prog, w.placement.First, hop, w.placement.SheetOf)
	w.margins.SetMap(w.placement.Map)
}

// addGhostRegions adds the regions that need a ghost of an entity to a set.
func (w *world) addGhostRegions(id sim.EntityID, kind uint16, at sim.Vec, set regionSet) {
	w.margins.AddGhostRegions(margins.Entity{Kind: kind, IsSpawned: isSpawned(id)}, at, set)
}

// addGhostRegions does that for the entity in a slot, which it reads only if it must.
func (r *region) addGhostRegions(slot uint32, at sim.Vec, set regionSet) {
	if m := &r.world.margins; m.TreatsAllAlike() {
		m.AddGhostRegions(margins.Entity{}, at, set)
		return
	}
	e := r.ents.at(slot)
	r.world.addGhostRegions(e.id, e.kind, at, set)
}

// isUsualQuery reports whether the margins cover a query of the current entity for any kinds.
func (r *region) isUsualQuery(radius float64) bool {
	return radius <= r.world.margins.Unchecked && r.self.flags&flagAway == 0
}

// isCoveredAtHome reports whether they cover one for some kinds, wherever the entity is.
func (r *region) isCoveredAtHome(radius float64, kinds sim.KindSet) bool {
	return r.self.flags&flagAway == 0 && r.world.margins.CoversAtHome(r.self.kind, radius, kinds)
}

// needSight aborts the handler if the region may lack ghosts of some kinds within radius of the
// entity.
func (r *region) needSight(radius float64, kinds sim.KindSet) {
	if r.isCoveredAtHome(radius, kinds) || r.world.margins.Covers(r.id, r.Position(), radius, kinds) {
		return
	}
	r.guessedWrong(fmt.Sprintf("queries a radius of %.3g m, beyond the margin of its region", radius))
}

// needSightOf is needSight for the lookup of one entity. A ghost that is visible is up to date
// even if it is far away, except with local sends, which let distant regions run ahead.
func (r *region) needSightOf(id sim.EntityID, radius float64, kinds sim.KindSet) {
	w, v := r.world, r.view
	if v.advance(r.msg.Time); w.localSends || !v.scene.Visible(v.scene.Find(id)) {
		r.needSight(radius, kinds&w.margins.PossibleKinds(id, isSpawned(id)))
	}
}

// guessedWrong aborts the handler, and has the run roll back. The rollback widens the margins, and
// a run with widened margins makes no guesses.
func (r *region) guessedWrong(does string) {
	m, p := &r.world.margins, r.world.prog
	reason := fmt.Sprintf("at %v, event %s of kind %s %s", r.now, p.EventName(r.msg.Event()), p.Kinds[r.self.kind].Name, does)
	// A failure with a hop of 0 would end the run instead of rolling it back, and a model without a
	// speed has a hop of 0. leastHop is in metres.
	const leastHop = 1e-6
	// Record the failure first, in case the model recovers the panic.
	r.fail(&Failure{Time: r.now, Reason: reason, hop: wider(max(m.Hop, m.FreeHop(0), leastHop))})
	r.breach("%s", reason)
}

// watchers returns the region's entities that the margins follow, at a cut at time t.
func (r *region) watchers(t sim.Time) (list []margins.Watcher) {
	w := r.world
	for kinds := uint64(w.margins.Followed); kinds != 0; kinds &= kinds - 1 {
		kind := uint16(bits.TrailingZeros64(kinds))
		if r.ents.byKind == nil {
			r.ents.indexKinds(len(r.kinds))
		}
		for _, slot := range regionSet(r.ents.byKind[kind]).appendWithout(nil, nil) {
			list = append(list, w.watcher(r.ents.at(uint32(slot)).id, kind, r.view.position(uint32(slot), t)))
		}
	}
	return list
}

func (w *world) watcher(id sim.EntityID, kind uint16, at sim.Vec) margins.Watcher {
	return margins.Watcher{At: at, Kind: kind, Sheet: uint8(w.placement.SheetOf(id, kind))}
}

const watcherSize = 24 + 2 + 1

func appendWatcher(dst []byte, x margins.Watcher) []byte {
	return append(le.AppendUint16(appendVec(dst, x.At), x.Kind), x.Sheet)
}

// readWatcher decodes another member's announcement.
func (w *world) readWatcher(d *reader) {
	x := margins.Watcher{At: d.vec(), Kind: d.kind(len(w.prog.Kinds)), Sheet: d.Uint8()}
	if d.Err() == nil && w.margins.Follows(x.Kind) {
		w.margins.Announce(x)
	}
}

// tellMargins announces a restored watcher to all members, and notes a jump that is not visible yet.
func (x *restorer) tellMargins(s *saved) {
	w, at := x.w, s.pos
	if w.space == nil || w.regions == 1 || w.limits.Speed <= 0 {
		return
	}
	if s.flags&savedPublished != 0 {
		at = w.space.Position(s.motion, x.at)
	}
	if s.flags&savedVisible != 0 && s.seen.motion != s.motion {
		// Earlier releases have not stored the jumps that their wider margins covered.
		jump := w.space.Distance(at, w.space.Position(s.seen.motion, x.at)) - 2*w.margins.Aged()
		w.past.warnings.lead = max(w.past.warnings.lead, jump)
	}
	if !w.margins.Follows(s.kind) {
		return
	}
	watcher := w.watcher(s.id, s.kind, at)
	w.margins.Announce(watcher)
	for m := range x.out {
		if m != w.members.me {
			x.setOutput(m, appendWatcher(append(x.out[m], restoreWatcher), watcher))
		}
	}
}
