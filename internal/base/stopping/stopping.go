// Package stopping carries the time of a run's first Context.Stop through the engine, whose
// exported fields need a type from internal/.
package stopping

// First is the end of the instant in which an entity has first called Stop, as a sim.Time. That is
// one tick after the call, so that 0 can mean that none has.
type First int64

// Add keeps the earlier of two.
func (f *First) Add(other First) {
	if other != 0 && (*f == 0 || other < *f) {
		*f = other
	}
}
