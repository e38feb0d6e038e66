//go:build !windows

package command

import (
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/term"
)

// enableEscapes reports whether f is a terminal that understands escape sequences.
func enableEscapes(f *os.File) bool { return term.IsTerminal(int(f.Fd())) }

// startDetached starts a process that Ctrl-C does not reach.
func startDetached(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd.Start()
}
