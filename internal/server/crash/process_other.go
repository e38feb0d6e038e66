//go:build !linux

package crash

import (
	"os"
	"syscall"
)

// endWithParent leaves it to Link.Signals to end a child with its monitor.
func endWithParent() *syscall.SysProcAttr { return nil }

func awaitEnd(child *os.Process) (end syscall.WaitStatus) {
	if state, err := child.Wait(); err == nil {
		end = state.Sys().(syscall.WaitStatus)
	}
	return end
}
