package supervisor

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/simnode/simnode/usage"
)

const (
	// dirPrefix begins the names of the folders that hold the nodes' data of a run with --nodes.
	dirPrefix = ".simnode-run-"
	// ownerFile in such a folder is locked as long as the process that made it lives. The system lets go of the
	// lock however the process ends.
	ownerFile = "owner"
	// tokensFile holds the token that its nodes take.
	tokensFile = "tokens"
	// nodePrefix begins the names of the nodes and of their directories.
	nodePrefix = "node-"
	// youngFolder is how old a folder without an owner may be that is being made.
	youngFolder = time.Minute
)

// makeDir makes a folder for a run's nodes in dir and locks it. What dead processes left there is removed.
func makeDir(dir string) (path string, owner *flock.Flock, err error) {
	if dir == "" {
		dir = os.TempDir()
	}
	RemoveLeftovers(dir)
	for range 10 {
		if path, err = os.MkdirTemp(dir, dirPrefix); err != nil {
			return "", nil, err
		}
		owner = flock.New(filepath.Join(path, ownerFile))
		mine, err := owner.TryLock()
		if _, gone := os.Stat(owner.Path()); mine && gone == nil {
			return path, owner, nil
		}
		// Another run took it for a leftover before it was locked.
		if err := errors.Join(err, owner.Close(), os.RemoveAll(path)); err != nil {
			return "", nil, err
		}
	}
	return "", nil, errors.New("cannot lock the nodes' directory: another process keeps removing it")
}

// RemoveLeftovers removes the folders of runs whose process is dead, as far as that can be done here.
func RemoveLeftovers(dir string) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return
	}
	for _, e := range entries {
		if e.IsDir() && strings.HasPrefix(e.Name(), dirPrefix) {
			removeDead(filepath.Join(dir, e.Name()))
		}
	}
}

// removeDead removes the folder of a run unless the process that made it lives, or may.
func removeDead(path string) {
	info, err := os.Lstat(filepath.Join(path, ownerFile))
	if err != nil {
		if info, err := os.Lstat(path); err == nil && time.Since(info.ModTime()) > youngFolder {
			_ = os.RemoveAll(path)
		}
		return
	}
	if !info.Mode().IsRegular() {
		return
	}
	owner := flock.New(filepath.Join(path, ownerFile))
	if dead, err := owner.TryLock(); err == nil && dead {
		_ = os.RemoveAll(path)
		_ = owner.Close()
		_ = os.RemoveAll(path) // where a file in use cannot be removed
		return
	}
	_ = owner.Close()
}

// isNodesFolder tells whether a folder is one that a run with --nodes has made for the data of its nodes.
func isNodesFolder(path string) bool {
	_, err := os.Stat(filepath.Join(path, ownerFile))
	return err == nil && strings.HasPrefix(filepath.Base(path), dirPrefix)
}

// removeLast removes the folder of a run if no node's data is left in it and its process is dead.
func removeLast(path string) {
	entries, err := os.ReadDir(path)
	if err != nil || !strings.HasPrefix(filepath.Base(path), dirPrefix) {
		return
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), nodePrefix) {
			return
		}
	}
	removeDead(path)
}

// CheckNodeDir refuses a folder for temporary data that has something in it which was there before: it is removed with
// all that it holds. Only a node of a run that is started in the place of another one goes on with what that has left.
func CheckNodeDir(dir string) error {
	if isNodesFolder(filepath.Dir(dir)) {
		return nil
	}
	entries, err := os.ReadDir(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return usage.Errorf("--data: %w", err)
	case len(entries) > 0:
		return usage.Errorf("--temporary removes the data directory on exit, but %s contains %s: use a new or empty directory for --data", dir, entries[0].Name())
	}
	return nil
}

// RemoveNodeDir removes a data folder that is still in use, and the one that held the folders of all nodes of a run
// if it was the last and nobody else will.
func RemoveNodeDir(dir string) (err error) {
	for range 50 {
		if err = os.RemoveAll(dir); err == nil {
			break
		}
		time.Sleep(20 * time.Millisecond) // A file was made meanwhile.
	}
	removeLast(filepath.Dir(dir))
	return err
}
