package node

import (
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Regions wait for each other once in each window: a lookahead that starts with an event. They pay
// only if a window holds enough work for each of them. Only running tells how much it holds, and
// that may change. So a run that chooses its regions starts with the most that it may have, which
// costs a dense model nothing, reviews their load at cuts, and changes to the number that fits.
//
// The times of the reviews and what they count follow from the events alone. Wall time matters only
// if fewer events than usual are worth a region, and for speculation (choose_sync.go).

const (
	// regionEvents is the number of plain events in a window that are worth a region.
	regionEvents = 256
	// queryWeight is how many plain events an event counts for if the model searches for
	// neighbours. Reading them from a grid is cheap.
	queryWeight = 8
	// slowEvent is the mean wall time above which events are weighed by that time. It is several
	// times that of usual handlers, so that noise rarely decides.
	slowEvent = 8 * time.Microsecond
	// regionBusy is the wall time of slow events in a window that is worth a region.
	regionBusy = 100 * time.Microsecond
	// leastRegionEvents is the number of events in a window from which others are weighed by their
	// wall time too. That of fewer is mostly the cost of their time slice.
	leastRegionEvents = 32
	// leastEvidence is the smallest number of events from which a review concludes anything.
	leastEvidence = 4096
	// reviews is the number of reviews in a run, after the intervals have grown to their longest.
	reviews = 64
)

// Rough costs, in units of moving one entity or pending event to new regions: about a microsecond.
const (
	// tileCost is the cost of moving a tile.
	tileCost = 64
	// waitCost is what a region too many loses in a window, unless the window is nearly empty.
	waitCost = 8
	// crossingEvents is the number of events in which too many regions lose one unit, by sending
	// events, ghosts and writes across their borders.
	crossingEvents = 16
	// shareGain is what more regions gain for each share of work that is worth a region.
	shareGain = 16
)

// Choice describes how a run chose its number of regions. See Options.ChooseRegions.
type Choice struct {
	// PerLookahead is the number of events per lookahead that last spoke for the final number of
	// regions, counting only lookaheads with events. It is 0 if the run was too short for a change.
	PerLookahead uint64
	// Changes counts the changes of the number of regions.
	Changes int
	// At is the simulated time of the last change.
	At sim.Time
}

// chooser chooses the number of regions of a single-process run. It outlasts rollbacks and changes.
// While the run executes, it is guarded by scheduler.mu.
type chooser struct {
	Choice
	syncChooser
	// prog is the program without its initial states and events. It can still be partitioned.
	prog sim.Program
	// most and workers are the numbers of regions and workers at the start.
	most, workers int
	// lookahead is the shortest between two regions, from when there last were several.
	lookahead sim.Duration

	// due is the time of the next review, and interval the time from there to the one after.
	due      sim.Time
	interval sim.Duration
	// since is the start of the period that the next review judges.
	since sim.Time
	// before holds the counts of each region at that time. It is nil until the first review.
	before []work

	// wanted is the number of regions to change to, or 0.
	wanted int
	// wantedFor is the number of events per lookahead that speaks for it.
	wantedFor uint64
	// stuck is set once a change has failed.
	stuck bool
	// earlier is the total load of the regions before the last change.
	earlier RegionLoad
	// drawn holds the regions at the start, which the model's pictures show whatever is chosen.
	drawn []sim.Box
	// pick, if not nil, replaces the judgement of a review. Only tests set it.
	pick func() int
}

// work holds the counts of a region, or of all regions in a period.
type work struct {
	events, windows uint64
	busy            time.Duration
}

// newChooser returns nil if there is nothing to choose. p must not have been taken yet.
func newChooser(p *sim.Program, o Options) *chooser {
	ch := &chooser{most: o.Regions, workers: o.Workers}
	ch.fixedRegions = !o.ChooseRegions
	ch.maySpeculate = o.Sync == lbts.Auto && triesSpeculation(p) && (o.Workers > 1 || ch.fixedRegions)
	if o.Regions == 1 || o.Sync == lbts.Speculative || ch.fixedRegions && !ch.maySpeculate {
		return nil
	}
	if o.ChooseRegions {
		ch.prog = *p
		ch.prog.EntityState, ch.prog.Initial = nil, nil
	}
	return ch
}

// chooseWith has ch, which may be nil, review the run from time t on. No event may have run yet.
func (c *localRun) chooseWith(ch *chooser, t sim.Time) {
	if c.chooser = ch; ch == nil {
		return
	}
	if ch.drawn == nil {
		ch.drawn = boxes(c.w.firstMap)
	}
	// The first review only starts a period, since the start events say nothing about the rest.
	ch.before, ch.wanted = nil, 0
	c.setSpeculative(ch.speculative && c.w.regions > 1)
	ch.due, ch.interval = t.Add(1), max(ch.interval, c.w.lookahead)
	c.setCut(t)
}

// review is called at each cut, and judges the period before it if that is due and has had enough
// events. It sets chooser.wanted if a change would pay.
func (c *localRun) review(t sim.Time) {
	ch, w := c.chooser, c.w
	if ch == nil || t < ch.due {
		return
	}
	ch.due = t.Add(ch.interval)
	ch.interval = min(ch.interval.Add(ch.interval), max(sim.Duration(w.prog.End)/reviews, w.lookahead.Mul(16)))
	if ch.before == nil {
		c.startPeriod(t)
		return
	}
	if ch.pick != nil {
		ch.wanted = ch.pick()
		c.setSpeculative(ch.maySpeculate && !c.speculative && w.regions > 1)
		return
	}
	done := c.period(t)
	if done.events+done.windows < leastEvidence || done.windows == 0 {
		return
	}
	ch.wanted = 0
	shares, per := done.shares(w), max(done.events/done.windows, 1)
	regions := ch.regionsFor(shares/done.windows, w.regions)
	if c.reviewSync(t, done, regions == 1) {
		ch.PerLookahead, ch.wantedFor = per, per
		return
	}
	if regions == w.regions {
		ch.PerLookahead = per
		c.startPeriod(t)
		return
	}
	// The period goes on until it has lost as much as a change costs, which bounds the loss whatever
	// comes next. Each change doubles that wait, so that there are few.
	lost, cost := shareGain*shares, w.changeCost()
	if regions < w.regions {
		waits := waitCost * uint64(w.regions-regions) * done.windows
		lost = min(waits, 2*(done.events+done.windows)) + done.events/crossingEvents
	}
	toLose := float64(lost) * w.prog.End.Sub(t).Seconds() / t.Sub(ch.since).Seconds()
	if lost>>ch.Changes >= cost && toLose >= 2*float64(cost) && !ch.stuck {
		ch.wanted, ch.wantedFor = regions, per
	}
}

// startPeriod starts to count the work of each region at the cut at time t.
func (c *localRun) startPeriod(t sim.Time) {
	ch, w := c.chooser, c.w
	ch.since, ch.before, ch.roundsBefore = t, make([]work, w.regions), c.roundsWork()
	if w.regions > 1 {
		ch.lookahead = sim.Forever
	}
	for i, r := range w.rs {
		window := ch.lookahead
		if w.regions > 1 {
			window = c.solver.Lookahead(i)
			ch.lookahead = min(ch.lookahead, window)
		}
		r.load.countWindows(window)
		ch.before[i] = work{events: r.events, busy: time.Duration(r.busy)}
	}
}

// period returns the work of all regions in the period that ends at time t. The region with the
// most windows sets the pace for the others.
func (c *localRun) period(t sim.Time) (all work) {
	ch := c.chooser
	if steps := &c.w.prog.Steps; steps.Every > 0 { // regions also wait after a phase without turns
		all.windows = uint64(t.Sub(ch.since)/steps.Every) * uint64(len(steps.Phases))
	}
	for i, r := range c.w.rs {
		all.events += r.events - ch.before[i].events
		all.busy += time.Duration(r.busy) - ch.before[i].busy
		all.windows = max(all.windows, r.load.windows)
	}
	return all
}

// changeCost returns the cost of moving all of the state to new regions.
func (w *world) changeCost() uint64 {
	n := tileCost * len(w.prog.Tiles)
	for _, r := range w.rs {
		n += r.ents.len() + r.queue.Len()
	}
	return uint64(n)
}

// shares returns how many times the work would be worth a region, if it all fell into one window.
func (k work) shares(w *world) uint64 {
	plain := k.events
	if w.limits.Range > 0 && !w.hasGrid {
		plain *= queryWeight
	}
	if uint64(k.busy/slowEvent) > k.events {
		return min(uint64(k.busy/regionBusy), k.events)
	}
	return max(plain/regionEvents, min(uint64(k.busy/regionBusy), k.events/leastRegionEvents))
}

// regionsFor returns the number of regions for the given shares per window: the most, or a half, a
// quarter and so on of it. More regions than now must have work to spare, so that a load near the
// threshold does not change them back and forth.
func (ch *chooser) regionsFor(shares uint64, now int) int {
	n := ch.most
	for n > 1 && (uint64(n) > shares || n > now && uint64(n+n/2) > shares) {
		n = (n + 1) / 2
	}
	return n
}

// isChangeDue reports whether the run should end at this cut to change its regions. A checkpoint
// that is being written delays that, since it reads the regions.
func (c *localRun) isChangeDue() bool {
	s := c.saver
	return c.chooser != nil && c.chooser.wanted > 0 && (s == nil || !s.saving && s.taken == nil)
}

// complete adds to an outcome what the run did in earlier regions. Their load is divided evenly
// among the final ones.
func (ch *chooser) complete(out *Outcome, w *world) {
	out.Choice, out.drawn = new(ch.Choice), ch.drawn
	n := uint64(len(out.Regions))
	// After a rollback, the regions have handled some of the earlier events themselves.
	events := min(ch.earlier.Events, w.past.events)
	for i := range out.Regions {
		r := &out.Regions[i]
		r.Events += (events + uint64(i)) / n
		r.Busy += ch.earlier.Busy / time.Duration(n)
		for bin, count := range ch.earlier.Bins {
			r.Bins[bin] += (count + uint64(i)) / n
		}
	}
}
