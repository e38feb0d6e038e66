//go:build !linux

package workers

import (
	"os"
	"os/exec"
)

// Only Linux has the memory limits for which workers are frozen.

func freeze(*os.Process) (thaw func()) { return func() {} }

func endWithParent(*exec.Cmd) {}
