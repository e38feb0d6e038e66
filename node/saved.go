package node

import (
	"encoding/binary"
	"math"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Kinds of checkpoint chunks. A chunk holds a sequence of whole records.
const (
	// ChunkEntities holds entities by slot, and records of empty slots. The newest record of a slot
	// applies.
	ChunkEntities byte = 1
	// ChunkEvents holds all pending events of the entities in the same increment, by the receiver's
	// slot. An event applies only if no newer increment holds its receiver's slot.
	ChunkEvents byte = 2
	// ChunkAdded holds new events for unchanged entities, which the increment does not hold. They
	// add to the events from older increments, unless a newer increment holds the receiver.
	ChunkAdded byte = 4
	// ChunkRegion holds the rest of a region's state. Every increment has it in full, and the
	// newest applies.
	ChunkRegion byte = 3
	// chunkDescription names the program's declarations, and is the first chunk of each increment.
	// The checkpoints of the earliest releases have none.
	chunkDescription byte = 5
	// chunkPiece holds leading bytes of a chunk that exceeds maxChunkPiece. The next chunk of another
	// kind holds the last bytes, and gives the kind of the whole.
	chunkPiece byte = 6
	// chunkSchedule describes the events of setup, and follows the chunkDescription. The checkpoints
	// of earlier releases have none.
	chunkSchedule byte = 7
	// chunkOfImage is empty, and takes the place of the chunkDescription in an image that a run takes
	// of itself. Only the same program reads such an image.
	chunkOfImage byte = 8
)

// chunkSize is the size in bytes at which a chunk is full.
const chunkSize = 16 << 10

// Flags of a saved entity. A record starts with the flags and the slot. For a live entity, there
// follow the ID, kind, sequence number, event digest, time of the last event, number of random
// draws and state, then the latest publication and the visible one. Some fields are omitted when
// they are zero, as the flags show.
const (
	savedLive byte = 1 << iota
	savedPublished
	savedHidden
	savedVisible
	// savedGen: a generation follows the slot.
	savedGen
	// savedZero: the count of zero-delay events follows the time of the last event.
	savedZero
	// savedPos: a position follows.
	savedPos
	// savedStream: the random stream is not the entity's original one, and is stored in full.
	savedStream
)

// header is an entity without its state.
type header = entity

// saved is an entity as a checkpoint holds it.
type saved struct {
	slot  uint32
	flags byte
	header
	pos sim.Vec
	// draws is the number of draws from the entity's original random stream. With savedStream,
	// header.rng holds the stream instead.
	draws uint64
	// state is the encoded state. After decoding, it aliases the chunk.
	state []byte
	// motion was published at anchorAt, when the entity was at anchor.
	motion   sim.Motion
	anchor   sim.Vec
	anchorAt sim.Time
	seen     seenEntity
	// stored is the record before its conversion for an edited model, or nil if there was none.
	stored *saved
}

// appendSaved appends the record of a slot, and returns the entity's digest, or 0 if the slot is
// empty.
func (r *region) appendSaved(dst []byte, near *deltaBase, slot uint32) ([]byte, uint64) {
	s := saved{slot: slot}
	if slot < r.ents.used {
		s.header = *r.ents.at(slot)
	}
	if s.header.flags&flagLive == 0 {
		return s.append(dst, near), 0
	}
	seed := r.world.prog.Seed
	encoded := r.appendState(s.rng.AppendState(r.world.scratch(r.id)), &s.header)
	digest := digestSaved(&s.header, encoded, r.kinds[s.kind].undigested)
	s.flags, s.state = savedLive, encoded[streamSize:]
	if n, ok := drawn(seed, s.id, encoded); ok {
		s.draws = n
	} else {
		s.flags |= savedStream
	}
	if r.view != nil {
		r.fillPublished(&s)
	}
	dst = s.append(dst, near)
	r.world.keepScratch(r.id, encoded)
	return dst, digest
}

// fillPublished fills in the entity's position or, if it has published, its latest and visible
// publications.
func (r *region) fillPublished(s *saved) {
	if !r.view.published(s.slot) {
		s.pos = r.view.places[s.slot]
		return
	}
	s.flags |= savedPublished
	if r.view.marks[s.slot]&hidden != 0 {
		s.flags |= savedHidden
	}
	s.motion, s.anchorAt = r.view.latest(s.slot), r.view.own(s.slot).at
	s.anchor = r.view.position(s.slot, s.anchorAt)
	if seen, ok := r.view.seen(s.id); ok {
		s.seen = seen
		s.flags |= savedVisible
	}
}

// digestSaved returns an entity's contribution to the run's digest. encoded is its random stream
// followed by its state, whose undigested end does not count.
func digestSaved(e *entity, encoded []byte, undigested schema.Undigested) uint64 {
	h := sim.DigestBytes(e.digest^uint64(e.kind), undigested.Trim(encoded))
	return sim.Finish(sim.Digest(h, e.seq, 1), e.id)
}

// append appends the entity's record, delta-encoded against near, and updates near.
func (s *saved) append(dst []byte, near *deltaBase) []byte {
	flags := s.flags
	if s.gen != 0 {
		flags |= savedGen
	}
	if s.zeroDelays != 0 && flags&savedLive != 0 {
		flags |= savedZero
	}
	if math.Float64bits(s.pos.X)|math.Float64bits(s.pos.Y)|math.Float64bits(s.pos.Z) != 0 {
		// -0 is not 0.
		flags |= savedPos
	}
	dst = binary.AppendVarint(append(dst, flags), int64(s.slot)-int64(near.slot))
	near.slot = s.slot
	if flags&savedGen != 0 {
		dst = binary.AppendUvarint(dst, uint64(s.gen))
	}
	if flags&savedLive == 0 {
		return dst
	}
	offset := uint64(s.id) - uint64(s.slot)
	dst = binary.AppendVarint(dst, int64(offset-near.offset))
	near.offset = offset
	// The kind is written as a taggedKind, with the attribute type of the visible publication.
	dst = binary.AppendUvarint(dst, uint64(s.kind)|uint64(s.seen.kind))
	dst = binary.AppendUvarint(dst, s.seq)
	dst = le.AppendUint64(dst, s.digest)
	dst = near.appendTime(dst, s.last)
	if flags&savedZero != 0 {
		dst = binary.AppendUvarint(dst, uint64(s.zeroDelays))
	}
	if flags&savedPos != 0 {
		dst = appendVec(dst, s.pos)
	}
	if flags&savedStream != 0 {
		dst = s.rng.AppendState(dst)
	} else {
		dst = binary.AppendUvarint(dst, s.draws)
	}
	dst = append(binary.AppendUvarint(dst, uint64(len(s.state))), s.state...)
	if flags&savedPublished != 0 {
		dst = appendMotion(dst, &s.motion)
		dst = appendVec(dst, s.anchor)
		dst = le.AppendUint64(dst, uint64(s.anchorAt))
	}
	if flags&savedVisible != 0 {
		dst = appendMotion(dst, &s.seen.motion)
		dst = appendBody(dst, &s.seen.public)
	}
	return dst
}

// saved decodes a saved entity and validates its kind against kinds.
func (d *reader) saved(near *deltaBase, kinds kindLimits) (s saved) {
	s.flags = d.Uint8()
	slot := int64(near.slot) + d.Varint()
	if slot < 0 || slot > maxSlots || (s.flags&savedLive == 0 && s.flags&^savedGen != 0) {
		d.fail("slot %d with mark %#x", slot, s.flags)
	}
	s.slot = uint32(slot)
	near.slot = s.slot
	if s.flags&savedGen != 0 {
		s.gen = uint32(d.below(genMask+1, "generation"))
	}
	if s.flags&savedLive == 0 || d.Err() != nil {
		return s
	}
	near.offset += uint64(d.Varint())
	tagged := d.taggedKind(d.Uvarint(), kinds)
	s.id, s.kind = sim.EntityID(near.offset+uint64(s.slot)), tagged.kind()
	s.seq = d.Uvarint()
	s.digest = d.Uint64()
	s.last = d.timeNear(near)
	if s.flags&savedZero != 0 {
		s.zeroDelays = uint32(d.below(1<<32, "count"))
	}
	if s.flags&savedPos != 0 {
		s.pos = d.vec()
	}
	if s.flags&savedStream == 0 {
		s.draws = d.Uvarint()
	} else if stream := d.Bytes(streamSize); stream != nil {
		if err := s.rng.LoadState(stream); err != nil {
			d.fail("random stream of entity %d: %v", s.id, err)
		}
	}
	s.state = d.Bytes(int(d.below(uint64(d.Len())+1, "length")))
	if s.flags&savedPublished != 0 {
		s.motion = d.motion()
		s.anchor = d.vec()
		s.anchorAt = d.time()
	}
	if s.flags&savedVisible != 0 {
		s.seen = seenEntity{d.motion(), d.body(), tagged}
	}
	return s
}

// setStream reconstructs a decoded entity's random stream from the run's seed and its number of
// draws.
func (s *saved) setStream(seed uint64) {
	if s.flags&savedStream == 0 {
		s.rng = streamAfter(seed, s.id, s.draws)
	}
}

// Records of a ChunkRegion begin with one of these.
const (
	// savedCounts: events handled, events dropped, the digest of removed entities, and whether an
	// entity has called Stop.
	savedCounts byte = iota + 1
	// savedWaiting: a publication that is not visible yet.
	savedWaiting
	// savedRemnant: the visible state of a removed entity.
	savedRemnant
	// savedOrphan: the time of a pending event whose receiver was removed.
	savedOrphan
	// savedWarnings: the warnings of the region, if it has any.
	savedWarnings
	// savedWrites: writes to one tile that are not visible yet.
	savedWrites
	// savedFirstStop: counts.firstStop, unless that is 0.
	savedFirstStop
)

// counts holds the totals of a region that belong to no live entity, and also its stop request and
// warnings.
type counts struct {
	// events counts the events handled.
	events uint64
	// dropped counts the events whose receiver was removed. Only the sum over all regions has a
	// meaning; see queueInputs.
	dropped uint64
	// removedDigest is the sum of the digests of removed entities.
	removedDigest uint64
	// stopAsked is set once an entity has called Stop.
	stopAsked bool
	// firstStop lacks the calls before a checkpoint of release 1.1.0 or earlier.
	firstStop lbts.FirstStop
	warnings  warnings
}

func (c *counts) append(dst []byte) []byte {
	dst = append(dst, savedCounts)
	for _, v := range [...]uint64{c.events, c.dropped, c.removedDigest} {
		dst = le.AppendUint64(dst, v)
	}
	dst = append(dst, 0)
	if c.stopAsked {
		dst[len(dst)-1] = 1
	}
	if c.firstStop != 0 {
		dst = le.AppendUint64(append(dst, savedFirstStop), uint64(c.firstStop))
	}
	if c.warnings != (warnings{}) {
		dst = c.warnings.append(append(dst, savedWarnings))
	}
	return dst
}

func (d *reader) counts() counts {
	return counts{events: d.Uint64(), dropped: d.Uint64(), removedDigest: d.Uint64(), stopAsked: d.Uint8() == 1}
}

func (c *counts) add(o counts) {
	c.events += o.events
	c.dropped += o.dropped
	c.removedDigest += o.removedDigest
	c.stopAsked = c.stopAsked || o.stopAsked
	c.firstStop.Add(o.firstStop)
	c.warnings.add(&o.warnings)
}

// remnant is a removed entity whose final publication is not visible yet, so that others may still
// see it.
type remnant struct {
	id      sim.EntityID
	visible bool
	seen    seenEntity
}

func (m *remnant) append(dst []byte) []byte {
	dst = le.AppendUint64(append(dst, savedRemnant), uint64(m.id))
	if !m.visible {
		return append(dst, 0)
	}
	dst = appendMotion(append(dst, 1), &m.seen.motion)
	return le.AppendUint16(appendBody(dst, &m.seen.public), uint16(m.seen.kind))
}

func (d *reader) remnant(kinds kindLimits) remnant {
	m := remnant{id: sim.EntityID(d.Uint64())}
	if m.visible = d.Uint8() == 1; m.visible {
		m.seen = seenEntity{d.motion(), d.body(), d.taggedKind(uint64(d.Uint16()), kinds)}
	}
	return m
}
