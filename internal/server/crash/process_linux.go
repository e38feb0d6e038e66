package crash

import (
	"os"
	"syscall"
)

// endWithParent ends a child with its monitor, even if the child is suspended.
func endWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

// awaitEnd waits for a child. It also collects any other process that ends, because the first
// process of a container inherits the orphans, such as the workers of a node that has crashed.
func awaitEnd(child *os.Process) (end syscall.WaitStatus) {
	for {
		pid, err := syscall.Wait4(-1, &end, 0, nil)
		if pid == child.Pid || err == syscall.ECHILD {
			return end
		}
	}
}
