package written

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/asrun"
)

// This file keeps the recorded inputs of runs whose other results are replaced.

// EarlierInputs is the folder of an output directory that has a folder for each such run, named
// after the time at which its table of inputs was last written.
const EarlierInputs = "earlier-inputs"

// KeepInputs keeps the table of inputs that an earlier run has left in dir, before another run
// records there. next is the table with which that run begins, or nil. If next has all the rows, as
// after a resume, nothing needs to be kept.
func KeepInputs(dir string, next []byte) error {
	r, err := recordOf(dir)
	if err != nil {
		return err
	}
	for _, name := range asrun.JournalNames() {
		if next != nil && hasAllRows(next, r.pathOf(name)) {
			continue
		}
		if err := r.keepInputs(name); err != nil {
			return err
		}
	}
	return nil
}

// KeptInputs lists the paths of the folders below EarlierInputs.
func KeptInputs(out string) (folders []string, err error) {
	parent := filepath.Join(out, EarlierInputs)
	entries, err := os.ReadDir(parent)
	for _, e := range entries {
		if e.IsDir() && !strings.HasSuffix(e.Name(), partial) {
			folders = append(folders, filepath.Join(parent, e.Name()))
		}
	}
	return folders, unlessAbsent(err)
}

// hasAllRows reports whether a table has every line of the file at path, in any order.
func hasAllRows(table []byte, path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	var rows []uint64
	for line := range bytes.Lines(table) {
		rows = append(rows, xxhash.Sum64(line))
	}
	slices.Sort(rows)
	for lines := bufio.NewReader(file); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return err == io.EOF // An input whose row is torn has not taken effect.
		}
		if _, has := slices.BinarySearch(rows, xxhash.Sum64(line)); !has {
			return false
		}
	}
}

// keepInputs keeps those of the named files that are own tables with inputs, and leaves them in
// their places too. It can be repeated.
func (r *record) keepInputs(names ...string) error {
	for _, name := range names {
		if !slices.Contains(asrun.JournalNames(), name) {
			continue
		}
		// Another part of a sweep may have kept and removed the table meanwhile.
		if err := r.keepTable(name); err != nil && mayExist(r.pathOf(name)) {
			return fmt.Errorf("the recorded inputs in %s cannot be kept: %w", r.pathOf(name), err)
		}
	}
	return nil
}

func (r *record) keepTable(name string) error {
	if own, err := r.ownAmong([]string{name}); err != nil || len(own) == 0 {
		return err
	}
	if hasInputs, err := asrun.HasInputs(r.pathOf(name)); err != nil || !hasInputs {
		return err
	}
	out := r.dir()
	if filepath.Base(out) == Aside && hasRecord(filepath.Dir(out)) {
		out = filepath.Dir(out)
	}
	places, err := KeptInputs(out)
	if err != nil {
		return err
	}
	if out != r.dir() { // The run may only have replayed the table of the earlier results.
		places = append(places, out)
	}
	info, err := os.Stat(r.pathOf(name))
	if err != nil {
		return err
	}
	hasCopy := func(dir string) bool { return isCopy(filepath.Join(dir, name), r.pathOf(name), info.Size()) }
	if slices.ContainsFunc(places, hasCopy) {
		return nil
	}
	// A replay needs the scenario too, and the summary has the end and the digest.
	names, err := r.ownAmong([]string{asrun.Scenario, asrun.Inputs, summaryFile})
	if err != nil {
		return err
	}
	return r.shareInFolder(append(names, name), filepath.Join(out, EarlierInputs), info.ModTime())
}

// isCopy reports whether the file at path is known to equal the original, which has the given size.
func isCopy(path, original string, size int64) bool {
	if info, _ := regularFile(path); info == nil || info.Size() != size {
		return false
	}
	a, unread := measure(path)
	b, err := measure(original)
	return unread == nil && err == nil && a.equals(b)
}

// shareInFolder durably makes a new folder in parent appear with all the named files, or not at all.
func (r *record) shareInFolder(names []string, parent string, at time.Time) error {
	temporary := filepath.Join(parent, "."+rand.Text()+partial)
	if err := os.MkdirAll(temporary, 0o777); err != nil {
		return err
	}
	defer os.RemoveAll(temporary)
	for _, name := range names {
		if os.Link(r.pathOf(name), filepath.Join(temporary, name)) == nil {
			continue
		}
		if err := Copy(r.dir(), temporary, name); err != nil && mayExist(r.pathOf(name)) {
			return err
		}
	}
	if err := stored.SyncDir(temporary); err != nil {
		return err
	}
	first := filepath.Join(parent, at.Format("2006-01-02_15-04-05"))
	for n, folder := 2, first; ; n++ {
		err := os.Rename(temporary, folder)
		if !errors.Is(err, os.ErrExist) {
			return cmp.Or(err, stored.SyncDir(parent), stored.SyncDir(filepath.Dir(parent)))
		}
		folder = fmt.Sprintf("%s_%d", first, n)
	}
}
