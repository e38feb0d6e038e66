package checkpoint

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/stored"
)

// maxSealed is the maximum number of bytes read from a sealed (checksummed) file.
const maxSealed = 256 << 20

func sealedHeader(name string) string { return "simnode checkpoints, " + name + ", sha256 " }

// unseal is stored.Unseal with the header and the wording of this package.
func unseal(name string, text []byte, v any) error {
	err := stored.Unseal(sealedHeader(name), text, v)
	switch {
	case errors.Is(err, stored.ErrHeader):
		return errors.New("the first line is not a valid header")
	case errors.Is(err, stored.ErrChecksum):
		return errors.New("the content does not match the SHA-256 in the first line")
	}
	return err
}

// writeSealed replaces a sealed file atomically and durably.
func (d *Disk) writeSealed(dir, name string, v any) error {
	text, err := stored.Seal(sealedHeader(name), v)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, name)
	if err := stored.Syncer(d.sync).WriteFile(path, text); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

func (d *Disk) syncDir(dir string) error {
	if err := stored.Syncer(d.sync).SyncDir(dir); err != nil {
		return fmt.Errorf("sync directory %s: %w", dir, err)
	}
	return nil
}

// readSealed decodes a sealed file into v. Every error is a *DamageError, except a failure to open
// a file that exists.
func readSealed(dir, name string, v any) error {
	f, err := os.Open(filepath.Join(dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return damaged(dir, name, "the file is missing")
	}
	if err != nil {
		return err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxSealed))
	if err != nil {
		return damaged(dir, name, "cannot be read: %v", err)
	}
	if err := unseal(name, text, v); err != nil {
		return damaged(dir, name, "%v", err)
	}
	return nil
}
