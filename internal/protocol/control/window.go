package control

import (
	"cmp"
	"slices"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// This file gives members windows, within which they advance by promises or polls instead of
// grants. All members get the same windows or none does, since one that makes no promises would
// hold up its neighbours.

// windows is the coordinator's state of the windows since the last cut or takeover.
type windows struct {
	// width is the least that a member has asked for.
	width sim.Duration
	// end is that of the last window, whether or not it was worth sending.
	end sim.Time
	// open is the end of the window that the members have, or 0.
	open sim.Time
}

// promisedTo returns the time up to which a region needs no grant, since its member gets there
// sooner by itself.
func (r *run) promisedTo(region int) sim.Time {
	if r.members[r.job.Owner[region]].status.Window == 0 || r.sync.speculative {
		return 0
	}
	return r.windows.open
}

// resetWindows starts over at time t, after all members have sent Full or CutDone.
func (r *run) resetWindows(t sim.Time) {
	r.windows = windows{width: sim.Forever, end: t}
	for i := range r.members {
		r.windows.width = min(r.windows.width, r.members[i].status.Window)
	}
}

// promisedWidth returns the width of the next window, or 0. No cut can fall within a window, so it
// holds only as much work as the horizon. Beside slow events, grants cost nothing anyway.
func (r *run) promisedWidth(horizon time.Duration) sim.Duration {
	const fewestLookaheads = 4
	width := r.windows.width
	work := r.balance.WorkFor(width)
	if horizon == 0 || work <= horizon {
		return width
	}
	width /= sim.Duration(work / horizon)
	if width < r.balance.lookahead.Mul(fewestLookaheads) {
		return 0
	}
	return width
}

// moveWindow sends a new window if that would lengthen the rest of the current window by half, or
// if the new window reaches the cap or the fence.
func (c *conductor) moveWindow() {
	r, w := c.run, &c.run.windows
	switched := r.job.Pace == 0 && r.reviewSync()
	if switched {
		w.end = r.solver.Floor()
	}
	// A member that has failed promises nothing more, so the others might never report.
	if (switched || r.failure != nil) && w.open > 0 {
		w.open = 0
		r.dirty = true // for the grants that the window has replaced
		for region := range r.job.Owner {
			r.await(region)
		}
		for i := range r.members {
			c.send(i, &Window{Header: c.header(), Cut: r.cut})
		}
	}
	width := r.promisedWidth(c.cfg.Horizon)
	if r.sync.speculative {
		width = r.speculativeWidth()
	}
	if width == 0 || r.failure != nil || r.job.Pace > 0 {
		return
	}
	floor, last := r.solver.Floor(), w.end
	end := min(floor.Add(width), r.limit)
	farthest := min(r.cap, r.fence(), r.grantable())
	if end <= max(last, floor) || (end < farthest && end-last < (last-floor)/2) {
		return
	}
	// Grants reach as far as a window within one lookahead, and go only to members with events.
	if end < farthest && end.Sub(floor) < r.balance.lookahead && !r.sync.speculative {
		return
	}
	// If the floor has jumped over a whole window, events are too far apart for one.
	w.end = end
	if floor-last > end-floor && !r.sync.speculative {
		return
	}
	end = r.solver.Window(width)
	w.open = end
	c.counts.Messages += uint64(len(r.members))
	for i := range r.members {
		m := &Window{Header: c.header(), Cut: r.cut, End: end, Speculative: r.sync.speculative}
		for region := r.first[i]; region < r.first[i+1]; region++ {
			m.Needs = r.solver.Needs(region, end, m.Needs)
		}
		m.Needs = r.lastOfEachMember(m.Needs)
		c.send(i, m)
	}
}

// lastOfEachMember reduces needs to one for each member that sends, since frames come in order.
func (r *run) lastOfEachMember(needs []lbts.Need) []lbts.Need {
	for k := range needs {
		needs[k].From = r.first[r.job.Owner[needs[k].From]]
	}
	slices.SortFunc(needs, func(a, b lbts.Need) int { return cmp.Or(a.From-b.From, cmp.Compare(b.Batch, a.Batch)) })
	return slices.CompactFunc(needs, func(a, b lbts.Need) bool { return a.From == b.From })
}

// window handles Window. Like Grants, it ignores one that is stale.
func (a *Agent) window(m *Window) {
	s := a.assignment
	if s.stage != Going || m.Cut != s.cut.number || !s.cut.done {
		a.counts.OldTerm++
		return
	}
	a.openWindow(m)
}

func (a *Agent) openWindow(m *Window) {
	if m.Speculative {
		a.exec.Speculate(m.End)
		return
	}
	a.exec.Speculate(0)
	a.try(a.exec.Open(m.End, m.Needs))
}
