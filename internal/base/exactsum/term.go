package exactsum

// Term is the Row that one neighbour adds to a sim.NearSum.
type Term struct {
	// Offset is a sim.Vec.
	Offset   struct{ X, Y, Z float64 }
	Distance float64
	// Public is a sim.Body that holds floating-point numbers.
	Public struct{ A, B, C, D uint64 }
}

// Gatherer is an engine that can collect terms faster than by calling sim.Engine.Near.
type Gatherer[KindSet any] interface {
	// Gather returns a term for each entity that Near would return, in any order. Attributes of
	// another type than publicType are zero. The caller may change the slice.
	Gather(radius float64, kinds KindSet, publicType uint16) []Term
}
