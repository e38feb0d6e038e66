package client

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/scenario"
)

// This file keeps the shared place of a store; see package sharing. It runs in a transfer pod.
//
// Object stores have no locks. A study therefore registers before it looks for a sign of tidying,
// and tidying puts up its sign before it reads the register, so one of them sees the other.

// The directories of the shared place.
const (
	filesDir = "tables"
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

// needs is what a study asks of the shared place.
type needs struct {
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
	var n needs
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

func use(ctx context.Context, where string, n needs) (missing []string, err error) {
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
	sizes, err := shared.List(ctx, filesDir)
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
			if err := shared.Delete(ctx, filesDir+"/"+f.SHA256); err != nil {
				return nil, err
			}
		}
	}
	_, _ = TidyShared(ctx, location) // The study does not depend on it, and k8s delete reports errors.
	return missing, nil
}

// writeNotes writes a study's notes, and removes those of the programs that it has replaced.
func writeNotes(ctx context.Context, where string, n needs) error {
	place, err := archive.OpenResults(ctx, where)
	if err != nil {
		return err
	}
	defer place.Close()
	hasProgram := false
	for _, f := range n.Files {
		if !scenario.IsTableHash(f.SHA256) {
			return fmt.Errorf("%.80q is not the SHA-256 of a file", f.SHA256)
		}
		hasProgram = hasProgram || f.Program
		note, err := json.Marshal(sharing.Note{
			Depth: n.Depth, Program: f.Program, Source: f.Source, Written: time.Now(),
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
	notes, err := place.List(ctx, sharing.Notes)
	for hash := range notes {
		key := sharing.Notes + "/" + hash
		note, unread := readNote(ctx, place, key)
		if err == nil && unread == nil && note.Program && time.Since(note.Written) > keepPrograms {
			err = place.Delete(ctx, key)
		}
	}
	return err
}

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

// Tidied measures what TidyShared has removed.
type Tidied struct {
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
}

// TidyShared removes the files that no study uses from the shared place at a path or URL.
func TidyShared(ctx context.Context, where string) (removed Tidied, err error) {
	if isMissingDir(where) {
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
	sizes, err := shared.List(ctx, filesDir)
	if err != nil || len(sizes) == 0 {
		return removed, err
	}
	sign := fmt.Sprintf("%s/%d-%s", signsDir, time.Now().Unix(), rand.Text())
	if err := put(ctx, shared, sign, []byte("\n")); err != nil {
		return removed, err
	}
	defer func() { err = errors.Join(err, shared.Delete(context.WithoutCancel(ctx), sign)) }()
	used, err := usedFiles(ctx, shared, parentOf(where))
	if err != nil {
		return removed, err
	}
	for name, size := range sizes {
		hash := name[:min(len(name), 64)] // an unfinished upload has a longer name
		if used[hash] || !scenario.IsTableHash(hash) {
			continue
		}
		if err := shared.Delete(ctx, filesDir+"/"+name); err != nil {
			return removed, err
		}
		removed.Files++
		removed.Bytes += size
	}
	return removed, nil
}

// usedFiles returns the hashes that the studies below top have notes for. It removes the other
// entries from the register, so a study that was removed by hand keeps no file.
func usedFiles(ctx context.Context, shared *archive.Archive, top string) (map[string]bool, error) {
	entries, err := shared.List(ctx, usersDir)
	if err != nil {
		return nil, err
	}
	store, err := archive.Open(ctx, top)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	used := map[string]bool{}
	for entry := range entries {
		study, hash := path.Split(entry)
		if !scenario.IsTableHash(hash) {
			continue
		}
		notes, err := store.List(ctx, study+sharing.Notes)
		if _, there := notes[hash]; there || errors.Is(err, fs.ErrPermission) {
			used[hash] = true
			continue
		}
		if err == nil {
			err = shared.Delete(ctx, usersDir+"/"+entry)
		}
		if err != nil {
			return nil, err
		}
	}
	return used, nil
}

// isMissingDir reports whether where is the path of a directory that opening it would create.
func isMissingDir(where string) bool {
	_, err := os.Stat(where)
	return !archive.IsURL(where) && errors.Is(err, fs.ErrNotExist)
}
