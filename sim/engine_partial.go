package sim

import (
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/base/oserror"
)

// A node of a cluster needs the kinds and positions of all entities, to find the partition, but
// only the states and initial events of its own. A partial program has left the others out.

// Keep reports whether setup must keep the state of an entity. size is that of the state's type in
// bytes, plus the mean size of the slices and StateCodecs of all entities so far.
type Keep func(id EntityID, size uintptr) bool

const (
	// leftOut stands in Program.EntityState for a state that was not kept.
	leftOut = math.MaxUint32
	// smallOnGrid is the size in bytes below which a model with a grid keeps a state. Its cell and
	// position take about as much, so it is not worth further runs of setup.
	smallOnGrid = 64
	// longLists is the number of entities from which the memory of their lists matters.
	longLists = 1 << 19
)

// omitter is the part of a Builder that leaves out states.
type omitter struct {
	// keep is nil if all states are kept.
	keep Keep
	// expected is the expected number of entities, or 0.
	expected int
	// whole holds the kinds whose states are all kept, whatever keep says.
	whole KindSet
	// visit is set if setup runs only to show it the states; see revisit.
	visit func(id EntityID, state unsafe.Pointer)
	// contents is the encoded size of all slices and StateCodecs so far, in bytes.
	contents uint64
	// watched lists the entities that are kept only because of isWatched.
	watched []EntityID
	// begun holds, by type of event, the kinds for which Program.Initial has such an event.
	begun   []KindSet
	encoded []byte
}

// IsPartial reports whether setup has left out any state.
func (p *Program) IsPartial() bool { return p.lacking != 0 }

// HasState reports whether setup has kept the state of an entity of the scenario.
func (p *Program) HasState(id EntityID) bool { return p.EntityState[id-1] != leftOut }

// StatesDigest returns a hash of the states and initial events of all entities of the scenario,
// whichever were left out. The program must not have run.
func (p *Program) StatesDigest() uint64 {
	return p.keptDigest(AnyKind) + p.leftOutDigest + p.initialDigest
}

func (p *Program) keptDigest(kinds KindSet) (sum uint64) {
	var buf []byte
	for i, kind := range p.EntityKind {
		if id := EntityID(i + 1); p.HasState(id) && kinds>>kind&1 != 0 {
			buf = p.Kinds[kind].initial.Append(buf[:0], p.EntityState[i])
			sum += Finish(DigestBytes(0, buf), id)
		}
	}
	return sum
}

// growLists makes room in the full lists of all entities. What append outgrows is too small to be
// used again, and would come to several times the size of the lists.
func (b *Builder) growLists() {
	p := b.prog
	n, room := len(p.EntityKind), b.expected
	if room <= n {
		room = n + n/2
	}
	b.resizeLists(room)
	if n >= longLists {
		debug.FreeOSMemory()
	}
}

func (b *Builder) resizeLists(room int) {
	p := b.prog
	p.EntityKind, p.EntityState = withRoom(p.EntityKind, room), withRoom(p.EntityState, room)
	if p.Space.Kind != NoSpace {
		p.EntityPos = withRoom(p.EntityPos, room)
	}
}

// withRoom moves a list, which must not be used afterwards.
func withRoom[T any](list []T, room int) []T { return hugepages.Move(make([]T, 0, room), list) }

// leaveOut frees the state of the entity that was added last, unless it must be kept. detached says
// that the state shares no memory to which setup can still write.
func (b *Builder) leaveOut(id EntityID, detached bool) {
	p := b.prog
	kind, i := p.EntityKind[id-1], p.EntityState[id-1]
	k := p.Kinds[kind]
	k.added++
	if !detached || b.whole>>kind&1 != 0 {
		return
	}
	if b.visit != nil {
		b.visit(id, k.initial.At(i))
		b.free(id)
		return
	}
	size, sliced := k.size, p.sliced>>kind&1 != 0
	if k.needsAdd || (!k.codec.Plain() && k.HasStateCodec()) {
		b.encoded = k.initial.Append(b.encoded[:0], i)
		b.contents += uint64(len(b.encoded) - k.codec.MinSize)
	}
	if b.contents > 0 {
		size += uintptr(b.contents / uint64(id))
	}
	switch {
	case (b.hasGrid && size < smallOnGrid) || b.keep(id, size):
	case k.needsAdd && k.grid != nil && k.grid.shows(kind): // revisit would hold them all
		b.whole |= 1 << kind
	case sliced && isWatched(k.added-1):
		b.watched = append(b.watched, id)
	default:
		b.drop(id)
	}
}

// omits reports whether leaveOut has anything to do.
func (o *omitter) omits() bool { return o.keep != nil || o.visit != nil }

// drop replaces a state by its part of the digest.
func (b *Builder) drop(id EntityID) {
	p := b.prog
	b.encoded = p.Kinds[p.EntityKind[id-1]].initial.Append(b.encoded[:0], p.EntityState[id-1])
	p.leftOutDigest += Finish(DigestBytes(0, b.encoded), id)
	b.free(id)
}

func (b *Builder) free(id EntityID) {
	p := b.prog
	kind, i := p.EntityKind[id-1], p.EntityState[id-1]
	p.Kinds[kind].initial.Free(i)
	p.EntityState[id-1] = leftOut
	p.lacking |= 1 << kind
}

// addInitial adds an initial event, unless its entity's state was left out. The first of each type
// and kind stays even so, for the check that the kind handles it.
func (b *Builder) addInitial(e InitialEvent) {
	p := b.prog
	p.Events[e.Event].initial = true
	h := Digest(p.initialDigest, uint64(e.At), uint64(e.Entity)<<16|uint64(e.Event))
	p.initialDigest = Digest(Digest(h, e.Body.A, e.Body.B), e.Body.C, e.Body.D)
	kind := p.EntityKind[e.Entity-1]
	p.timetables.Of(e.Event, kind).Add(
		&declared.Planned{uint64(e.Entity), uint64(e.At), e.Body.A, e.Body.B, e.Body.C, e.Body.D})
	for len(b.begun) <= int(e.Event) {
		b.begun = append(b.begun, 0)
	}
	if p.HasState(e.Entity) || b.begun[e.Event]>>kind&1 == 0 {
		b.begun[e.Event] |= 1 << kind
		p.Initial = append(p.Initial, e)
	}
}

// revisit runs setup again to show visit the states of some kinds, in no particular order. What
// reads a state cannot do so before it is left out: it may be declared later, or use what setup
// computes later. Only states that setup can still change are held until it returns. A state may
// be shown more than once.
func (p *Program) revisit(kinds KindSet, visit func(id EntityID, kind uint16, state unsafe.Pointer)) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = oserror.FromPanic(r, fmt.Errorf("%v", r))
		}
		if err != nil {
			err = fmt.Errorf("setting model %s up again to read its states: %w", p.Model.Name, err)
		}
	}()
	return p.revisitKeeping(kinds&p.sliced, kinds, visit)
}

func (p *Program) revisitKeeping(whole, kinds KindSet, visit func(id EntityID, kind uint16, state unsafe.Pointer)) error {
	q := p.again.program(p.Model)
	b := &Builder{prog: q, omitter: omitter{whole: whole}}
	b.visit = func(id EntityID, state unsafe.Pointer) {
		if kind := q.EntityKind[id-1]; kinds>>kind&1 != 0 {
			visit(id, kind, state)
		}
	}
	if err := p.Model.setup(b, cloneParams(p.again.params)); err != nil {
		return err
	}
	if !sameCounts(p.Kinds, q.Kinds) {
		b.errorf("setup must add the same entities each time that it runs")
	}
	if b.resolveAddedSlices(); b.refill != 0 {
		return p.revisitKeeping(whole|b.refill, kinds, visit)
	}
	for i, kind := range q.EntityKind {
		if id := EntityID(i + 1); q.HasState(id) {
			b.visit(id, q.Kinds[kind].initial.At(q.EntityState[i]))
		}
	}
	return errors.Join(b.errs...)
}

// sameCounts reports whether two setups have added equally many entities of each kind.
func sameCounts(first, second []*KindInfo) bool {
	for i, k := range first {
		if k.added > 0 && (i >= len(second) || second[i].added != k.added) {
			return false
		}
	}
	return true
}
