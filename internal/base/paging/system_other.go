//go:build !linux

package paging

import (
	"errors"
	"os"
)

// Supported reports whether this system can page.
const Supported = false

func create(string, bool) (*os.File, error) {
	return nil, errors.New("paging needs Linux: use --paging=off, since this system moves memory to its own swap space")
}

// Without a file, nothing calls the functions below.

func reserve(*os.File, extent) error                   { return errors.ErrUnsupported }
func discard(*os.File, extent) error                   { return errors.ErrUnsupported }
func mapWindow(*os.File, int64, int64) ([]byte, error) { return nil, errors.ErrUnsupported }
func unmap([]byte)                                     {}
func readAhead(_, _ uintptr)                           {}
func usageOfProcess() Usage                            { return Usage{} }
