package tablestore

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/scenario"
)

// A setup reads a table several times, and so does each worker of a sweep. A table that is not a
// plain file is therefore copied to a cache, which the processes of a user share.

// keepCached is how long a copy is kept after it was last opened.
const keepCached = 7 * 24 * time.Hour

// cacheDir creates the cache. A pod has no home directory that it can write to.
func cacheDir() (string, error) {
	home, err := os.UserCacheDir()
	dir := filepath.Join(home, "simnode", tablesDir)
	if err == nil && os.MkdirAll(dir, 0o700) == nil {
		return dir, nil
	}
	dir = filepath.Join(os.TempDir(), fmt.Sprint("simnode-tables-", os.Getuid()))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	// Another user may have put a link there, and prune would remove the files behind it.
	if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
		return "", fmt.Errorf("%s is not a directory: remove it, or set TMPDIR", dir)
	}
	return dir, nil
}

// openCached opens the cache's copy of a table, which it first takes from a store if necessary.
func openCached(ctx context.Context, store string, t scenario.LargeTable) (io.ReaderAt, error) {
	dir, err := cacheDir()
	if err != nil {
		return nil, err
	}
	cache := scenario.TablesIn(dir)
	file := filepath.Join(dir, t.SHA256)
	now := time.Now()
	if os.Chtimes(file, now, now) == nil && isIntact(t, cache) {
		return cache(t)
	}
	prune(dir, now)
	temp, err := os.CreateTemp(dir, "*.tmp") // Other processes may be copying the same table.
	if err != nil {
		return nil, err
	}
	defer os.Remove(temp.Name())
	if archive.IsURL(store) {
		err = download(ctx, store, t, temp)
	} else {
		err = extract(store, t, temp)
	}
	if err := cmp.Or(err, temp.Close()); err != nil {
		return nil, err
	}
	if err := os.Rename(temp.Name(), file); err != nil {
		return nil, err
	}
	return cache(t)
}

// prune removes the copies that have not been opened lately. After an error, the next call tries
// again.
func prune(dir string, now time.Time) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && now.Sub(info.ModTime()) > keepCached {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}

func download(ctx context.Context, url string, t scenario.LargeTable, to io.Writer) error {
	a, err := archive.Open(ctx, url)
	if err != nil {
		return err
	}
	defer a.Close()
	err = a.GetTable(ctx, t.SHA256, to)
	if errors.As(err, new(*archive.DamageError)) {
		return errMissing
	}
	return err
}

func extract(zipFile string, t scenario.LargeTable, to io.Writer) error {
	z, err := zip.OpenReader(zipFile)
	if err != nil {
		return err
	}
	defer z.Close()
	entry, err := z.Open(tablesDir + "/" + t.SHA256)
	if errors.Is(err, fs.ErrNotExist) {
		return errMissing
	}
	if err != nil {
		return err
	}
	defer entry.Close()
	_, err = io.CopyN(to, entry, t.Bytes)
	return err
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
