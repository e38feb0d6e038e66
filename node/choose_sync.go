package node

import (
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// With lbts.Auto, a run whose windows hold too little work for two regions tries speculation, if the
// model allows that, before it falls back to one region. Whether rounds pay depends on the machine,
// so wall time decides.

// What speculation adds to the time for which regions are busy.
const (
	roundTime    = 4 * time.Microsecond // for each region
	logTime      = 30 * time.Nanosecond
	kilobyteTime = 100 * time.Nanosecond // of saved states
)

// What conservative regions lose in a window that is almost empty, and for each event in it.
const (
	windowTime       = time.Microsecond
	waitingEventTime = 200 * time.Nanosecond
)

const (
	// Saving states may always take 1/savingShare of the time for which regions are busy. That is
	// little, since kilobyteTime is several times too low for states outside the cache.
	savingShare = 32
	// leastLoss is the wall time that speculation may lose besides the cost of a change, so that one
	// pause of a worker does not end it.
	leastLoss = 10 * time.Millisecond
	// retryEvents is the number of events, for each unit of a change's cost, after which a run tries
	// speculation again. It doubles with each try.
	retryEvents = 128
	// manyLookaheads is the length of a run, in lookaheads, from which most of them are likely to be
	// almost empty.
	manyLookaheads = 200_000
)

// suitsSpeculation reports whether speculation is worth a try. Phases never run speculatively.
func suitsSpeculation(p *sim.Program) bool { return p.Steps.Every == 0 }

// triesSpeculation reports whether a run with lbts.Auto may speculate.
func triesSpeculation(p *sim.Program) bool { return p.AllowsSpeculation() && suitsSpeculation(p) }

// speculativeRegions returns the best number of regions for rounds, in which every border counts
// and no worker has to wait for a bound.
func speculativeRegions(p *sim.Program, most, workers int) int {
	return min(most, max(workers, len(p.Apart)+1))
}

// startingFor returns the options with the number of regions at the start. A run whose lookaheads
// are likely to be almost empty starts with the number for speculation, which saves a change.
func (o Options) startingFor(p *sim.Program) Options {
	likely := o.Sync == lbts.Auto && suitsSpeculation(p) && sim.Duration(p.End)/manyLookaheads >= p.Limits.Lookahead
	if o.ChooseRegions && o.Workers > 1 && (likely || o.Sync == lbts.Speculative) {
		o.Regions = speculativeRegions(p, o.Regions, o.Workers)
	}
	return o
}

// syncChooser is the part of a chooser that decides whether regions speculate.
type syncChooser struct {
	maySpeculate bool
	// speculative is the choice, which the next localRun takes over.
	speculative bool
	// fixedRegions is set if only the synchronization is chosen.
	fixedRegions bool
	// tries counts how often speculation has been given up.
	tries int
	// retryAt is the run's event count from which it may speculate again.
	retryAt uint64
	// roundsBefore holds the totals at the start of the period.
	roundsBefore roundsWork
}

// roundsWork holds the totals of a localRun's rounds.
type roundsWork struct {
	lbts.Speculation
	wall       time.Duration
	savedBytes uint64
}

// savingSince estimates the time spent on saving states after an earlier value of k.
func (k roundsWork) savingSince(before roundsWork) time.Duration {
	return time.Duration(k.savedBytes-before.savedBytes) / 1000 * kilobyteTime
}

func (c *localRun) roundsWork() roundsWork {
	k := roundsWork{Speculation: c.speculation, wall: c.roundsTime}
	for _, s := range c.rounds.all {
		k.savedBytes += s.savedBytes
	}
	return k
}

// reviewSync judges the synchronization in the period that ends at time t. sparse is set if
// conservative regions would not pay. It reports whether it has also judged the number of regions.
func (c *localRun) reviewSync(t sim.Time, done work, sparse bool) bool {
	ch, w := c.chooser, c.w
	switch {
	case c.speculative && !sparse:
		c.setSpeculative(false)
	case c.speculative && !c.roundsBeatWaiting(done):
		c.giveUpSpeculation()
	case c.speculative && !ch.fixedRegions && !ch.stuck:
		c.reviewRounds(t, done)
		return true
	case !sparse || !ch.maySpeculate || w.eventCount() < ch.retryAt:
		if !ch.fixedRegions {
			return false
		}
	case w.regions > 1:
		c.setSpeculative(true)
	case c.repaysChange(t, done.busy/4) && !ch.stuck && w.savesCheaply(done.events, done.busy):
		ch.wanted, ch.speculative = speculativeRegions(w.prog, ch.most, ch.workers), true
		// A try that fails should end soon, so the reviews start with a short interval again.
		enough := t.Sub(ch.since) / sim.Duration(done.events/leastEvidence+1)
		ch.interval = min(ch.interval, max(enough, w.lookahead))
	}
	c.startPeriod(t)
	return true
}

// roundsBeatWaiting reports whether the same regions would have been slower in the period without
// speculation.
func (c *localRun) roundsBeatWaiting(done work) bool {
	now, before := c.roundsWork(), c.chooser.roundsBefore
	if !now.Since(before.Speculation).BeatsWaiting(done.events) {
		return false
	}
	waiting := time.Duration(done.windows)*windowTime + time.Duration(done.events)*waitingEventTime
	return now.savingSince(before) <= max(waiting, done.busy/savingShare)
}

// savesCheaply reports whether speculation could beat one region, in which so many events took the
// given time, although it must save a state for each.
func (w *world) savesCheaply(events uint64, busy time.Duration) bool {
	saving := time.Duration(events) * time.Duration(w.stateKilobytes()) * kilobyteTime
	return saving <= max(time.Duration(events)*waitingEventTime, busy/4)
}

// reviewRounds compares the rounds of a period with what one region would have taken.
func (c *localRun) reviewRounds(t sim.Time, done work) {
	ch, w, now := c.chooser, c.w, c.roundsWork()
	counts, wall := now.Since(ch.roundsBefore.Speculation), now.wall-ch.roundsBefore.wall
	useful := done.busy - time.Duration(counts.Rounds)*time.Duration(w.regions)*roundTime -
		time.Duration(counts.Kept+counts.Undone)*logTime - now.savingSince(ch.roundsBefore)
	alone := time.Duration(float64(max(useful, 0)) * float64(done.events) / float64(done.events+counts.Undone))
	best := speculativeRegions(w.prog, ch.most, ch.workers)
	switch lost := wall - alone; {
	case w.regions > best && 2*alone > wall && c.repaysChange(t, wall/5):
		ch.wanted = best
	case lost <= 0:
		c.startPeriod(t)
	case lost >= leastLoss+time.Duration(w.changeCost())*time.Microsecond && c.repaysChange(t, lost):
		if ch.wanted = min(w.regions, best) / 2; ch.wanted <= 1 || 2*alone < wall {
			ch.wanted = 1
			c.giveUpSpeculation()
		}
	}
}

// repaysChange reports whether the rest of the run would repay a change of regions twice, if the
// change would have saved the given time in the period that ends at time t.
func (c *localRun) repaysChange(t sim.Time, saved time.Duration) bool {
	periods := c.w.prog.End.Sub(t).Seconds() / t.Sub(c.chooser.since).Seconds()
	return float64(saved.Microseconds())*periods >= float64(2*(c.w.changeCost()+leastEvidence))
}

func (c *localRun) setSpeculative(on bool) { c.speculative, c.chooser.speculative = on, on }

func (c *localRun) giveUpSpeculation() {
	ch := c.chooser
	c.setSpeculative(false)
	ch.retryAt = c.w.eventCount() + retryEvents*(c.w.changeCost()+leastEvidence)<<min(ch.tries, 20)
	ch.tries++
}

// eventCount returns the number of events that the run has handled. No region may be running.
func (w *world) eventCount() uint64 {
	n := w.past.events
	for _, r := range w.rs {
		n += r.events
	}
	return n
}
