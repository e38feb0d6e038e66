package node

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// The encoded sizes of a change, and of a patch without its words.
const (
	changeSize = 5*8 + 4 + 2 + 1 + 1
	patchSize  = 8 + 4
)

// addListBit is set in the encoded tile of a patch that has declared.AddListWords.
const addListBit = 1 << 31

// append appends the encoding of the writes, which is the same in parcels and checkpoints.
func (w *writes) append(dst []byte) []byte {
	dst = le.AppendUint32(dst, uint32(len(w.patches)))
	for _, p := range w.patches {
		dst = appendWords(appendPatchHead(dst, &p), p.Words)
	}
	dst = slices.Grow(le.AppendUint32(dst, uint32(len(w.changes))), changeSize*len(w.changes))
	for i := range w.changes {
		ch := &w.changes[i]
		for _, word := range [...]uint64{uint64(ch.Visible), uint64(ch.Source), ch.Ticket, ch.Value[0], ch.Value[1]} {
			dst = le.AppendUint64(dst, word)
		}
		dst = append(le.AppendUint16(le.AppendUint32(dst, ch.Tile), ch.Cell), ch.Op, ch.Kind)
	}
	return dst
}

func appendPatchHead(dst []byte, p *sim.Patch) []byte {
	tile := p.Tile
	if len(p.Words) == declared.AddListWords {
		tile |= addListBit
	}
	return le.AppendUint32(le.AppendUint64(dst, uint64(p.Visible)), tile)
}

// patchHead decodes a patch without its words, and makes room for those. memory may be nil.
func (d *reader) patchHead(p *sim.Program, held func(tile uint32) bool, memory *tileMemory) sim.Patch {
	patch := sim.Patch{Visible: d.time(), Tile: d.Uint32()}
	isList := patch.Tile&addListBit != 0
	patch.Tile &^= addListBit
	switch {
	case int(patch.Tile) >= len(p.Tiles), p.Tiles[patch.Tile].PatchWords == 0, !held(patch.Tile),
		isList && p.Tiles[patch.Tile].Side == 0:
		d.fail("a patch for tile %d", patch.Tile)
	case isList:
		patch.Words = make([]uint64, declared.AddListWords)
	default:
		patch.Words = memory.take(p.Tiles[patch.Tile].PatchWords)
	}
	return patch
}

func appendWords(dst []byte, words []uint64) []byte {
	return append(dst, bytesOfWords(words)...)
}

// bytesOfWords returns the memory of words, which is their encoding on the machines that simnode runs on.
func bytesOfWords(words []uint64) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(words))), 8*len(words))
}

// words fills a list with what appendWords wrote.
func (d *reader) words(list []uint64) {
	copy(bytesOfWords(list), d.Bytes(8*len(list)))
}

// writes decodes writes to the tiles of p, and appends them to w. held reports whether the receiver
// may be sent a tile.
func (d *reader) writes(p *sim.Program, held func(tile uint32) bool, w *writes) {
	for range d.count(patchSize) {
		patch := d.patchHead(p, held, nil)
		if d.words(patch.Words); d.Err() != nil {
			return
		}
		w.patches = append(w.patches, patch)
	}
	n := d.count(changeSize)
	w.growChanges(n)
	for range n {
		ch := sim.Change{
			Visible: d.time(), Source: sim.EntityID(d.Uint64()), Ticket: d.Uint64(), Value: [2]uint64{d.Uint64(), d.Uint64()},
			Tile: d.Uint32(), Cell: d.Uint16(), Op: d.Uint8(), Kind: d.Uint8(),
		}
		if !d.checkChange(p, held, &ch) {
			return
		}
		w.changes = append(w.changes, ch)
	}
}

// growChanges makes room for n more changes.
func (w *writes) growChanges(n int) {
	if n > cap(w.changes)-len(w.changes) {
		w.changes = slices.Grow(w.changes, max(n, len(w.changes))) // append would not double a long list
	}
}

// checkChange reports whether a decoded change can be applied, and fails otherwise.
func (d *reader) checkChange(p *sim.Program, held func(tile uint32) bool, ch *sim.Change) bool {
	if !ch.Valid(p) || !held(ch.Tile) {
		d.fail("change %d of cell %d in tile %d", ch.Op, ch.Cell, ch.Tile)
	}
	return d.Err() == nil
}

func anyTile(uint32) bool { return true }

// heldBy returns a test of whether a region holds a tile.
func (w *world) heldBy(region int) func(uint32) bool {
	return func(tile uint32) bool { return w.holdersOf(tile).has(region) }
}

// eachPiece yields the writes in order, in pieces for one tile each of about chunkSize bytes.
func (w *writes) eachPiece(yield func(piece *writes)) {
	for i := range w.patches {
		yield(&writes{patches: w.patches[i : i+1]})
	}
	changes := slices.Clone(w.changes)
	slices.SortStableFunc(changes, func(a, b sim.Change) int { return int(a.Tile) - int(b.Tile) })
	for len(changes) > 0 {
		n := 1
		for n < min(len(changes), chunkSize/changeSize) && changes[n].Tile == changes[0].Tile {
			n++
		}
		yield(&writes{changes: changes[:n]})
		changes = changes[n:]
	}
}

// onlyTile returns the tile of a piece, and false unless there is exactly one.
func (w *writes) onlyTile() (uint32, bool) {
	if len(w.changes) == 0 {
		if len(w.patches) != 1 {
			return 0, false
		}
		return w.patches[0].Tile, true
	}
	tile := w.changes[0].Tile
	return tile, len(w.patches) == 0 && !slices.ContainsFunc(w.changes, func(ch sim.Change) bool { return ch.Tile != tile })
}

// restoreWrites decodes a piece of a checkpoint's pending writes, and passes it to the region that
// owns its tile. If that is another member's, it returns the piece and that member.
func (w *world) restoreWrites(d *reader) (away *writes, member int) {
	var piece writes
	d.writes(w.prog, anyTile, &piece)
	tile, ok := piece.onlyTile()
	if id := w.prog.FirstTile + sim.EntityID(tile); !ok || !w.known(id) {
		d.fail("pending writes without a tile")
	}
	if d.Err() != nil {
		return nil, 0
	}
	region := w.tileOwner(int(tile))
	if !w.isLocal(region) {
		return &piece, w.members.owner[region]
	}
	w.rs[region].tiles.receive(&piece)
	return nil, 0
}

// addressedShare is the tileShare of a region of another member.
type addressedShare struct {
	region int
	*tileShare
}

func appendShares(dst []byte, shares []addressedShare) []byte {
	dst = le.AppendUint32(dst, uint32(len(shares)))
	for _, s := range shares {
		dst = le.AppendUint32(le.AppendUint16(dst, uint16(s.region)), uint32(len(s.copies)))
		for _, c := range s.copies {
			dst = appendBytes(le.AppendUint32(dst, c.tile), c.state)
		}
		dst = s.append(dst)
	}
	return dst
}

// readShares decodes and applies what appendShares wrote.
func (w *world) readShares(d *reader) {
	for range d.count(2 + 3*4) {
		region := d.region(w.regions)
		if !w.isLocal(region) {
			d.fail("tiles for region %d, which does not belong to this member", region)
		}
		var s tileShare
		for range d.count(4 + 4) {
			c := tileCopy{d.Uint32(), d.blob()}
			s.copies = append(s.copies, c)
			if int(c.tile) >= len(w.prog.Tiles) {
				d.fail("tile %d of %d", c.tile, len(w.prog.Tiles))
			}
		}
		if d.writes(w.prog, w.heldBy(region), &s.writes); d.Err() != nil {
			return
		}
		if err := w.rs[region].takeShare(&s); err != nil {
			d.fail("a tile for region %d: %v", region, err)
		}
	}
}
