package node

import (
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// In a window, each region runs all its events up to a common time, with a log. The regions then
// exchange notices of what they have sent and published, and run another pass. An effect that comes
// late undoes the later events of its receiver alone, and whatever followed from those. After a pass
// without notices, the regions commit. An action that cannot be undone lowers the window's edge, and
// then runs in a round. lbts/DESIGN.md has the proof.

const (
	// usualEvents is the number of events for each region that a window aims at. Longer windows even out
	// the load of the regions, but their logs leave the cache.
	usualEvents = 2048
	// In case the events become denser, a region's first pass is limited to denser times the attempts
	// of recent windows, within leastAttempts and mostAttempts.
	denser                      = 4
	leastAttempts, mostAttempts = 256, 8 * usualEvents
	// usualLog and mostLog are the same for the bytes of states that have changed.
	usualLog, mostLog = 1 << 20, 8 << 20
	// usualTime is the longest time for which a window should occupy a worker.
	usualTime = preemptAfter / 4
	// A window should undo no more than one event for keptPerUndone that it keeps.
	keptPerUndone = 12
)

// windows is what the leader knows about the windows of a run.
type windows struct {
	// length is that of the next window.
	length sim.Duration
	// needsRound is set if the next event may be one that cannot be undone.
	needsRound bool
	counts     lbts.Speculation
	// savedBytes is the total size of the large states that were saved.
	savedBytes uint64
}

// tally counts the work of a window.
type tally struct {
	kept, undone uint64
	// savedBytes is the size of the large states that were saved, and logBytes that of their changes.
	savedBytes, logBytes uint64
	busy                 time.Duration
}

func (t tally) plus(o tally) tally {
	return tally{t.kept + o.kept, t.undone + o.undone, t.savedBytes + o.savedBytes, t.logBytes + o.logBytes, t.busy + o.busy}
}

// runWindow runs a window from floor, the time of the first event, until no later than end.
func (x *rounds) runWindow(worker int, floor, end sim.Time) {
	if w := x.all[0].region.world; w.freedom.Windows != 0 {
		r := sim.NewRand(w.freedom.Windows+x.windows.counts.Rounds, 0)
		x.windows.length, x.mostAttempts = max(sim.Duration(w.prog.End)>>r.IntN(8), 1), mostAttempts>>r.IntN(14)
	}
	x.begin(floor, min(floor.Add(x.windows.length), end))
	for _, p := range x.all {
		p.tally = tally{}
	}
	x.lead(worker, openWindow)
	x.finishWindow(worker)
}

// finishWindow runs passes until one leaves no notices, and commits.
func (x *rounds) finishWindow(worker int) {
	for x.hasNotices.Swap(false) {
		x.lead(worker, runPass)
	}
	edge := x.readEdge()
	x.reached = max(x.reached, edge)
	x.lead(worker, settle)

	all, busiest := tally{}, uint64(0)
	for _, p := range x.all {
		all, busiest = all.plus(p.tally), max(busiest, p.tally.kept)
	}
	ws, w := &x.windows, x.all[0].region.world
	ws.counts = ws.counts.Plus(lbts.Speculation{Rounds: 1, Kept: all.kept, Undone: all.undone})
	ws.savedBytes += all.savedBytes
	ws.needsRound = edge < x.end
	ws.adapt(all, w, edge.Sub(x.floor))
	x.mostAttempts = min(max(denser*int(busiest), x.mostAttempts*7/8, leastAttempts), mostAttempts)
}

// adapt sets the length of the next window from the work of the last one, and how far that got.
func (ws *windows) adapt(all tally, w *world, span sim.Duration) {
	regions, workers := uint64(w.regions), time.Duration(min(w.team.Size(), w.regions))
	// load is 100 if the window has just reached one of its aims.
	load := max(
		100*all.kept/(usualEvents*regions),
		100*all.logBytes/(usualLog*regions),
		uint64(100*all.busy/(usualTime*workers)),
		100*keptPerUndone*all.undone/(all.kept+keptPerUndone),
	)
	isWhole := span == ws.length
	if load > 100 {
		ws.length = min(ws.length, span.Add(span))
	}
	switch step := ws.length/8 + 1; {
	case load > 400:
		ws.length -= 4 * step
	case load > 100:
		ws.length -= step
	case isWhole && load < 25:
		ws.length = ws.length.Add(4 * step)
	case isWhole:
		ws.length = ws.length.Add(step)
	}
	ws.length = max(ws.length, w.lookahead)
}

// noteBusy adds the time of a task to the region's load.
func (p *roundRegion) noteBusy(took time.Duration) {
	r := p.region
	r.load.busy += took
	p.tally.busy += took
	if s := r.speculating; s != nil && took > preemptAfter && p.rounds.overdue.Load() {
		s.onlySafeAt = r.now // preemption has made the slow event the last
	}
}
