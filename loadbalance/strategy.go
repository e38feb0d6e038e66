package loadbalance

import "github.com/simnode/simnode/sim"

// Sample is one entity that stands for several others of its region.
type Sample struct {
	Pos sim.Vec
	// Entities is how many it stands for.
	Entities float64
	// Active says that it handled an event lately. Pairs is then how many others it interacts with.
	Active bool
	Pairs  int
}

// Strategy says what is to be made even.
type Strategy interface {
	// Region returns the weight of a region, given its measured work and its number of entities.
	Region(work float64, entities int) float64
	// Entity returns the weight of a sampled entity relative to the others of its region, and how strongly it repels
	// borders.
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

// pairsPerEvent is about how many neighbours cost as much as the rest of an event.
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

// ByInteraction is ByLoad, and within the tolerance puts borders where they separate the fewest interacting pairs.
type ByInteraction struct{ ByLoad }

// Entity implements Strategy.
func (b ByInteraction) Entity(s Sample) (weight, ties float64) {
	weight, _ = b.ByLoad.Entity(s)
	return weight, float64(s.Pairs)
}
