package written

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
)

// This file replaces several files of an output directory: all of them, or none.

// replacedFolder lies among the arriving files, and holds the earlier ones until all are replaced.
const replacedFolder = ".replaced"

// exchange replaces all own files in out with those that arrive.
func exchange(arriving *record, out string) error {
	there, err := guardedRecord(out)
	if err != nil {
		return err
	}
	arrives := func(name string) bool { return arriving.files[name] != nil }
	outdated, err := there.ownAmong(slices.DeleteFunc(there.candidates(), arrives))
	if err != nil {
		return err
	}
	if err := there.replace(arriving, outdated); err != nil {
		return err
	}
	there.files = arriving.files
	_ = there.save(false) // This only drops the lines of the earlier files.
	return nil
}

// Replace moves the named files of from, a directory on the same disk, to out, whose other files
// stay. It refuses to replace a user's file. After an error, out has its earlier files.
func Replace(from, out string, names []string) error {
	if err := Check(out, names); err != nil {
		return err
	}
	there, err := guardedRecord(out)
	if err != nil {
		return err
	}
	arriving := newRecord(filepath.Join(from, Record))
	for _, name := range names {
		c, err := measure(arriving.pathOf(name))
		if err != nil {
			return err
		}
		arriving.add(name, c)
	}
	return there.replace(arriving, nil)
}

func guardedRecord(dir string) (*record, error) {
	if err := Guard(dir); err != nil {
		return nil, err
	}
	return recordOf(dir)
}

// replace moves the arriving files in, and removes the outdated ones. No file of a user may be in
// the way. The summary goes first and comes last, so that it never stands beside the files of other
// results.
func (r *record) replace(arriving *record, outdated []string) error {
	differing, equal, err := r.compare(arriving)
	if err != nil {
		return err
	}
	leaving := slices.Concat(outdated, differing)
	atRisk := leaving
	if slices.Contains(leaving, summaryFile) && hasSummary(r.dir()) {
		atRisk = asrun.JournalNames() // A replay leaves the table, but not its scenario and summary.
	}
	if err := r.keepInputs(atRisk...); err != nil {
		return err
	}
	for name, contents := range arriving.files {
		r.add(name, contents[len(contents)-1])
	}
	if err := r.save(true); err != nil {
		return err
	}
	replaced := arriving.pathOf(replacedFolder)
	if err := os.MkdirAll(replaced, 0o777); err != nil {
		return err
	}
	defer os.RemoveAll(replaced)
	var moved moves
	err = r.moveOut(&moved, leaving, replaced)
	if err == nil {
		err = r.moveIn(&moved, differing, arriving)
	}
	if err != nil {
		return errors.Join(err, moved.undo())
	}
	for _, name := range equal {
		_ = os.Rename(arriving.pathOf(name), r.pathOf(name)) // Only its time and mode are new.
	}
	return nil
}

// compare sorts the arriving files by whether the directory has their content already. It omits
// those that an interrupted delivery has moved.
func (r *record) compare(arriving *record) (differing, equal []string, err error) {
	for _, name := range arriving.names() {
		if !mayExist(arriving.pathOf(name)) {
			continue
		}
		c, isOwn, err := r.match(name)
		if err == nil && isOwn && c.size == anySize {
			err = r.settle(name) // The file must stay simnode's own if it returns.
		}
		switch {
		case err != nil:
			return nil, nil, err
		case isOwn && slices.ContainsFunc(arriving.files[name], c.equals):
			equal = append(equal, name)
		default:
			differing = append(differing, name)
		}
	}
	return differing, equal, nil
}

// moveOut moves those of the named files that exist to a folder.
func (r *record) moveOut(moved *moves, names []string, folder string) error {
	for i, name := range slices.Backward(withSummaryLast(names)) {
		err := moved.move(r.pathOf(name), filepath.Join(folder, strconv.Itoa(i)))
		if unlessAbsent(err) != nil {
			return err
		}
		if strings.Contains(name, "/") {
			dataset.RemoveEmptyParents(r.dir(), name)
		}
	}
	return nil
}

func (r *record) moveIn(moved *moves, names []string, arriving *record) error {
	for _, name := range withSummaryLast(names) {
		to, err := dataset.Prepare(r.dir(), name)
		if err != nil {
			return err
		}
		if err := moved.move(arriving.pathOf(name), to); err != nil {
			return err
		}
	}
	return nil
}

func withSummaryLast(names []string) []string {
	if i := slices.Index(names, summaryFile); i >= 0 {
		return slices.Concat(names[:i], names[i+1:], names[i:i+1])
	}
	return names
}

// moves lists the files that have been renamed, in order.
type moves []struct{ from, to string }

func (m *moves) move(from, to string) error {
	err := os.Rename(from, to)
	if err == nil {
		*m = append(*m, struct{ from, to string }{from, to})
	}
	return err
}

// undo stops at its first error, so that a summary returns only after all of its files.
func (m moves) undo() error {
	for _, move := range slices.Backward(m) {
		if err := os.MkdirAll(filepath.Dir(move.from), 0o777); err != nil {
			return err
		}
		if err := os.Rename(move.to, move.from); err != nil {
			return err
		}
	}
	return nil
}
