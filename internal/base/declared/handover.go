package declared

// Handover passes the states of one kind from the stores of a run's regions to those of its next
// regions, without holding them twice. Each store is a *sim.Store. The methods are called in the
// order in which they are listed, and from one goroutine at a time.
type Handover interface {
	// Claim marks the state at an index of one of the old stores as in use, and returns its ticket.
	Claim(store int, index uint32) (ticket uint32)
	// NewStore returns the store of a new region.
	NewStore() any
	// Give puts a claimed state into a new store, and returns its index there.
	Give(store any, ticket uint32) (index uint32)
	// End lets the new stores reuse the memory of unclaimed states.
	End()
}
