//go:build unix

package supervisor

import (
	"os/exec"
	"syscall"
)

// ownGroup puts a process in its own process group, so that it gets no signals from the terminal.
func ownGroup(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }
