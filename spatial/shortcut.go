package spatial

import (
	"math"
	"math/bits"

	"github.com/simnode/simnode/sim"
)

// NearPassing is Near for the entities that pass a filter. The others are neither located nor
// sorted. It is for the engine.
func (sc *Scene) NearPassing(q *Query, f sim.Filter) []sim.Seen {
	var list *shortlist
	if sc.shortlists != nil {
		list = sc.shortlists[searchOf(q, f)]
	}
	if list != nil && list.uses > 0 && list.revision == sc.Revision(q.Kinds) {
		return sc.nearAmong(q, list)
	}
	sc.findCandidates(q, q.Radius, nil)
	c := &sc.candidates
	if sc.Large() {
		sc.Expect(c.handles...)
	}
	kept := 0
	for i, h := range c.handles {
		if r := sc.at(h); r.is(q.Kinds) && f.Passes(sc.membership(h, r)) {
			c.handles[kept], c.squares[kept] = h, c.squares[i]
			kept++
		}
	}
	dropped := len(c.handles) - kept
	c.handles, c.squares = c.handles[:kept], c.squares[:kept]
	seen := sc.byDistance(q, q.Radius)
	sc.tuning.found(len(seen) + dropped)
	if list != nil || dropped >= manyDropped {
		sc.noteDropped(searchOf(q, f), dropped)
	}
	return seen
}

// search identifies a class of similar queries.
type search struct {
	kinds  sim.KindSet
	filter sim.Filter
	// scale is the binary exponent of the radius.
	scale uint64
}

func searchOf(q *Query, f sim.Filter) search {
	return search{q.Kinds, f, math.Float64bits(q.Radius) >> 52}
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
	// usesPerQuery is how many queries a shortlist answers for each query that the index has
	// answered.
	usesPerQuery = 256
)

// noteDropped counts the useless candidates of a search. It rebuilds the search's shortlist once
// the index has wasted more time than a rebuild costs.
func (sc *Scene) noteDropped(s search, dropped int) {
	if sc.shortlists == nil {
		sc.shortlists = map[search]*shortlist{}
	}
	list := sc.shortlists[s]
	if list == nil {
		list = new(shortlist)
		sc.shortlists[s] = list
	}
	list.queries++
	list.dropped += dropped
	if list.dropped < 4*int(sc.last) {
		return
	}
	longest := list.dropped / list.queries / dropsPerLocation
	uses := usesPerQuery * list.queries
	*list = shortlist{handles: list.handles[:0]}
	for h := Handle(1); h <= sc.last; h++ {
		if r := sc.at(h); sc.Visible(h) && r.is(s.kinds) && s.filter.Passes(sc.membership(h, r)) {
			if len(list.handles) == longest {
				return
			}
			list.handles = append(list.handles, h)
		}
	}
	list.uses, list.revision = uses, sc.Revision(s.kinds)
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
	if len(c.handles) == 0 {
		return nil
	}
	seen := sc.refine(q, q.Radius, c.handles)
	finishSort(seen)
	return seen
}

func (rs *records) membership(h Handle, r *record) uint64 {
	if r.has&hasPublic == 0 {
		return 0
	}
	return rs.publics.at(h).Membership()
}

// Revision returns a number that grows whenever an entity of some kinds appears, disappears or
// changes what a filter reads. It is for the engine.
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
// attributes that no filter reads.
func (sc *Scene) revise(h Handle, m *sim.Motion, kind uint16, public *sim.Body) {
	r := sc.at(h)
	staysVisible := sc.Visible(h) && sc.space.finiteMotion(m)
	if !staysVisible || r.kind != kind || sc.membership(h, r) != public.Membership() {
		sc.revisions[kind&63]++
	}
	if sc.Visible(h) && r.kind != kind {
		sc.revisions[r.kind&63]++
	}
}
