package sim

import (
	"encoding/binary"
	"errors"
	"slices"
	"unsafe"
)

// gridTile holds the occupants of one tile of a grid, in a list for each cell. The order in a list
// depends only on the changes that the tile has seen.
//
// The first entry of each list is split between faces and links. Most reads and most departures
// need only the faces, which are small enough to stay in the cache.
type gridTile[A comparable] struct {
	// faces has room for countBytes to read a whole word at the last cell.
	faces *[tileCells + 3]face[A]
	// links holds a stale link for a cell whose tag is 0.
	links *[tileCells]link
	// more holds the other entries.
	more []entry[A]
	// unused is the list of the entries of more that are free.
	unused int32
	// taken counts the cells that have an occupant.
	taken int
}

type entry[A any] struct {
	face[A]
	link
}

type face[A any] struct {
	value A
	tag   tag
}

type link struct {
	// id is the occupant or, in a reserved cell, the last time at which the winner may enter.
	id EntityID
	// next is 1 + the index of the next entry in more, or 0.
	next int32
}

// tag describes an entry: its kind in the low bits, and two flags. It is 0 for an empty cell.
type tag uint8

const (
	occupied tag = maxKinds
	// continued is set in a cell's first entry if there are more.
	continued tag = 2 * maxKinds
	// reserved is the whole tag of an empty cell that a claim has won.
	reserved = continued
)

// in returns 1 if the entry is an occupant of one of the kinds, and 0 otherwise.
func (t tag) in(kinds KindSet) int { return int(kinds>>(t%maxKinds)) & int(t/occupied) & 1 }

func newGridTile[A comparable]() gridTile[A] {
	return gridTile[A]{faces: new([tileCells + 3]face[A]), links: new([tileCells]link)}
}

// isFree reports whether a cell is neither occupied nor reserved at time now.
func (t *gridTile[A]) isFree(i uint16, now Time) bool {
	return t.faces[i].tag == 0 || t.faces[i].tag == reserved && Time(t.links[i].id) < now
}

func (t *gridTile[A]) reserve(i uint16, now, until Time) bool {
	free := t.isFree(i, now)
	if free {
		t.faces[i].tag, t.links[i] = reserved, link{id: EntityID(until)}
	}
	return free
}

func (t *gridTile[A]) add(i uint16, id EntityID, kind uint16, v A) {
	i %= tileCells
	f := face[A]{v, occupied | tag(kind)}
	if t.faces[i].tag&occupied == 0 {
		t.faces[i], t.links[i] = f, link{id: id}
		t.taken++
		return
	}
	at := t.unused
	if at == 0 {
		t.more = append(t.more, entry[A]{})
		at = int32(len(t.more))
	}
	e, first := &t.more[at-1], &t.links[i]
	t.unused = e.next
	e.face, e.link, first.next = f, link{id, first.next}, at
	t.faces[i].tag |= continued
}

// remove removes an entity from a cell, if it is there.
func (t *gridTile[A]) remove(i uint16, id EntityID) {
	if tag := t.faces[i].tag; tag&occupied != 0 && (tag&continued != 0 || t.links[i].id == id) {
		t.removePresent(i, id)
	}
}

// removePresent is remove for an entity that must be there if the cell has a single occupant.
func (t *gridTile[A]) removePresent(i uint16, id EntityID) {
	i %= tileCells
	f := &t.faces[i]
	if f.tag&continued == 0 {
		*f = face[A]{}
		t.taken--
		return
	}
	first := &t.links[i]
	at := first.next
	if e := &t.more[at-1]; first.id == id {
		*f, *first = e.face, e.link
	} else {
		before := first
		for ; e.id != id; e = &t.more[at-1] {
			if before, at = &e.link, e.next; at == 0 {
				return
			}
		}
		before.next = e.next
	}
	if f.tag &^= continued; first.next != 0 {
		f.tag |= continued
	}
	t.more[at-1].next, t.unused = t.unused, at
}

// show sets the value of an entity in a cell, if it is there.
func (t *gridTile[A]) show(i uint16, id EntityID, v A) {
	if t.faces[i].tag&occupied == 0 {
		return
	}
	if t.links[i].id == id {
		t.faces[i].value = v
	}
	for at := t.links[i].next; at != 0; at = t.more[at-1].next {
		if t.more[at-1].id == id {
			t.more[at-1].value = v
		}
	}
}

// collect appends the occupants of n cells of one row that are of the given kinds and are not self.
// The first has index i and is the given cell.
func (t *gridTile[A]) collect(list []Occupant[A], i, n int, cell Cell, kinds KindSet, self EntityID) []Occupant[A] {
	for x, f := range t.faces[i : i+n] {
		if f.tag&occupied == 0 {
			continue
		}
		for l := &t.links[i+x]; ; {
			if f.tag.in(kinds) != 0 && l.id != self {
				list = append(list, Occupant[A]{l.id, Cell{cell.X + x, cell.Y}, uint16(f.tag % maxKinds), f.value})
			}
			if l.next == 0 {
				break
			}
			e := &t.more[l.next-1]
			f, l = e.face, &e.link
		}
	}
	return list
}

// count counts the occupants of the given kinds that show v, in a rectangle that starts at index i.
func (t *gridTile[A]) count(i, width, height int, kinds KindSet, v A) (n int) {
	for ; height > 0; i, height = i+tileSide, height-1 {
		row, flags := t.faces[i:i+width], tag(0)
		for _, f := range row {
			// Whether a cell matches cannot be predicted, so there is no branch on it.
			same := 0
			if f.value == v {
				same = 1
			}
			n, flags = n+same&f.tag.in(kinds), flags|f.tag
		}
		if flags&continued != 0 {
			n += t.countMore(i, width, kinds, v)
		}
	}
	return n
}

// countBytes is count for values of one byte in cells that hold one entity, with four cells in each
// word. A cell counts if its face, as 16 bits, equals want in the bits of mask. The width is at
// most 64.
func (t *gridTile[A]) countBytes(i, width, height int, want, mask uint16) int {
	const lanes, tops = 0x0001_0001_0001_0001, 0x8000_8000_8000_8000
	wants, masks, sums := uint64(want)*lanes, uint64(mask)*lanes, uint64(0)
	// The last word of a row may have fewer than four cells.
	last, lastTops := (width-1)/4*8, uint64(tops)>>(-width&3*16)
	_ = t.faces[i+(height-1)*tileSide+width+2]
	for row := unsafe.Pointer(&t.faces[i]); ; row = unsafe.Add(row, 2*tileSide) {
		// A lane keeps its top bit in the subtraction only if it is 0.
		for at := 0; at < last; at += 8 {
			sums += (tops - (*(*uint64)(unsafe.Add(row, at))^wants)&masks) & tops >> 15
		}
		sums += (tops - (*(*uint64)(unsafe.Add(row, last))^wants)&masks) & lastTops >> 15
		if height--; height == 0 {
			return int(sums * lanes >> 48)
		}
	}
}

// countMore is count for the entries in more of one row.
func (t *gridTile[A]) countMore(i, width int, kinds KindSet, v A) (n int) {
	for x, f := range t.faces[i : i+width] {
		for at := t.links[i+x].next; f.tag > reserved && at != 0; at = t.more[at-1].next {
			if e := &t.more[at-1]; e.value == v {
				n += e.tag.in(kinds)
			}
		}
	}
	return n
}

// entrySize is the size of an encoded entry without its value: cell, tag and ID.
const entrySize = 2 + 1 + 8

// AppendState implements StateCodec.
func (t *gridTile[A]) AppendState(dst []byte) []byte {
	if t.faces == nil {
		return dst
	}
	padded := paddedCodec[A]()
	for i, f := range t.faces[:tileCells] {
		for l := t.links[i]; f.tag != 0; f, l = t.more[l.next-1].face, t.more[l.next-1].link {
			dst = binary.LittleEndian.AppendUint16(dst, uint16(i))
			dst = binary.LittleEndian.AppendUint64(append(dst, byte(f.tag)), uint64(l.id))
			var value [MaxGridValue]byte
			putPlain(unsafe.Pointer(&value), &f.value, padded)
			if dst = append(dst, value[:unsafe.Sizeof(f.value)]...); l.next == 0 {
				break
			}
		}
	}
	return dst
}

// LoadState implements StateCodec.
func (t *gridTile[A]) LoadState(data []byte) error {
	*t = newGridTile[A]()
	size := entrySize + int(unsafe.Sizeof(*new(A)))
	if len(data)%size != 0 {
		return errShort
	}
	var last *link
	for record := range slices.Chunk(data, size) {
		i := binary.LittleEndian.Uint16(record)
		e := entry[A]{face[A]{tag: tag(record[2])}, link{id: EntityID(binary.LittleEndian.Uint64(record[3:]))}}
		copy(unsafe.Slice((*byte)(unsafe.Pointer(&e.value)), size-entrySize), record[entrySize:])
		switch {
		case i >= tileCells:
			return errors.New("an occupant of the grid has no cell")
		case t.faces[i].tag != 0:
			last.next = int32(len(t.more) + 1)
			t.more = append(t.more, e)
			last = &t.more[len(t.more)-1].link
		default:
			if t.faces[i], t.links[i], last = e.face, e.link, &t.links[i]; e.tag&occupied != 0 {
				t.taken++
			}
		}
	}
	return nil
}
