// Package history keeps the versions of a scenario file that the editor has seen or written, and
// marks those whose edits the file has lost.
//
// A mark is only a hint, since a text does not tell for certain how it came about. No mark changes
// the file, and a version is kept whether or not it has a mark.
//
// Each file has a directory beside the user's token, with an index and one file for each text.
// Several editors of one file share that directory. If it cannot be used, the versions stay in
// memory, and State.Problem says why.
package history

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/stored"
)

const (
	indexName   = "index"
	indexHeader = "simnode editor history"
	textSuffix  = ".yaml"
	// keepUnchanged is how long the history of another file lasts after its last change.
	keepUnchanged = 90 * 24 * time.Hour
	// lockPatience is how long another editor of the file may hold the history.
	lockPatience = 30 * time.Second
)

func indexFormat() stored.Format[stored.Document] { return stored.Format[stored.Document]{Oldest: 1} }

type index struct {
	Format int `json:"format"`
	// File is for people who look into the directory.
	File     string    `json:"file"`
	Versions []Version `json:"versions"`
}

// History is the history of one file. It is safe for concurrent use.
type History struct {
	file  string
	state atomic.Pointer[State]

	mutex sync.Mutex
	log   Log
	// problem is the first failure of the directory, which is not written from then on.
	problem error
}

// State describes a history at one moment. It is immutable.
type State struct {
	// Versions has the oldest first.
	Versions []Version
	// Current is the ID of the version that the file had last.
	Current int
	// Problem says why new versions will not outlast this process.
	Problem string
	// Stamp changes whenever the rest does.
	Stamp string
}

// Of returns the history of a file, which need not exist. It writes nothing yet.
func Of(file string) *History {
	h := &History{file: resolved(file)}
	home, err := os.UserConfigDir()
	h.problem = err
	if err == nil {
		h.log.dir = filepath.Join(home, "simnode", "history", stored.Hash([]byte(h.file))[:32])
	}
	h.log.unwritten = map[string]string{}
	return h
}

// resolved returns the one path of a file that has several, as far as the file exists.
func resolved(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if dir, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil {
		return filepath.Join(dir, filepath.Base(path))
	}
	return path
}

// Stamp returns the stamp of the last call of Use, without waiting for a call that is under way.
func (h *History) Stamp() string {
	if state := h.state.Load(); state != nil {
		return state.Stamp
	}
	return ""
}

// Use calls use, and stores what that has changed. All editors of the file take turns here, so the
// log stays in the order of events if they read and write the file only within use.
func (h *History) Use(use func(*Log)) *State {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	lock := filelock.New(filepath.Join(h.log.dir, "lock"))
	defer lock.Close()
	if h.problem == nil {
		h.problem = h.load(lock)
	}
	before := slices.Clone(h.log.versions)
	use(&h.log)
	if h.problem == nil && !slices.Equal(before, h.log.versions) {
		h.problem = h.store()
	}
	if h.problem == nil && h.state.Load() == nil {
		h.removeOldHistories()
	}

	state := &State{Versions: slices.Clone(h.log.versions), Current: h.log.current().ID}
	if h.problem != nil {
		state.Problem = h.problem.Error()
	}
	state.Stamp = stored.Hash(fmt.Append(nil, *state))
	h.state.Store(state)
	return state
}

// load takes the lock, and reads the index, which another editor may have changed.
func (h *History) load(lock *filelock.Lock) error {
	if err := makePrivate(h.log.dir); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), lockPatience)
	defer cancel()
	if err := lock.Await(ctx); err != nil {
		return fmt.Errorf("cannot lock %s: %w", lock.Path(), err)
	}
	path := filepath.Join(h.log.dir, indexName)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		h.log.versions = nil
		return nil
	} else if err != nil {
		return err
	}
	var found index
	if err := stored.Unseal(indexHeader, data, &found); err != nil {
		return fmt.Errorf("%s is damaged (%w): move its directory away, and start the editor again", path, err)
	}
	if err := indexFormat().Check(path, found.Format); err != nil {
		return err
	}
	h.log.versions = found.Versions
	return nil
}

// makePrivate creates a directory that only the user can open. Some drives have fixed modes.
func makePrivate(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	if runtime.GOOS != "windows" && info.Mode()&0o077 != 0 {
		return fmt.Errorf("%s is open to other users (mode %04o)", dir, info.Mode().Perm())
	}
	return nil
}

// store writes the texts before the index that names them, and removes texts only afterwards.
func (h *History) store() error {
	for hash, text := range h.log.unwritten {
		if err := stored.WriteFile(h.log.pathOf(hash), []byte(text)); err != nil {
			return err
		}
		delete(h.log.unwritten, hash)
	}
	data, err := stored.Seal(indexHeader, index{indexFormat().Version(), h.file, h.log.versions})
	if err != nil {
		return err
	}
	if err := stored.WriteFile(filepath.Join(h.log.dir, indexName), data); err != nil {
		return err
	}
	needed := map[string]bool{}
	for _, v := range h.log.versions {
		needed[v.Hash+textSuffix] = true
	}
	entries, _ := os.ReadDir(h.log.dir) // what stays now goes with the next version
	for _, entry := range entries {
		if name := entry.Name(); filepath.Ext(name) == textSuffix && !needed[name] {
			_ = os.Remove(filepath.Join(h.log.dir, name)) // likewise
		}
	}
	return nil
}

// removeOldHistories bounds the histories of all files. What it cannot judge or remove stays.
func (h *History) removeOldHistories() {
	all := filepath.Dir(h.log.dir)
	entries, _ := os.ReadDir(all)
	for _, entry := range entries {
		dir := filepath.Join(all, entry.Name())
		info, err := os.Stat(filepath.Join(dir, indexName))
		if err == nil && dir != h.log.dir && time.Since(info.ModTime()) > keepUnchanged {
			_ = os.RemoveAll(dir)
		}
	}
}
