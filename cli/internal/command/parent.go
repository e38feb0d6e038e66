package command

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"time"
)

const (
	// parentPipeVariable holds the descriptor, or on Windows the handle, of an inherited pipe whose
	// writing end the parent process holds. The Python package starts the program that way.
	parentPipeVariable = "SIMNODE_PARENT_PIPE"
	// orphanGrace is the time allowed for a clean stop once the parent has gone.
	orphanGrace = 5 * time.Second
)

// parentPipe returns the pipe from the parent, or nil. It clears the variable, which would mean
// another file to the processes that this one starts.
func parentPipe() (*os.File, error) {
	text := os.Getenv(parentPipeVariable)
	if text == "" {
		return nil, nil
	}
	if number, err := strconv.ParseUint(text, 10, 32); err == nil {
		pipe := os.NewFile(uintptr(number), parentPipeVariable)
		if info, err := pipe.Stat(); err == nil && info.Mode()&os.ModeNamedPipe != 0 {
			return pipe, os.Unsetenv(parentPipeVariable)
		}
	}
	return nil, fmt.Errorf("%s=%q is not an inherited pipe: a wrapper of this program must "+
		"pass that descriptor on, or unset the variable", parentPipeVariable, text)
}

// followParent calls stop at each byte from the parent and at the end of the pipe, which comes
// however the parent ends. It returns orphanGrace after that, since a model may never stop.
func followParent(pipe io.Reader, stop func()) {
	for one := make([]byte, 1); ; {
		_, err := pipe.Read(one)
		stop()
		if err != nil {
			time.Sleep(orphanGrace)
			return
		}
	}
}
