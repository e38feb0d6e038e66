package sim

import (
	"encoding/binary"
	"errors"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// gridTile holds the occupants of one tile of a grid, in a list for each cell. The order in a list
// depends only on the changes that the tile has seen.
//
// The first entry of each list is split between tags, values and links. Most reads and most
// departures need only the first two, which are small enough to stay in the cache.
type gridTile[A comparable] struct {
	tags []tag
	// links holds a stale link for a cell whose tag is 0.
	links []link
	// values holds the zero value for a cell without an occupant.
	values []A
	// more holds the other entries.
	more []entry[A]
	// unused is the list of the entries of more that are free.
	unused int32
	// taken counts the cells that have an occupant.
	taken int
}

// gridCells is the memory of a gridTile. The links come last, so that countStrip stays within it.
type gridCells[A comparable] struct {
	tags   [tileCells]tag
	values [tileCells]A
	links  [tileCells]link
}

func (m *gridCells[A]) tile() gridTile[A] {
	return gridTile[A]{tags: m.tags[:], values: m.values[:], links: m.links[:]}
}

type entry[A any] struct {
	value A
	tag   tag
	link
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

// isFree reports whether a cell is neither occupied nor reserved at time now.
func (t *gridTile[A]) isFree(i uint16, now Time) bool {
	return t.tags[i] == 0 || (t.tags[i] == reserved && Time(t.links[i].id) < now)
}

func (t *gridTile[A]) reserve(i uint16, now, until Time) bool {
	free := t.isFree(i, now)
	if free {
		t.tags[i], t.links[i] = reserved, link{id: EntityID(until)}
	}
	return free
}

func (t *gridTile[A]) add(i uint16, id EntityID, kind uint16, v A) {
	head, first := &t.tags[i], &t.links[i]
	if *head&occupied == 0 {
		*head = occupied | tag(kind)
		*first = link{id: id}
		t.values[i] = v
		t.taken++
		return
	}
	*head |= continued
	at := t.unused
	if at == 0 {
		t.more = append(t.more, entry[A]{})
		at = int32(len(t.more))
	}
	e := &t.more[at-1]
	t.unused = e.next
	e.value = v
	e.tag = occupied | tag(kind)
	e.id = id
	e.next = first.next
	first.next = at
}

// remove removes an entity from a cell, if it is there.
func (t *gridTile[A]) remove(i uint16, id EntityID) {
	if tag := t.tags[i]; tag&occupied != 0 && (tag&continued != 0 || t.links[i].id == id) {
		t.removePresent(i, id)
	}
}

// removePresent is remove for an entity that must be there if the cell has a single occupant.
func (t *gridTile[A]) removePresent(i uint16, id EntityID) {
	head := &t.tags[i]
	if *head&continued == 0 {
		*head, t.values[i] = 0, *new(A)
		t.taken--
		return
	}
	first := &t.links[i]
	at := first.next
	e := &t.more[at-1]
	if first.id == id {
		*head = e.tag
		t.values[i] = e.value
		*first = e.link
	} else {
		before := first
		for ; e.id != id; e = &t.more[at-1] {
			before, at = &e.link, e.next
			if at == 0 {
				return
			}
		}
		before.next = e.next
	}
	// This sets the flag without a branch, since the length of a list cannot be predicted.
	*head = *head&^continued | continued&tag(-first.next>>31)
	e.next, t.unused = t.unused, at
}

// show sets the value of an entity in a cell, if it is there.
func (t *gridTile[A]) show(i uint16, id EntityID, v A) {
	if t.tags[i]&occupied == 0 {
		return
	}
	if t.links[i].id == id {
		t.values[i] = v
	}
	for at := t.links[i].next; at != 0; at = t.more[at-1].next {
		if t.more[at-1].id == id {
			t.more[at-1].value = v
		}
	}
}

// collect appends the occupants of a cell, which has index i, that are of the given kinds and are
// not self. The cell must be occupied.
func (t *gridTile[A]) collect(list []Occupant[A], i uint16, cell Cell, kinds KindSet, self EntityID) []Occupant[A] {
	tag := t.tags[i]
	v := t.values[i]
	l := &t.links[i]
	for {
		if kinds>>(tag%maxKinds)&1 != 0 && l.id != self {
			list = append(list, Occupant[A]{l.id, cell, uint16(tag % maxKinds), v})
		}
		if l.next == 0 {
			return list
		}
		e := &t.more[l.next-1]
		tag = e.tag
		v = e.value
		l = &e.link
	}
}

// collectRow is collect for n cells of one row, which need not be occupied.
func (t *gridTile[A]) collectRow(list []Occupant[A], i uint16, n int, cell Cell, kinds KindSet, self EntityID) []Occupant[A] {
	for x, tag := range t.tags[i:][:n] {
		at, cell := i+uint16(x), Cell{cell.X + x, cell.Y}
		if tag > reserved {
			list = t.collect(list, at, cell, kinds, self)
		} else if tag.in(kinds) != 0 && t.links[at].id != self {
			list = append(list, Occupant[A]{t.links[at].id, cell, uint16(tag % maxKinds), t.values[at]})
		}
	}
	return list
}

// count counts the occupants of the given kinds that show v, in a rectangle that starts at index i.
func (t *gridTile[A]) count(i, width, height int, kinds KindSet, v A) (n int) {
	for ; height > 0; i, height = i+tileSide, height-1 {
		values, flags := t.values[i:][:width], tag(0)
		for x, tag := range t.tags[i:][:width] {
			// Whether a cell matches cannot be predicted, so there is no branch on it.
			same := 0
			if values[x] == v {
				same = 1
			}
			n, flags = n+same&tag.in(kinds), flags|tag
		}
		if flags&continued != 0 {
			n += t.countMore(i, width, kinds, v)
		}
	}
	return n
}

// countBytes is count for all kinds, and values of one byte in cells that hold one entity.
func (t *gridTile[A]) countBytes(i, width, height int, v byte) (n int) {
	for end := i + width; i < end; i += 8 {
		n += countStrip(unsafe.Pointer(&t.values[i]), min(end-i, 8), height, v, 0xff)
		if v == 0 {
			n -= countStrip(unsafe.Pointer(&t.tags[i]), min(end-i, 8), height, 0, byte(occupied))
		}
	}
	return n
}

// countStrip counts the bytes that equal want in the bits of mask, in a rectangle of a tile that is
// at most 8 wide. It reads 8 bytes of each row.
func countStrip(corner unsafe.Pointer, width, height int, want, mask byte) int {
	const (
		ones  = 0x0101_0101_0101_0101
		lows  = 0x7f7f_7f7f_7f7f_7f7f
		pairs = 0x00ff_00ff_00ff_00ff
	)
	wants := uint64(want) * ones
	masks := uint64(mask) * ones
	equal := uint64(height) * ones
	for at := (height - 1) * tileSide; at >= 0; at -= tileSide {
		d := (*(*uint64)(unsafe.Add(corner, at)) ^ wants) & masks
		equal -= (d&lows + lows | d) >> 7 & ones // 1 in each byte of d that is not 0
	}
	equal <<= (8 - width) * 8 & 63
	return int((equal&pairs + equal>>8&pairs) * 0x0001_0001_0001_0001 >> 48)
}

// countMore is count for the entries in more of one row.
func (t *gridTile[A]) countMore(i, width int, kinds KindSet, v A) (n int) {
	for x, tag := range t.tags[i : i+width] {
		for at := t.links[i+x].next; tag > reserved && at != 0; at = t.more[at-1].next {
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
	padded := codec.Padded[A]()
	for i, tag := range t.tags {
		for e := (entry[A]{t.values[i], tag, t.links[i]}); tag != 0; e = t.more[e.next-1] {
			dst = binary.LittleEndian.AppendUint16(dst, uint16(i))
			dst = binary.LittleEndian.AppendUint64(append(dst, byte(e.tag)), uint64(e.id))
			var value [MaxGridValue]byte
			codec.PutPlain(unsafe.Pointer(&value), &e.value, padded)
			dst = append(dst, value[:unsafe.Sizeof(e.value)]...)
			if e.next == 0 {
				break
			}
		}
	}
	return dst
}

// LoadState implements StateCodec.
func (t *gridTile[A]) LoadState(data []byte) error {
	*t = new(gridCells[A]).tile()
	size := entrySize + int(unsafe.Sizeof(*new(A)))
	if len(data)%size != 0 {
		return codec.ErrShort
	}
	var last *link
	for record := range slices.Chunk(data, size) {
		i := binary.LittleEndian.Uint16(record)
		e := entry[A]{tag: tag(record[2]), link: link{id: EntityID(binary.LittleEndian.Uint64(record[3:]))}}
		copy(unsafe.Slice((*byte)(unsafe.Pointer(&e.value)), size-entrySize), record[entrySize:])
		switch {
		case i >= tileCells:
			return errors.New("an occupant of the grid has no cell")
		case t.tags[i] != 0:
			last.next = int32(len(t.more) + 1)
			t.more = append(t.more, e)
			last = &t.more[len(t.more)-1].link
		default:
			t.tags[i] = e.tag
			t.values[i] = e.value
			t.links[i] = e.link
			last = &t.links[i]
			if e.tag&occupied != 0 {
				t.taken++
			}
		}
	}
	return nil
}
