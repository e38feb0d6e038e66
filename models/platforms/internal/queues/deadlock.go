package queues

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file looks for platforms that wait for each other at the end of a run. It first assumes that
// every platform which waits without a deadline is stuck. It then clears each one whose wait could
// be ended by a platform that is not stuck.

const (
	// mostDeadlocks and mostNamedWaits limit the warnings, and the waits that one of them names.
	mostDeadlocks, mostNamedWaits = 3, 6
	// A wait that has lasted for more than 1/lastingShare of the run never counts as usual.
	lastingShare = 100
)

// standstill is a resource, or one direction of a buffer, at which platforms wait.
type standstill struct {
	slot  *platform.Slot
	owner sim.EntityID
	// wanted is a format that describes what the platforms wait for, given the part and a helper.
	wanted string
	// waits is in the order of the queue. None ends before those ahead of it.
	waits   []openWait
	helpers []helper
	// room is the amount that no stuck helper holds.
	room int
	// usual is how long a cycle of waits must have lasted to count as a deadlock, since a rule with
	// a timer may yet break it.
	usual sim.Duration
}

type openWait struct {
	who    sim.EntityID
	since  sim.Time
	amount int
}

// helper is a platform that makes room at a standstill, unless it is stuck itself.
type helper struct {
	who    sim.EntityID
	amount int
	// mends is set for the owner of a resource that stays broken until a rule repairs it.
	mends bool
}

// waitSources holds a function for each resource and buffer, which appends its standstills.
type waitSources []func(f *sim.Final, list []*standstill) []*standstill

func watchForDeadlocks(slot *platform.Slot, add func(*sim.Final, []*standstill) []*standstill) {
	sources := platform.Shared[waitSources](slot)
	*sources = append(*sources, add)
	if len(*sources) > 1 {
		return
	}
	slot.OnResults(func(f *sim.Final) {
		var all []*standstill
		for _, add := range *sources {
			all = add(f, all)
		}
		dropResolvableWaits(all)
		warnOfRings(f, all)
	})
}

func (r *resource) addWaits(f *sim.Final, list []*standstill) []*standstill {
	if r.line.series.waiting.stats(f).Last == 0 && r.interrupter == nil {
		return list
	}
	longest := sim.FromSeconds(longestOf(r.line.series.wait.stats(f)))
	capacities := r.line.series.capacity.byPlatform(f)
	r.slot.Each(f, func(p *platform.Platform) {
		state := r.state.Of(p)
		s := &standstill{slot: r.slot, owner: p.ID(), wanted: "%s, which %s holds"}
		s.usual = min(longest, sim.Duration(f.End)/lastingShare)
		s.room = state.Capacity
		if most := capacities.of(p.ID()).Max; r.Capacity.Changes() && most > float64(s.room) {
			s.room = int(most)
		}
		for j := range r.line.each(p) {
			if j.Deadline == sim.Never {
				s.waits = append(s.waits, openWait{j.What.User, j.Since, j.What.Amount})
			}
		}
		if r.failures.AwaitsMending(r.slot, p) {
			s.helpers = []helper{{who: p.ID(), amount: s.room, mends: true}}
			s.room = 0
			s.usual = sim.Duration(f.End) / lastingShare
			// The owner's wait for its own machine does not keep it from the repair.
			s.waits = slices.DeleteFunc(s.waits, func(w openWait) bool { return w.who == p.ID() })
		}
		for h := range r.holdings(p) {
			if h.End == (sim.Ref{}) && !(r.overlaps() && r.Capacity.Changes()) {
				s.helpers = append(s.helpers, helper{who: h.Loan.User, amount: h.Loan.Amount})
				s.room -= h.Loan.Amount
			}
		}
		list = append(list, s)
	})
	return list
}

func (b *buffer) addWaits(f *sim.Final, list []*standstill) []*standstill {
	wanted := [...]string{
		putting: "room in %s, which %s empties",
		getting: "an item from %s, which %s fills",
	}
	b.slot.Each(f, func(p *platform.Platform) {
		state := b.state.Of(p)
		for direction, waiting := range state.Waiting {
			if len(waiting) == 0 || !b.slot.Working(p) {
				continue
			}
			s := &standstill{slot: b.slot, owner: p.ID(), wanted: wanted[direction]}
			s.usual = sim.Duration(f.End) / lastingShare
			for _, w := range waiting {
				if w.isEndless() {
					s.waits = append(s.waits, openWait{w.Errand.By.ID, w.Since, 1})
				}
			}
			for _, user := range state.Users[1-direction] {
				s.helpers = append(s.helpers, helper{who: user.ID, amount: 1})
				// Two porters of one platform can work side by side.
				if first := waiting[0].Errand.By; user.ID == first.ID && user != first {
					s.room++
				}
			}
			// If nobody has used the other end yet, the owner is the likeliest to do so.
			if s.helpers == nil && waiting[0].Errand.By.ID != p.ID() {
				s.helpers = []helper{{who: p.ID(), amount: 1}}
			}
			list = append(list, s)
		}
	})
	return list
}

// dropResolvableWaits leaves only the waits that no free platform can end.
func dropResolvableWaits(all []*standstill) {
	type help struct {
		at     *standstill
		amount int
	}
	waits := map[sim.EntityID]int{}
	for _, s := range all {
		for _, w := range s.waits {
			waits[w.who]++
		}
	}
	withheld := map[sim.EntityID][]help{}
	var due []help
	for _, s := range all {
		due = append(due, help{at: s})
		for _, h := range s.helpers {
			if waits[h.who] == 0 {
				s.room += h.amount
			} else {
				withheld[h.who] = append(withheld[h.who], help{s, h.amount})
			}
		}
	}
	for ; len(due) > 0; due = due[1:] {
		s := due[0].at
		s.room += due[0].amount
		for ; len(s.waits) > 0 && s.waits[0].amount <= s.room; s.waits = s.waits[1:] {
			who := s.waits[0].who
			waits[who]--
			if waits[who] == 0 {
				due = append(due, withheld[who]...)
			}
		}
	}
	for _, s := range all {
		s.helpers = slices.DeleteFunc(s.helpers, func(h helper) bool { return waits[h.who] == 0 })
	}
}

// stuckWait is a wait for a helper that is stuck too.
type stuckWait struct {
	openWait
	at     *standstill
	helper helper
}

// warnOfRings warns of cycles of waits. It goes from each stuck platform to the helper for which it
// waits, and so on, until a platform comes up a second time.
func warnOfRings(f *sim.Final, all []*standstill) {
	var stuck []sim.EntityID
	unvisited := map[sim.EntityID]stuckWait{}
	for _, s := range all {
		if len(s.helpers) == 0 {
			continue
		}
		for _, w := range s.waits {
			other := slices.IndexFunc(s.helpers, func(h helper) bool { return h.who != w.who })
			stuck = append(stuck, w.who)
			unvisited[w.who] = stuckWait{w, s, s.helpers[max(other, 0)]}
		}
	}
	rings := 0
	for _, who := range stuck {
		var path []stuckWait
		for w := unvisited[who]; w.at != nil; w = unvisited[who] {
			delete(unvisited, who)
			path = append(path, w)
			who = w.helper.who
		}
		first := slices.IndexFunc(path, func(w stuckWait) bool { return w.who == who })
		if first < 0 || !hasLasted(f, path[first:]) {
			continue
		}
		rings++
		if rings <= mostDeadlocks {
			warnOfRing(f, path[first:])
		}
	}
	if rings > mostDeadlocks {
		f.Warn(warning.Deadlock, "", "there are %d deadlocks in all", rings)
	}
}

func hasLasted(f *sim.Final, ring []stuckWait) bool {
	return !slices.ContainsFunc(ring, func(w stuckWait) bool {
		return f.End.Sub(w.since) <= max(w.at.usual, roundTrip(w.at.slot))
	})
}

func warnOfRing(f *sim.Final, ring []stuckWait) {
	world := ring[0].at.slot.World()
	var closed sim.Time
	for _, w := range ring {
		closed = max(closed, w.since)
	}
	var texts []string
	for _, w := range ring[:min(len(ring), mostNamedWaits)] {
		part := partOf(f, w.at.slot, w.at.owner)
		format := w.at.wanted
		if w.helper.mends {
			format = "%s, which is broken until %s mends it"
		}
		wanted := fmt.Sprintf(format, part, world.Describe(f, w.helper.who))
		who := world.Describe(f, w.who)
		if lines := world.WaitsForCommands(f, w.who); lines != "" {
			who += ", at " + lines + ","
		}
		texts = append(texts, fmt.Sprintf("%s has waited since %v for %s", who, w.since, wanted))
	}
	if more := len(ring) - len(texts); more > 0 {
		texts = append(texts, fmt.Sprintf("and %d more", more))
	}
	f.Warn(warning.Deadlock, "",
		"deadlock from %v to the end: %s: request in the same order everywhere, add capacity, "+
			"or set a patience", closed, strings.Join(texts, "; "))
}

// reviewAbandonedLoans reports platforms whose processes have ended while the ticket holds its
// resource for ever. Units may be meant to stay taken. So the run is refused only if the processes
// have gone on after the grant, and keep all of a resource for which others have asked in vain.
func (t *ticket) reviewAbandonedLoans(f *sim.Final) {
	holders := 0
	t.eachAbandoned(f, func(*ticketState) { holders++ })
	if holders == 0 {
		return
	}
	code := warning.Deadlock
	isLost := func(r *resource) bool { return r.isLostForGood(f) }
	if t.slot.IsFollowedByWait() && slices.ContainsFunc(t.resources, isLost) {
		code = warning.Refused
	}
	f.Warn(code, t.slot.String(), "%s: %s holds %s for ever in %d platforms whose process has "+
		"ended: call %[5]s.release() or remove() on every way through the process; or, to keep it, "+
		"write %[5]s.request(hold=inf); wait(%[5]s.granted)",
		t.slot.Setting("for").Where(), t.slot, t.For, holders, t.slot.Name())
}

// eachAbandoned skips a ticket all of whose requests say how long they hold.
func (t *ticket) eachAbandoned(f *sim.Final, yield func(*ticketState)) {
	if !t.untimed {
		return
	}
	t.slot.EachEnded(f, func(p *platform.Platform) {
		if state := t.state.Of(p); state.Number > 0 && state.Loan.Hold == sim.Forever {
			yield(state)
		}
	})
}

// isLostForGood reports whether ended processes keep the whole capacity of an owner, at which
// requests are waiting or have been refused.
func (r *resource) isLostForGood(f *sim.Final) (isLost bool) {
	kept := map[sim.EntityID]int{}
	for _, t := range r.lending.tickets {
		if t.For == r.slot.Name() {
			t.eachAbandoned(f, func(state *ticketState) { kept[state.Owner] += state.Loan.Amount })
		}
	}
	capacities := r.line.series.capacity.byPlatform(f)
	refusals := r.line.series.refused.byPlatform(f)
	r.slot.Each(f, func(p *platform.Platform) {
		isWanted := len(r.line.jobs(p)) > 0 || refusals.of(p.ID()).Sum > 0
		isKept := kept[p.ID()] > 0 && float64(kept[p.ID()]) >= capacities.of(p.ID()).Max
		isLost = isLost || (isWanted && isKept)
	})
	return isLost
}
