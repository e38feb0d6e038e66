package choice

import (
	"time"

	"github.com/simnode/simnode/lbts"
)

// If a run's lookaheads hold too little work for its workers and its model allows speculation, the
// run tries that before it falls back to fewer regions. Whether speculation pays off depends on the
// machine, so the decision is based on wall time.

const (
	// LeastEvidence is the minimum number of events that a review needs.
	LeastEvidence = 4096
	// slowEvidence is the time after which one region is reviewed with fewer events.
	slowEvidence = 100 * time.Millisecond
	// SmallSize is the Period.Size below which one region tries speculation only for slow events.
	SmallSize = 256
	// retryEvents is the number of events, for each unit of Period.Size, after which one process
	// tries speculation again. It doubles with each try.
	retryEvents = 128
	// mostTries limits the growth of the pause between tries.
	mostTries = 10
	// Saving states may always take 1/savingShare of the time for which regions are busy. The
	// fraction is small because Costs.Copy is several times too low for states outside the cache.
	savingShare = 32
	// contention is the factor by which Costs.Lock grows if many workers use the lock.
	contention = 2
	// leastSliceEvents is the least number of events in a window for a region without a share.
	leastSliceEvents = 8
	// shortWindow is the number of shares for each worker in a window below which plain rounds pay.
	shortWindow = 10
)

// Rough times from which a review estimates what another layout would have taken.
const (
	// moveTime is the time to move one entity or pending event to new regions.
	moveTime = time.Microsecond
	// crossingTime is the time lost per event when there are too many regions, which send events,
	// ghosts and writes across their borders.
	crossingTime = time.Microsecond / 16
	// shareGain is the time saved per share of work by using more regions.
	shareGain = 16 * time.Microsecond
	// windowTime is what conservative regions lose in a window that is almost empty.
	windowTime = time.Microsecond
	// waitingEventTime is what conservative regions lose for each event in such a window.
	waitingEventTime = 200 * time.Nanosecond
	// roundTime is what a speculative window adds to the time for which a region is busy.
	roundTime = 4 * time.Microsecond
	// leastLoss is the wall time that speculation may lose on top of the cost of changing regions.
	// It keeps a single pause of a worker from ending speculation.
	leastLoss = 10 * time.Millisecond
)

// Chooser reviews the periods of one run.
type Chooser struct {
	Costs Costs
	// Workers is the number of workers in one process.
	Workers int
	// MostRegions is the largest number of regions.
	MostRegions int
	// SpeculativeRegions is the usual number of regions for speculation.
	SpeculativeRegions int
	// MaySpeculate is set if the run may choose to speculate.
	MaySpeculate bool
	// CopiesMuch is the result of that function for MostRegions.
	CopiesMuch bool
	// Memory is what the process may use in bytes, or 0 if that is unknown.
	Memory uint64

	// tries counts how often speculation has been given up.
	tries int
	// retryAt is the run's event count from which it may speculate again.
	retryAt uint64
}

// Layout is what a Chooser chooses.
type Layout struct {
	Regions     int
	Speculative bool
}

// Period is what a run has measured since the last settled Verdict.
type Period struct {
	Layout
	Work
	Speculation lbts.Speculation
	// SavedBytes is the size of the large states that speculation has saved.
	SavedBytes uint64
	// AllEvents counts the events since the start of the run.
	AllEvents uint64
	// Size is the number of entities and pending events, which a change of regions must move.
	Size uint64
	// Ghosts is the number of ghosts, and GhostTime the part of Busy that went into them.
	Ghosts    uint64
	GhostTime time.Duration
	// AllowsPlainRounds is set if all regions have the same lookahead, and nothing else forbids such rounds.
	AllowsPlainRounds bool

	// Movable is set if the number of regions can change. The fields below are needed only if
	// Movable is set.
	Movable bool
	// Changes counts how often the number of regions has changed.
	Changes int
	// Rest is the simulated time that is left, as a multiple of the period.
	Rest float64
	// InRounds is the wall time for which the regions have advanced together.
	InRounds time.Duration
	// StateBytes returns the usual size of a state, which takes time to find.
	StateBytes func() uint64
}

// Verdict is the layout in which a run should continue.
type Verdict struct {
	Layout
	// Settled is set if a new period starts. Otherwise the period continues, so that its losses add up.
	Settled bool
}

// HasEvidence reports whether a period is long enough for Review.
func (c *Chooser) HasEvidence(p Period) bool {
	return p.Windows > 0 && (p.Events+p.Windows >= LeastEvidence || (p.Regions == 1 && p.Busy >= slowEvidence))
}

// Review judges a period.
func (c *Chooser) Review(p Period) Verdict {
	v := Verdict{Layout: p.Layout, Settled: true}
	switch sparse := c.isSparse(p); {
	case p.Speculative && !sparse:
		v.Speculative = false
	case p.Speculative && !c.speculationBeatsWaiting(p):
		v.Speculative = false
		c.giveUp(p)
	case p.Speculative && p.Movable:
		return c.reviewSpeculation(p)
	case p.Speculative:
		c.tries = max(c.tries-1, 0)
	case !sparse || !c.MaySpeculate || p.AllEvents < c.retryAt:
		return c.reviewRegions(p)
	case p.Regions > 1:
		v.Speculative = true
	case p.Size < SmallSize && !p.hasSlowEvents():
	case p.Movable && p.repays(p.Busy/4) && c.Costs.SavesCheaply(p.Work, c.ofOneWorker(p.StateBytes())):
		v.Layout = Layout{Regions: c.SpeculativeRegions, Speculative: true}
	default:
		return c.reviewRegions(p)
	}
	return v
}

// isSparse reports whether conservative regions would leave workers idle, since a lookahead lacks a
// share of work for each.
func (c *Chooser) isSparse(p Period) bool {
	return c.BestRegions(p.Work, p.Regions) == 1 || p.shares()/max(p.Windows, 1) < uint64(c.SpeculativeRegions)
}

// reviewRegions judges the number of conservative regions.
func (c *Chooser) reviewRegions(p Period) Verdict {
	best := min(c.BestRegions(p.Work, p.Regions), c.mostWithCopies(p))
	if c.hasShortWindows(p, best > p.Regions) { // in a round, a second region cannot fill a wait
		best = min(best, c.SpeculativeRegions)
	}
	if best == p.Regions || !p.Movable {
		return Verdict{Layout: p.Layout, Settled: true}
	}
	lost := time.Duration(p.shares()) * shareGain
	if surplus := p.Regions - best; surplus > 0 {
		events, windows := time.Duration(p.Events), time.Duration(p.Windows)
		waits := time.Duration(surplus) * windows * c.Costs.Meeting
		lost = min(waits, 2*(events+windows)*windowTime) + events*crossingTime
		lost /= time.Duration(max(min(c.Workers, best)/2, 1)) // those times are for two workers
	}
	// The period continues until it has lost as much time as a change of regions costs. This bounds
	// the loss whatever happens next. Each change doubles the threshold, to keep changes rare.
	if cost := p.changeTime(); lost>>p.Changes < cost || float64(lost)*p.Rest < float64(2*cost) {
		return Verdict{Layout: p.Layout}
	}
	return Verdict{Layout: Layout{Regions: best}}
}

// SuitsPlainRounds reports whether conservative regions should advance in rounds of one lookahead.
// That spares them the scheduler's lock and the solver, but they cannot even out their load.
func (c *Chooser) SuitsPlainRounds(p Period) bool {
	return p.Regions > 1 && c.hasShortWindows(p, false)
}

// hasShortWindows reports whether a period suits plain rounds. If isLenient is set, it allows twice
// the work, so that a load near the threshold does not change the regions back and forth.
func (c *Chooser) hasShortWindows(p Period, isLenient bool) bool {
	most := shortWindow * uint64(c.Workers)
	if isLenient {
		most *= 2
	}
	hasFewWorkers := c.Workers > 1 && c.Workers < manyWorkers
	return p.AllowsPlainRounds && hasFewWorkers && p.shares()/max(p.Windows, 1) < most
}

// BestRegions returns the best number of conservative regions for w; now is the current number.
// Regions that wait for each other anyway do not each need a whole share of work. So regions are
// split in half as long as workers would otherwise be idle, and splitting saves more time than the
// extra regions spend on the scheduler's lock.
func (c *Chooser) BestRegions(w Work, now int) int {
	regions := w.regionsWithShares(c.MostRegions, now)
	windows := max(w.Windows, 1)
	busy, events := w.Busy/time.Duration(windows), w.Events/windows
	enough := c.Workers
	if c.Workers >= manyWorkers {
		enough = c.MostRegions
	}
	for regions > 1 && regions < min(enough, c.MostRegions) {
		more := c.MostRegions
		for (more+1)/2 > regions {
			more = (more + 1) / 2
		}
		saved := busy/time.Duration(regions) - busy/time.Duration(more)
		locked := time.Duration(more-regions) * contention * c.Costs.Lock
		if more > now {
			locked += locked / 2 // as in regionsWithShares
		}
		if saved <= locked || events < leastSliceEvents*uint64(more) {
			break
		}
		regions = more
	}
	return regions
}

// speculationBeatsWaiting reports whether the same regions would have been slower without speculation.
func (c *Chooser) speculationBeatsWaiting(p Period) bool {
	waiting := time.Duration(p.Windows)*windowTime + time.Duration(p.Events)*waitingEventTime
	savesCheaply := c.Costs.saving(c.ofOneWorker(p.SavedBytes)) <= max(waiting, p.Busy/savingShare)
	return savesCheaply && p.Speculation.BeatsWaiting(p.Events)
}

// ofOneWorker returns the part of the saved bytes that delays a run. About half of the workers save
// at the same time.
func (c *Chooser) ofOneWorker(bytes uint64) uint64 { return bytes / uint64(max(c.Workers/2, 1)) }

// reviewSpeculation compares a speculative period with what the best conservative regions would
// have taken.
func (c *Chooser) reviewSpeculation(p Period) Verdict {
	v := Verdict{Layout: p.Layout}
	regions, waiting := 1, c.timeAlone(p)
	// Conservative regions keep about half of the workers busy that a lookahead has work for.
	if gain := min(p.shares()/max(p.Windows, 1), uint64(c.Workers)) / 2; gain > 1 {
		regions, waiting = c.BestRegions(p.Work, p.Regions), waiting/time.Duration(gain)
	}
	best := c.regionsInWindows(p)
	switch lost := p.InRounds - waiting; {
	case best != v.Regions && 2*waiting > p.InRounds && p.repays(p.InRounds/5):
		v.Regions = best
	case lost <= 0:
		v.Settled = true
	case lost >= leastLoss+p.changeTime() && p.repays(lost):
		v.Regions = min(v.Regions, c.SpeculativeRegions) / 2
		if v.Regions <= regions || 2*waiting < p.InRounds {
			v.Layout = Layout{Regions: regions}
			c.giveUp(p)
		}
	}
	return v
}

// regionsInWindows returns the best number of speculating regions. Many workers wait less for each
// other if each has two, but only long windows make up for the further borders.
func (c *Chooser) regionsInWindows(p Period) int {
	const fewEvents, manyEvents = 96, 256 // of one region in a window
	few, many := c.SpeculativeRegions, min(RegionsPerWorker*c.SpeculativeRegions, c.MostRegions)
	each := p.Speculation.Kept / max(p.Speculation.Rounds, 1) / uint64(many)
	switch {
	case c.Workers < manyWorkers || p.Regions < few || many <= few:
		return min(p.Regions, few)
	case p.Changes > 0 || p.Events < 4*manyEvents*uint64(many): // or reviews have kept the windows short
	case each < fewEvents:
		return few
	case each >= manyEvents && p.Regions == few && c.mostWithCopies(p) >= many && p.repays(p.InRounds/20):
		return many
	}
	return p.Regions
}

// timeAlone estimates how long one region would have taken for a speculative period.
func (c *Chooser) timeAlone(p Period) time.Duration {
	s := p.Speculation
	rounds := time.Duration(s.Rounds) * time.Duration(p.Regions) * roundTime
	logging := time.Duration(s.Kept+s.Undone)*c.Costs.Log + c.Costs.saving(p.SavedBytes)
	handlers := max(p.Busy-rounds-logging, 0)
	kept := float64(p.Events) / float64(p.Events+s.Undone)
	return time.Duration(float64(handlers) * kept / (1 + c.Costs.Crowding))
}

// giveUp notes that speculation has not paid. Each time, the next try waits longer.
func (c *Chooser) giveUp(p Period) {
	pause := retryEvents * (p.Size + LeastEvidence) << c.tries
	c.tries = min(c.tries+1, mostTries)
	c.retryAt = p.AllEvents + pause
}

func (p Period) changeTime() time.Duration { return time.Duration(p.Size) * moveTime }

// repays reports whether a change of regions would save at least twice its cost over the rest of
// the run. saved is the time that the change would have saved in this period.
func (p Period) repays(saved time.Duration) bool {
	return float64(saved)*p.Rest >= float64(2*(p.changeTime()+LeastEvidence*moveTime))
}
