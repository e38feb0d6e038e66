package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
)

// HandOver runs this command line with the program in file, which gets the given variables. The
// error carries that program's exit code. The program is interrupted when ctx is done, and does not
// outlive this process for long.
func (e *Env) HandOver(ctx context.Context, file string, variables ...string) error {
	cmd := exec.CommandContext(ctx, file, e.args...)
	cmd.Args[0] = e.Program // its advice must name a command that the user has
	cmd.Env = append(cmd.Environ(), variables...)
	cmd.Stdin = os.Stdin
	cmd.Stderr = e.Stderr
	cmd.Stdout = e.Stdout
	if e.stdoutFile != nil {
		cmd.Stdout = e.stdoutFile // it may be a terminal
	}
	cmd.Cancel = nil // on Windows, Ctrl-C reaches both programs
	if runtime.GOOS != "windows" {
		theirs, ours, err := os.Pipe()
		if err != nil {
			return err
		}
		defer theirs.Close()
		defer ours.Close()
		cmd.ExtraFiles = []*os.File{theirs}
		cmd.Env = append(cmd.Env, parentPipeVariable+"=3")
		cmd.Cancel = func() error {
			_, err := ours.Write([]byte{0})
			return err
		}
	}
	err := cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		return Printed(err, exit.ExitCode())
	}
	if err == nil || (cmd.ProcessState != nil && cmd.ProcessState.Success()) {
		return nil
	}
	return fmt.Errorf("the program %s: %w", file, err)
}
