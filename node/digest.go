package node

import (
	"fmt"
	"math/bits"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// secret holds the keys of the digest, and is never written. An amd64 processor takes a variable
// straight from memory, while a constant of 64 bits needs an instruction of its own.
var secret = struct{ time, key, seq, a, b, c, d, chained, event uint64 }{
	time:    0xa0761d6478bd642f,
	key:     0xe7037ed1a0b428db,
	seq:     0x8ebc6af09c88c6e3,
	a:       0x589965cc75374cc3,
	b:       0x1d8e4e27c47d124f,
	c:       0xeb44accab455d165,
	d:       0x9fb21c651e98df25,
	chained: 0x9e3779b97f4a7c15,
	event:   0xd6e8feb86659fd93,
}

// mixHead, mixRest and chain add a handled event to an entity's running digest. The first two mix
// the event's fields with independent 64×64 to 128-bit products, as in wyhash, and chain combines
// the result with the digest so far. Each is small enough to be inlined.
func mixHead(m *sim.Message, b *sim.Body) uint64 {
	return mum(uint64(m.Time)^secret.time, m.Key^secret.key) ^ mum(m.Seq^secret.seq, b.A^secret.a)
}

func mixRest(b *sim.Body) uint64 {
	if !hasRest(b) {
		return 0
	}
	return mum(b.B^secret.b, b.C^secret.c) ^ b.D*secret.d
}

// hasRest reports whether a body has anything for mixRest. Most payloads are one word or none.
func hasRest(b *sim.Body) bool { return b.B|b.C|b.D != 0 }

func chain(h, x uint64) uint64 {
	return mum(h^x^secret.chained, x^secret.event) + bits.RotateLeft64(h, 23)
}

func mum(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi ^ lo
}

// entityDigest hashes the events that an entity handled, its final state, its random stream and its
// sequence number. Entity digests are summed, so that the partition does not matter.
func (r *region) entityDigest(e *entity) uint64 {
	store, undigested := r.kinds[e.kind].store, r.kinds[e.kind].undigested
	h, ok := store.DigestShort(e.digest^uint64(e.kind), &e.rng, e.state)
	if !ok || undigested != (schema.Undigested{}) {
		buf := store.Append(e.rng.AppendState(r.world.scratch(r.id)), e.state)
		h = sim.DigestBytes(e.digest^uint64(e.kind), undigested.Trim(buf))
		r.world.keepScratch(r.id, buf)
	}
	return sim.Finish(sim.Digest(h, e.seq, 1), e.id)
}

// noteDraws notes in the program's WatchedDraws if an entity has drawn random numbers. It is called
// when the entity is removed, or the run has ended. A stream that has been drawn from differs from
// its initial state, so the draws need not be counted.
func (r *region) noteDraws(e *entity) {
	p := r.world.prog
	if draws := p.WatchedDraws(); draws.Sought() && e.rng != p.Stream(e.id) {
		draws.Note()
	}
}

// digest returns the sum of the digests of the region's entities, including removed ones. It
// returns an error if a state's AppendState panics.
func (r *region) digest() (sum uint64, err error) {
	var last *entity
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("entity %d of kind %s: its state could not be encoded at the end of the run: %v",
				last.id, r.world.prog.Kinds[last.kind].Name, v)
		}
	}()
	sum = r.removedDigest
	pass := r.world.newPass()
	r.ents.each(func(_ uint32, e *entity) {
		last = e
		r.readAhead(pass, e)
		sum += r.entityDigest(e)
		r.noteDraws(e)
	})
	return sum, nil
}
