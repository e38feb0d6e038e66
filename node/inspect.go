package node

import (
	"fmt"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// This file decodes the traffic between members, for tools that check a run from outside.

// Content summarizes one segment of an event frame, which region From sends to region To. To is -1
// for a list of spawned entities, which goes to all regions.
type Content struct {
	From, To int
	// Events is the earliest event time in the segment, or Never if it has no events.
	Events sim.Time
}

// Contents yields the events and births of an event frame without applying them. It returns an error
// if the frame is malformed.
func Contents(p *sim.Program, data []byte, yield func(Content)) error {
	d := newReader(data)
	for d.Len() > 0 {
		switch kind := d.Uint8(); kind {
		case segmentEvents:
			yield(d.content(p))
		case segmentBirths:
			yield(Content{From: d.region(MaxRegions), To: -1, Events: sim.Never})
			d.Bytes(8 * d.count(8))
		case segmentAddresses:
			d.Bytes(2)
			d.Bytes(8 * d.count(8))
		case segmentMark:
			d.Bytes(1)
		case segmentBallot:
			d.ballot(p)
		case segmentDeaths:
			d.Bytes(8 * d.count(8))
		case segmentPromise:
			d.Bytes(10)
		default:
			d.fail("segment of kind %d", kind)
		}
	}
	if err := d.done(); err != nil {
		return fmt.Errorf("contents of an event frame: %w", err)
	}
	return nil
}

func (d *reader) content(p *sim.Program) Content {
	c := Content{From: d.region(MaxRegions), To: d.region(MaxRegions), Events: sim.Never}
	for range d.count(minMessageSize) {
		var m sim.Message
		d.message(&m)
		c.Events = min(c.Events, m.Time)
	}
	for range d.count(publicationSize) {
		d.publication(kindsOf(p))
	}
	if len(p.Tiles) > 0 {
		d.packedWrites(p, anyTile, nil, new(writes))
	}
	return c
}

// Unsent yields, as event frames, the data for other members that Collect has not taken yet. The
// caller must not modify the data.
func (p *Part) Unsent(yield func(to int, data []byte)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for m, pieces := range p.outgoing {
		for _, piece := range pieces {
			yield(m, piece.data[control.FrameRoom:])
		}
	}
}

// Moves yields the migrations listed in a parcel from Part.Cut. It returns an error if the list is
// malformed.
func Moves(parcel []byte, yield func(id sim.EntityID, to int)) error {
	if len(parcel) == 0 {
		return nil
	}
	d := newReader(parcel)
	for range d.count(10) {
		id, to := sim.EntityID(d.Uint64()), d.region(MaxRegions)
		if d.Err() == nil {
			yield(id, to)
		}
	}
	if d.Err() != nil {
		return fmt.Errorf("moves of a parcel: %w", d.done())
	}
	return nil
}
