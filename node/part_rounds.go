package node

import (
	"runtime"
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

// The members of a job speculate in common rounds, within a window from the coordinator. A round
// takes two exchanges among all members, whose messages follow the events in the members' frames.
// First, each member states its floor. Once a member has received all floors, it has also received
// all earlier events, and it advances. Second, each member states its edge, and settles at the
// least of all edges.
//
// A member may give up its speculation at any time, since it would repeat the same events. So the
// exchanges need no restart: a cut or a takeover only delays them.

// roundStage says what a member does next in the exchanges of a round.
type roundStage uint8

const (
	beforeRound roundStage = iota
	awaitingFloors
	advancing
	awaitingEdges
)

// exchanges is a Part's state of the rounds among members.
type exchanges struct {
	// end is the end of the speculative window, or 0 if there is none.
	end   sim.Time
	stage roundStage
	// holdsRegions is set while the regions have advanced, and wait for the other members' edges.
	holdsRegions  bool
	floors, edges gathering
	// leastSent is the earliest time stamp sent to another member since the last floor was stated.
	leastSent sim.Time
}

// gathering finds the least of the times that all members state. No member can state its next time
// before the local member has taken the result.
type gathering struct {
	stated int
	least  sim.Time
}

func newGathering() gathering { return gathering{least: sim.Never} }

func (g *gathering) add(t sim.Time) { g.stated, g.least = g.stated+1, min(g.least, t) }

// Speculate implements control.Executor.
func (p *Part) Speculate(end sim.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if end == 0 && !p.speculative {
		return
	}
	p.exchanges.end, p.speculative = end, end > 0
	if end == 0 {
		p.giveUpRound()
		if p.changes {
			p.options.Wake()
		}
	} else {
		p.window.stride = end.Sub(min(p.slowest(), end)) / 2
	}
	p.changed()
}

// Speculated implements control.Executor.
func (p *Part) Speculated() control.Speculated {
	p.mu.Lock()
	defer p.mu.Unlock()
	reached := p.committed
	if p.pacing.hold {
		reached = max(reached, p.ranAheadTo, slices.Max(p.bounds), slices.Max(p.promises.made))
	}
	return control.Speculated{Counts: p.speculation, Reached: reached, Promising: choice.MaySpeculate(p.w.prog)}
}

// inRounds implements grantSource.
func (p *Part) inRounds() bool {
	return p.exchanges.end > 0 && p.failure == nil && p.slowest() < p.exchanges.end
}

// runRounds implements grantSource. It takes the member's next step in the exchanges.
func (p *Part) runRounds(worker int) bool {
	e := &p.exchanges
	if e.end == 0 {
		return false
	}
	if p.stateFloor() {
		return true
	}
	floor, end := e.floors.least, min(e.end, p.w.fence(), p.sumsDue())
	if e.stage != awaitingFloors || e.floors.stated < p.w.members.n || floor >= end || p.failure != nil || !p.isQuiet() {
		return false
	}
	e.stage, e.floors = advancing, newGathering()
	x, edge := &p.rounds, min(end, e.leastSent, e.edges.least)
	if p.slowest() >= end { // the coordinator may count on regions at rest
		p.stateEdge(edge)
		return true
	}
	x.edge.Store(int64(edge))
	p.beginRounds()
	p.mu.Unlock()
	// This is deferred because a handler may exit the goroutine.
	defer func() {
		x.dismiss()
		p.mu.Lock()
		e.holdsRegions = true
		p.stateEdge(x.readEdge())
		if p.pacing.hold || p.over || p.capture.wants+p.ready.looking > 0 || e.end == 0 {
			p.giveUpRound()
		}
	}()
	if p.workersStarted {
		runtime.Gosched() // with one processor, yield to send the floor that other members await
	}
	x.advance(worker, min(floor.Add(p.w.lookahead), end))
	return true
}

// stateFloor starts the next round if the member is allowed to, and reports whether a round
// started.
func (p *Part) stateFloor() bool {
	e := &p.exchanges
	if e.stage != beforeRound || e.end == 0 || p.pacing.hold || p.failure != nil {
		return false
	}
	floor := min(p.slowest(), e.leastSent)
	e.stage, e.leastSent = awaitingFloors, sim.Never
	e.floors.add(floor)
	p.tellMembers(segmentFloor, floor)
	return true
}

func (p *Part) stateEdge(edge sim.Time) {
	p.exchanges.stage = awaitingEdges
	p.exchanges.edges.add(edge)
	p.tellMembers(segmentEdge, edge)
	p.completeRound()
}

// tellMembers appends a floor or an edge to the next frame for every other member.
func (p *Part) tellMembers(segment byte, t sim.Time) {
	for m := range p.outgoing {
		if m != p.options.Me {
			last := p.lastPiece(m)
			last.data, p.unsent = le.AppendUint64(append(last.data, segment), uint64(t)), true
		}
	}
	if p.unsent || p.reportDue() {
		p.options.Wake()
		p.slices.yield = true
	}
}

// stated implements recipient.
func (p *Part) stated(segment byte, t sim.Time) {
	e := &p.exchanges
	if segment == segmentFloor {
		e.floors.add(t)
		return
	}
	e.edges.add(t)
	if e.stage == advancing {
		p.rounds.lowerEdge(t)
	}
}

// completeRound settles the regions and starts the next round, once all edges are known.
func (p *Part) completeRound() {
	if e := &p.exchanges; e.stage == awaitingEdges && e.edges.stated >= p.w.members.n {
		p.settleAt(e.edges.least)
		e.stage, e.edges = beforeRound, newGathering()
		p.stateFloor()
	}
}

// giveUpRound implements grantSource.
func (p *Part) giveUpRound() {
	if p.exchanges.holdsRegions {
		p.settleAt(0)
		p.options.Wake()
	}
}

func (p *Part) settleAt(edge sim.Time) {
	if !p.exchanges.holdsRegions {
		return
	}
	p.rounds.settle(0, edge)
	p.exchanges.holdsRegions, p.committed = false, p.rounds.reached
	p.endRounds()
	for _, r := range p.own {
		p.finishSlice(r, new(r.endSlice()))
	}
}
