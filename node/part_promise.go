package node

import (
	"slices"
	"time"

	"github.com/simnode/simnode/sim"
)

// This file lets a Part advance on the promises of its neighbours, within a window. A promise is a
// time before which a region will affect no other. It follows the events of its frame.
// lbts/DESIGN.md has the proof.

const (
	// exchangeTime is the processor time for sending a neighbour a frame, and receiving one.
	exchangeTime = 32 * time.Microsecond
	// A member makes n promises in a lookahead if its handlers take at least 1.5 n² times as long as one
	// exchange with all neighbours. The cost grows with n, and the gain falls with it.
	exchangeWeight = 1.5
	// mostExchanges is the most promises in a lookahead. More would hardly even out the load further.
	mostExchanges = 4
)

// promises is a Part's state of its own promises. Those of its neighbours are in Part.next.
type promises struct {
	// made holds the last promise of each local region, in the order of scheduler.own.
	made []sim.Time
	// exchanges is the number of promises in a lookahead. All are rounded down to such intervals, so
	// that one frame to each neighbour carries the events of an interval, and the promise of its end.
	exchanges sim.Duration
	// measuredAt and busy are the member's time and its time in handlers when exchanges was last set.
	measuredAt sim.Time
	busy       time.Duration
}

// chooseExchanges sets the number of promises in a lookahead. Several let a member run ahead of a
// neighbour that is slow for a while, but cost messages.
func (p *Part) chooseExchanges() {
	s, now := &p.promises, min(p.slowest(), p.window.end)
	lookaheads := now.Sub(s.measuredAt) / p.least
	if lookaheads <= 0 {
		return
	}
	busy := p.busyTime()
	work := (busy - s.busy) / time.Duration(p.workers) / time.Duration(lookaheads)
	exchange := exchangeWeight * float64(exchangeTime) * float64(len(p.neighbours))
	s.measuredAt, s.busy = now, busy
	s.exchanges = 1
	for n := sim.Duration(2); n <= mostExchanges && float64(n*n)*exchange <= float64(work); n *= 2 {
		s.exchanges = n
	}
}

// rounded returns a time as a promise would state it.
func (p *Part) rounded(t sim.Time) sim.Time {
	if t >= p.window.end {
		return p.window.end
	}
	return t - t%sim.Time(max(p.least/p.promises.exchanges, 1))
}

// promise returns the time before which a local region will affect no other. It does not exceed the
// window, so it still holds after the next cut has brought the region other entities.
func (p *Part) promise(r *region) sim.Time {
	effect := p.effects.at(r.id)
	if p.w.runsAhead { // nothing that arrives makes the region act
		return p.rounded(effect)
	}
	return p.rounded(min(effect, p.bound(r.id)))
}

// promiseDue reports whether a region can promise more than it has, as far as the window reaches.
func (p *Part) promiseDue() bool {
	if p.pacing.hold || p.failure != nil || len(p.neighbours) == 0 {
		return false
	}
	for k, r := range p.own {
		if made := p.promises.made[k]; made < p.window.end && p.promise(r) > made {
			return true
		}
	}
	return false
}

// addPromises appends the promises of all local regions to the next frame for each neighbour.
func (p *Part) addPromises() {
	made := p.promises.made
	for k, r := range p.own {
		made[k] = max(made[k], p.promise(r))
	}
	for _, m := range p.neighbours {
		last := p.lastPiece(m)
		for k, r := range p.own {
			last.data = appendPromise(last.data, r.id, made[k])
		}
	}
}

// lastPiece returns the end of the next frame for a member.
func (p *Part) lastPiece(member int) *piece {
	if len(p.outgoing[member]) == 0 {
		p.outgoing[member] = append(p.outgoing[member], p.sparePiece().open())
	}
	return p.outgoing[member][len(p.outgoing[member])-1]
}

// promised implements recipient.
func (p *Part) promised(region int, t sim.Time) {
	p.next[region] = max(p.next[region], t)
	if p.near != nil {
		p.near.SetTime(region, p.next[region])
	}
}

// facesGap reports whether promises would take several lookaheads to bring any region to its next
// event. A grant gets there at once.
func (p *Part) facesGap() bool {
	return p.near != nil && !p.speculative && !slices.ContainsFunc(p.own, p.isAboutToRun)
}

// isAboutToRun reports whether a region's next event is at most a lookahead beyond its bound.
func (p *Part) isAboutToRun(r *region) bool { return p.next[r.id] <= p.bound(r.id).Add(p.w.apart) }
