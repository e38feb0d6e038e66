package control

// StoreAttempt is a node's attempt to store its own part of a checkpoint, or a copy of another's.
type StoreAttempt struct {
	Job string
	// Member is the node whose part it is.
	Member string
	// Err is nil if the part is durable. It need not be this node's fault.
	Err error
}
