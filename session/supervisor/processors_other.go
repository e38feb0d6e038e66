//go:build !linux

package supervisor

// startOn calls start, which starts a process. Here the system decides on which processors it runs.
func startOn(_, _ int, start func() error) error { return start() }

// stayAwake does nothing here: processors sleep when the system lets them.
func stayAwake(int) (undo func()) { return func() {} }
