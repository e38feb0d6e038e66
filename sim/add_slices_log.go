package sim

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// addedSlice is a slice that Add has copied into the state of an entity.
type addedSlice struct {
	codec.CopiedSlice
	id     uint32
	kind   uint16
	change codec.Change
	signs  signs
}

// sliceLog holds the slices that setup has passed to Add. It keeps their arrays alive, so two
// slices overlap only if they really share memory.
type sliceLog struct {
	// pages holds the slices of the states that are kept, in the order in which they were added.
	pages [][]addedSlice
	// adding holds the slices of the entity that is being added.
	adding []addedSlice
	// buffers maps the address of each array of a buffer to the signs that setup reuses the buffer.
	buffers map[unsafe.Pointer]*signs
	places  map[slicePlace]*placeHistory
	// rings is indexed by the type of the elements.
	rings map[reflect.Type]*sliceRing
	// leftOut has a bit for every 8 bytes of memory that held a slice of an omitted state. The
	// arrays of such slices are not kept alive, so a bit may be set for memory that has since been
	// reused.
	leftOut map[memoryBlock]uint64
}

// slicePlace identifies where a slice is in a state. If the field is in an element of an outer
// slice, index is the index of that element. Otherwise index is 0.
type slicePlace struct {
	field *codec.Field
	index int
}

// placeHistory holds the latest slice at one place, and the latest arrays of the same element type
// at any place.
type placeHistory struct {
	last recentSlice
	ring *sliceRing
}

type sliceRing struct {
	recent [8]recentSlice
	oldest int
}

type recentSlice struct {
	addedSlice
	capacity int
}

// memoryBlock identifies a kind and the 512 bytes of memory that start at address 512 * number.
type memoryBlock struct{ kind, number uint64 }

func (l *sliceLog) all(yield func(*addedSlice) bool) {
	for _, page := range l.pages {
		for i := range page {
			if !yield(&page[i]) {
				return
			}
		}
	}
}

// noteSlice logs a slice of the entity that is being added, and compares it with earlier slices.
// This lets a partial program detect most buffers even though it omits some states.
func (b *Builder) noteSlice(copied codec.CopiedSlice, index, capacity int) {
	p, l := b.prog, &b.slices
	id := len(p.EntityKind)
	s := recentSlice{addedSlice{CopiedSlice: copied, id: uint32(id), kind: p.EntityKind[id-1]}, capacity}
	l.adding = append(l.adding, s.addedSlice)
	p.sliced |= 1 << s.kind
	history := l.historyOf(slicePlace{s.Field, index})
	last, ring := &history.last, history.ring
	slot := 0
	for slot < len(ring.recent) && ring.recent[slot].Source != s.Source {
		slot++
	}
	isNew := slot == len(ring.recent)
	if last.Source == s.Source {
		if !l.isReused(s.Source) && s.Compare(last.Then(), s.Then()) == codec.Overwritten {
			l.join(last, &s, codec.Overwritten)
		}
	} else if isNew {
		l.joinIfGrown(last, &s, true)
		for i := range ring.recent {
			l.joinIfGrown(&ring.recent[i], &s, false)
		}
	}
	if isNew {
		slot = ring.oldest
		ring.oldest = (ring.oldest + 1) % len(ring.recent)
	}
	*last, ring.recent[slot] = s, s
}

func (l *sliceLog) historyOf(place slicePlace) *placeHistory {
	if history := l.places[place]; history != nil {
		return history
	}
	if l.places == nil {
		l.places = map[slicePlace]*placeHistory{}
		l.rings = map[reflect.Type]*sliceRing{}
		l.buffers = map[unsafe.Pointer]*signs{}
		l.leftOut = map[memoryBlock]uint64{}
	}
	element := place.field.Type.Elem()
	l.rings[element] = cmp.Or(l.rings[element], new(sliceRing))
	l.places[place] = &placeHistory{ring: l.rings[element]}
	return l.places[place]
}

func (l *sliceLog) isReused(array unsafe.Pointer) bool {
	known := l.buffers[array]
	return known != nil && *known == reused
}

// joinIfGrown joins two slices if values were written to the array of s, and append then seems to
// have moved the values to next for lack of room. With anyOrder, next may have been sorted since.
func (l *sliceLog) joinIfGrown(s, next *recentSlice, anyOrder bool) {
	if s.Len == 0 || next.Len <= s.capacity || next.capacity < s.capacity+min(s.capacity, 256) {
		return
	}
	if e, moved := s.Extent(), next.Extent(); e.First < moved.End && moved.First < e.End {
		return
	}
	then := s.Then()
	now := s.Now()
	moved := next.Then()
	change := s.Compare(then, now)
	size := len(now) / s.Len
	if change == codec.Unchanged || slices.Max(moved) == 0 { // a new array may follow a cleared one
		return
	}
	for s.Compare(then[len(now)-size:], now[len(now)-size:]) == codec.Unchanged {
		now = now[:len(now)-size] // append may have left the array before its end
	}
	isMoved := func(value []byte) bool {
		for other := range slices.Chunk(moved, size) {
			if s.Compare(value, other) == codec.Unchanged {
				return true
			}
		}
		return false
	}
	first, last := now[:size], now[len(now)-size:]
	if s.Compare(now, moved) == codec.Unchanged ||
		(anyOrder && slices.Max(last) != 0 && isMoved(last) && isMoved(first)) {
		l.join(s, next, change)
	}
}

// join records that the slices of two entities are the same buffer, and how the buffer changed
// between the two.
func (l *sliceLog) join(earlier, later *recentSlice, change codec.Change) {
	if earlier.id == later.id {
		return
	}
	known := l.buffers[earlier.Source]
	if known == nil {
		known = new(signs)
	}
	*known |= several | varied
	if change == codec.Overwritten {
		*known |= overwritten
	}
	l.buffers[earlier.Source] = known
	if l.buffers[later.Source] == nil {
		l.buffers[later.Source] = known
	}
}

// finishEntity stores the slices of the entity that was added last. If the entity's state is not
// kept, only the addresses of the slices are stored.
func (l *sliceLog) finishEntity(kept bool) {
	for _, s := range l.adding {
		if !kept {
			eachBlock(s.Extent(), func(number, bits uint64) {
				l.leftOut[memoryBlock{uint64(s.kind), number}] |= bits
			})
			continue
		}
		if n := len(l.pages); n == 0 || len(l.pages[n-1]) == pageSize {
			l.pages = append(l.pages, make([]addedSlice, 0, pageSize))
		}
		l.pages[len(l.pages)-1] = append(l.pages[len(l.pages)-1], s)
	}
	l.adding = l.adding[:0]
}

// leftOutAt returns the subset of kinds whose omitted states may have had a slice in e.
func (l *sliceLog) leftOutAt(e codec.Extent, kinds KindSet) (found KindSet) {
	for kind := uint64(0); kinds>>kind != 0; kind++ {
		eachBlock(e, func(number, bits uint64) {
			if l.leftOut[memoryBlock{kind, number}]&bits != 0 {
				found |= 1 << kind
			}
		})
	}
	return found
}

// eachBlock yields the blocks of memory that e touches, with a bit for each 8 bytes touched.
func eachBlock(e codec.Extent, yield func(number, bits uint64)) {
	for at, end := uint64(e.First)/8, (uint64(e.End)+7)/8; at < end; at += 64 - at%64 {
		yield(at/64, (1<<(end-at)-1)<<(at%64))
	}
}
