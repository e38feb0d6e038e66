package claims

import (
	"cmp"
	"context"
	"maps"
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/simnode/simnode/fp"
)

// A batch gets a share of the time that is left, so that batches shrink towards the end of a round.
const (
	// shortestBatch keeps the requests of a batch a small share of its time.
	shortestBatch = 500 * time.Millisecond
	// finestShare is the reciprocal of the share of a round's time below which batches do not shrink.
	finestShare = 40
	// A batch takes at most twice as long as the part is old, within firstBatch and longestBatch. That
	// bounds the work that is lost with a part, and the wait for the first rows.
	firstBatch   = 10 * time.Second
	longestBatch = 10 * time.Minute
	// mostRuns bounds the size of a claim's file.
	mostRuns = 1 << 16
	// patientLosses is how many claims in a row a part may lose to others before it gives up on the
	// dearest runs, for which all parts compete.
	patientLosses = 2
)

// offer is a section with free runs.
type offer struct {
	*section
	// gap is its first stretch of free runs.
	gap stretch
	// free counts all of them.
	free int
	// isClaimed is set if any run of its group is in progress.
	isClaimed bool
}

// urgency orders offers. Costs within a factor of two count as equal, which spreads the parts. A
// group of unknown cost may be the dearest, and so may one whose first run has not ended.
func (o offer) urgency() int {
	const aboveAnyCost = 64
	switch {
	case o.isPreferred:
		return aboveAnyCost + 3
	case o.cost > 0:
		return bits.Len64(uint64(o.cost))
	case o.isClaimed:
		return aboveAnyCost + 1
	}
	return aboveAnyCost + 2
}

// offers returns the sections of the present round that have free runs.
func (c *Crew) offers() (all []offer) {
	l := c.line
	if l == nil {
		return nil
	}
	claimed := union(slices.Collect(maps.Values(c.board.claims)))
	taken := union(l.ran, claimed)
	for i := range l.sections {
		s := &l.sections[i]
		if gaps := taken.gaps(s.stretch); len(gaps) > 0 {
			all = append(all, offer{s, gaps[0], gaps.size(), claimed.gaps(s.whole).size() < s.whole.size()})
		}
	}
	return all
}

// take claims batches until no lane is idle, or the board has no free runs left.
func (c *Crew) take(ctx context.Context, h *hand) error {
	lostAt := map[int]bool{}
	for h.idleLanes() > 0 && len(lostAt) < patientLosses { // By then the board is stale.
		h.tellCosts(c.learnCost)
		all := c.offers()
		open := slices.DeleteFunc(slices.Clone(all), func(o offer) bool { return lostAt[o.from] })
		if len(open) == 0 {
			return nil
		}
		if isStale, err := c.prepare(ctx, h); err != nil || isStale {
			return err
		}
		o := c.choose(open)
		runs, limit := c.sizeBatch(all, o, h.idleLanes())
		b := &batch{line: c.line, stretch: stretch{o.gap.from, o.gap.from + runs}}
		name := c.claimFile(b.line, b.stretch)
		isCreated, err := c.Store.Create(ctx, name, claimContent(c.name, runs))
		if err != nil {
			return err
		}
		o.isPreferred = false
		c.idleSince = time.Now()
		if !isCreated {
			lostAt[o.from] = true
			c.losses++
			continue
		}
		c.board.claims[name] = b.stretch
		c.hasWorked = true
		c.losses = 0
		b.due = time.Now().Add(limit)
		h.add(b)
	}
	return nil
}

// prepare tells the worker of a new round, and of runs that others have begun and given up. The first
// time, that takes so long that the board is stale afterwards.
func (c *Crew) prepare(ctx context.Context, h *hand) (isStale bool, _ error) {
	freed := c.board.sizes[c.Crew+freedSuffix]
	if h.prepared == c.line && c.preparedFreed == freed {
		return false, nil
	}
	if err := h.worker.Prepare(ctx, c.line.Round, freed != c.preparedFreed); err != nil {
		return false, err
	}
	isStale = h.prepared == nil && !c.isLeader
	h.prepared, c.preparedFreed = c.line, freed
	c.idleSince = time.Now()
	return isStale, nil
}

// choose picks one of the most urgent offers.
func (c *Crew) choose(offers []offer) offer {
	if c.losses <= patientLosses {
		most := slices.MaxFunc(offers, func(a, b offer) int { return a.urgency() - b.urgency() }).urgency()
		offers = slices.DeleteFunc(offers, func(o offer) bool { return o.urgency() < most })
	}
	if !c.hasWorked && c.losses == 0 { // Parts that start together see the same offers.
		return offers[c.Index%len(offers)]
	}
	return offers[rand.N(len(offers))]
}

// sizeBatch returns the number of runs in a batch from the chosen offer, and the time after which
// it gives back those that it has not begun. It takes all parts to have as many workers as this one.
func (c *Crew) sizeBatch(all []offer, chosen offer, idleLanes int) (runs int, limit time.Duration) {
	usual := c.line.usualCost()
	if usual == 0 {
		return min(idleLanes, chosen.gap.size()), shortestBatch
	}
	seconds := func(o offer) float64 {
		if o.cost == 0 {
			return usual.Seconds() / float64(c.Workers)
		}
		return o.cost.Seconds() / float64(c.Workers)
	}
	left := 0.0
	for _, o := range all {
		left += fp.Unfused(float64(o.free) * seconds(o))
	}
	longest := min(max(2*time.Since(c.joined), firstBatch), longestBatch)
	shortest := max(time.Since(c.line.seen)/finestShare, shortestBatch)
	share := min(max(left/float64(2*c.Size()), shortest.Seconds()), longest.Seconds())
	runs = int(min(share/seconds(chosen)/max(c.slowness, 1), mostRuns))
	if rest := chosen.gap.size() - runs; rest < runs/2 { // It is not worth a claim of its own.
		runs += rest
	}
	return min(max(runs, idleLanes), chosen.gap.size()), time.Duration(2 * share * float64(time.Second))
}

// learnCost takes note of the cost of runs that this part has finished.
func (c *Crew) learnCost(g *group, cost time.Duration) {
	g.cost = cmp.Or(g.cost, cost)
	c.slowness = cost.Seconds() / g.cost.Seconds()
}

// usualCost returns the mean of the known costs, or 0.
func (l *line) usualCost() time.Duration {
	var total, known time.Duration
	for _, s := range l.sections {
		if s.cost > 0 {
			total += s.cost
			known++
		}
	}
	return total / max(known, 1)
}
