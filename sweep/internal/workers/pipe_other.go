//go:build !unix

package workers

import "os"

// blockingPipe is os.Pipe, since on these systems a write wakes only a waiting reader.
func blockingPipe() (r, w *os.File, err error) { return os.Pipe() }
