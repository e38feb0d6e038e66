package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Within a window from the coordinator, a Part needs no grants. It advances on promises
// (part_promise.go) or by polls (part_poll.go), and reports seldom.

// reportsPerWindow is how often a member reports while it crosses a window. The coordinator moves
// the window on once the floor has crossed a third of it, and so hears of that by the middle.
const reportsPerWindow = 4

// window is a Part's state of the windows.
type window struct {
	// end is the end of the window, or 0 if there is none.
	end sim.Time
	// speculativeEnd replaces end for a window in which the member speculates.
	speculativeEnd sim.Time
	// coming is the next window, while it waits for frames; its Region is unused.
	coming lbts.Grant
	// stride is how far the regions advance between reports, within the window.
	stride sim.Duration
	// reportedAt and reported are the earliest next event time and the wall time at the last report.
	reportedAt sim.Time
	reported   time.Time
}

// followMap computes all that depends on the map and the margins.
func (p *Part) followMap(ctx context.Context) (err error) {
	direct := p.w.matrix(ctx)
	p.shape = p.w.shape(direct)
	if err = p.w.setLookaheads(ctx, direct); err != nil {
		return err
	}
	p.neighbourhood = p.w.findNeighbourhood(p.shape.Lookahead, p.options.Window)
	for j := 0; p.near != nil && j < p.w.regions; j++ {
		if p.w.isLocal(j) {
			p.near.SetTime(j, p.effects.at(j))
		} else {
			p.near.SetTime(j, p.next[j])
		}
	}
	return nil
}

// closeWindow closes the window, and drops one that is coming.
func (p *Part) closeWindow() {
	p.setWindow(0)
	p.window.coming = lbts.Grant{}
}

func (p *Part) setWindow(end sim.Time) {
	p.window.end = end
	if p.near != nil {
		p.near.SetWindow(end)
	}
}

// WindowWidth implements control.Executor.
func (p *Part) WindowWidth() sim.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.window.end > 0 && !p.pacing.hold && p.facesGap() {
		return 0
	}
	return p.width
}

// Open implements control.Executor. The window takes effect once the frames that it needs have
// arrived.
func (p *Part) Open(end sim.Time, needs []lbts.Need) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if end > 0 && p.width == 0 {
		return fmt.Errorf("window for member %d, which has not asked for one", p.options.Me)
	}
	if err := p.checkNeeds(needs); err != nil {
		return fmt.Errorf("window: %w", err)
	}
	p.window.coming = lbts.Grant{Bound: end, Needs: slices.Clone(needs)}
	if end == 0 {
		p.closeWindow()
		if p.changes || p.unsent {
			p.options.Wake()
		}
	}
	p.retryWindow()
	p.wakeWorker()
	return nil
}

// retryWindow opens the coming window if the frames that it needs have arrived.
func (p *Part) retryWindow() {
	end := p.window.coming.Bound
	if end <= p.window.end || !p.needsMet(p.window.coming) {
		return
	}
	p.setWindow(end)
	p.window.stride = end.Sub(min(p.slowest(), end)) / reportsPerWindow
	if end >= p.pacing.cap { // no window follows before the cut
		p.window.stride = sim.Forever
	}
	if p.near == nil {
		p.changed()
		return
	}
	p.chooseExchanges()
	// The floor counts as a promise of all regions. Without it, the promises of idle regions would
	// rise only in small steps from their last values.
	for j := range p.next {
		if !p.w.isLocal(j) {
			p.promised(j, end-sim.Time(p.width))
		}
	}
	p.changes = p.changes || (p.slowest() < end && p.facesGap()) // to ask for grants
}

// bound implements grantSource. It is the region's grant, or what the window allows if that is more.
func (p *Part) bound(i int) sim.Time {
	if p.bounds[i] < p.window.end {
		t := min(p.polls.floor.Add(p.least), p.window.end)
		if p.near != nil {
			t = p.near.Bound(i)
		}
		if t > p.bounds[i] {
			p.bounds[i], p.granted = t, time.Now()
		}
	}
	if p.stopAt != 0 {
		return min(p.bounds[i], sim.Time(p.stopAt))
	}
	return min(p.bounds[i], p.sumsDue())
}

// aheadLimit implements grantSource. The end of a window counts as granted.
func (p *Part) aheadLimit() sim.Time { return p.window.end }

// inWindow reports whether the member is sure to reach the end of its window without another grant,
// so that the coordinator can wait for its reports.
func (p *Part) inWindow() bool {
	end := max(p.window.end, p.window.speculativeEnd)
	return end > 0 && !p.pacing.hold && p.failure == nil && p.floor() < end
}

// holdsFrames reports whether frames may wait for the member's next promise or vote.
func (p *Part) holdsFrames() bool { return !p.speculative && p.inWindow() }

// reportDue reports whether the coordinator should hear of the changes now.
func (p *Part) reportDue() bool {
	if !p.changes || !p.inWindow() {
		return p.changes
	}
	if p.slowest() >= p.window.reportedAt.Add(p.window.stride) || p.npending > fullObservations/4 {
		return true
	}
	return (p.workersStarted && time.Since(p.window.reported) > p.reportInWindowEvery()) || p.facesGap()
}
