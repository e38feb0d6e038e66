package margins

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// At each cut, the owners of watchers announce where those are. At the next cut, the regions that
// a watcher can have reached become wide. With that delay, members need no further exchange.

// followedPerRegion limits the watchers that are followed. More are expected to stay where they
// start, like the masts of a network.
const followedPerRegion = 16

// Watcher is an entity that needs more than the usual margin.
type Watcher struct {
	At    sim.Vec
	Kind  uint16
	Sheet uint8
}

type watchers struct {
	// reach holds, by kind, how far from an entity its queries and those of its descendants extend.
	reach []float64
	// standing holds the watchers that are not followed, where they started.
	standing []Watcher
	// followed holds the announcements that are in force, and travelled how far off they can be.
	followed  []Watcher
	travelled float64
	// announced holds those for the next cut, which describe the time announcedAt.
	announced   []Watcher
	announcedAt sim.Time
	// everywhere is the sight of all regions, once there have been too many watchers to follow.
	everywhere float64

	// sight holds the range that each region allows for, and standingSight that without followed.
	sight, standingSight []float64
	// wide lists the regions with more than the usual sight, and widest is the most.
	wide   []int
	widest float64
}

// chooseWatchers sets the reaches, UsualSight and Followed.
func (m *Margins) chooseWatchers() {
	p := m.prog
	m.findReaches()
	counts := countKinds(p)
	m.UsualSight = p.Limits.Range
	if mayNarrow(p) {
		m.UsualSight = min(m.UsualSight, m.commonReach(counts))
	}
	room := followedPerRegion * m.regions
	for kind, metres := range m.reach {
		// With local sends, the lookahead between regions depends on their sights.
		if metres > m.UsualSight && counts[kind] <= room && !p.Limits.LocalSends {
			m.Followed |= 1 << kind
			room -= counts[kind]
		}
	}
}

func (m *Margins) findReaches() {
	p := m.prog
	m.reach = make([]float64, len(p.Kinds))
	for kind, k := range p.Kinds {
		if !k.Tiles {
			m.reach[kind] = p.Range(uint16(kind))
		}
	}
	for range p.Kinds { // each pass reaches one more generation
		for child, metres := range m.reach {
			parents, distant, _ := p.Parents(uint16(child))
			for parent := range m.reach {
				if m.SpawnsAway && metres > 0 && distant>>parent&1 != 0 {
					m.reach[parent] = math.Inf(1)
				} else if (parents|distant)>>parent&1 != 0 {
					m.reach[parent] = max(m.reach[parent], metres)
				}
			}
		}
	}
}

// commonReach returns the longest reach but for those of a few entities. A kind whose parents are
// unknown may appear anywhere, so it counts as common.
func (m *Margins) commonReach(counts []int) float64 {
	kinds := make([]int, len(counts))
	for kind := range kinds {
		kinds[kind] = kind
	}
	slices.SortFunc(kinds, func(a, b int) int { return cmp.Compare(m.reach[b], m.reach[a]) })
	few := min(max(m.regions, 8), len(m.prog.EntityKind)/10)
	for _, kind := range kinds {
		few -= counts[kind]
		if _, _, known := m.prog.Parents(uint16(kind)); few < 0 || !known {
			return m.reach[kind]
		}
	}
	return math.Inf(1)
}

// countStanding returns how many of the scenario's entities are watchers that are not followed.
func (m *Margins) countStanding() (n int) {
	for kind, count := range countKinds(m.prog) {
		if m.reach[kind] > m.UsualSight && !m.Follows(uint16(kind)) {
			n += count
		}
	}
	return n
}

// enter adds a watcher of the scenario.
func (m *Margins) enter(x Watcher) {
	if m.Follows(x.Kind) {
		m.Announce(x)
	} else {
		m.standing = append(m.standing, x)
	}
}

// Follows reports whether the entities of a kind must be announced.
func (m *Margins) Follows(kind uint16) bool { return m.Followed>>kind&1 != 0 }

// Announce tells where watchers were at the last cut. All members must get the same ones before
// the next cut, in any order.
func (m *Margins) Announce(list ...Watcher) { m.announced = append(m.announced, list...) }

// Restart forgets the scenario's announcements. Those of a checkpoint at time t follow.
func (m *Margins) Restart(t sim.Time) { m.announced, m.announcedAt = nil, t }

// SetMap sets the map that the regions have from now on.
func (m *Margins) SetMap(pmap *partition.Map) {
	m.pmap = pmap
	m.standingSight = slices.Repeat([]float64{m.UsualSight}, m.regions)
	for _, x := range m.standing {
		i := pmap.RegionIn(int(x.Sheet), x.At)
		m.standingSight[i] = max(m.standingSight[i], m.reach[x.Kind])
	}
	m.findSights()
}

// Cut puts the announcements into force at time t, and reports whether a margin has changed.
func (m *Margins) Cut(t sim.Time) (changed bool) {
	if m.Followed == 0 {
		return false
	}
	m.followed, m.announced = m.announced, m.followed[:0]
	m.travelled = fp.Unfused(m.prog.Limits.Speed*t.Sub(m.announcedAt).Seconds()) + m.MaxLead
	m.announcedAt = t
	if len(m.followed) > 2*followedPerRegion*m.regions {
		m.stopFollowing()
	}
	before := m.sight
	m.findSights()
	return !slices.Equal(m.sight, before)
}

// stopFollowing gives all regions the reach that most of the watchers need at least.
func (m *Margins) stopFollowing() {
	byReach := func(a, b Watcher) int { return cmp.Compare(m.reach[a.Kind], m.reach[b.Kind]) }
	slices.SortFunc(m.followed, byReach)
	m.everywhere = m.reach[m.followed[len(m.followed)/2].Kind]
	for kind, metres := range m.reach {
		if metres <= m.everywhere {
			m.Followed &^= 1 << kind
		}
	}
	m.followed = slices.DeleteFunc(m.followed, func(x Watcher) bool { return !m.Follows(x.Kind) })
}

func (m *Margins) findSights() {
	m.sight = slices.Clone(m.standingSight)
	var near []int
	for _, x := range m.followed {
		near = m.pmap.Near(x.At, m.travelled, near[:0])
		for _, i := range near {
			if m.pmap.SheetOf(i) == int(x.Sheet) {
				m.sight[i] = max(m.sight[i], m.reach[x.Kind])
			}
		}
	}
	m.wide = m.wide[:0]
	for i := range m.sight {
		m.sight[i] = max(m.sight[i], m.everywhere)
		if m.sight[i] > m.UsualSight {
			m.wide = append(m.wide, i)
		}
	}
	m.widest = slices.Max(m.sight)
}

// Host returns the region for a followed watcher whose position belongs to region home. One that
// was born far from its parent has not been announced yet, and waits where it can see.
func (m *Margins) Host(kind uint16, at sim.Vec, home int) int {
	if m.bordered != nil || m.sight[home] >= m.reach[kind] {
		return home
	}
	for _, i := range m.wide {
		if m.sight[i] >= m.reach[kind]+m.distance(at, i) {
			return i
		}
	}
	return home
}
