//go:build !linux

package supervisor

// startOn calls start, which starts a process. On this system, the process is not pinned to
// processors.
func startOn(_, _ int, start func() error) error { return start() }

// stayAwake does nothing on this system.
func stayAwake(int) (undo func()) { return func() {} }
