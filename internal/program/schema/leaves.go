package schema

import (
	"iter"
	"math"
	"math/bits"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// mostElements is the number of elements of a list that are hashed.
const mostElements = 4096

// leaf is a number, a string or a value that encodes itself, wherever it occurs in a state, a
// payload or a column. Its hash is the same in all types that the leaf can be converted to.
type leaf struct {
	at   place
	item *dataType
	// lists holds the arrays and slices that lead to the leaf, from the outside.
	lists []list
	// offset is the leaf's place in an element of the last list, or else in the whole value.
	offset uintptr
}

type list struct {
	// offset is the list's place in an element of the previous list, or else in the whole value.
	offset, elementSize uintptr
	// length limits the elements that are hashed.
	length  int
	isSlice bool
}

// leavesOf lists the leaves of a type that two programs can compare.
func (types typeTable) leavesOf(at place, id typeID) []leaf {
	return types.appendLeaves(nil, leaf{at: at}, id)
}

func (types typeTable) appendLeaves(leaves []leaf, l leaf, id typeID) []leaf {
	t := &types[id]
	switch t.Form {
	case formStruct:
		if types.isRef(id) { // Only its time counts, since any further event shifts the rest.
			l.at = l.at.field(t.Fields[0].Name)
			return types.appendLeaves(leaves, l, t.Fields[0].Type)
		}
		for _, f := range t.Fields {
			part := l
			part.at = l.at.field(f.Name)
			part.offset += uintptr(f.Offset)
			leaves = types.appendLeaves(leaves, part, f.Type)
		}
		return leaves
	case formArray, formSlice:
		own := list{l.offset, types[t.Elem].memorySize(), mostElements, t.Form == formSlice}
		if !own.isSlice {
			own.length = min(t.Len, mostElements)
		}
		l.lists = append(slices.Clip(l.lists), own)
		l.at = l.at.element()
		l.offset = 0
		return types.appendLeaves(leaves, l, t.Elem)
	}
	// Only the model can find the IDs in a value that encodes itself.
	if t.Role.numbersDeclarations() || slices.Contains(t.Holds, roleEntity) ||
		slices.ContainsFunc(t.Holds, role.numbersDeclarations) {
		return leaves
	}
	l.item = t
	return append(leaves, l)
}

func (r role) numbersDeclarations() bool {
	return r != "" && r != roleTime && r != roleDuration && r != roleEntity
}

func (t *dataType) memorySize() uintptr {
	if t.goType != nil {
		return t.goType.Size()
	}
	return uintptr(t.Size)
}

// leafPairs yields each stored leaf that a conversion carries over, and the present leaf that takes
// it. Without sources, the leaves keep their paths. was and now name the two values.
func (m *Mapping) leafPairs(c conversion, was, now place) iter.Seq2[leaf, leaf] {
	return func(yield func(stored, present leaf) bool) {
		byPath := map[string]leaf{}
		for _, l := range m.stored.Types.leavesOf(was, c.from) {
			byPath[l.at.path] = l
		}
		for _, l := range m.now.Types.leavesOf(now, c.to) {
			path, isKept := l.at.path, true
			if c.sources != nil {
				path, isKept = c.sources[path]
			}
			if stored, isStored := byPath[path]; isKept && isStored && !yield(stored, l) {
				return
			}
		}
	}
}

// roundsDifferently reports whether handlers now compute with a wider floating-point type.
func (m *Mapping) roundsDifferently() bool {
	all := slices.Concat(m.states, m.payloads, m.attributes)
	for i, tile := range m.tiles {
		if tile.value != nil && (i == 0 || tile.value != m.tiles[i-1].value) {
			all = append(all, *tile.value)
		}
	}
	for _, c := range all {
		if c.convert == nil {
			continue
		}
		for stored, present := range m.leafPairs(c, place{}, place{}) {
			if gainsDigits(stored.item, present.item) {
				return true
			}
		}
	}
	return false
}

// limitedTo returns the leaf without the elements that a stored leaf lacks. It reports false if the
// two cannot be compared.
func (l leaf) limitedTo(stored leaf) (leaf, bool) {
	was, now := stored.item, l.item
	if len(l.lists) != len(stored.lists) || was.Inside != now.Inside || gainsDigits(was, now) {
		return l, false
	}
	l.lists = slices.Clone(l.lists)
	for i := range l.lists {
		l.lists[i].length = min(l.lists[i].length, stored.lists[i].length)
	}
	return l, true
}

// gainsDigits reports whether a floating-point number has become wider, and so rounds differently.
func gainsDigits(was, now *dataType) bool {
	return (was.Form == formFloat || was.Form == formComplex) && was.Size < now.Size
}

// hash returns a hash of the leaf in the value at p, which depends on seed. A zero adds nothing, so
// that an array equals a slice with fewer zeros at its end. depth is the number of lists entered.
func (l *leaf) hash(p unsafe.Pointer, depth int, seed uint64, ids stableIDs) (sum uint64) {
	if depth == len(l.lists) {
		if x := l.item.canonical(unsafe.Add(p, l.offset), ids); x != 0 {
			return mix(seed, x)
		}
		return 0
	}
	in := &l.lists[depth]
	p = unsafe.Add(p, in.offset)
	length := in.length
	if in.isSlice {
		elements := *(*[]byte)(p)
		p, length = unsafe.Pointer(unsafe.SliceData(elements)), min(length, len(elements))
	}
	for i := range uintptr(length) {
		sum += l.hash(unsafe.Add(p, i*in.elementSize), depth+1, mix(seed, uint64(i)), ids)
	}
	return sum
}

func mix(a, b uint64) uint64 { return sim.Digest(0, a, b) }

// canonical returns the value at p as one word, which no conversion without loss changes.
func (t *dataType) canonical(p unsafe.Pointer, ids stableIDs) uint64 {
	switch t.Form {
	case formString:
		return hashText(*(*string)(p))
	case formCodec:
		value := reflect.NewAt(t.goType, p).Interface().(sim.StateCodec)
		return sim.DigestBytes(0, value.AppendState(nil))
	case formComplex:
		return sim.DigestBytes(0, unsafe.Slice((*byte)(p), t.Size))
	}
	x := readUint(unsafe.Slice((*byte)(p), t.Size))
	switch {
	case x == 0:
		return 0
	case t.Role == roleEntity:
		return ids.of(sim.EntityID(x))
	case t.Form == formFloat && t.Size == 4:
		return canonicalFloat(float64(math.Float32frombits(uint32(x))))
	case t.Form == formFloat:
		return canonicalFloat(math.Float64frombits(x))
	}
	if unused := 64 - 8*t.Size; t.Form == formInt && int64(x<<unused) < 0 {
		return canonicalInteger(-uint64(int64(x<<unused)>>unused)) ^ 1<<63
	}
	return canonicalInteger(x)
}

// canonicalInteger returns the bits of the float64 that equals x, if there is one.
func canonicalInteger(x uint64) uint64 {
	const mantissaBits = 53
	if bits.Len64(x)-bits.TrailingZeros64(x) > mantissaBits {
		return x
	}
	return math.Float64bits(float64(x))
}

// canonicalFloat treats both zeros alike, and all NaNs.
func canonicalFloat(x float64) uint64 {
	switch {
	case x == 0:
		return 0
	case math.IsNaN(x):
		return math.MaxUint64
	}
	return math.Float64bits(x)
}

func hashText(text string) uint64 {
	if text == "" {
		return 0
	}
	return sim.DigestBytes(0, unsafe.Slice(unsafe.StringData(text), len(text)))
}

// stableIDs is the first ID that an edit may shift, as it does those of tiles and spawned entities.
type stableIDs sim.EntityID

func (end stableIDs) has(id sim.EntityID) bool { return id < sim.EntityID(end) }

// of returns the same number for all IDs that may shift.
func (end stableIDs) of(id sim.EntityID) uint64 {
	if end.has(id) {
		return uint64(id)
	}
	return math.MaxUint64
}
