package choice

import "github.com/simnode/simnode/sim"

// Regions with borders pay for cuts, and wait for the busiest one. If entities are dealt out to
// them instead, regions are evenly busy and nothing migrates, but each needs a ghost of every
// entity. A Dealer weighs the two by counts alone, so all members of a job reach the same verdict.

// The costs, as multiples of an event that looks for neighbours. They were measured with air traffic.
const (
	// publicationCost is for showing a publication in one more region.
	publicationCost = 5
	// upkeepCost is for keeping a moving ghost in an index, from one cut of borders to the next.
	upkeepCost = 0.33
	// sendCost is for an event that crosses to another region.
	sendCost = 1
	// surveyCost is for an entity at a cut, and regionCutCost for a region.
	surveyCost, regionCutCost = 1.2, 25
	// nodesCutCost is for the messages of a cut among nodes.
	nodesCutCost = 2000
)

const (
	// MostDealingNodes is the largest job that may deal, since every member then talks to all.
	MostDealingNodes = 8
	// mostDealt is the most published entities whose index stays in the cache of each processor.
	mostDealt = 20_000
	// mostDealtCopies limits the memory of all ghosts to about 350 MB.
	mostDealtCopies = 500_000
	// eventsPerEntity is the length of a period, in events for each published entity. It makes the
	// cost of a change small beside that of a period.
	eventsPerEntity = 32
	// unevenShare is the excess of the busiest region from which entities are dealt out again.
	unevenShare = 0.3
	// turnCuts is the number of cuts between two changes of DealInTurn.
	turnCuts = 3
)

// Activity holds the counts of one region. All but Published only grow.
type Activity struct {
	Events, Publications uint64
	// Sends counts the events for other entities.
	Sends uint64
	// Published is the number of entities that have published.
	Published uint64
}

// Deal is the verdict of a Dealer.
type Deal uint8

const (
	// KeepPlaces leaves the entities as they are placed.
	KeepPlaces Deal = iota
	// DealOut deals the entities out, whether or not they were dealt out before.
	DealOut
	// RestoreBorders returns them to the regions of their positions.
	RestoreBorders
)

// Dealer judges the periods of one run.
type Dealer struct {
	Dealing Dealing
	// Nodes is 1 for one process, and Workers counts those of all nodes.
	Nodes, Workers int
	// CutEvery is the time between cuts while regions have borders.
	CutEvery sim.Duration
	// Movable is set if the run can reduce its regions to one for each worker.
	Movable bool
	// IsDealt is set while the entities are dealt out.
	IsDealt bool

	// before holds the counts at the start of the period, which was at the time since.
	before []Activity
	since  sim.Time
	// imbalance is the share of all events by which the busiest region with borders exceeded the mean.
	imbalance float64
	// undone counts how often borders were restored, and cuts the calls of Review.
	undone, cuts int
}

// Restart makes the next call of Review start a period, after the regions have been set up anew.
func (d *Dealer) Restart() { d.before = nil }

// Review takes the counts of all regions at a cut at time t. It keeps the slice.
func (d *Dealer) Review(t sim.Time, regions []Activity) Deal {
	d.cuts++
	if d.Dealing == DealInTurn {
		return d.inTurn()
	}
	if d.before == nil { // the start events say nothing about the rest
		d.before, d.since = regions, t
		return KeepPlaces
	}
	all, busiest := d.period(regions)
	if all.Events < (LeastEvidence+eventsPerEntity*all.Published)<<d.undone {
		return KeepPlaces
	}
	cuts := t.Sub(d.since).Seconds() / d.CutEvery.Seconds()
	d.before, d.since = regions, t
	return d.judge(all, busiest, len(regions), cuts)
}

func (d *Dealer) inTurn() Deal {
	if d.cuts%turnCuts != 1 {
		return KeepPlaces
	}
	d.IsDealt = !d.IsDealt
	if d.IsDealt {
		return DealOut
	}
	return RestoreBorders
}

// period returns the counts of all regions in the period, and the events of the busiest.
func (d *Dealer) period(regions []Activity) (all Activity, busiest uint64) {
	for i, now := range regions {
		before := d.before[i]
		all.Events += now.Events - before.Events
		all.Publications += now.Publications - before.Publications
		all.Sends += now.Sends - before.Sends
		all.Published += now.Published
		busiest = max(busiest, now.Events-before.Events)
	}
	return all, busiest
}

// judge compares what one worker loses to copies and to borders, in a period with so many cuts.
func (d *Dealer) judge(all Activity, busiest uint64, regions int, cuts float64) Deal {
	events, published := float64(all.Events), float64(all.Published)
	workers, copying := float64(min(d.Workers, regions)), regions
	if d.Movable {
		copying = min(d.Workers, regions)
	}
	excess := float64(busiest)/events - 1/workers
	if !d.IsDealt {
		d.imbalance = max(excess, 0)
	}
	// Conversions keep the products from being fused, so that all processors agree.
	ghosts := float64(publicationCost*float64(all.Publications)) + float64(upkeepCost*published*cuts)
	copies := ghosts*float64(copying-1)/workers + sendCost*float64(all.Sends)/workers
	cut := surveyCost*published/workers + float64(regionCutCost*float64(regions))
	if d.Nodes > 1 {
		cut += nodesCutCost
	}
	borders := float64(cut*cuts) + float64(d.imbalance*events)
	size := all.Published * max(mostDealtCopies/mostDealt, uint64(copying))

	switch {
	case !d.IsDealt && copies < borders && copies < events/8 && size <= mostDealtCopies:
		d.IsDealt = true
		return DealOut
	case d.IsDealt && (copies > 2*borders || copies > events/4 || size > 2*mostDealtCopies):
		d.IsDealt = false
		d.undone++
		return RestoreBorders
	case d.IsDealt && float64(busiest)*float64(regions) > (1+unevenShare)*events && busiest > LeastEvidence:
		return DealOut
	}
	return KeepPlaces
}
