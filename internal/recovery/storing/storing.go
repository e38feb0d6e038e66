// Package storing tells a node's check of its health how the node's attempts to store parts of
// checkpoints have ended.
package storing

import "log/slog"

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

// Observe returns a logger that logs as log does, and for which Report calls observe. The logger is
// the one thing of a node that reaches all its stores. observe must not block.
func Observe(log *slog.Logger, observe func(Attempt)) *slog.Logger {
	return slog.New(observed{log.Handler(), observe})
}

// Report passes an attempt to the observer of log, if it has one.
func Report(log *slog.Logger, a Attempt) {
	if h, ok := log.Handler().(observed); ok {
		h.observe(a)
	}
}

type observed struct {
	slog.Handler
	observe func(Attempt)
}

func (h observed) WithAttrs(attrs []slog.Attr) slog.Handler {
	return observed{h.Handler.WithAttrs(attrs), h.observe}
}

func (h observed) WithGroup(name string) slog.Handler {
	return observed{h.Handler.WithGroup(name), h.observe}
}
