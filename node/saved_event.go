package node

import (
	"encoding/binary"

	"github.com/simnode/simnode/sim"
)

// Flags of a saved event, in addition to those of a message in wire.go.
const (
	maskPriority = 1 << 6 // the priority follows the sender
	maskGen      = 1 << 7 // the generation follows the slot
)

// appendPending appends a pending event, whose Dst is a place; blob is its payload if that is
// large.
func appendPending(dst []byte, near *deltaBase, m *sim.Message, blob []byte, cancelled bool) []byte {
	at := len(dst)
	to := place(m.Dst)
	mask := byte(0)
	dst = near.appendTime(append(dst, 0), m.Time)
	dst = binary.AppendUvarint(dst, uint64(to.slot()))
	if to.gen() != 0 {
		mask |= maskGen
		dst = binary.AppendUvarint(dst, uint64(to.gen()))
	}
	dst = binary.AppendUvarint(dst, m.Key&^sim.MakeKey(m.Priority(), 0))
	if m.Priority() != 0 {
		mask |= maskPriority
		dst = append(dst, byte(m.Priority()))
	}
	dst = binary.AppendUvarint(dst, m.Seq>>16)
	dst = binary.AppendUvarint(dst, uint64(m.Event()))
	if blob != nil {
		mask |= maskLarge
		dst = append(binary.AppendUvarint(dst, uint64(len(blob))), blob...)
	} else {
		for i, x := range [...]uint64{m.Body.A, m.Body.B, m.Body.C, m.Body.D} {
			if x != 0 {
				mask |= 1 << i
				dst = le.AppendUint64(dst, x)
			}
		}
	}
	if cancelled {
		mask |= maskCancelled
	}
	dst[at] = mask
	return dst
}

// pending decodes a pending event. Its Dst is a place with region 0, and blob aliases the chunk.
func (d *reader) pending(near *deltaBase) (m sim.Message, blob []byte, cancelled bool) {
	mask := d.Uint8()
	if mask&maskLarge != 0 && mask&maskWords != 0 {
		d.fail("event with mark %#x", mask)
	}
	m.Time = d.timeNear(near)
	slot, gen := uint32(d.below(maxSlots+1, "slot")), uint32(0)
	if mask&maskGen != 0 {
		gen = uint32(d.below(genMask+1, "generation"))
	}
	m.Dst = uint64(makePlace(0, slot, gen))
	source, priority := d.below(1<<61, "entity"), byte(0)
	if mask&maskPriority != 0 {
		if priority = d.Uint8(); priority >= 1<<3 {
			d.fail("priority %d", priority)
		}
	}
	m.Key = sim.MakeKey(sim.Priority(priority), sim.EntityID(source))
	m.Seq = d.below(1<<48, "sequence")<<16 | d.below(1<<16, "event")
	for i, x := range [...]*uint64{&m.Body.A, &m.Body.B, &m.Body.C, &m.Body.D} {
		if mask&(1<<i) != 0 {
			*x = d.Uint64()
		}
	}
	if mask&maskLarge != 0 {
		blob = d.Bytes(int(d.below(uint64(d.Len())+1, "length")))
	}
	return m, blob, mask&maskCancelled != 0
}
