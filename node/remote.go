package node

import (
	"fmt"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/node/internal/poll"
	"github.com/simnode/simnode/sim"
)

// At the end of a time slice, and outside scheduler.mu, a region seals its output for other
// members: it encodes one piece for each member. An event frame is a sequence of pieces, and a
// piece is a sequence of segments. A segment holds the events, publications and writes from one
// region to another, the entities that a region has spawned (births), the spawned entities that it
// has removed (deaths), or its promise; or a ballot of a poll, or the mark by which a poll counts
// the frame.
//
// Births let every member locate a spawned entity. Where only its viewers need that, they get its
// address with its first publication instead. An ID can only be learned from a message or
// publication sent after the spawn, so no region can use it before the spawn time plus the
// lookahead to that region. A birth therefore counts as a message with that sum as its time stamp,
// and grants wait for it. Deaths only save memory: a message to a removed entity is dropped
// wherever it arrives.
const (
	segmentEvents byte = iota + 1
	segmentBirths
	segmentDeaths
	segmentPromise
	segmentAddresses
	segmentMark
	segmentBallot
)

// piece holds the segments from one region to one other member. data starts with control.FrameRoom
// bytes reserved for the message header.
type piece struct {
	data []byte
	// lastFrameSize is the size of the frame that last took over the piece's buffer.
	lastFrameSize int
	sent          []sentTo
	// leastEvent is the time of the piece's earliest event.
	leastEvent sim.Time
}

// sentTo records the earliest time stamp that a piece holds for a region.
type sentTo struct {
	region int
	least  sim.Time
}

// open returns p, or a new piece if p is nil, ready for segments to be appended.
func (p *piece) open() *piece {
	if p == nil {
		p = new(piece)
	}
	if len(p.data) == 0 {
		var room [control.FrameRoom]byte
		p.data, p.leastEvent = append(p.data, room[:]...), sim.Never
	}
	return p
}

// reserve makes room for n more bytes.
func (p *piece) reserve(n int, memory Memory) {
	if old := p.data; cap(old)-len(old) < n {
		p.data = append(memory.Take(len(old)+max(n, len(old))), old...)
		memory.Give(old)
	}
}

func appendSegment(dst []byte, from, to int, o *outbox) []byte {
	dst = append(dst, segmentEvents)
	dst = le.AppendUint16(dst, uint16(from))
	dst = le.AppendUint16(dst, uint16(to))
	dst = append(le.AppendUint32(dst, uint32(o.sent)), o.away...)
	dst = le.AppendUint32(dst, uint32(len(o.pubs)))
	for i := range o.pubs {
		dst = appendPublication(dst, &o.pubs[i])
	}
	return dst
}

func appendPromise(dst []byte, region int, t sim.Time) []byte {
	return le.AppendUint64(le.AppendUint16(append(dst, segmentPromise), uint16(region)), uint64(t))
}

// arrival describes one batch of an event frame, from a remote region to a local one. least is its
// earliest event time, and published is set if it holds publications or writes.
type arrival struct {
	from, to  int
	least     sim.Time
	published bool
}

// recipient gives readFrame access to the local regions. An idle region takes events directly into
// its queue; a busy one gets them through its inbox. Publications and writes always go through the
// inbox.
type recipient interface {
	idleRegion(i int) *region
	inboxOf(i int) *outbox
	// promised receives the promise of another member's region.
	promised(region int, t sim.Time)
	// marked receives the mark of the frame, and balloted a vote or the result of a poll.
	marked(mark uint8)
	balloted(from int, b poll.Ballot) error
	// checkArrival returns an error if a batch comes too late.
	checkArrival(a *arrival, o *outbox) error
}

// readFrame decodes and applies an event frame from another member, and records births and deaths
// in the directory. It returns the frame's batches and the regions that sent births.
func (w *world) readFrame(from int, data []byte, to recipient) (list []arrival, births []int, err error) {
	d := newReader(data)
	for d.Len() > 0 {
		switch kind := d.Uint8(); kind {
		case segmentEvents:
			a := arrival{from: d.region(w.regions), to: d.region(w.regions)}
			if d.Err() == nil && (w.members.owner[a.from] != from || !w.isLocal(a.to)) {
				d.fail("batch from region %d to region %d in a frame of member %d", a.from, a.to, from)
			}
			if d.Err() != nil {
				break
			}
			w.readBatch(d, &a, to)
			list = append(list, a)
		case segmentBirths, segmentAddresses:
			region := d.region(w.regions)
			if d.Err() == nil && w.members.owner[region] != from {
				d.fail("births in region %d in a frame of member %d", region, from)
			}
			w.readEntries(d, makePlace(region, 0, 0))
			if kind == segmentBirths {
				births = append(births, region)
			}
		case segmentDeaths:
			w.readEntries(d, nowhere)
		default:
			w.readSynchronization(d, kind, from, to)
		}
	}
	if err := d.done(); err != nil {
		return nil, nil, fmt.Errorf("member %d: %w", from, err)
	}
	return list, births, nil
}

// readSynchronization decodes and applies a segment that tells how far a member may run.
func (w *world) readSynchronization(d *reader, kind byte, from int, to recipient) {
	switch kind {
	case segmentPromise:
		region, t := d.region(w.regions), sim.Time(d.Uint64())
		if d.Err() == nil && (w.members.owner[region] != from || t < 0) {
			d.fail("promise of %v for region %d in a frame of member %d", t, region, from)
		}
		if d.Err() == nil {
			to.promised(region, t)
		}
	case segmentMark:
		mark := d.Uint8()
		if d.Err() == nil {
			to.marked(mark)
		}
	case segmentBallot:
		b := d.ballot(w.prog)
		if d.Err() != nil {
			break
		}
		if err := to.balloted(from, b); err != nil {
			d.Fail(err)
		}
	default:
		d.fail("segment of kind %d", kind)
	}
}

// readEntries reads a list of spawned entities, and gives them a place in the directory.
func (w *world) readEntries(d *reader, at place) {
	for n := d.count(8); n > 0; n -= entryBatch {
		entries := make([]entry, min(n, entryBatch), entryBatch)
		for i := range entries {
			entries[i] = entry{d.spawned(), at}
		}
		if d.Err() != nil {
			return
		}
		w.dir.setAll(entries)
	}
}

// spawned reads the id of a spawned entity.
func (d *reader) spawned() sim.EntityID {
	id := sim.EntityID(d.Uint64())
	if id < 1<<60 && d.Err() == nil {
		d.fail("spawned entity %d has an ID reserved for the scenario's entities", id)
	}
	return id
}

// readBatch decodes the events, publications and writes of a batch, passes them to region a.to, and
// sets a.least and a.published. It records errors in d.
func (w *world) readBatch(d *reader, a *arrival, to recipient) {
	r := to.idleRegion(a.to)
	var o *outbox
	if r == nil {
		o = to.inboxOf(a.to)
	}
	a.least = sim.Never
	for range d.count(minMessageSize) {
		var m sim.Message
		blob, _ := d.message(&m)
		if d.Err() != nil {
			return
		}
		if w.large || blob != nil {
			if err := w.checkBlob(&m, blob); err != nil {
				d.Fail(err)
				return
			}
		}
		m.Dst = uint64(w.resolve(sim.EntityID(m.Dst), a.to))
		a.least = min(a.least, m.Time)
		if blob != nil {
			blob = append(alignedBytes(len(blob))[:0], blob...)
		}
		if r != nil {
			r.take(&m, blob)
		} else {
			o.add(&m, blob)
		}
	}
	n := d.count(publicationSize)
	if a.published = n > 0; a.published && o == nil {
		o = to.inboxOf(a.to)
	}
	for range n {
		o.pubs = append(o.pubs, d.publication(kindsOf(w.prog)))
	}
	if len(w.prog.Tiles) > 0 {
		if o == nil {
			o = to.inboxOf(a.to)
		}
		d.packedWrites(w.prog, w.heldBy(a.to), &w.tileMemory, &o.writes)
		a.published = a.published || o.writes.len() > 0
	}
	if w.checksPromises && d.Err() == nil {
		if err := to.checkArrival(a, o); err != nil {
			d.Fail(err)
		}
	}
}

// resolve returns the place of an entity in region to, or nowhere if the directory does not place
// it there.
func (w *world) resolve(id sim.EntityID, to int) place {
	if at := w.dir.computedIn(id, to); at != nowhere {
		return at
	}
	if at := w.dir.find(id); at != nowhere && at.region() == to {
		return at
	}
	return nowhere
}
