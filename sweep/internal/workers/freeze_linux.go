package workers

import (
	"os"
	"os/exec"
	"syscall"
)

// freeze stops a process until thaw is called.
func freeze(p *os.Process) (thaw func()) {
	_ = p.Signal(syscall.SIGSTOP) // it may have ended
	return func() { _ = p.Signal(syscall.SIGCONT) }
}

// endWithParent has the system end a process when this one ends, which a frozen process cannot
// notice by itself.
func endWithParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}
