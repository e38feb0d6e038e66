package crowd

import (
	"math"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/sim"
)

// OfEntities returns what ForPicture would if the entities that the live view shows at the end of a
// run were a swarm. The run must have a space.
func OfEntities(f *sim.Final) *Snapshot {
	p := f.Program
	c := &Collector{few: Few, quota: agents.Quota{Most: Drawn}}
	s := &c.snapshot
	indexes := make([]int, len(p.Kinds)) // in s.Kinds, or -1
	project := p.Declared().Project
	var colour sim.Attribute
	for kind, info := range p.Kinds {
		indexes[kind] = -1
		if !info.Tiles && !info.Style.Hidden && p.IsFinalKind(uint16(kind)) {
			indexes[kind] = len(s.Kinds)
			s.Kinds = append(s.Kinds, info.Name)
			if project[kind] == nil { // an attribute reads the whole state
				colour, _ = p.Attribute(uint16(kind), info.Style.Colour)
			}
		}
	}
	s.Counts = make([]int, len(s.Kinds))
	if len(s.Kinds) == 1 && colour.Read != nil { // several kinds are told apart by their colours
		s.Attributes = []Attribute{{Name: colour.Name}}
	}
	f.Sent(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		if indexes[kind] < 0 {
			return true
		}
		a := Agent{ID: uint64(id), Kind: uint8(indexes[kind])}
		s.Counts[a.Kind]++
		if !c.keeps(a.ID, a.Kind) {
			return true
		}
		if len(s.Attributes) > 0 {
			a.Values = []float32{readOrNaN(colour, state)}
		}
		c.quota.Add(a.ID)
		s.Agents = append(s.Agents, a)
		if c.isFull(0) {
			c.thin()
		}
		return true
	})
	return withPositions(c.Snapshot(), f)
}

// withPositions places the entities of a snapshot, and drops those that are nowhere.
func withPositions(s *Snapshot, f *sim.Final) *Snapshot {
	placed := s.Agents[:0]
	for _, a := range s.Agents {
		var exists bool
		if a.At, exists = f.Positions(sim.EntityID(a.ID)); exists && isFinite(a.At) {
			placed = append(placed, a)
		}
	}
	s.Agents = placed
	return s
}

// readOrNaN returns NaN if an attribute panics, since a picture must not make a run fail.
func readOrNaN(a sim.Attribute, state unsafe.Pointer) (value float32) {
	value = float32(math.NaN())
	defer func() { _ = recover() }()
	return float32(a.Read(state))
}
