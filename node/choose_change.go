package node

import (
	"cmp"
	"context"
	"fmt"
	"runtime"

	"github.com/simnode/simnode/sim"
)

// A run changes its number of regions as a resume does: it ends at a cut, and a new localRun
// restores an image of that moment. The model is not set up again, and no event is repeated. The
// states are not in the image, but are handed over.

// collectFrom is the cost of a change from which the old regions are collected first. A region's
// own buffers count as much as regionCost entities.
const collectFrom, regionCost = 100_000, 4000

// changeRegions returns a localRun that continues c, which has ended at c.changeAt, in the number
// of regions that its chooser wants. It updates o to match. After an error, c is unusable.
func (c *localRun) changeRegions(ctx context.Context, o *Options) (*localRun, error) {
	ch, t := c.chooser, c.changeAt
	ctx = context.WithoutCancel(ctx) // the next localRun handles an interrupt
	o.Pace, o.Paused = c.speed.Pace, c.speed.Paused
	changed := *o
	changed.Regions = ch.wanted
	changed.Workers = min(ch.supply.Allowed, ch.wanted)
	changed.ChooseRegions = false
	changed.dealer = c.w.dealer

	load, outlook := c.totalLoad(), c.w.outlook()
	wasDealt := c.w.placement.IsDealt
	if o.Lens != nil {
		defer o.Lens.detach(c)()
	}
	next, err := c.moveTo(ctx, changed, t)
	if err != nil {
		return nil, fmt.Errorf("internal error: changing to %d regions at %v: %w; please report it, and set the number of regions",
			ch.wanted, t, err)
	}
	next.w.earlierOutlook = outlook
	o.Regions, o.Workers = changed.Regions, changed.Workers
	ch.Choice, ch.earlier = Choice{PerLookahead: ch.wantedFor, Changes: ch.Changes + 1, At: t}, load
	next.takeOver(c, t)
	if next.w.placement.IsDealt && !wasDealt {
		next.balanced.add(next.w.entityCount(), 0)
	}
	if s := next.saver; s != nil {
		s.next = c.saver.next
		if s.isDue(t) {
			next.startCheckpoint(t)
		}
		next.setCut(t)
	}
	if o.Lens != nil {
		o.Lens.attach(next)
	}
	return next, nil
}

// moveTo moves all of the state at time t into the regions of a new localRun.
func (c *localRun) moveTo(ctx context.Context, o Options, t sim.Time) (*localRun, error) {
	for _, r := range c.w.rs {
		c.takeInbox(r)
		r.applyWrites(t) // while the tiles still have their states
	}
	c.w.startHandover(o.Regions)
	image, err := c.image(t)
	if err != nil {
		return nil, err
	}
	o.Restore = image.restoreOnce(c.w.handover)
	c.free()
	prog := c.chooser.prog
	return prepare(ctx, &prog, o)
}

// totalLoad returns the sum of the loads of all regions, including those before earlier changes.
func (c *localRun) totalLoad() RegionLoad {
	sum := c.chooser.earlier
	sum.Events, sum.Bins = min(sum.Events, c.w.past.events), make([]uint64, c.w.bins)
	copy(sum.Bins, c.chooser.earlier.Bins)
	for _, r := range c.w.rs {
		sum.Events += r.events
		sum.Busy += r.load.busy
		for bin, count := range r.load.close(r.events) {
			sum.Bins[bin] += count
		}
	}
	return sum
}

// image captures all of the state at time t. All earlier events must have run, and no worker may be
// running. The next checkpoint of these regions is a full one.
func (c *localRun) image(t sim.Time) (*Image, error) {
	m := &Image{At: t, Regions: make([][]ImageChunk, c.w.regions)}
	err := c.eachChunk(t, func(region int, chunk ImageChunk) { m.Regions[region] = append(m.Regions[region], chunk) })
	if err != nil {
		return nil, err
	}
	return m, nil
}

// eachChunk passes the chunks of an image to take, which may keep them. It calls take for several
// regions at once.
func (c *localRun) eachChunk(t sim.Time, take func(region int, chunk ImageChunk)) error {
	c.mu.Lock() // excludes looks
	c.w.trackFromScratch()
	for _, r := range c.w.rs {
		c.takeInbox(r)
	}
	k, err := c.beginCapture(1, t)
	c.mu.Unlock()
	if err != nil {
		return err
	}
	defer k.Abandon()
	errs := make([]error, len(k.regions))
	c.w.eachRegion(func(i int, _ *region) {
		take(i, ImageChunk{Number: k.number, Kind: chunkOfImage})
		k.regions[i].phase = eventsPhase
		one := Capture{scheduler: k.scheduler, number: k.number, at: t, regions: k.regions[i : i+1], final: true}
		one.backlog = k.backlog
		_, errs[i] = one.Write(func(region int, kind byte, data []byte) error {
			take(region, ImageChunk{k.number, kind, data})
			return nil
		})
	})
	return cmp.Or(errs...)
}

// free drops the regions, so that a large model does not take its memory twice.
func (c *localRun) free() {
	cost := c.w.changeCost() + regionCost*uint64(c.w.regions)
	c.w.rs = nil
	c.w.dir = nil
	c.w.handover = nil
	c.own = nil
	c.mail.spare = nil
	c.mail.spareInbox = nil
	c.rounds.all = nil
	if cost >= collectFrom {
		runtime.GC()
	}
}
