package movement

import (
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// skyIndex is a memo that lets a site check only the satellites whose passes may have begun or
// ended. It identifies satellites by their indices in passesState.Sky.
type skyIndex struct {
	// complete is set while ends and inView cover the whole sky.
	complete bool
	// ends holds the time at which each satellite's stretch ends.
	ends sim.Agenda[int]
	// inView lists the satellites that are in view, in ascending order.
	inView []int
	// due is the buffer for the result of takeDue.
	due []int

	// The remaining fields record what the last check of the satellites in view depended on. These
	// satellites need no new check until one of the fields is out of date.
	outlook outlook
	// kinds holds the kinds of the satellites that the site has looked for.
	kinds sim.KindSet
	// regards holds the site's relation to the side of each satellite that it has looked for.
	regards []regard
}

type outlook struct {
	working bool
	// early is set during the first lookahead, when See does not ask the engine.
	early    bool
	revision uint64
}

type regard struct {
	side     platform.Side
	relation platform.Relation
}

func (x *skyIndex) outlookNow(p *platform.Platform, working bool) outlook {
	return outlook{
		working:  working,
		early:    p.Now() < sim.Time(p.World().Lookahead()),
		revision: p.Context().Revision(x.kinds),
	}
}

// takeDue returns the satellites to look at, in ascending order.
func (x *skyIndex) takeDue(p *platform.Platform, satellites int, working bool) []int {
	if !x.complete {
		*x = skyIndex{complete: true}
		all := make([]int, satellites)
		for i := range all {
			all[i] = i
		}
		return all
	}
	x.due = x.ends.TakeDue(x.due[:0], p.Now())
	hasChanged := func(r regard) bool { return p.Relation(r.side) != r.relation }
	if x.outlook != x.outlookNow(p, working) || slices.ContainsFunc(x.regards, hasChanged) {
		x.due = append(x.due, x.inView...)
		x.kinds = 0
		x.regards = x.regards[:0]
	}
	slices.Sort(x.due)
	return slices.Compact(x.due)
}

func (x *skyIndex) setInView(satellite int, inView bool) {
	at, listed := slices.BinarySearch(x.inView, satellite)
	switch {
	case inView && !listed:
		x.inView = slices.Insert(x.inView, at, satellite)
	case listed && !inView:
		x.inView = slices.Delete(x.inView, at, at+1)
	}
}

// isChosen reports whether a satellite exists and is selected. It records what the answer depends
// on in kinds and regards.
func (x *skyIndex) isChosen(p *platform.Platform, id sim.EntityID, by platform.Selection) bool {
	seen, exists := p.See(id)
	if !exists {
		x.kinds = sim.AnyKind
		return false
	}
	x.kinds |= 1 << seen.Kind
	side := p.Contact(&seen).Side
	if r := (regard{side, p.Relation(side)}); !slices.Contains(x.regards, r) {
		x.regards = append(x.regards, r)
	}
	return p.Matches(by, &seen)
}
