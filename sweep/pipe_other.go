//go:build !unix

package sweep

import "os"

// quietPipe is os.Pipe, which wakes only a reader here.
func quietPipe() (r, w *os.File, err error) { return os.Pipe() }
