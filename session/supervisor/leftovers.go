package supervisor

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/usage"
)

const (
	// dirPrefix is the name prefix of the directory that holds the nodes' data of a run with
	// --nodes.
	dirPrefix = ".simnode-run-"
	// ownerFile is a file in that directory, locked by the process that created it. The system
	// releases the lock however the process ends.
	ownerFile = "owner"
	// nodePrefix is the name prefix of the nodes and of their directories.
	nodePrefix = "node-"
	// ownerlessGrace is the age up to which a directory without an owner file is assumed to be
	// still under creation.
	ownerlessGrace = time.Minute
)

// makeDir creates and locks a directory for a run's nodes in dir. It first removes the leftovers of
// dead processes.
func makeDir(dir string) (path string, owner *filelock.Lock, err error) {
	if dir == "" {
		dir = os.TempDir()
	}
	RemoveLeftovers(dir)
	for range 10 {
		if path, err = os.MkdirTemp(dir, dirPrefix); err != nil {
			return "", nil, err
		}
		owner = filelock.New(filepath.Join(path, ownerFile))
		mine, err := owner.TryLock()
		if _, gone := os.Stat(owner.Path()); mine && gone == nil {
			if owner.IsLocal() {
				// Without the name, the directory only stays behind after a kill.
				_ = os.WriteFile(owner.Path(), []byte(hostname()), 0o666)
			}
			return path, owner, nil
		}
		// Another run mistook the directory for a leftover before it was locked.
		if err := errors.Join(err, owner.Close(), os.RemoveAll(path)); err != nil {
			return "", nil, err
		}
	}
	return "", nil, errors.New("cannot lock the nodes' directory: another process keeps removing it")
}

// RemoveLeftovers removes the node directories in dir of runs whose process is dead. It ignores
// errors.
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

// removeDead removes a run's directory of nodes, unless the process that created it may be alive.
func removeDead(path string) {
	info, err := os.Lstat(filepath.Join(path, ownerFile))
	if errors.Is(err, os.ErrNotExist) {
		if info, err := os.Lstat(path); err == nil && time.Since(info.ModTime()) > ownerlessGrace {
			_ = os.RemoveAll(path)
		}
		return
	}
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	owner := filelock.New(filepath.Join(path, ownerFile))
	if dead, err := owner.TryLock(); err == nil && dead && excludesOwner(owner) {
		_ = os.RemoveAll(path)
		_ = owner.Close()
		_ = os.RemoveAll(path) // again, for systems that cannot remove an open file
		return
	}
	_ = owner.Close()
}

// excludesOwner reports whether holding the lock of an owner file shows that the owner is dead. A
// local lock shows that only on the owner's machine, which the file then names.
func excludesOwner(owner *filelock.Lock) bool {
	machine, err := os.ReadFile(owner.Path())
	// Windows cannot read a locked file, and its locks are never local.
	if err != nil && runtime.GOOS != "windows" {
		return false
	}
	if len(machine) == 0 {
		return !owner.IsLocal()
	}
	return string(machine) == hostname()
}

func hostname() string {
	name, _ := os.Hostname()
	return name
}

// isNodesDir reports whether a run with --nodes created path for the data of its nodes.
func isNodesDir(path string) bool {
	_, err := os.Stat(filepath.Join(path, ownerFile))
	return err == nil && strings.HasPrefix(filepath.Base(path), dirPrefix)
}

// removeLast removes a run's directory of nodes if it holds no node's data and its owner is dead.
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

// CheckNodeDir rejects a temporary data directory that is not empty, because it will be removed
// with all its content. The exception is the directory of a local run's node, which a restarted
// node reuses.
func CheckNodeDir(dir string) error {
	if isNodesDir(filepath.Dir(dir)) {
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

// RemoveNodeDir removes a node's data directory, which may still be in use. It also removes the
// run's directory of nodes if this was the last node and the owner is dead.
func RemoveNodeDir(dir string) (err error) {
	for range 50 {
		if err = os.RemoveAll(dir); err == nil {
			break
		}
		time.Sleep(20 * time.Millisecond) // a file was created meanwhile
	}
	removeLast(filepath.Dir(dir))
	return err
}
