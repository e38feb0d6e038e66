package saved

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/usage"
)

// Only its run can open the checkpoint store of a run that is going on. A copy of a store that
// nobody wrote to meanwhile is what a crash would leave, and is repaired in the same way. So a fork
// reads a copy, and the run notices nothing.

// errChanged means that the run wrote a checkpoint while its directory was copied.
var errChanged = errors.New("it changed while it was being copied")

// readLiveImage reads a checkpoint from a run directory that is in use.
func readLiveImage(
	ctx context.Context, where string, c Choice, stream *ImageStream,
) (image *Image, err error) {
	const tries, pause = 10, 100 * time.Millisecond
	for range tries {
		if image, err = readFromCopy(ctx, where, c, stream); !errors.Is(err, errChanged) && !IsDamage(err) {
			return image, err
		}
		if err := wait.Sleep(ctx, pause); err != nil {
			return nil, err
		}
	}
	return nil, usage.Errorf("run directory %s cannot be read while its run is in progress: %v: pause the run, "+
		"or fork from its --archive", where, err)
}

func readFromCopy(
	ctx context.Context, where string, c Choice, stream *ImageStream,
) (_ *Image, err error) {
	temp, err := os.MkdirTemp("", "simnode-fork-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	before, err := forkFiles(where)
	for i := 0; err == nil && i < len(before); i++ {
		err = cmp.Or(ctx.Err(), copySparse(filepath.Join(temp, before[i].name), filepath.Join(where, before[i].name)))
	}
	if after, _ := forkFiles(where); errors.Is(err, fs.ErrNotExist) || (err == nil && !slices.Equal(before, after)) {
		return nil, errChanged
	}
	if err != nil {
		return nil, fmt.Errorf("run directory %s is in use, so it is copied to a temporary directory (TMPDIR): %w", where, err)
	}
	d, err := Inspect(ctx, temp, false, func(string) {})
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, d.Close()) }()
	d.Path = where // for messages; the scenario's file never changes
	return d.image(ctx, where, c, stream)
}

// fileVersion tells whether a file has changed.
type fileVersion struct {
	name           string
	size, modified int64
}

// forkFiles lists the files of a run directory that a fork needs.
func forkFiles(dir string) (list []fileVersion, err error) {
	for _, root := range []string{settingsFile, checkpointsName} {
		err := fs.WalkDir(os.DirFS(dir), root, func(name string, e fs.DirEntry, err error) error {
			// The ballast only reserves space.
			if err != nil || !e.Type().IsRegular() || e.Name() == "ballast" || stray.Is(name) {
				return err
			}
			info, err := e.Info()
			if err == nil {
				list = append(list, fileVersion{name, info.Size(), info.ModTime().UnixNano()})
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}

// copySparse copies a file without writing its blocks of zeros, which fill the database's logs.
func copySparse(to, from string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	block, zeros := make([]byte, 1<<18), make([]byte, 1<<18)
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
