package lbts

import "github.com/simnode/simnode/sim"

// denseRegions is the number of regions up to which a table of all channels is kept. It takes at
// most 1 MB, and is faster than a map.
const denseRegions = 128

// flight summarizes batches in flight: those after the previous entry, up to batch, hold no event
// before least.
type flight struct {
	batch uint64
	least sim.Time
}

// channel tracks the reported batches from one region to another.
//
// A receiver acknowledges all batches up to a number. An entry can therefore never be the minimum
// again once a later entry has an earlier or equal time, and it is dropped. The remaining entries
// increase in both batch and least (a sliding window minimum), so the minimum is at the front and
// each call takes amortized constant time.
type channel struct {
	from           int    // the sending region
	sent, received uint64 // the last batches reported as sent and as received; either may be ahead
	ring           []flight
	head           int // index of the first flight in ring
	n              int // flights in ring
}

// send records the batches after c.sent, up to batch. The receiver may have acknowledged them
// already.
func (c *channel) send(batch uint64, least sim.Time) {
	c.sent = batch
	if batch <= c.received {
		return
	}
	for c.n > 0 && c.at(c.n-1).least >= least {
		c.n--
	}
	if c.n == len(c.ring) {
		c.grow()
	}
	c.ring[(c.head+c.n)&(len(c.ring)-1)] = flight{batch, least}
	c.n++
}

// receive records that all batches up to batch have arrived.
func (c *channel) receive(batch uint64) {
	c.received = batch
	for c.n > 0 && c.at(0).batch <= batch {
		c.head = (c.head + 1) & (len(c.ring) - 1)
		c.n--
	}
}

// least returns the earliest time stamp in flight, or Never.
func (c *channel) least() sim.Time {
	if c.n == 0 {
		return sim.Never
	}
	return c.at(0).least
}

// needed returns the last batch in flight that may hold an event before bound, or 0.
func (c *channel) needed(bound sim.Time) uint64 {
	batch := uint64(0)
	for k := 0; k < c.n; k++ {
		f := c.at(k)
		if f.least >= bound {
			break
		}
		batch = f.batch
	}
	return batch
}

func (c *channel) at(k int) flight { return c.ring[(c.head+k)&(len(c.ring)-1)] }

// grow doubles the ring; its length is a power of two.
func (c *channel) grow() {
	ring := make([]flight, max(4, 2*len(c.ring)))
	for k := range c.n {
		ring[k] = c.at(k)
	}
	c.ring, c.head = ring, 0
}

// restart resets the channel, but keeps its allocated ring.
func (c *channel) restart() { *c = channel{ring: c.ring} }
