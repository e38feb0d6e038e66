// Package feedstate reads and writes the file in which a feed or emitter records its progress.
package feedstate

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/stored"
)

const header = "simnode feed, state 1, sha256 "

// Check returns the error that a feed or emitter would get for a file.
func Check(path string) error { return Read(path, new(any)) }

// Read decodes a file into v. It leaves v as it is if there is no file.
func Read(path string, v any) error {
	data, err := os.ReadFile(path)
	if path == "" || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = stored.Unseal(header, data, v)
	}
	if err != nil {
		return fmt.Errorf("the state file %s cannot be read: %w: remove it, or specify another with state=FILE",
			path, err)
	}
	return nil
}

// Write replaces the file. It does nothing if path is empty.
func Write(path string, v any) error {
	if path == "" {
		return nil
	}
	data, err := stored.Seal(header, v)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o700)
	}
	if err == nil {
		err = stored.WriteFile(path, data)
	}
	return err
}
