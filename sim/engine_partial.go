package sim

import "math"

// A node of a cluster needs the kinds and positions of all entities, to find the partition, but
// only the states of its own. A partial program has left the others out.

// Keep reports whether setup must keep the state of an entity. size is that of the state in bytes,
// without the contents of its strings and slices.
type Keep func(id EntityID, size uintptr) bool

// leftOut stands in Program.EntityState for a state that was not kept.
const leftOut = math.MaxUint32

// NewPartialProgram is NewProgram, but may leave out the states that keep refuses. It keeps those
// that setup can still change or read after Add: states with slices or a StateCodec, and all states
// of a model with a grid.
func NewPartialProgram(m Model, params any, space Space, seed uint64, end Time, keep Keep) (*Program, error) {
	return build(&Program{Model: m, Seed: seed, End: end, Space: space}, params, keep)
}

// IsPartial reports whether setup has left out any state.
func (p *Program) IsPartial() bool { return p.partial }

// HasState reports whether setup has kept the state of an entity of the scenario.
func (p *Program) HasState(id EntityID) bool { return p.EntityState[id-1] != leftOut }

// StatesDigest returns a hash of the states of all entities of the scenario, whichever were left
// out. The program must not have run.
func (p *Program) StatesDigest() uint64 {
	sum := p.leftOutDigest
	var buf []byte
	for i, kind := range p.EntityKind {
		if id := EntityID(i + 1); p.HasState(id) {
			buf = p.Kinds[kind].initial.Append(buf[:0], p.EntityState[i])
			sum += Finish(DigestBytes(0, buf), id)
		}
	}
	return sum
}

// leaveOut frees the state of the entity that was added last, unless it must be kept.
func (b *Builder) leaveOut(id EntityID) {
	p := b.prog
	k := p.Kinds[p.EntityKind[id-1]]
	if b.keep == nil || b.hasGrid || k.given != nil || b.keep(id, k.size) || k.HasStateCodec() {
		return
	}
	b.encoded = k.initial.Append(b.encoded[:0], p.EntityState[id-1])
	p.leftOutDigest += Finish(DigestBytes(0, b.encoded), id)
	k.initial.Free(p.EntityState[id-1])
	p.EntityState[id-1], p.partial = leftOut, true
}

// lacksStates reports whether states were left out before the model declared a grid, which reads
// them.
func (b *Builder) lacksStates() bool { return b.hasGrid && b.prog.partial }
