package platform

import "github.com/simnode/simnode/sim"

// Limits on a scenario.
const (
	maxSides  = 16
	maxGroups = 32
)

type sides struct {
	// names is indexed by Side - 1, and the tables by Side.
	names   []string
	initial [maxSides + 1][maxSides + 1]Relation
	// changes is nil unless a rule sets a relation. Each change contributes 4 × its number + the
	// new relation to a total. The greatest value is thus the latest change and, among simultaneous
	// changes, the most hostile one.
	changes *[maxSides + 1][maxSides + 1]*sim.Total
	// listeners are the platforms that are sent changed.
	listeners *sim.Group
	changed   sim.Event[relationChange]
	signal    Signal[relationChange]
}

type relationChange struct {
	Side     Side     `param:"side" doc:"the side that changed the relation"`
	Toward   Side     `param:"toward" doc:"the side to which the relation applies"`
	Relation Relation `param:"relation" doc:"the new relation"`
}

// Relation returns how the platform's side regards another.
func (p *Platform) Relation(to Side) Relation {
	s, own := &p.world.sides, p.Side()
	if s.changes != nil && s.changes[own][to] != nil && p.context != nil {
		if tally := s.changes[own][to].Read(p.context); tally.Count > 0 {
			return Relation(tally.Max) % 4
		}
	}
	return s.initial[own][to]
}

// describe tells the gateways how the sides regard each other at the start.
func (s *sides) describe(b *sim.Builder) {
	for i, side := range s.names {
		var others [Hostile + 1][]string
		for k, other := range s.names {
			if k != i {
				relation := s.initial[i+1][k+1]
				others[relation] = append(others[relation], other)
			}
		}
		b.DescribeSide(side, others[Friendly], others[Hostile])
	}
}
