// Package storing tells a node's check of its health how the node's attempts to store parts of
// checkpoints have ended.
package storing

// The bits of control.Faults that follow from such attempts.
const (
	// Fails means that the node could not store a part of a checkpoint.
	Fails = 1 << 6
	// OutOfFiles means that its process has run out of file descriptors or memory mappings.
	OutOfFiles = 1 << 7
)

// Attempt is a node's attempt to store its own part of a checkpoint, or a copy of another's.
type Attempt struct {
	Job string
	// Member is the node whose part it is.
	Member string
	// Err is nil if the part is durable. It need not be this node's fault.
	Err error
}
