package lbts

// FirstStop is the end of the instant in which an entity has first called Stop, as a sim.Time.
// That is one tick after the call, so that 0 can mean that none has.
type FirstStop int64

// Add keeps the earlier of two.
func (f *FirstStop) Add(other FirstStop) {
	if other != 0 && (*f == 0 || other < *f) {
		*f = other
	}
}
