package command

import (
	"os"
	"os/exec"

	"golang.org/x/sys/windows"
)

// enableEscapes reports whether f is a terminal that understands escape sequences. A Windows
// console does so only after this function has enabled them.
func enableEscapes(f *os.File) bool {
	console := windows.Handle(f.Fd())
	var mode uint32
	return windows.GetConsoleMode(console, &mode) == nil &&
		windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
}

// startDetached starts a process that Ctrl-C does not reach.
func startDetached(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &windows.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
	return cmd.Start()
}
