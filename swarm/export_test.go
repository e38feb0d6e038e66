package swarm

// DivideFrom makes the blocks divide from a number of agents on.
func (s *Swarm[S]) DivideFrom(agents int) { s.full = agents }

// Roots returns the number of blocks at the start.
func (s *Swarm[S]) Roots() int { return s.layout.count() }
