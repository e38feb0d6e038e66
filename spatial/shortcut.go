package spatial

import (
	"math"
	"math/bits"

	"github.com/simnode/simnode/internal/base/condition"
	"github.com/simnode/simnode/sim"
)

// search identifies a class of similar queries.
type search struct {
	wanted
	// scale is the binary exponent of the radius.
	scale uint64
}

// searchOf returns false for conditions whose outcome can change without a new Revision.
func searchOf(q *Query, where []sim.Condition) (search, bool) {
	for i, w := range where {
		if i == mostKeptConditions || !condition.Condition(w).ReadsOnlyLastWord() {
			return search{}, false
		}
	}
	return search{wantedBy(q, where), math.Float64bits(q.Radius) >> 52}, true
}

// shortlistFor returns the shortlist that can answer a query, or nil.
func (sc *Scene) shortlistFor(q *Query, where []sim.Condition) *shortlist {
	if sc.shortlists == nil {
		return nil
	}
	s, ok := searchOf(q, where)
	list := sc.shortlists[s]
	if !ok || list == nil || list.uses == 0 || list.revision != sc.Revision(q.Kinds) {
		return nil
	}
	return list
}

// shortlist lets a search for a few entities in a crowd bypass the index, which would yield the
// whole crowd.
type shortlist struct {
	// handles holds all entities that the search may find, at a revision of the scene.
	handles  []Handle
	revision uint64
	// uses is how many more queries the shortlist answers before the index is tried again.
	uses int
	// queries counts the searches of the index since the shortlist was last rebuilt, and dropped
	// counts the useless candidates that those searches returned.
	queries, dropped int
}

const (
	// manyDropped is the minimum number of useless candidates for a search to get a shortlist.
	manyDropped = 128
	// dropsPerLocation is how many candidates can be dropped in the time that locating one takes.
	dropsPerLocation = 32
	// usesPerQuery is the least number of queries that a shortlist answers for each query that the
	// index has answered.
	usesPerQuery = 256
	// mostShortlists bounds their memory if conditions vary.
	mostShortlists = 4096
)

// noteDropped counts the useless candidates of a search. It rebuilds the search's shortlist once
// the index has wasted more time than a rebuild costs.
func (sc *Scene) noteDropped(q *Query, where []sim.Condition, dropped int) {
	s, ok := searchOf(q, where)
	list := sc.shortlists[s]
	if !ok || (list == nil && dropped < manyDropped) {
		return
	}
	if list == nil {
		if sc.shortlists == nil || len(sc.shortlists) == mostShortlists {
			sc.shortlists = map[search]*shortlist{}
		}
		list = new(shortlist)
		sc.shortlists[s] = list
	}
	list.queries++
	list.dropped += dropped
	if list.dropped < 4*int(sc.last) {
		return
	}
	longest := list.dropped / list.queries / dropsPerLocation
	queries, wasted := list.queries, list.dropped
	*list = shortlist{handles: list.handles[:0]}
	for h := Handle(1); h <= sc.last; h++ {
		if sc.Visible(h) && sc.isWanted(h, &s.wanted) {
			if len(list.handles) == longest {
				return
			}
			list.handles = append(list.handles, h)
		}
	}
	// Trying the index again wastes as much again, which grows with the crowd. So a shortlist also
	// lasts until that waste is small beside the work of its own answers.
	list.uses = max(usesPerQuery*queries, wasted/(len(list.handles)+1))
	list.revision = sc.Revision(s.kinds)
}

func (sc *Scene) nearAmong(q *Query, list *shortlist) []sim.Seen {
	list.uses--
	c := &sc.candidates
	c.handles, c.squares = c.handles[:0], c.squares[:0]
	for _, h := range list.handles {
		if h != q.Self {
			c.add(h, 0)
		}
	}
	return sc.sortedAmong(q)
}

func (rs *records) lastWord(h Handle, r *record) uint64 {
	if r.has&hasPublic == 0 {
		return 0
	}
	return rs.publics.at(h).D
}

// Revision returns a number that grows whenever an entity of some kinds appears, disappears or
// changes the last word of its attributes. It is for the engine.
func (sc *Scene) Revision(kinds sim.KindSet) (sum uint64) {
	if sc.revisions == nil {
		sc.revisions = new([64]uint64)
	}
	for rest := uint64(kinds); rest != 0; rest &= rest - 1 {
		sum += sc.revisions[bits.TrailingZeros64(rest)]
	}
	return sum
}

// revise advances the revisions for a call of Show, unless the call changes only the motion or
// the first three words of the attributes.
func (sc *Scene) revise(h Handle, m *sim.Motion, kind uint16, public *sim.Body) {
	r := sc.at(h)
	staysVisible := sc.Visible(h) && sc.space.finiteMotion(m)
	if !staysVisible || r.kind != kind || sc.lastWord(h, r) != public.D {
		sc.revisions[kind&63]++
	}
	if sc.Visible(h) && r.kind != kind {
		sc.revisions[r.kind&63]++
	}
}
