package stored

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/simnode/simnode/internal/base/atomicfile"
)

// TempSuffix is appended to the name of a file while it is written. A crash may leave such a file
// behind.
const TempSuffix = ".tmp"

// WriteFile replaces a file atomically and durably: a crash leaves either the old content or the
// new. Only the owner can read the file. Calls for the same path must not overlap.
func WriteFile(path string, data []byte) error {
	if err := Syncer((*os.File).Sync).WriteFile(path, data); err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}

// SyncDir makes the names in a directory durable. It does nothing on Windows, which has no such
// call.
func SyncDir(dir string) error { return Syncer((*os.File).Sync).SyncDir(dir) }

// A Syncer stands in for [os.File.Sync], for callers whose tests inject disk faults.
type Syncer func(*os.File) error

// WriteFile is like the function [WriteFile], but leaves it to the caller to add context to errors.
func (s Syncer) WriteFile(path string, data []byte) error {
	o := atomicfile.Options{Suffix: TempSuffix, Mode: 0o600, Sync: s}
	if err := atomicfile.WriteBytes(path, o, data); err != nil {
		return err
	}
	return s.SyncDir(filepath.Dir(path))
}

// SyncDir is like the function [SyncDir].
func (s Syncer) SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(s(f), f.Close())
}
