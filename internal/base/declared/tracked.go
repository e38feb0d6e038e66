package declared

// Tracked says which of the agents that entities hold get tracks.
type Tracked struct {
	// Most is the most agents of one swarm that are recorded at a time.
	Most int
	// Kinds holds, by kind of entities, agents.Selection.Kinds.
	Kinds []uint64
}

// TrackedByDefault is the default of Tracked.Most.
const TrackedByDefault = 10_000
