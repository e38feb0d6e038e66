package tablestore

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/scenario"
)

// This file keeps the shared place of a store; see package sharing. Its functions run in a pod.
//
// Object stores have no locks. A study therefore registers before it looks for a sign of tidying,
// and tidying puts up its sign before it reads the register, so one of them sees the other.

// The directories of the shared place.
const (
	// usersDir is the register. PATH/SHA256 in it means that the study at PATH may have a note.
	usersDir = "users"
	// signsDir has a file for each process that is tidying, whose name starts with the Unix time.
	signsDir = "tidying"
)

const (
	// tidyTimeout limits tidying, so a sign of twice that age is that of a killed process.
	tidyTimeout = time.Minute
	// keepPrograms is how long a study keeps a program after it has asked for another. Of two
	// clients that start it at once, either may create the Job.
	keepPrograms = 10 * time.Minute
)

// A SharedFile travels to a store once, and lies in the shared place as tables/SHA256 for as long
// as a study uses it. A pod reads it like a large table, through Places. As the store,
// it names the study's results or the directory of its uploaded scenario: both lead to the file,
// even if the study has been refused the store's shared place.
type SharedFile struct {
	// What names the file for users, as in "the program for arm64".
	What   string `json:"-"`
	SHA256 string `json:"sha256"`
	Bytes  int64  `json:"bytes"`
	// Program is set for an executable. When a study gets a new one, it gives up the earlier ones of
	// which it has neither work nor results.
	Program bool `json:"program,omitempty"`
	// Build is the version.Build of an executable.
	Build string `json:"build,omitempty"`
	// Source is the path of a table on this machine, where a fetch of results looks for it.
	Source string `json:"source,omitempty"`
	// Write writes the content. It is called only if the store lacks the file.
	Write func(io.Writer) error `json:"-"`
}

// SharedTables describes large tables as shared files.
func SharedTables(tables []scenario.LargeTable, from scenario.TableStore) (files []SharedFile) {
	for _, t := range tables {
		source, _ := filepath.Abs(t.Shown) // without one, the table is fetched
		files = append(files, SharedFile{
			What: "the table " + t.Shown, SHA256: t.SHA256, Bytes: t.Bytes, Source: source,
			Write: func(w io.Writer) error { return t.Copy(w, from) },
		})
	}
	return files
}

// Needs is what a study asks of the shared place.
type Needs struct {
	// Depth is the number of elements in the study's path.
	Depth int          `json:"depth"`
	Files []SharedFile `json:"files"`
}

// Granted is the answer of UseShared.
type Granted struct {
	// Missing has the hashes of the files that have yet to be uploaded.
	Missing []string `json:"missing"`
	// Refused, if not empty, says why the study cannot use the store's shared place. It then has
	// one of its own, within its place.
	Refused string `json:"refused,omitempty"`
}

// UseShared records that the study at a place uses the shared files that a request names.
func UseShared(ctx context.Context, where, request string) (g Granted, err error) {
	var n Needs
	if err := json.Unmarshal([]byte(request), &n); err != nil || n.Depth < 1 {
		return g, fmt.Errorf("%.80q is not a request for shared files", request)
	}
	if g.Missing, err = use(ctx, where, n); err == nil {
		return g, nil
	}
	// The shared place may be another user's, or the credentials may reach only the study's path.
	g.Refused = err.Error()
	n.Depth = 0
	g.Missing, err = use(ctx, where, n)
	return g, err
}

func use(ctx context.Context, where string, n Needs) (missing []string, err error) {
	if err := writeNotes(ctx, where, n); err != nil {
		return nil, err
	}
	location, study := sharing.Note{Depth: n.Depth}.Locate(where)
	shared, err := archive.Open(ctx, location)
	if err != nil {
		return nil, err
	}
	defer shared.Close()
	if err := register(ctx, shared, study, n.Files); err != nil {
		return nil, err
	}
	if err := awaitTidying(ctx, shared); err != nil {
		return nil, err
	}
	// Tidying may have dropped the entries, if it had looked for the notes before they were written.
	if err := register(ctx, shared, study, n.Files); err != nil {
		return nil, err
	}
	sizes, err := shared.List(ctx, tablesDir)
	if err != nil {
		return nil, err
	}
	for _, f := range n.Files {
		size, there := sizes[f.SHA256]
		if there && size == f.Bytes {
			continue
		}
		missing = append(missing, f.SHA256)
		if there { // a damaged file would be taken for the upload
			if err := shared.Delete(ctx, tablesDir+"/"+f.SHA256); err != nil {
				return nil, err
			}
		}
	}
	_, _ = TidyShared(ctx, location) // The study does not depend on it, and k8s delete reports errors.
	return missing, nil
}

// writeNotes writes a study's notes, and removes those of the programs that it no longer needs.
func writeNotes(ctx context.Context, where string, n Needs) error {
	place, err := archive.OpenResults(ctx, where)
	if err != nil {
		return err
	}
	defer place.Close()
	hasProgram := false
	now := time.Now() // the builds of one program are recognized by their common time
	for _, f := range n.Files {
		if !scenario.IsTableHash(f.SHA256) {
			return fmt.Errorf("%.80q is not the SHA-256 of a file", f.SHA256)
		}
		hasProgram = hasProgram || f.Program
		note, err := json.Marshal(sharing.Note{
			Depth: n.Depth, Program: f.Program, Build: f.Build, Source: f.Source, Written: now,
		})
		if err == nil {
			err = put(ctx, place, sharing.Notes+"/"+f.SHA256, note)
		}
		if err != nil {
			return err
		}
	}
	if !hasProgram {
		return nil
	}
	isLate := func(_ string, note sharing.Note) bool { return now.Sub(note.Written) <= keepPrograms }
	// If the store cannot tell, all programs stay until the next upload, and this one can go on.
	unneeded, _ := unneededPrograms(ctx, where, turns.Pruning{}, isLate)
	return unneeded.remove(ctx, place)
}

// readNote reads a note of the study whose place is open.
func readNote(ctx context.Context, place *archive.Archive, key string) (sharing.Note, error) {
	var data bytes.Buffer
	if err := place.Get(ctx, key, &data); err != nil {
		return sharing.Note{}, err
	}
	return sharing.ParseNote(data.Bytes())
}

func put(ctx context.Context, a *archive.Archive, key string, data []byte) error {
	return a.Put(ctx, key, bytes.NewReader(data), int64(len(data)))
}

func register(ctx context.Context, shared *archive.Archive, study string, files []SharedFile) error {
	for _, f := range files {
		if err := put(ctx, shared, path.Join(usersDir, study, f.SHA256), []byte("\n")); err != nil {
			return err
		}
	}
	return nil
}

// awaitTidying waits for the processes that are tidying now, and removes the signs of killed ones.
func awaitTidying(ctx context.Context, shared *archive.Archive) error {
	signs, err := shared.List(ctx, signsDir)
	for sign := range signs {
		seconds, _, _ := strings.Cut(sign, "-")
		started, _ := strconv.ParseInt(seconds, 10, 64)
		// The other's clock may be ahead.
		limit := time.Unix(min(started, time.Now().Unix()), 0).Add(2 * tidyTimeout)
		for there := true; there && err == nil && time.Now().Before(limit); {
			time.Sleep(100 * time.Millisecond)
			var now map[string]int64
			now, err = shared.List(ctx, signsDir)
			_, there = now[sign]
		}
		if err == nil {
			err = shared.Delete(ctx, signsDir+"/"+sign)
		}
	}
	return err
}

// Amount measures some shared files.
type Amount struct {
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
}

func (a *Amount) add(bytes int64) {
	a.Files++
	a.Bytes += bytes
}

// TidyShared removes the files that no study uses from the shared place at a path or URL.
func TidyShared(ctx context.Context, where string) (removed Amount, err error) {
	if IsMissingDir(where) {
		return removed, nil
	}
	ctx, cancel := context.WithTimeout(ctx, tidyTimeout)
	defer cancel()
	shared, err := archive.Open(ctx, where)
	if err != nil {
		return removed, err
	}
	defer shared.Close()
	// Files are listed first, so that one which arrives later is not judged by an older register.
	sizes, err := shared.List(ctx, tablesDir)
	if err != nil || len(sizes) == 0 {
		return removed, err
	}
	sign := fmt.Sprintf("%s/%d-%s", signsDir, time.Now().Unix(), rand.Text())
	if err := put(ctx, shared, sign, []byte("\n")); err != nil {
		return removed, err
	}
	defer func() { err = errors.Join(err, shared.Delete(context.WithoutCancel(ctx), sign)) }()
	used, err := usedFiles(ctx, shared, Beside(where))
	if err != nil {
		return removed, err
	}
	for name, size := range sizes {
		hash := name[:min(len(name), 64)] // an unfinished upload has a longer name
		if used[hash] || !scenario.IsTableHash(hash) {
			continue
		}
		if err := shared.Delete(ctx, tablesDir+"/"+name); err != nil {
			return removed, err
		}
		removed.add(size)
	}
	return removed, nil
}

// usedFiles returns the hashes that the studies below top have notes for. It removes the other
// entries from the register, so a study that was removed by hand keeps no file.
func usedFiles(ctx context.Context, shared *archive.Archive, top string) (map[string]bool, error) {
	live, stale, err := readRegister(ctx, shared, top)
	if err != nil {
		return nil, err
	}
	for _, entry := range stale {
		if err := shared.Delete(ctx, usersDir+"/"+entry); err != nil {
			return nil, err
		}
	}
	used := map[string]bool{}
	for _, entry := range live {
		used[path.Base(entry)] = true
	}
	return used, nil
}

// readRegister returns the entries PATH/SHA256 of the register. An entry is live if the study at
// PATH below top has a note for the file, or may have one.
func readRegister(ctx context.Context, shared *archive.Archive, top string) (live, stale []string, _ error) {
	entries, err := shared.List(ctx, usersDir)
	if err != nil {
		return nil, nil, err
	}
	store, err := archive.Open(ctx, top)
	if err != nil {
		return nil, nil, err
	}
	defer store.Close()
	for entry := range entries {
		study, hash := path.Split(entry)
		if !scenario.IsTableHash(hash) {
			continue
		}
		notes, err := store.List(ctx, study+sharing.Notes)
		switch _, there := notes[hash]; {
		case there || errors.Is(err, fs.ErrPermission):
			live = append(live, entry)
		case err != nil:
			return nil, nil, err
		default:
			stale = append(stale, entry)
		}
	}
	return live, stale, nil
}

// IsMissingDir reports whether where is the path of a directory that opening it would create.
func IsMissingDir(where string) bool {
	_, err := os.Stat(where)
	return !archive.IsURL(where) && errors.Is(err, fs.ErrNotExist)
}

// LargeInput is a large input file of stored results.
type LargeInput struct {
	asrun.Table
	// Paths are where the file may be on the user's machine.
	Paths []string `json:"paths"`
}

// SmallTable is the size in bytes up to which no table is large; see package scenario.
const SmallTable = 4 << 20

// LargeInputs lists the large input files of the results in a directory or below a URL.
func LargeInputs(ctx context.Context, where string) ([]LargeInput, error) {
	dir := path.Base(filepath.ToSlash(archive.Shown(where)))
	place, err := archive.Open(ctx, Beside(where))
	if err != nil {
		return nil, err
	}
	defer place.Close()
	var text bytes.Buffer
	err = place.Get(ctx, dir+"/"+asrun.Scenario, &text)
	if errors.As(err, new(*archive.DamageError)) { // there is none
		return nil, nil
	}
	var large []LargeInput
	for _, in := range asrun.Listed(text.Bytes()) {
		if in.Bytes <= SmallTable {
			continue
		}
		paths := []string{in.Name}
		note, _ := readNote(ctx, place, sharing.Notes+"/"+in.SHA256) // most tables have one
		if note.Source != "" && note.Source != in.Name {
			paths = append(paths, note.Source)
		}
		large = append(large, LargeInput{in.Table, paths})
	}
	return large, err
}

// Known holds the hashes of the large tables that a client has, and need not be sent.
type Known []string
