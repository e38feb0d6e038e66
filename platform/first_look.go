package platform

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"sync"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// This file has what a run needs of compile_first_look.go.

// mayLackContacts reports whether the watch may still find more at the end of the first lookahead.
// It hears of the others one by one, before its own review, or with lookahead 0 as they start.
func (w *Watch) mayLackContacts(p *Platform) bool {
	s := w.state.Of(p)
	isInside := func(o watched) bool { return o.Inside }
	hasReviewed := !p.world.instant && s.Review > p.Now() && slices.ContainsFunc(s.Others, isInside)
	return w.slot.Working(p) && !hasReviewed
}

// listing holds how the platforms of an entry start.
type listing struct {
	template  *template
	first     sim.EntityID
	positions []sim.Vec
	publicOf  func(i int) public
	// byY returns the indices of the positions in the order of Y.
	byY func() []int32
}

func newListing(t *template, first sim.EntityID, positions []sim.Vec, publicOf func(int) public) listing {
	return listing{t, first, positions, publicOf, sync.OnceValue(func() []int32 {
		order := make([]int32, len(positions))
		for i := range order {
			order[i] = int32(i)
		}
		slices.SortFunc(order, func(a, b int32) int { return cmp.Compare(positions[a].Y, positions[b].Y) })
		return order
	})}
}

func (l *listing) see(p *Platform, i int) sim.Seen {
	start := &named{template: l.template, motion: sim.At(l.positions[i]), public: l.publicOf(i)}
	return p.seeAtStart(l.first+sim.EntityID(i), start)
}

// near returns indices, among which are those of all platforms within a radius of a position.
func (l *listing) near(g *geometry, at sim.Vec, radius float64) []int32 {
	order, spec := l.byY(), g.space.Spec()
	if g.earth {
		radius = radius / spatial.EarthRadius / degree
	}
	low, high := at.Y-2*radius, at.Y+2*radius
	if spec.Periodic[1] && (low < spec.Bounds.Min.Y || high >= spec.Bounds.Max.Y) {
		return order
	}
	index := func(y float64) int {
		return sort.Search(len(order), func(i int) bool { return l.positions[order[i]].Y >= y })
	}
	return order[index(low):index(math.Nextafter(high, math.Inf(1)))]
}

func (p *Platform) seeListed(id sim.EntityID) (sim.Seen, bool) {
	for i := range p.world.listings {
		if l := &p.world.listings[i]; id >= l.first && id-l.first < sim.EntityID(len(l.positions)) {
			return l.see(p, int(id-l.first)), true
		}
	}
	return sim.Seen{}, false
}

// Expects lets Expected work. It is for Slot.Later.
func (w *Watch) Expects() { w.expects = true }

// Expected reports whether the watch still awaits its first look, which comes one lookahead after the
// start of the run. If so, it returns the listed platforms that start in the zone, at rest and by ID.
func (w *Watch) Expected(p *Platform) (contacts []Contact, isEarly bool) {
	s := w.state.Of(p)
	lookahead, now := p.world.lookahead, p.Now()
	isEarly = s.Since < sim.Time(lookahead) && s.Review == s.Since.Add(lookahead) && !p.world.instant
	if !isEarly || !w.expects || p.context == nil || p.waitsForLook {
		return nil, false
	}
	p.frame.Now = s.Since // so that only events change the result
	for i := range p.world.listings {
		l := &p.world.listings[i]
		if !p.world.Includes(w.zone.Whom, l.template.handle) {
			continue
		}
		for _, index := range l.near(&p.world.geometry, p.Position(), w.zone.Radius) {
			if p.world.space.Distance(p.Position(), l.positions[index]) > w.zone.Radius {
				continue
			}
			other := l.see(p, int(index))
			if inside, _ := w.zone.Test(p, &other); inside && other.ID != p.ID() && p.Matches(w.zone.Whom, &other) {
				contacts = append(contacts, p.Contact(&other))
			}
		}
	}
	p.frame.Now = now
	slices.SortFunc(contacts, func(a, b Contact) int { return cmp.Compare(a.ID, b.ID) })
	return contacts, true
}
