package spatial

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// Hit is an entity that a query found.
type Hit struct {
	ID sim.EntityID
	// Slot is the value that was passed to Put.
	Slot uint32
	// Dist is the distance from the centre of the query in metres; 0 in a box query.
	Dist float64
	// Pos is the position at the time of the query.
	Pos sim.Vec
}

// Index is a spatial index of moving entities: a Scene whose entities are addressed by ID. It is
// not safe for concurrent use.
//
// Queries append to out and allocate nothing else once they have warmed up. The times passed to
// successive calls must not decrease.
type Index struct{ scene *Scene }

// NewIndex returns an empty index.
func NewIndex(s *Space) *Index { return &Index{NewScene(s)} }

// Len returns the number of entities.
func (ix *Index) Len() int { return ix.scene.Len() }

// Put inserts an entity, or replaces its motion and slot. A motion that is not finite is stored,
// but no query finds it; CheckMotion detects such a motion.
func (ix *Index) Put(id sim.EntityID, slot uint32, m sim.Motion, now sim.Time) {
	ix.scene.Show(ix.scene.Enter(id), &m, 0, &sim.Body{A: uint64(slot)}, now)
}

// Remove removes an entity, if it is present.
func (ix *Index) Remove(id sim.EntityID) { ix.scene.Remove(ix.scene.Find(id)) }

// Motion returns the motion and slot that were passed to Put, with From in canonical form, and
// reports whether the entity is present.
func (ix *Index) Motion(id sim.EntityID) (sim.Motion, uint32, bool) {
	h := ix.scene.Find(id)
	if h == 0 {
		return sim.Motion{}, 0, false
	}
	m, _, public := ix.scene.Shown(h)
	m.From = ix.scene.space.Wrap(m.From)
	return m, uint32(public.A), true
}

// Near appends the entities no farther than radius metres from center at now, ordered by
// (distance, id).
func (ix *Index) Near(now sim.Time, center sim.Vec, radius float64, out []Hit) []Hit {
	return ix.hits(ix.scene.Near(&Query{Now: now, Center: center, Radius: radius, Kinds: sim.AnyKind}), out)
}

// Nearest appends the k entities nearest to center at now, ordered by (distance, id), or all if
// there are fewer.
func (ix *Index) Nearest(now sim.Time, center sim.Vec, k int, out []Hit) []Hit {
	return ix.hits(ix.scene.Nearest(&Query{Now: now, Center: center, Radius: math.Inf(1), Kinds: sim.AnyKind}, k), out)
}

// Box appends the entities that are in b at now, ordered by id.
func (ix *Index) Box(now sim.Time, b sim.Box, out []Hit) []Hit {
	seen := ix.scene.Within(&Query{Now: now, Radius: math.Inf(1), Kinds: sim.AnyKind}, b)
	for i := range seen {
		seen[i].Distance = 0
	}
	return ix.hits(seen, out)
}

func (ix *Index) hits(seen []sim.Seen, out []Hit) []Hit {
	for i := range seen {
		s := &seen[i]
		out = append(out, Hit{s.ID, uint32(s.Public.A), s.Distance, s.Position})
	}
	ix.scene.Release()
	return out
}
