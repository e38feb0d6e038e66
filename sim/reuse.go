package sim

import "slices"

// SetReusable says that nothing which setup has made changes during a run, so that runs with other
// seeds may share it. They do only if setup has neither drawn from a Stream nor asked for the Seed.
func (b *Builder) SetReusable() { b.prog.reusable = true }

// givenStream is a stream that setup was given, and what it was then.
type givenStream struct {
	stream *Rand
	was    Rand
}

// usedSeed reports whether setup may depend on the seed.
func (b *Builder) usedSeed() bool {
	return b.seedRead || slices.ContainsFunc(b.given, func(s givenStream) bool { return *s.stream != s.was })
}

// Reseeded returns the program that setup would make with another seed, at far less cost. It
// returns nil unless setup has called SetReusable, and p has no tiles, initial events or journal.
// p must never run, since the copy's handlers refer to it. Reseeded is safe for concurrent use.
func (p *Program) Reseeded(seed uint64, antithetic bool) *Program {
	if !p.reusable || p.taken || p.IsPartial() || p.Journal != nil || p.audit != nil || p.groups != nil || len(p.Tiles)+len(p.Initial) > 0 {
		return nil
	}
	q := *p
	q.Seed = seed
	q.Antithetic = antithetic
	q.Warnings = slices.Clone(p.Warnings)
	q.EntityKind, q.EntityState = slices.Clone(p.EntityKind), slices.Clone(p.EntityState)
	q.EntityPos, q.EntityWeight = slices.Clone(p.EntityPos), slices.Clone(p.EntityWeight)
	q.Kinds = make([]*KindInfo, len(p.Kinds))
	for i, k := range p.Kinds {
		own := *k
		own.Handlers = slices.Clone(k.Handlers)
		own.initial, q.Kinds[i] = own.NewStore(), &own
	}
	var state []byte
	for i, kind := range p.EntityKind {
		to := q.Kinds[kind].initial
		state, q.EntityState[i] = p.Kinds[kind].initial.Append(state[:0], p.EntityState[i]), to.Add()
		if to.Load(q.EntityState[i], state) != nil {
			return nil
		}
	}
	return &q
}
