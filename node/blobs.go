package node

import (
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// blobs holds the payloads that are too large for a message. Body.A of such a message is the index
// of its payload.
type blobs struct {
	data [][]byte
	free []uint32
	used int
	// made holds, by index, the memory that NewPayload has last made for a small payload.
	made [][]byte
}

// The memory of a payload is reused if it has at most reusedSize bytes, and an index below
// reusedBlobs.
const reusedSize, reusedBlobs = 512, 256

// reuse returns zeroed memory for the next call of put, or nil. It is that of an earlier payload
// with the same index, so nothing may refer to a payload after its event.
func (b *blobs) reuse(size int) []byte {
	if len(b.free) == 0 || size > reusedSize {
		return nil
	}
	i := int(b.free[len(b.free)-1])
	if i >= reusedBlobs {
		return nil
	}
	for len(b.made) <= i {
		b.made = append(b.made, nil)
	}
	if len(b.made[i]) < size {
		b.made[i] = alignedBytes(size)
	}
	clear(b.made[i][:size])
	return b.made[i][:size]
}

// spareBlobs holds the memory of small payloads that nothing refers to, by their size in words.
type spareBlobs struct {
	byWords [reusedSize/8 + 1][][]byte
	count   int
}

// mostSpareBlobs limits the memory of a region that receives more than it sends.
const mostSpareBlobs = 4096

func (s *spareBlobs) keep(data []byte) {
	if words := len(data) / 8; len(data)%8 == 0 && words < len(s.byWords) && s.count < mostSpareBlobs {
		s.byWords[words], s.count = append(s.byWords[words], data), s.count+1
	}
}

// take returns zeroed memory for a payload.
func (s *spareBlobs) take(size int) []byte {
	words := size / 8
	if size%8 != 0 || words >= len(s.byWords) || len(s.byWords[words]) == 0 {
		return alignedBytes(size)
	}
	last := len(s.byWords[words]) - 1
	data := s.byWords[words][last]
	s.byWords[words], s.count = s.byWords[words][:last], s.count-1
	clear(data)
	return data
}

func (b *blobs) put(data []byte) uint64 {
	b.used++
	i := uint64(len(b.data))
	if n := len(b.free); n > 0 {
		i, b.free = uint64(b.free[n-1]), b.free[:n-1]
		b.data[i] = data
	} else {
		b.data = append(b.data, data)
	}
	return i
}

// take removes a payload and returns it.
func (b *blobs) take(i uint64) []byte {
	data := b.data[i]
	b.data[i] = nil
	b.free = append(b.free, uint32(i))
	b.used--
	return data
}

// isLarge reports whether the payload of m is kept among the blobs.
func (r *region) isLarge(m *sim.Message) bool {
	e := int(m.Event())
	return e < len(r.world.prog.Events) && r.world.prog.Events[e].Large()
}

// NewPayload implements sim.Engine.
func (r *region) NewPayload(b *sim.Body, size int) []byte {
	var data []byte
	// Other regions and checkpoints keep payloads after this region has freed them.
	if r.world.regions == 1 && !r.track.on {
		data = r.blobs.reuse(size)
	}
	if data == nil {
		data = alignedBytes(size) // for any type
	}
	b.A = r.blobs.put(data)
	return data
}

// Payload implements sim.Engine.
func (r *region) Payload(m *sim.Message) []byte { return r.blobs.data[m.Body.A] }

// payloadAt returns a pointer to the payload of m: into its body or, if it is large, into blobs.
func (r *region) payloadAt(m *sim.Message, blobs [][]byte) unsafe.Pointer {
	if r.isLarge(m) {
		payload, _ := r.world.prog.Events[m.Event()].Decode(blobs[m.Body.A]) // its handler reports damage
		return payload
	}
	return unsafe.Pointer(&m.Body)
}

// freeBlob releases the large payload of m, if it has one.
func (r *region) freeBlob(m *sim.Message) {
	if r.blobs.used > 0 && r.isLarge(m) {
		r.blobs.take(m.Body.A)
	}
}

func (r *region) digestBlob(m *sim.Message) uint64 {
	return sim.DigestBytes(0, r.Payload(m))
}
