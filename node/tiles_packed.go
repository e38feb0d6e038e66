package node

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// This file encodes the writes in event frames, which carry each write to all holders of its tile.
// So a change leaves out the fields that it shares with the one before it, and a patch leaves out
// the words that repeat, such as those beyond the edge of a lattice.

// The first byte of a packed change has a bit for each field that follows its cell.
const (
	newVisible = 1 << iota
	newSource
	newTicket
	newValue
	newSecondValue
	newTile
	// newOp covers Op and Kind.
	newOp
)

// leastChangeSize is the size of a packed change without such fields.
const leastChangeSize = 1 + 2

// appendPacked appends the encoding of the writes for an event frame.
func (w *writes) appendPacked(dst []byte) []byte {
	dst = le.AppendUint32(dst, uint32(len(w.patches)))
	for i := range w.patches {
		dst = appendRuns(appendPatchHead(dst, &w.patches[i]), w.patches[i].Words)
	}
	dst = le.AppendUint32(dst, uint32(len(w.changes)))
	last := new(sim.Change)
	for i := range w.changes {
		dst = appendChange(dst, &w.changes[i], last)
		last = &w.changes[i]
	}
	return dst
}

// packedSize returns a number of bytes that appendPacked seldom exceeds.
func (w *writes) packedSize() int {
	size := 2*4 + changeSize*len(w.changes)
	for i := range w.patches {
		size += patchSize + 4 + 8*len(w.patches[i].Words)
	}
	return size
}

// packedWrites is reader.writes for what appendPacked wrote.
func (d *reader) packedWrites(p *sim.Program, held func(tile uint32) bool, memory *tileMemory, w *writes) {
	for range d.count(patchSize) {
		patch := d.patchHead(p, held, memory)
		if d.runs(patch.Words); d.Err() != nil {
			return
		}
		w.patches = append(w.patches, patch)
	}
	n := d.count(leastChangeSize)
	w.growChanges(n)
	var ch sim.Change
	for range n {
		if d.change(&ch); !d.checkChange(p, held, &ch) {
			return
		}
		w.changes = append(w.changes, ch)
	}
}

func appendChange(dst []byte, ch, last *sim.Change) []byte {
	head := len(dst)
	dst = le.AppendUint16(append(dst, 0), ch.Cell)
	word := func(field byte, value, before uint64) {
		if value != before {
			dst = le.AppendUint64(dst, value)
			dst[head] |= field
		}
	}
	word(newVisible, uint64(ch.Visible), uint64(last.Visible))
	word(newSource, uint64(ch.Source), uint64(last.Source))
	word(newTicket, ch.Ticket, last.Ticket)
	word(newValue, ch.Value[0], last.Value[0])
	word(newSecondValue, ch.Value[1], last.Value[1])
	if ch.Tile != last.Tile {
		dst = le.AppendUint32(dst, ch.Tile)
		dst[head] |= newTile
	}
	if ch.Op != last.Op || ch.Kind != last.Kind {
		dst = append(dst, ch.Op, ch.Kind)
		dst[head] |= newOp
	}
	return dst
}

// change turns a change into the next one that appendChange wrote.
func (d *reader) change(ch *sim.Change) {
	fields := d.Uint8()
	ch.Cell = d.Uint16()
	if fields&newVisible != 0 {
		ch.Visible = d.time()
	}
	if fields&newSource != 0 {
		ch.Source = sim.EntityID(d.Uint64())
	}
	if fields&newTicket != 0 {
		ch.Ticket = d.Uint64()
	}
	if fields&newValue != 0 {
		ch.Value[0] = d.Uint64()
	}
	if fields&newSecondValue != 0 {
		ch.Value[1] = d.Uint64()
	}
	if fields&newTile != 0 {
		ch.Tile = d.Uint32()
	}
	if fields&newOp != 0 {
		ch.Op = d.Uint8()
		ch.Kind = d.Uint8()
	}
}

// appendRuns appends words as runs. A run has the number of its different words, the number of
// further copies of the last of those, and the different words.
func appendRuns(dst []byte, words []uint64) []byte {
	for len(words) > 0 {
		most := min(len(words), math.MaxUint16)
		different := 1
		for different < most && words[different] != words[different-1] {
			different++
		}
		end := different
		for end < most && words[end] == words[end-1] {
			end++
		}
		dst = le.AppendUint16(le.AppendUint16(dst, uint16(different)), uint16(end-different))
		dst = appendWords(dst, words[:different])
		words = words[end:]
	}
	return dst
}

// runs fills a list with what appendRuns wrote.
func (d *reader) runs(list []uint64) {
	for len(list) > 0 {
		different, copies := int(d.Uint16()), int(d.Uint16())
		if different == 0 || different+copies > len(list) {
			d.fail("a run of %d words and %d copies, where %d are left", different, copies, len(list))
			return
		}
		d.words(list[:different])
		for i := range copies {
			list[different+i] = list[different-1]
		}
		list = list[different+copies:]
	}
}
