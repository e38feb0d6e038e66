package node

import (
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
)

// costs tells the balancer which of a region's entities take the region's time. Events are timed
// only if they are slow. If they are fast, a run can afford to find a hot spot by a series of new
// maps instead.
type costs struct {
	// seconds holds the recent time of each slot.
	seconds []float32
	// on is set during a time slice that is timed, and isWorthwhile if the next one should be.
	on, isWorthwhile bool
	origin           time.Time
	ledger           *parallel.Ledger
	// slot is the receiver of the event that has run since started, or -1.
	slot    int
	started time.Duration
	// halved holds the region's statistics when older times last lost half of their weight.
	halved RegionStats
}

const (
	// timedEvent is the mean time of events from which reading the clock costs about 1 %.
	timedEvent = 5 * time.Microsecond
	// Times are halved after this much work, and at least a lookahead.
	halvingTime, halvingEvents = 100 * time.Millisecond, 256
)

// startTiming is called before a time slice in a run with several regions.
func (r *region) startTiming(origin time.Time) {
	c := &r.costs
	if c.isWorthwhile {
		c.origin, c.ledger = origin, r.world.team.Ledger
		c.slot = -1
		c.on, r.needsSlowPath = true, true
	}
}

// next adds the time of the last event to its slot, and starts to time an event for the given slot.
func (c *costs) next(slot int) {
	now := c.ledger.Now(c.origin)
	if c.slot >= 0 {
		for len(c.seconds) <= c.slot {
			c.seconds = append(c.seconds, 0)
		}
		c.seconds[c.slot] += float32((now - c.started).Seconds())
	}
	c.slot, c.started = slot, now
}

// endTiming is called after the time slice.
func (r *region) endTiming() {
	c := &r.costs
	if c.on {
		c.next(-1)
		c.on, r.needsSlowPath = false, r.world.needsSlowPath()
	}
	busy, events := r.load.busy-c.halved.Busy, r.events-c.halved.Events
	c.isWorthwhile = busy > timedEvent*time.Duration(events)
	if busy < halvingTime || events < halvingEvents || r.now.Sub(c.halved.Now) < r.world.lookahead {
		return
	}
	c.halved = r.stats()
	if !c.isWorthwhile {
		c.seconds = nil
	}
	for slot := range c.seconds {
		c.seconds[slot] /= 2
	}
}

func (c *costs) of(slots ...uint32) (seconds float64) {
	for _, slot := range slots {
		if int(slot) < len(c.seconds) {
			seconds += float64(c.seconds[slot])
		}
	}
	return seconds
}

// draw picks a slot with a chance in proportion to its time. left is a random number below the sum
// of the times of all slots.
func (c *costs) draw(slots []uint32, left float64) uint32 {
	for _, slot := range slots {
		left -= c.of(slot)
		if left < 0 {
			return slot
		}
	}
	return slots[0]
}
