package queues

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file warns if a lookahead that the user has written distorts the times of a queue.

const (
	// notableOverhead is the share of a time from which a run warns that the lookahead has moved it.
	notableOverhead = 0.005
	// mostLeverage limits the estimate of how much more waits grow than services. The estimate holds
	// only for a queue that is stable.
	mostLeverage    = 100
	lookaheadRemedy = "shorten the key lookahead, or remove it"
)

// roundTrip returns the time that a request and its answer take.
func roundTrip(slot *platform.Slot) sim.Duration { return slot.World().Lookahead().Mul(2) }

// warnOfLookahead warns if the round trip that each service needs distorts the times at any
// platform. least is the least amount of capacity that a service takes. untimed is the same for the
// services without a hold, and is infinite if there are none.
func (s *lineStatistics) warnOfLookahead(f *sim.Final, slot *platform.Slot, least, untimed float64) {
	if roundTrip(slot) == 0 {
		return
	}
	var ofVisits, ofBusy, ofWaits float64
	busy := s.busy.byPlatform(f)
	waiting := s.waiting.byPlatform(f)
	delayed := s.delayed.byPlatform(f)
	for id, wait := range s.wait.byPlatform(f) {
		if wait.Count == 0 {
			continue
		}
		lost := fp.Unfused(float64(wait.Count) * roundTrip(slot).Seconds())
		ofVisits = max(ofVisits, lost/(wait.Sum+busy[id].Sum/least+lost))
		if math.IsInf(untimed, 1) || busy[id].Sum <= 0 {
			continue
		}
		share := lost * untimed / busy[id].Sum
		ofBusy = max(ofBusy, share)
		if delayed[id].Mean > 0 {
			// In M/M/1 at load ρ, waits grow 2 + ρ/(1-ρ) times as much as services.
			ofWaits = max(ofWaits, share*min(2+waiting[id].Mean/delayed[id].Mean, mostLeverage))
		}
	}
	switch {
	case max(ofBusy, ofWaits) >= notableOverhead:
		f.Warn(warning.LookaheadDelay, slot.String(),
			"%s: each service takes two lookaheads (%v) longer than its user needs, which is up "+
				"to %.3g %% of the busy time and increases waiting times even more: %s",
			slot, roundTrip(slot), 100*min(ofBusy, 1), lookaheadRemedy)
	case ofVisits >= notableOverhead:
		f.Warn(warning.LookaheadDelay, slot.String(),
			"%s: a request and its answer take two lookaheads (%v), which is %.3g %% of the time "+
				"from request to release: %s", slot, roundTrip(slot), 100*ofVisits, lookaheadRemedy)
	}
}

func (r *resource) warnOfLookahead(f *sim.Final) {
	least, untimed := math.Inf(1), math.Inf(1)
	for _, t := range r.lending.tickets {
		if t.For == r.slot.Name() {
			least = min(least, t.leastAmount)
			untimed = min(untimed, t.leastUntimed)
		}
	}
	r.line.series.warnOfLookahead(f, r.slot, least, untimed)
}

// warnOfLookahead warns if the busier side of a buffer spends a notable time on round trips. A
// machine in a line makes two for each item.
func (b *buffer) warnOfLookahead(f *sim.Final) {
	if roundTrip(b.slot) == 0 || f.End == 0 {
		return
	}
	share := 0.0
	b.slot.Each(f, func(p *platform.Platform) {
		users := b.state.Of(p).Users
		fewer := max(min(len(users[putting]), len(users[getting])), 1)
		items := float64(b.state.Of(p).Passed) / float64(fewer)
		share = max(share, 2*items*roundTrip(b.slot).Seconds()/f.End.Seconds())
	})
	if share >= notableOverhead {
		f.Warn(warning.LookaheadDelay, b.slot.String(),
			"%s: each put and each get takes two lookaheads (%v), which is up to %.3g %% of the "+
				"time of its users: %s", b.slot, roundTrip(b.slot), 100*min(share, 1), lookaheadRemedy)
	}
}
