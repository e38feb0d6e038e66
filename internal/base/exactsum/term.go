package exactsum

// Term is the Row that one neighbour adds to a sim.NearSum.
type Term struct {
	// Offset is a sim.Vec.
	Offset   struct{ X, Y, Z float64 }
	Distance float64
	// Public is a sim.Body that holds floating-point numbers.
	Public struct{ A, B, C, D uint64 }
}
