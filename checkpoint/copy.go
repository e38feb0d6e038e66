package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

// Only its writer can open a store that is being written. A copy of a store that did not change
// meanwhile is what a crash would leave, and is repaired and verified in the same way. So others
// read a copy, and the writer notices nothing.

const (
	// copyPatience is how long a copy tries to catch up with the writer after its first pass.
	copyPatience = 2 * time.Minute
	// copyTries bounds the copies that fail their verification. File times are too coarse to show
	// every change, so one such copy does not prove damage.
	copyTries = 5
	// tableList is the file in which the database lists a table once the table is complete.
	tableList = dbName + "/MANIFEST"
)

// OpenCopy opens a temporary copy of a store for reading. Another process may be writing to the
// store. Close removes the copy.
func OpenCopy(ctx context.Context, o Options) (s *Store, err error) {
	for range copyTries {
		if s, err = openOneCopy(ctx, o); !errors.As(err, new(*DamageError)) {
			break
		}
	}
	if err != nil {
		return nil, fmt.Errorf("checkpoint directory %s is read from a temporary copy (in TMPDIR): %w", o.Dir, err)
	}
	return s, nil
}

func openOneCopy(ctx context.Context, o Options) (_ *Store, err error) {
	temp, err := os.MkdirTemp("", "simnode-checkpoints-")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = os.RemoveAll(temp)
		}
	}()
	c := storeCopy{from: o.Dir, to: temp, disk: o.Disk}
	if err := c.catchUp(ctx); err != nil {
		return nil, err
	}
	o.Dir = temp
	o.ReadOnly = true
	s, err := Open(o)
	if err != nil {
		return nil, err
	}
	s.isCopy = true
	return s, nil
}

// storeCopy follows the files of a store.
type storeCopy struct {
	from, to string
	disk     Disk
	// complete holds the tables that were copied after the database had finished them. They never
	// change, so later passes skip them.
	complete map[string]bool
}

// fileVersion tells whether a file has changed.
type fileVersion struct{ size, modified int64 }

// catchUp repeats its pass until the store has not changed during one.
func (c *storeCopy) catchUp(ctx context.Context) error {
	const pause = 2 * time.Millisecond
	c.complete = map[string]bool{}
	isWhole, err := c.pass(ctx)
	for deadline := time.Now().Add(copyPatience); !isWhole && err == nil; {
		if time.Now().After(deadline) {
			return errors.New("it changes faster than it can be copied: pause the run, or take checkpoints less often")
		}
		if err = wait.Sleep(ctx, pause); err == nil {
			isWhole, err = c.pass(ctx)
		}
	}
	return err
}

// pass brings the copy up to date, and reports whether the store has stayed as it was meanwhile.
func (c *storeCopy) pass(ctx context.Context) (isWhole bool, err error) {
	before, err := fileVersions(c.from)
	if err != nil {
		return false, err
	}
	if err := c.makeRoom(before); err != nil {
		return false, err
	}
	for name, version := range before {
		if c.complete[name] {
			continue
		}
		if err := ctx.Err(); err != nil {
			return false, err
		}
		err := copyFile(filepath.Join(c.to, name), filepath.Join(c.from, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // The second listing shows a removal.
			return false, err
		}
		c.complete[name] = isTable(name) && version.modified < before[tableList].modified
	}
	after, err := fileVersions(c.from)
	return maps.Equal(before, after), err
}

// makeRoom removes the files that the store no longer has, and checks that the missing ones fit. It
// leaves the reserve free, since the writer may be using the same disk.
func (c *storeCopy) makeRoom(files map[string]fileVersion) error {
	for name := range c.complete {
		if _, ok := files[name]; !ok {
			delete(c.complete, name)
			if err := os.RemoveAll(filepath.Join(c.to, name)); err != nil {
				return err
			}
		}
	}
	need := uint64(defaultReserve)
	for name, version := range files {
		if !c.complete[name] {
			need += uint64(version.size)
		}
	}
	free, _, err := c.disk.free(c.to)
	if err == nil && free < need {
		return fmt.Errorf("%.1f MiB are needed, but %s has %.1f MiB: set TMPDIR to a directory with more room",
			float64(need)/(1<<20), filepath.Dir(c.to), float64(free)/(1<<20))
	}
	return err
}

// fileVersions lists the files that make up a store, by their paths within it.
func fileVersions(dir string) (map[string]fileVersion, error) {
	inDatabase, err := dbFiles(dir)
	if err != nil {
		return nil, err
	}
	names := []string{identityName, headName, sumsName}
	for _, name := range inDatabase {
		names = append(names, dbName+"/"+name)
	}
	files := map[string]fileVersion{}
	for _, name := range names {
		info, err := os.Stat(filepath.Join(dir, name))
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, err
		case isLog(name): // A log only grows, and a crash may cut it anywhere.
			files[name] = fileVersion{size: info.Size()}
		default:
			files[name] = fileVersion{info.Size(), info.ModTime().UnixNano()}
		}
	}
	return files, nil
}

// copyFile copies a file without writing its blocks of zeros, which fill the database's logs.
func copyFile(to, from string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	const blockSize = 64 << 10
	block := make([]byte, blockSize)
	zeros := make([]byte, blockSize)
	for size := int64(0); ; {
		n, err := in.Read(block)
		if err == io.EOF {
			return errors.Join(out.Truncate(size), out.Close())
		}
		if err == nil && !bytes.Equal(block[:n], zeros[:n]) {
			_, err = out.WriteAt(block[:n], size)
		}
		size += int64(n)
		if err != nil {
			return errors.Join(err, out.Close())
		}
	}
}
