// Package edit answers the editor's calls: it manages a scenario file and its history, surveys the
// file, and renames things that the file declares. All of the package's knowledge of the scenario
// language comes from scenario.Analyse.
package edit

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/session/internal/edit/history"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

const (
	maxFileBytes  = 4 << 20
	byteOrderMark = "\ufeff"
	// Follow reads the file every pollEvery, for up to pollFor.
	pollEvery = 30 * time.Millisecond
	pollFor   = 15 * time.Second
	// savingTakes is how long another editor may leave a file empty or missing.
	savingTakes = 500 * time.Millisecond
)

// File is a scenario file, which need not exist yet. It is safe for concurrent use.
type File struct {
	Path   string
	Models []sim.Model
	// history also guards the file, which is replaced only within History.Use.
	history *history.History
	// settingUp admits one setup at a time.
	settingUp sync.Mutex
	latest    atomic.Pointer[surveyed]
}

// Open returns the scenario file at a path. It writes nothing.
func Open(path string, models []sim.Model) *File {
	return &File{Path: path, Models: models, history: history.Of(path)}
}

// id returns SavedFile.ID. The host is a part of it, since a tunnel can lead to any machine.
func (f *File) id() string {
	host, _ := os.Hostname() // without a name, the path alone tells files apart
	path, _ := filepath.Abs(f.Path)
	return stored.Hash([]byte(host + "\x00" + cmp.Or(path, f.Path)))
}

// CheckID refuses the call of a page that has opened another file. An empty id names no file.
func (f *File) CheckID(id string) error {
	if id == "" || id == f.id() {
		return nil
	}
	return api.Errorf(api.NotFound, "This address now serves another file, %s. Reload the page to "+
		"edit that file, or serve this page's file at this address again.", f.Path)
}

// read returns the file's bytes and their revision. Different read errors also give different
// revisions.
func (f *File) read() (data []byte, revision string, _ error) {
	info, err := os.Stat(f.Path)
	if err == nil && (!info.Mode().IsRegular() || info.Size() > maxFileBytes) {
		err = fmt.Errorf("%s is not a regular file of at most 4 MiB", f.Path)
	} else if err == nil {
		data, err = os.ReadFile(f.Path)
	}
	if err != nil {
		return nil, stored.Hash([]byte("\x00" + err.Error())), err
	}
	return data, stored.Hash(data), nil
}

// decode returns the text of a file. Unlike the loader's text, it keeps its line ends.
func decode(data []byte) (string, error) {
	if _, err := textfile.Decode(data); err != nil {
		return "", err
	}
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	return strings.TrimRight(strings.TrimLeft(string(text), byteOrderMark), "\x1a"), err
}

// look returns the file as it is now.
func (f *File) look() (saved SavedFile) {
	state := f.history.Use(func(log *history.Log) { saved, _ = f.current(log) })
	saved.History = summarised(state)
	return saved
}

// current reads the file, and notes its text in the log. isMarked is set if the file is UTF-8 with
// a byte order mark.
func (f *File) current(log *history.Log) (_ SavedFile, isMarked bool) {
	data, revision, readErr := f.read()
	text, decodeErr := decode(data)
	saved := SavedFile{
		ID:       f.id(),
		Name:     filepath.Base(f.Path),
		Exists:   !os.IsNotExist(readErr),
		Text:     text,
		Revision: revision,
		Inputs:   f.inputs(),
	}
	if err := cmp.Or(readErr, decodeErr); err != nil && saved.Exists {
		saved.Unreadable = err.Error()
	} else {
		log.Saw(text)
	}
	return saved, bytes.HasPrefix(data, []byte(byteOrderMark))
}

// Follow waits until the file's revision differs from known, the history's stamp from a stamp that
// is not empty, or until a file that the scenario names changes.
func (f *File) Follow(ctx context.Context, known, stamp string) SavedFile {
	ctx, cancel := context.WithTimeout(ctx, pollFor)
	defer cancel()
	inputs := f.inputs()
	last, since := known, time.Now()
	for range wait.Poll(ctx, pollEvery) {
		data, revision, _ := f.read()
		settled := revision == last && (len(data) > 0 || time.Since(since) > savingTakes)
		hasNewHistory := stamp != "" && stamp != f.history.Stamp()
		if known == "" || (settled && (revision != known || hasNewHistory || f.inputs() != inputs)) {
			break
		} else if revision != last { // whoever writes may not have finished
			last, since = revision, time.Now()
		}
	}
	return f.look()
}

// Save replaces the file's text, if the file still has the revision base. It writes UTF-8.
func (f *File) Save(text, base string) (saved SavedFile, err error) {
	state := f.history.Use(func(log *history.Log) { saved, err = f.save(log, text, base) })
	saved.History = summarised(state)
	return saved, err
}

func (f *File) save(log *history.Log, text, base string) (SavedFile, error) {
	saved, isMarked := f.current(log)
	if saved.Revision != base {
		return SavedFile{}, f.conflict()
	}
	if saved.Unreadable != "" {
		return SavedFile{}, errors.New(saved.Unreadable)
	}
	data := []byte(text)
	if isMarked {
		data = []byte(byteOrderMark + text)
	}
	decoded, err := decode(data)
	if err != nil || decoded != text || len(data) > maxFileBytes {
		return SavedFile{}, fmt.Errorf("%s cannot hold this text, which must be YAML of at most 4 MiB", f.Path)
	}
	if err := f.replace(data, base); err != nil {
		return SavedFile{}, err
	}
	log.Wrote(text)
	saved.Exists = true
	saved.Text = text
	saved.Revision = stored.Hash(data)
	return saved, nil
}

func (f *File) conflict() error {
	return api.Errorf(api.Conflict, "another program has changed %s", f.Path)
}

// replace writes the file atomically, if it still has the revision base.
func (f *File) replace(data []byte, base string) error {
	path, mode, err := f.target()
	if err != nil {
		return err
	}
	o := atomicfile.Options{Suffix: "." + rand.Text()[:8] + ".tmp", Mode: cmp.Or(mode, 0o666)}
	o.Sync = func(temporary *os.File) error {
		if mode != 0 {
			_ = temporary.Chmod(mode) // undoes the umask, where the file system has permissions
		}
		err := temporary.Sync()
		if _, revision, _ := f.read(); revision != base { // as late as possible
			return f.conflict()
		}
		return err
	}
	if err := atomicfile.WriteBytes(path, o, data); err != nil {
		return fmt.Errorf("cannot save: %w", err)
	}
	return nil
}

// target returns the file's path with links resolved, and its permissions, which are 0 for a new
// file. It returns an error for a read-only file, because an atomic write would replace the file
// despite its permissions.
func (f *File) target() (path string, mode os.FileMode, _ error) {
	if _, err := os.Lstat(f.Path); err != nil {
		return f.Path, 0, nil
	}
	refusal := fmt.Errorf("%s is read-only, or is a broken link; make it writable, or edit a copy", f.Path)
	path, err := filepath.EvalSymlinks(f.Path)
	if err != nil {
		return "", 0, refusal
	}
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return "", 0, refusal
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || info.Mode()&0o222 == 0 {
		return "", 0, refusal
	}
	return path, info.Mode().Perm(), nil
}
