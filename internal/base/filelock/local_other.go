//go:build !linux

package filelock

import (
	"io"
	"os"
)

const notExcluded = "other run"

// lockLocally excludes nobody on this system.
func lockLocally(path string, _ bool) (io.Closer, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	return f, nil
}
