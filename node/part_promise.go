package node

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// This file lets a Part advance on the promises of its neighbours, within a window from the
// coordinator. A promise is a time before which a region will run no more events. It follows the
// events of its frame. lbts/DESIGN.md has the proof.

const (
	// windowLookaheads is the default of PartOptions.Window.
	windowLookaheads = 64
	// reportsPerWindow is how often a member reports while it crosses a window. The coordinator's
	// floor lags by up to two such strides.
	reportsPerWindow = 8
	// mostNeighbours and mostNearRegions limit a neighbourhood. Beyond them, promises would cost more
	// than reports and grants.
	mostNeighbours, mostNearRegions = 6, 256
)

// promises is a Part's state of promises and windows. What its neighbours have promised is in
// Part.next.
type promises struct {
	// neighbours lists the members that can affect this one within a window, or be affected by it.
	neighbours []int
	// width is the width of a window. It is 0, and near is nil, if the member makes no promises.
	width sim.Duration
	near  *lbts.Promises
	// made holds the last promise of each local region, in the order of scheduler.own.
	made []sim.Time
	// window is the end of the window, or 0 if there is none.
	window sim.Time
	// coming is the next window, while it waits for frames; its Region is unused.
	coming lbts.Grant
	// stride is how far the regions advance between reports, within the window.
	stride sim.Duration
	// reportedAt and reported are the earliest next event time and the wall time at the last report.
	reportedAt sim.Time
	reported   time.Time
}

// findNeighbours chooses the neighbours for the current map.
func (p *Part) findNeighbours() {
	m, width := p.w.members, p.w.apart.Mul(int64(cmp.Or(p.options.Window, windowLookaheads)))
	p.promises = promises{made: make([]sim.Time, len(p.own))}
	isNear := make([]bool, m.n)
	isNear[m.me] = true
	for j, owner := range m.owner {
		if !isNear[owner] && slices.ContainsFunc(p.own, func(r *region) bool {
			return min(m.lookahead.At(j, r.id), m.lookahead.At(r.id, j)) < width
		}) {
			isNear[owner], p.neighbours = true, append(p.neighbours, owner)
		}
	}
	var near []int
	for j, owner := range m.owner {
		if isNear[owner] {
			near = append(near, j)
		}
	}
	if p.w.regions > 1 && width > 0 && len(p.neighbours) <= mostNeighbours && len(near) <= mostNearRegions {
		p.width, p.near = width, lbts.NewPromises(m.lookahead, near)
		for _, j := range near {
			p.near.SetTime(j, p.next[j])
		}
	}
}

// forgetPromises closes the window at the end of a cut. Promises do not hold for the entities that
// have migrated. All those from before the cut have arrived, since parcels follow them.
func (p *Part) forgetPromises() {
	p.setWindow(0)
	p.coming = lbts.Grant{}
	clear(p.made)
	for j := range p.next {
		if !p.w.isLocal(j) {
			p.setNext(j, 0)
		}
	}
}

func (p *Part) setWindow(end sim.Time) {
	p.window = end
	if p.near != nil {
		p.near.SetWindow(end)
	}
}

// WindowWidth implements control.Promiser.
func (p *Part) WindowWidth() sim.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.width
}

// Open implements control.Promiser. The window takes effect once the frames that it needs have
// arrived.
func (p *Part) Open(end sim.Time, needs []lbts.Need) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if end > 0 && p.near == nil {
		return fmt.Errorf("window for member %d, which has not asked for one", p.options.Me)
	}
	if err := p.checkNeeds(needs); err != nil {
		return fmt.Errorf("window: %w", err)
	}
	p.coming = lbts.Grant{Bound: end, Needs: slices.Clone(needs)}
	if end == 0 {
		p.setWindow(0)
		if p.changes {
			p.options.Wake()
		}
	}
	p.retryWindow()
	p.wakeWorker()
	return nil
}

// retryWindow opens the coming window if the frames that it needs have arrived.
func (p *Part) retryWindow() {
	if p.coming.Bound <= p.window || !p.needsMet(p.coming) {
		return
	}
	p.setWindow(p.coming.Bound)
	p.stride = p.window.Sub(min(p.slowest(), p.window)) / reportsPerWindow
	// The floor is a promise of all regions. Without it, idle ones would creep up from their last.
	floor := p.window - sim.Time(p.width)
	for j := range p.next {
		if !p.w.isLocal(j) {
			p.promised(j, floor)
		}
	}
}

// bound implements grantSource. It is the region's grant, or what the promises allow if that is more.
func (p *Part) bound(i int) sim.Time {
	if p.bounds[i] < p.window {
		if t := p.near.Bound(i); t > p.bounds[i] {
			p.bounds[i], p.granted = t, time.Now()
		}
	}
	return p.bounds[i]
}

// promise returns the time before which a local region will run no more events.
func (p *Part) promise(r *region) sim.Time { return min(p.next[r.id], p.bound(r.id)) }

// promiseDue reports whether a region can promise more than it has, as far as the window reaches.
func (p *Part) promiseDue() bool {
	if p.pacing.hold || p.failure != nil || len(p.neighbours) == 0 {
		return false
	}
	for k, r := range p.own {
		if p.made[k] < p.window && p.promise(r) > p.made[k] {
			return true
		}
	}
	return false
}

// addPromises appends the promises of all local regions to the next frame for each neighbour.
func (p *Part) addPromises() {
	for k, r := range p.own {
		p.made[k] = max(p.made[k], p.promise(r))
	}
	for _, m := range p.neighbours {
		last := p.lastPiece(m)
		for k, r := range p.own {
			last.data = appendPromise(last.data, r.id, p.made[k])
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
func (p *Part) promised(region int, t sim.Time) { p.setNext(region, max(p.next[region], t)) }

// inWindow reports whether the member is sure to reach the end of its window without another grant,
// so that the coordinator can wait for its reports.
func (p *Part) inWindow() bool {
	end := max(p.window, p.exchanges.end)
	return end > 0 && !p.pacing.hold && p.failure == nil && p.slowest() < end
}

// reportDue reports whether the coordinator should hear of the changes now.
func (p *Part) reportDue() bool {
	if !p.changes || !p.inWindow() {
		return p.changes
	}
	if p.slowest() >= p.reportedAt.Add(p.stride) || p.npending > fullObservations/4 {
		return true
	}
	if p.workersStarted && time.Since(p.reported) > p.flushAfter() {
		return true
	}
	// Promises cross a gap between events a lookahead at a time, and a grant crosses it at once.
	return !p.speculative && !slices.ContainsFunc(p.own, func(r *region) bool { return p.next[r.id] <= p.bound(r.id).Add(p.w.apart) })
}
