//go:build unix

package supervisor

import (
	"os/exec"
	"syscall"
)

// ownGroup keeps signals of the terminal from a process.
func ownGroup(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }
