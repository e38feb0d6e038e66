package node

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// outboxes holds what a region has sent to other regions since its last report.
type outboxes struct {
	// byRegion is indexed by the receiving region. An entry is nil unless its region is listed in
	// receivers.
	byRegion []*outbox
	// receivers lists, in order, the regions that have an outbox. A report removes the local ones.
	receivers []int
	// spare holds empty outboxes.
	spare []*outbox
}

// to returns the outbox for a region. Outboxes are created on first use, since most pairs among
// many regions never communicate.
func (b *outboxes) to(region int) *outbox {
	if b.byRegion[region] == nil {
		b.addReceiver(region)
	}
	return b.byRegion[region]
}

func (b *outboxes) addReceiver(region int) {
	at, _ := slices.BinarySearch(b.receivers, region)
	b.receivers = slices.Insert(b.receivers, at, region)
	if last := len(b.spare) - 1; last >= 0 {
		b.byRegion[region] = b.spare[last]
		b.spare = b.spare[:last]
	} else {
		b.byRegion[region] = newOutbox()
	}
}

// earliest returns the earliest time at which any outbox affects its receiver, or sim.Never.
func (b *outboxes) earliest() sim.Time {
	t := sim.Never
	for _, region := range b.receivers {
		t = min(t, b.byRegion[region].earliest())
	}
	return t
}

// outbox collects the events, large payloads, publications and writes for one other region.
type outbox struct {
	_      padding
	msgs   []sim.Message
	blobs  [][]byte
	pubs   []publication
	writes writes
	// runs refers to the changes of tiles that several local regions hold.
	runs  []changeRun
	least sim.Time
	// away holds the encoded events instead of msgs if the region belongs to another member.
	away []byte
	// sent is the number of events in away.
	sent int
	_    padding
}

func newOutbox() *outbox { return &outbox{least: sim.Never} }

// isEmpty reports whether the outbox holds nothing for a local region.
func (o *outbox) isEmpty() bool { return len(o.msgs)+len(o.pubs)+o.writes.len()+len(o.runs) == 0 }

// add adds an event; blob is its payload if that is large.
func (o *outbox) add(m *sim.Message, blob []byte) {
	if blob != nil {
		m.Body.A = uint64(len(o.blobs))
		o.blobs = append(o.blobs, blob)
	}
	o.msgs = append(o.msgs, *m)
	if m.Time < o.least {
		o.least = m.Time
	}
}

func (o *outbox) publish(p *publication) { o.pubs = append(o.pubs, *p) }

// encode adds an event for a region of another member; blob is its payload if that is large.
func (o *outbox) encode(m *sim.Message, blob []byte) {
	o.away = appendMessage(o.away, m, blob, false)
	o.sent++
	if m.Time < o.least {
		o.least = m.Time
	}
}

func (o *outbox) reset() {
	clear(o.blobs)
	o.msgs = o.msgs[:0]
	o.blobs = o.blobs[:0]
	o.pubs = o.pubs[:0]
	o.least = sim.Never
	o.away, o.sent = o.away[:0], 0
	o.writes.reset()
	o.runs = o.runs[:0]
}

// leastWrite returns the earliest time at which one of the batch's writes becomes visible, or Never.
func (o *outbox) leastWrite() sim.Time {
	t := o.writes.least()
	for _, run := range o.runs {
		t = min(t, run.first().Visible)
	}
	return t
}

// earliest returns the first time at which the batch has an effect, or Never.
func (o *outbox) earliest() sim.Time {
	t := min(o.least, o.leastWrite())
	if len(o.pubs) > 0 {
		t = min(t, o.pubs[0].visible)
	}
	return t
}
