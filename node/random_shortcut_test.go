package node_test

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// visitMemo changes the state only if the memo is another entity's, or comes from an event that was
// undone. The reference keeps no memos, so it never changes the state.
func (s *core) visitMemo(c *sim.Context) {
	type visit struct {
		by sim.EntityID
		at sim.Time
	}
	last := sim.Memo[visit](c, "visit")
	if last.by != 0 && (last.by != c.Self() || last.at > c.Now()) {
		s.fold(1)
	}
	*last = visit{c.Self(), c.Now()}
}

// lookByShortcuts changes the state only if Revision contradicts Near. The reference keeps no memo,
// so it never changes the state.
func (a agent) lookByShortcuts(radius float64, kinds sim.KindSet) {
	memberships := map[sim.EntityID]uint64{}
	for _, s := range a.c.Near(radius, kinds) {
		memberships[s.ID] = s.Public.D
	}

	type look struct {
		revision    uint64
		memberships map[sim.EntityID]uint64
	}
	last := sim.Memo[look](a.c, kinds)
	revision := a.c.Revision(kinds)
	for id, was := range last.memberships {
		if now, seen := memberships[id]; seen && now != was && revision == last.revision {
			a.fold(3)
		}
	}
	*last = look{revision, memberships}
}

// lookWhere sees what some conditions leave. The reference applies them to the result of Near.
func (a agent) lookWhere(radius float64, kinds sim.KindSet) {
	level := float64(a.c.Self() % 3)
	conditions := []sim.Condition{
		sim.IDAbove(a.c.Self()), a.level.Between(level, math.Inf(1)), sim.NotStopped(), a.level.Is(0),
	}
	first := a.Hash % 4
	where := conditions[first:min(first+a.Hash>>8%4, 4)]
	a.fold(uint64(a.c.CountNear(radius, kinds, where...)))
	for _, s := range a.c.NearWhere(radius, kinds, where...) {
		a.fold(uint64(s.ID) + math.Float64bits(s.Distance))
	}
}
