package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/sim"
)

// This file performs a Part's share of a cut.

// Cut performs the member's share of a cut at time t and returns the parcel for each other member.
// It is nil if this member has nothing for that one.
func (p *Part) Cut(t sim.Time) ([][]byte, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.capture.blocked = true
	if p.capture.reserved > 0 {
		p.waitForCapture()
	}
	if p.slices.running > 0 || p.cutting >= 0 {
		return nil, fmt.Errorf("internal error: cut at %v while %d regions run and the cut at %v is in progress",
			t, p.slices.running, p.cutting)
	}
	for _, r := range p.own {
		if p.next[r.id] < t {
			return nil, fmt.Errorf("internal error: cut at %v while region %d is at %v", t, r.id, p.next[r.id])
		}
	}
	if promised := slices.Max(p.promises.made); p.w.checksPromises && t < promised {
		return nil, fmt.Errorf("internal error: cut at %v, which could break a promise of %v", t, promised)
	}
	p.takeInboxes()
	p.cutting, p.window.speculativeEnd = t, 0
	// Migrating entities take their events to members that may have voted already.
	p.polls.leastSent = min(p.polls.leastSent, t)
	p.delays.beginCut()
	if p.w.followDeal() {
		p.remapping = time.Now()
		if err := p.followMap(context.Background()); err != nil {
			return nil, err
		}
	}
	migrated, out := p.w.reshape(t)
	if err := p.w.checkArrivals(out); err != nil {
		return nil, err
	}
	p.takeCensus(out)
	p.migrated, p.leaving = p.migrated+migrated, migrated
	return p.w.encodeParcels(out), nil
}

// takeInbox applies the batches in r's inbox and empties it.
func (c *scheduler) takeInbox(r *region) {
	r.applyBatches(c.mail.inbox[r.id])
	c.emptyInbox(r)
}

func (c *scheduler) emptyInbox(r *region) {
	c.mail.spare = append(c.mail.spare, c.mail.inbox[r.id]...)
	c.mail.inbox[r.id] = c.mail.inbox[r.id][:0]
}

// TakeParcel applies another member's parcel for the cut in progress.
func (p *Part) TakeParcel(from int, data []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cutting < 0 {
		return fmt.Errorf("internal error: parcel of member %d without a cut", from)
	}
	if len(data) == 0 {
		return nil
	}
	return p.w.unpack(from, data, p.cutting)
}

// EndCut ends a cut after all parcels have been applied. It returns the next event time of each of
// the member's regions.
func (p *Part) EndCut() ([]sim.Time, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cutting < 0 {
		return nil, errors.New("internal error: the end of a cut that was not started")
	}
	p.w.linkTiles()
	p.w.reviewCensus(p.cutting)
	p.closeWindow()
	p.setCap(p.cutting)
	p.cutting = -1
	p.capture.blocked = false
	p.cuts++
	p.delays.endCut()
	if !p.remapping.IsZero() {
		p.balanced.add(p.leaving, time.Since(p.remapping))
		p.remapping = time.Time{}
	}
	p.changed()
	return p.refreshRegions(), nil
}

// refreshRegions refreshes the statistics and next event times after a cut or restore has changed
// the local regions. It returns those times.
func (p *Part) refreshRegions() (list []sim.Time) {
	p.recount()
	for _, r := range p.own {
		p.setNext(r.id, r.next(), r.nextEffect())
		list = append(list, r.next())
	}
	return list
}

// waitForCapture waits until the capture has no region reserved.
func (c *scheduler) waitForCapture() {
	for c.capture.reserved > 0 {
		c.sleep()
	}
}
