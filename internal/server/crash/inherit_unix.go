//go:build unix

package crash

import "syscall"

func closeOnExec(descriptor int) { syscall.CloseOnExec(descriptor) }
