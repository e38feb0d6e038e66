package sim

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
)

// SetReusable lets the runs of a sweep share one setup. Call it only if no run changes the data
// that setup has made. A setup that draws from a Stream or asks for the Seed is still repeated.
func (b *Builder) SetReusable() { b.prog.reusable = true }

// givenStream is a stream of setup, with its state before any draw.
type givenStream struct {
	name   string
	stream *Rand
	was    Rand
	// redraw is nil unless SetRedraw was called for the stream.
	redraw Redraw
}

// Redraw repeats what setup has drawn from a stream, with the stream of another seed. reset moves
// an entity and returns its state, cleared, to be filled again. A Redraw returns false if the draws
// need a whole setup. It must be safe for concurrent use.
type Redraw func(r *Rand, reset func(id EntityID, at Vec) unsafe.Pointer) bool

// SetRedraw keeps a program reusable although setup draws from a stream. The draws must reach only
// the positions and states of entities. It is meant for package platform.
func (b *Builder) SetRedraw(stream *Rand, redraw Redraw) {
	if b.redraws == nil {
		b.redraws = map[*Rand]Redraw{}
	}
	b.redraws[stream] = redraw
}

// settleReuse decides, after setup, whether the program can serve other seeds.
func (b *Builder) settleReuse() {
	p := b.prog
	p.reusable = p.reusable && !b.seedRead
	p.setupUsesSeed = b.seedRead
	for _, s := range b.given {
		if *s.stream != s.was {
			p.setupUsesSeed = true
			s.redraw = b.redraws[s.stream]
			p.reusable = p.reusable && s.redraw != nil
			p.drawn = append(p.drawn, s)
		}
	}
	if !p.reusable {
		p.drawn = nil
	}
	p.WatchDraws(new(declared.Draws))
	b.given, b.redraws = nil, nil
}

// Reseeded returns the program that setup would make with another seed, at far less cost. It
// returns nil unless setup has called SetReusable, and p has no grid, field or journal.
// p must never run, since the copy's handlers refer to it. Reseeded is safe for concurrent use.
func (p *Program) Reseeded(seed uint64, antithetic bool) *Program {
	if !p.reusable || p.taken || p.IsPartial() || p.Journal != nil || p.audit != nil || p.hasCells() {
		return nil
	}
	if len(p.RunWarnings()) > 0 { // copies share them, but they belong to one run
		return nil
	}
	q := *p
	q.Seed = seed
	q.Antithetic = antithetic
	q.Warnings = slices.Clone(p.Warnings)
	q.Initial = slices.Clone(p.Initial)
	q.EntityKind, q.EntityState = slices.Clone(p.EntityKind), slices.Clone(p.EntityState)
	q.EntityPos, q.EntityWeight = slices.Clone(p.EntityPos), slices.Clone(p.EntityWeight)
	if p.input != nil {
		q.input = new(*p.input)
		q.input.seed, q.input.antithetic = seed, antithetic
		q.input.keepForForks(&q)
	}
	if !q.copyStates(p) {
		return nil
	}
	for _, s := range p.drawn {
		if !s.redraw(new(q.setupStream(s.name)), q.reset) {
			return nil
		}
	}
	return &q
}

// hasCells reports whether any tile belongs to a grid or a field.
func (p *Program) hasCells() bool {
	others := p.totals
	if p.groups != nil {
		others++
	}
	return len(p.Tiles) > others
}

// copyStates gives p its own kinds, with copies of the initial states of another program.
func (p *Program) copyStates(from *Program) bool {
	p.Kinds = make([]*KindInfo, len(from.Kinds))
	for i, k := range from.Kinds {
		own := *k
		own.Handlers = slices.Clone(k.Handlers)
		own.initial = own.NewStore()
		p.Kinds[i] = &own
	}
	var state []byte
	for i, kind := range from.EntityKind {
		to := p.Kinds[kind].initial
		state = from.Kinds[kind].initial.Append(state[:0], from.EntityState[i])
		p.EntityState[i] = to.Add()
		if to.Load(p.EntityState[i], state) != nil {
			return false
		}
	}
	return true
}

func (p *Program) reset(id EntityID, at Vec) unsafe.Pointer {
	p.EntityPos[id-1] = at
	k := p.Kinds[p.EntityKind[id-1]]
	state := k.initial.At(p.EntityState[id-1])
	k.codec.Clear(state)
	return state
}
