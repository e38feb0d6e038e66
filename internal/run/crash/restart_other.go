//go:build !linux

package crash

import (
	"os"
	"os/exec"
)

const canRestart = false

func shrink(*os.File) {}

func restartOnOrder(orders *os.File, _ *exec.Cmd) error { return orders.Close() }

func endChildren(int) {}
