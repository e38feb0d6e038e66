package node

import (
	"time"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node/internal/margins"
	"github.com/simnode/simnode/sim"
)

// This file measures the periods of a single-process run for a choice.Chooser, and follows its
// verdicts. The times of the reviews follow from the events alone, unless the load rises steeply.

const (
	// reviews is the number of reviews in a run, after the intervals have grown to their longest.
	reviews = 64
	// tileCost is the number of entities that take as long to move to new regions as a tile.
	tileCost = 64
	// A review comes early once the regions have been busy for at least leastBusy, and for
	// steepRise times as long as between the last two reviews. Under an even load, the busy time at
	// most doubles from one review to the next.
	steepRise = 4
	leastBusy = 100 * time.Millisecond
)

// Choice describes how a run chose its number of regions. See Options.ChooseRegions.
type Choice struct {
	// PerLookahead is the number of events per lookahead at the last review that favoured the final
	// number of regions, counting only lookaheads with events. It is 0 if the run was too short for
	// a change.
	PerLookahead uint64
	// Changes counts the changes of the number of regions.
	Changes int
	// At is the simulated time of the last change.
	At sim.Time
	// Processors is the number that other programs left to the run at its end, or 0 if it had enough.
	Processors int
}

// chooser chooses the number of regions of a single-process run. It outlasts rollbacks and changes.
// While the run executes, it is guarded by scheduler.mu.
type chooser struct {
	Choice
	choice.Chooser
	// speculative is the chosen synchronization, which the next localRun takes over.
	speculative bool
	// plain is set if conservative regions should advance in plain rounds.
	plain bool
	// fixedRegions is set if only the synchronization is chosen.
	fixedRegions bool
	// prog is the program without its initial states and events. It can still be partitioned.
	prog   sim.Program
	supply choice.Supply
	// quiet holds the bounds of the choice on a quiet machine.
	quiet choice.Chooser
	// lookahead is the shortest lookahead between two regions, as of the last time that the run had
	// several.
	lookahead sim.Duration

	// due is the time of the next review, and interval the time from there to the one after.
	due      sim.Time
	interval sim.Duration
	// busy is the time for which the regions had been busy at the last review, and patience how much
	// may be added before the next is overdue.
	busy, patience time.Duration
	isOverdue      bool
	// since is the start of the period that the next review judges.
	since sim.Time
	// before holds the counts at that time. It is nil until the first review.
	before *choice.Period
	// slices is the number of time slices at that time.
	slices int

	// wanted is the number of regions to change to, or 0.
	wanted int
	// wantedFor is the number of events per lookahead that has led to wanted.
	wantedFor uint64
	// earlier is the total load of the regions before the last change.
	earlier RegionLoad
	// drawn holds the regions at the start, which the model's pictures show whatever is chosen.
	drawn []sim.Box
	// pick, if not nil, replaces the judgement of a review. Only tests set it.
	pick func() int
}

// startingFor returns the options with the number of regions at the start. If its lookaheads are
// likely to hold hardly any events, a run starts with the number of regions that suits speculation
// or, if the run is small, with one region. That saves a later change.
func (o Options) startingFor(p *sim.Program) Options {
	likely := o.Sync == lbts.Speculative || (o.Sync == lbts.Auto && choice.IsLikelySparse(p))
	if o.ChooseRegions && o.Workers > 1 && likely {
		o.Regions = choice.SpeculativeRegions(p, o.Regions, o.Workers)
		if o.Sync == lbts.Auto && o.Restore == nil && len(p.EntityKind) < choice.SmallSize {
			o.Regions, o.Workers = 1, 1
		}
	}
	if o.Sync != lbts.Speculative && o.copiesMuch(p) {
		o.Regions = max(choice.CopyingRegions, len(p.Apart)+1)
		o.Workers = min(o.Workers, o.Regions)
	}
	return o
}

// RegionsWithinGhosts returns the number of regions beyond which a program's ghosts outweigh the
// work on its own entities, or 0 if there is none. The scenario's entities must still be present.
func RegionsWithinGhosts(p *sim.Program) int {
	if !choice.Searches(p) {
		return 0
	}
	return choice.WithinGhosts(MaxRegions, func(regions int) float64 {
		listed, spawned := margins.Shares(p, regions)
		return max(listed, spawned)
	})
}

func (o Options) copiesMuch(p *sim.Program) bool {
	if !o.ChooseRegions || o.Regions <= max(choice.CopyingRegions, len(p.Apart)) {
		return false
	}
	listed, spawned := margins.Shares(p, o.Regions)
	return (choice.Searches(p) && choice.CopiesMuch(listed, len(p.EntityKind), o.Regions)) ||
		choice.MayCopyMuch(spawned, o.Regions)
}

// newChooser returns nil if there is nothing to choose. p must not have been taken yet.
func newChooser(p *sim.Program, o Options) *chooser {
	if o.Regions == 1 || o.Sync == lbts.Speculative {
		return nil
	}
	ch := &chooser{fixedRegions: !o.ChooseRegions, lookahead: p.Limits.Lookahead}
	ch.supply = choice.Supply{Most: o.Workers, Allowed: o.Workers}
	ch.Chooser = choice.Chooser{
		Costs:              choice.Usual(0),
		Workers:            o.Workers,
		MostRegions:        o.Regions,
		SpeculativeRegions: choice.SpeculativeRegions(p, o.Regions, o.Workers),
		MaySpeculate:       o.Sync == lbts.Auto && choice.MaySpeculate(p) && (o.Workers > 1 || ch.fixedRegions),
	}
	if o.copiesMuch(p) {
		ch.CopiesMuch, ch.Memory = true, uint64(limits.Memory())
	}
	ch.quiet = ch.Chooser
	if ch.fixedRegions && !ch.MaySpeculate {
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
	c.chooser = ch
	if ch == nil {
		return
	}
	if ch.drawn == nil {
		ch.drawn = boxes(c.w.placement.First)
	}
	ch.Workers = max(ch.Workers, c.w.team.Size())
	// The first review only starts a period, since the start events say nothing about the rest.
	ch.before, ch.wanted = nil, 0
	c.setSpeculative(ch.speculative && c.w.regions > 1)
	c.setPlainRounds(ch.plain)
	ch.due, ch.interval = t.Add(1), max(ch.interval, c.w.lookahead)
	c.setCut(t)
}

// review is called at each cut, and judges the period before it if that is due and has had enough
// events. It sets chooser.wanted if a change would pay.
func (c *localRun) review(t sim.Time) {
	ch, w := c.chooser, c.w
	if ch == nil || (t < ch.due && !ch.isOverdue) {
		return
	}
	busy := c.busyTime()
	ch.patience = max(steepRise*(busy-ch.busy), leastBusy)
	ch.busy, ch.isOverdue = busy, false
	ch.due = t.Add(ch.interval)
	ch.interval = min(ch.interval.Add(ch.interval), max(sim.Duration(w.prog.End)/reviews, w.lookahead.Mul(16)))
	if ch.before == nil {
		c.startPeriod(t)
		return
	}
	if ch.pick != nil {
		ch.wanted = ch.pick()
		c.setPlainRounds(ch.wanted%2 == 0)
		c.setSpeculative(ch.MaySpeculate && !c.speculative && w.regions > 1)
		return
	}
	if p := c.period(t); ch.HasEvidence(p) && !c.followSupply(p) {
		c.setPlainRounds(ch.SuitsPlainRounds(p))
		c.follow(ch.Review(p), p, t)
	}
}

// hastenReview asks for a review at once if a run that could have more regions has become much
// busier. A population that keeps doubling would do most of its work before the next regular review.
func (c *localRun) hastenReview() {
	c.mu.Lock()
	defer c.mu.Unlock()
	ch := c.chooser
	if ch == nil || ch.before == nil || ch.isOverdue || c.ready.looking > 0 || c.interrupted || c.over {
		return
	}
	mayGrow := !ch.fixedRegions && ch.pick == nil && c.w.regions < ch.MostRegions
	if mayGrow && c.busyTime()-ch.busy > ch.patience {
		ch.isOverdue = true
		c.setHold(true)
	}
}

// busyTime returns the wall time of the time slices that have ended. Regions may be running.
func (c *scheduler) busyTime() (sum time.Duration) {
	for _, r := range c.own {
		sum += c.stats[r.id].Busy
	}
	return sum
}

// follow acts on the verdict on the period that ends at time t.
func (c *localRun) follow(v choice.Verdict, p choice.Period, t sim.Time) {
	ch := c.chooser
	ch.wanted, ch.wantedFor = 0, max(p.Events/p.Windows, 1)
	if v.Regions != p.Regions {
		ch.wanted = v.Regions
	}
	if v.Settled || p.Speculative {
		ch.PerLookahead = ch.wantedFor
	}
	ch.speculative = v.Speculative
	c.speculative = v.Speculative && p.Regions > 1
	if v.Speculative && p.Regions == 1 {
		// A try that fails should end soon, so the reviews start with a short interval again.
		enough := t.Sub(ch.since) / sim.Duration(p.Events/choice.LeastEvidence+1)
		ch.interval = min(ch.interval, max(enough, c.w.lookahead))
	}
	if v.Settled {
		c.startPeriod(t)
	}
}

func (c *localRun) setSpeculative(on bool) { c.speculative, c.chooser.speculative = on, on }

// startPeriod starts to count the work of each region at the cut at time t.
func (c *localRun) startPeriod(t sim.Time) {
	ch, w := c.chooser, c.w
	ch.since, ch.before = t, new(c.countsSince(choice.Period{}))
	ch.slices = c.slices.begun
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
		r.load.skims = w.regions == 1
	}
}

// countsSince returns how much the run's counters have grown since an earlier reading.
func (c *localRun) countsSince(before choice.Period) (p choice.Period) {
	for _, r := range c.w.rs {
		p.Busy += r.load.busy
		if r.view != nil {
			p.Ghosts += uint64(max(r.view.ghosts(), 0))
			p.GhostTime += r.view.receiving.total() + r.view.showing.total()
		}
	}
	p.SavedBytes = c.rounds.windows.savedBytes
	p.Busy -= before.Busy
	p.GhostTime = max(p.GhostTime-before.GhostTime, 0)
	p.SavedBytes -= before.SavedBytes
	p.AllEvents = c.w.eventCount()
	p.Events = p.AllEvents - before.AllEvents
	p.Speculation = c.speculation.Since(before.Speculation)
	p.InRounds = c.roundsTime - before.InRounds
	return p
}

// period describes the period that ends at time t.
func (c *localRun) period(t sim.Time) choice.Period {
	ch, w := c.chooser, c.w
	p, length := c.countsSince(*ch.before), t.Sub(ch.since)
	if steps := &w.prog.Steps; steps.Every > 0 { // regions also wait after an empty phase
		p.Windows = uint64(length/steps.Every) * uint64(len(steps.Phases))
	}
	for _, r := range w.rs {
		p.Windows = max(p.Windows, r.load.windowsUntil(t, r.events))
	}
	if w.runsAhead && !c.speculative { // regions wait at most once in each time slice
		p.Windows = min(p.Windows, uint64((c.slices.begun-ch.slices)/w.regions)+1)
	}
	p.Layout = choice.Layout{Regions: w.regions, Speculative: c.speculative}
	p.AllowsPlainRounds = c.allowsPlainRounds()
	p.Searches = choice.Searches(w.prog)
	p.Size = w.changeCost()
	p.Movable = !ch.fixedRegions
	p.Changes = ch.Changes
	p.Rest = w.prog.End.Sub(t).Seconds() / length.Seconds()
	p.StateBytes = w.usualStateBytes
	return p
}

func (w *world) usualStateBytes() uint64 { return 1000 * uint64(w.stateKilobytes()) }

// eventCount returns the number of events that the run has handled. No region may be running.
func (w *world) eventCount() uint64 {
	n := w.past.events
	for _, r := range w.rs {
		n += r.events
	}
	return n
}

// changeCost returns the cost of moving all of the state to new regions.
func (w *world) changeCost() uint64 {
	n := tileCost * len(w.prog.Tiles)
	for _, r := range w.rs {
		n += r.ents.len() + r.queue.Len()
	}
	return uint64(n)
}

// isChangeDue reports whether the run should end at this cut to change its regions. A checkpoint
// that is being written delays that, since it reads the regions.
func (c *localRun) isChangeDue() bool {
	s := c.saver
	return c.chooser != nil && c.chooser.wanted > 0 && (s == nil || !s.isBusy())
}

// complete adds to an outcome what the run did in earlier regions. Their load is divided evenly
// among the final ones.
func (ch *chooser) complete(out *Outcome, w *world) {
	out.Choice, out.drawn = new(ch.Choice), ch.drawn
	if s := &ch.supply; s.Allowed < s.Most {
		out.Choice.Processors = s.Allowed
	}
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
