package queues

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// largeFleet is the minimum number of members for which a dispatcher keeps an index. A state with
// this many members is too large for speculation, so an undo never drops the index.
const largeFleet = 160

// fleetIndex is the sim.Memo by which a dispatcher finds the free responders near a task.
type fleetIndex struct {
	dispatcher *dispatcher
	space      *spatial.Space
	// placeless is set if positions do not matter, so that all responders share one stand.
	placeless bool
	// places is a spatial index of the stands, keyed by stand number.
	places   *spatial.Index
	byNumber map[sim.EntityID]*stand
	byMotion map[sim.Motion]*stand
	// numbered counts the stands created so far.
	numbered sim.EntityID
	hits     []spatial.Hit
}

// stand is a group of free responders that share a position, as in a depot, or move together.
type stand struct {
	number sim.EntityID
	// queue is sorted by seniority.compare.
	queue []seniority
}

// seniority decides between responders of equal cost: the least gets the task.
type seniority struct {
	since sim.Time
	birth platform.Birth
	id    sim.EntityID
}

func (s seniority) compare(o seniority) int {
	return cmp.Or(cmp.Compare(s.since, o.since), s.birth.Compare(o.birth), cmp.Compare(s.id, o.id))
}

func (d *dispatcher) seniorityOf(p *platform.Platform, m *member) seniority {
	s := seniority{since: m.Since, id: m.Last.Self.ID}
	if d.births != nil {
		at, _ := d.state.Of(p).find(s.id)
		s.birth = d.births.Of(p).Births[at]
	}
	return s
}

// isSenior reports whether m takes precedence over other when both have the same cost for a task.
func (d *dispatcher) isSenior(p *platform.Platform, m, other *member) bool {
	if m.Since != other.Since {
		return m.Since < other.Since
	}
	return d.seniorityOf(p, m).compare(d.seniorityOf(p, other)) < 0
}

// fleet returns the index of a platform's dispatcher, or nil if an index would not help.
func (d *dispatcher) fleet(p *platform.Platform) *fleetIndex {
	members := d.state.Of(p).Members
	if (!d.nearest && !d.longestIdleFirst) || len(members) < largeFleet {
		return nil
	}
	f := sim.Memo[fleetIndex](p.Context(), d)
	if f.places == nil {
		*f = fleetIndex{
			dispatcher: d,
			space:      p.World().Space(),
			placeless:  d.longestIdleFirst,
			places:     spatial.NewIndex(p.World().Space()),
			byNumber:   map[sim.EntityID]*stand{},
			byMotion:   map[sim.Motion]*stand{},
		}
		for i := range members {
			f.add(p, &members[i])
		}
	}
	return f
}

// motionOf returns the motion of a member's stand.
func (f *fleetIndex) motionOf(m *member) sim.Motion {
	switch last := &m.Last.Self; {
	case f.placeless:
		return sim.At(sim.Vec{})
	case last.Time >= last.Motion.Stop || last.Motion.Vel == (sim.Vec{}):
		return sim.At(f.space.Position(last.Motion, last.Time))
	default:
		return last.Motion
	}
}

// add lists a member, unless the member is busy or f is nil.
func (f *fleetIndex) add(p *platform.Platform, m *member) {
	if f == nil || m.Busy {
		return
	}
	motion := f.motionOf(m)
	s := f.byMotion[motion]
	if s == nil {
		f.numbered++
		s = &stand{number: f.numbered}
		f.byMotion[motion], f.byNumber[s.number] = s, s
		f.places.Put(s.number, 0, motion, p.Now())
	}
	own := f.dispatcher.seniorityOf(p, m)
	at, _ := slices.BinarySearchFunc(s.queue, own, seniority.compare)
	s.queue = slices.Insert(s.queue, at, own)
}

// remove undoes add, and is called before the member changes.
func (f *fleetIndex) remove(p *platform.Platform, m *member) {
	if f == nil || m.Busy {
		return
	}
	motion := f.motionOf(m)
	s := f.byMotion[motion]
	at, _ := slices.BinarySearchFunc(s.queue, f.dispatcher.seniorityOf(p, m), seniority.compare)
	s.queue = sortedlist.DeleteAt(s.queue, at)
	if len(s.queue) == 0 {
		delete(f.byMotion, motion)
		delete(f.byNumber, s.number)
		f.places.Remove(s.number)
	}
}

// bestNear returns what bestOfAll would, and tries the nearest stands first.
func (d *dispatcher) bestNear(p *platform.Platform, f *fleetIndex, task *platform.Message) *member {
	var centre sim.Vec
	if !f.placeless {
		centre = *d.place(task)
	}
	if !(centre.Length() < math.Inf(1)) {
		return d.bestOfAll(p, task)
	}
	var best *member
	least, tried := math.Inf(1), 0
	// If this many stands cannot take the task, trying all members is faster than a wider search.
	most := max(32, f.places.Len()/8)
	for count := 2; count <= most; count *= 4 {
		f.hits = f.places.Nearest(p.Now(), centre, count, f.hits[:0])
		for _, hit := range f.hits[tried:] {
			if hit.Dist > fp.Unfused(1.000001*least)+1e-6 { // allows for rounding
				return best
			}
			m, cost := d.firstAble(p, f.byNumber[hit.ID], task)
			if cost < least || (m != nil && cost == least && d.isSenior(p, m, best)) {
				best, least = m, cost
			}
		}
		tried = len(f.hits)
		if tried == f.places.Len() {
			return best
		}
	}
	return d.bestOfAll(p, task)
}

// firstAble returns the first member of a stand that can take a task, or nil, and the cost.
func (d *dispatcher) firstAble(p *platform.Platform, s *stand, task *platform.Message) (*member, float64) {
	state := d.state.Of(p)
	for _, waiting := range s.queue {
		at, _ := state.find(waiting.id)
		m := &state.Members[at]
		if cost := d.costOf(p, m, task); cost < math.Inf(1) {
			return m, cost
		}
	}
	return nil, math.Inf(1)
}
