package node

import (
	"encoding/binary"
	"math"

	"github.com/simnode/simnode/sim"
)

// Kinds of chunks of a checkpoint. A chunk holds whole records, one after the other.
const (
	// ChunkEntities holds entities by slot, or that a slot is empty. Of several of one slot the newest counts.
	ChunkEntities byte = 1
	// ChunkEvents holds pending events by the slot of their receiver. They are all that the slot has pending,
	// and count if the checkpoint is the one that the entity of the slot is from.
	ChunkEvents byte = 2
	// ChunkAdded holds events that came for entities which the checkpoint does not hold, since they did not change.
	// They are pending besides those that came before, if no newer checkpoint holds the entity.
	ChunkAdded byte = 4
	// ChunkRegion holds the rest of a region, whole in every checkpoint; the newest counts.
	ChunkRegion byte = 3
)

// chunkSize is from how many bytes on a chunk is full.
const chunkSize = 16 << 10

// A saved entity is its flags, its slot, and what follows here if there is one: id, kind, sequence, digest of its
// events, time of the last one, how many numbers it drew, its state; then what it published last and what others see of
// it. By the flags some of it is there only if it is not zero.
const (
	savedLive byte = 1 << iota
	savedPublished
	savedHidden
	savedVisible
	// savedGen: a generation follows the slot.
	savedGen
	// savedZero: the number of events without delay follows the time of the last one.
	savedZero
	// savedPos: a position follows.
	savedPos
	// savedStream: the random stream is not the one that the entity began with and stands there whole.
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
	// draws is how many numbers were drawn from the stream that the entity began with; with savedStream, the stream
	// is that of the header.
	draws uint64
	// state is encoded; of one that was read it is part of the chunk.
	state []byte
	// motion was published at anchorAt, when the entity was at anchor.
	motion   sim.Motion
	anchor   sim.Vec
	anchorAt sim.Time
	seen     seenEntity
}

// appendSaved appends the entity in a slot, and returns its digest, 0 for none.
func (r *region) appendSaved(dst []byte, near *neighbour, slot uint32) ([]byte, uint64) {
	s := saved{slot: slot}
	if slot < r.ents.used {
		s.header = *r.ents.at(slot)
	}
	if s.header.flags&flagLive == 0 {
		return s.append(dst, near), 0
	}
	seed := r.world.prog.Seed
	encoded := r.kinds[s.kind].store.Append(s.rng.AppendState(r.world.scratch(r.id)), s.header.state)
	digest := digestSaved(&s.header, encoded)
	s.flags, s.state = savedLive, encoded[streamSize:]
	if n, ok := drawn(seed, s.id, encoded); ok {
		s.draws = n
	} else {
		s.flags |= savedStream
	}
	if r.view != nil {
		r.show(&s)
	}
	dst = s.append(dst, near)
	r.world.keepScratch(r.id, encoded)
	return dst, digest
}

// show adds where the entity is, or what it published and what is seen of it.
func (r *region) show(s *saved) {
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

// digestSaved is what the entity with an encoded stream and state adds to the digest of the run.
func digestSaved(e *entity, encoded []byte) uint64 {
	h := sim.DigestBytes(e.digest^uint64(e.kind), encoded)
	return sim.Finish(sim.Digest(h, e.seq, 1), e.id)
}

// append appends the entity behind its neighbour.
func (s *saved) append(dst []byte, near *neighbour) []byte {
	flags := s.flags
	if s.gen != 0 {
		flags |= savedGen
	}
	if s.zero != 0 && flags&savedLive != 0 {
		flags |= savedZero
	}
	if math.Float64bits(s.pos.X)|math.Float64bits(s.pos.Y)|math.Float64bits(s.pos.Z) != 0 { // -0 is not 0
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
	dst = binary.AppendUvarint(dst, uint64(s.kind)|uint64(s.seen.kind)) // with the tag of what is seen
	dst = binary.AppendUvarint(dst, s.seq)
	dst = le.AppendUint64(dst, s.digest)
	dst = near.appendTime(dst, s.last)
	if flags&savedZero != 0 {
		dst = binary.AppendUvarint(dst, uint64(s.zero))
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

// saved reads a saved entity of a program with so many kinds.
func (d *reader) saved(near *neighbour, kinds kindLimits) (s saved) {
	s.flags = d.u8()
	slot := int64(near.slot) + d.varint()
	if slot < 0 || slot > maxSlots || s.flags&savedLive == 0 && s.flags&^savedGen != 0 {
		d.fail("slot %d with mark %#x", slot, s.flags)
	}
	s.slot = uint32(slot)
	near.slot = s.slot
	if s.flags&savedGen != 0 {
		s.gen = uint32(d.below(genMask+1, "generation"))
	}
	if s.flags&savedLive == 0 || d.err != nil {
		return s
	}
	near.offset += uint64(d.varint())
	tagged := d.taggedKind(d.uvarint(), kinds)
	s.id, s.kind = sim.EntityID(near.offset+uint64(s.slot)), tagged.kind()
	s.seq, s.digest, s.last = d.uvarint(), d.u64(), d.timeNear(near)
	if s.flags&savedZero != 0 {
		s.zero = uint32(d.below(1<<32, "count"))
	}
	if s.flags&savedPos != 0 {
		s.pos = d.vec()
	}
	if s.flags&savedStream == 0 {
		s.draws = d.uvarint()
	} else if stream := d.take(streamSize); stream != nil {
		if err := s.rng.LoadState(stream); err != nil {
			d.fail("random stream of entity %d: %v", s.id, err)
		}
	}
	s.state = d.take(int(d.below(uint64(len(d.data))+1, "length")))
	if s.flags&savedPublished != 0 {
		s.motion, s.anchor, s.anchorAt = d.motion(), d.vec(), d.time()
	}
	if s.flags&savedVisible != 0 {
		s.seen = seenEntity{d.motion(), d.body(), tagged}
	}
	return s
}

// setStream gives an entity that was read its random stream, which depends on the seed of the run.
func (s *saved) setStream(seed uint64) {
	if s.flags&savedStream == 0 {
		s.rng = streamAfter(seed, s.id, s.draws)
	}
}

// Records of a ChunkRegion begin with one of these.
const (
	// savedCounts: events handled, events dropped, digest of the removed, whether an entity asked for the end.
	savedCounts byte = iota + 1
	// savedWaiting: a publication that is not visible yet.
	savedWaiting
	// savedRemnant: what is still seen of an entity that is gone.
	savedRemnant
	// savedOrphan: the time of a pending event for nobody.
	savedOrphan
	// savedWarnings: the warnings of the region, if it has any.
	savedWarnings
)

// counts are totals of a region that no entity holds.
type counts struct {
	events, dropped, gone uint64
	stop                  bool
	warnings              warnings
}

func (c *counts) append(dst []byte) []byte {
	dst = append(dst, savedCounts)
	for _, v := range [...]uint64{c.events, c.dropped, c.gone} {
		dst = le.AppendUint64(dst, v)
	}
	if dst = append(dst, 0); c.stop {
		dst[len(dst)-1] = 1
	}
	if c.warnings != (warnings{}) {
		dst = c.warnings.append(append(dst, savedWarnings))
	}
	return dst
}

func (d *reader) counts() counts {
	return counts{events: d.u64(), dropped: d.u64(), gone: d.u64(), stop: d.u8() == 1}
}

func (c *counts) add(o counts) {
	c.events += o.events
	c.dropped += o.dropped
	c.gone += o.gone
	c.stop = c.stop || o.stop
	c.warnings.add(&o.warnings)
}

// remnant is an entity that is gone and that others still see, or saw until a moment ago and will be told so.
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
	m := remnant{id: sim.EntityID(d.u64())}
	if m.visible = d.u8() == 1; m.visible {
		m.seen = seenEntity{d.motion(), d.body(), d.taggedKind(uint64(d.u16()), kinds)}
	}
	return m
}
