package loadbalance

import "github.com/simnode/simnode/sim"

// Sample is one entity that represents several entities of its region.
type Sample struct {
	Pos sim.Vec
	// Entities is the number of entities that it represents.
	Entities float64
	// Active is set if the entity has handled an event recently.
	Active bool
	// Pairs is the number of entities that an active entity interacts with.
	Pairs int
	// Seconds is the recent time of the entities that it represents, or 0 if that was not measured.
	Seconds float64
}

// Strategy defines the quantity that balancing equalizes.
type Strategy interface {
	// Region returns the weight of a region, given its measured work and its number of entities.
	Region(work float64, entities int) float64
	// Entity returns the weight of a sampled entity relative to the others of its region, and how
	// strongly it repels borders.
	Entity(s Sample) (weight, ties float64)
}

// ByEntities gives each region the same number of entities, and so about the same memory.
type ByEntities struct{}

// Region implements Strategy.
func (ByEntities) Region(_ float64, entities int) float64 { return float64(entities) }

// Entity implements Strategy.
func (ByEntities) Entity(Sample) (weight, ties float64) { return 1, 0 }

// ByLoad gives each region the same measured work.
type ByLoad struct{}

// pairsPerEvent is the approximate number of neighbours that cost as much as the rest of an event.
const pairsPerEvent = 16

// Region implements Strategy.
func (ByLoad) Region(work float64, _ int) float64 { return work }

// Entity implements Strategy.
func (ByLoad) Entity(s Sample) (weight, ties float64) {
	if !s.Active {
		return 0, 0
	}
	return 1 + float64(s.Pairs)/pairsPerEvent, 0
}

// byInteraction balances like ByLoad. Within the tolerance, it puts borders where they separate the
// fewest interacting pairs.
type byInteraction struct{ ByLoad }

// Entity implements Strategy.
func (b byInteraction) Entity(s Sample) (weight, ties float64) {
	weight, _ = b.ByLoad.Entity(s)
	return weight, float64(s.Pairs)
}

// weighsWork reports whether a strategy evens out measured work.
func weighsWork(by Strategy) bool {
	switch by.(type) {
	case ByLoad, byInteraction:
		return true
	}
	return false
}
