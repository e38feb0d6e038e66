package written

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/usage"
)

// This file exchanges the results in an output directory for new ones.

// Aside is the folder of an output directory for new results that have not taken the place of the
// earlier ones. It is an output directory itself.
const Aside = "new-results"

// Work returns the directory in which the latest run has recorded: out, or its folder Aside.
func Work(out string) string {
	if aside := filepath.Join(out, Aside); hasRecord(aside) {
		return aside
	}
	return out
}

// Begin prepares a locked output directory for a run, and returns the directory to record in. That
// is the folder Aside if out has results. fill, unless nil, gives that directory its first files.
func Begin(out string, fill func(dir string) error) (work string, err error) {
	if fill == nil {
		fill = func(string) error { return nil }
	}
	if err := Guard(out); err != nil {
		return "", err
	}
	aside := filepath.Join(out, Aside)
	hasResults := func(dir string) bool { return isFile(filepath.Join(dir, summaryFile)) }
	if hasRecord(aside) && hasResults(aside) && !exists(filepath.Join(out, summaryFile)) {
		// A kill may have interrupted the delivery. If it fails, the run's own Check says why.
		_, _ = Deliver(aside, out)
	}
	if err := ClearAside(out); err != nil {
		return "", err
	}
	if !hasResults(out) {
		return out, fill(out)
	}
	return aside, createAside(out, fill)
}

// Scratch returns an empty directory from which Deliver can move results to a locked output
// directory. The caller removes it.
func Scratch(out string) (string, error) {
	dir := filepath.Join(out, ".fetching")
	return dir, cmp.Or(os.RemoveAll(dir), os.Mkdir(dir, 0o777))
}

// createAside makes the folder appear with its record and its first files, or not at all.
func createAside(out string, fill func(dir string) error) error {
	aside := filepath.Join(out, Aside)
	if entries, err := os.ReadDir(aside); err == nil && len(entries) == 0 {
		_ = os.Remove(aside) // A kill may have left it.
	}
	if exists(aside) {
		return usage.Errorf("%s is needed for the new results until they are complete: "+
			"rename or remove it, or %w", aside, diagnosis.OtherOut())
	}
	temporary := filepath.Join(out, "."+Aside+partial)
	if err := cmp.Or(os.RemoveAll(temporary), os.Mkdir(temporary, 0o777)); err != nil {
		return err
	}
	defer os.RemoveAll(temporary)
	if err := cmp.Or(Guard(temporary), fill(temporary)); err != nil {
		return err
	}
	return os.Rename(temporary, aside)
}

// ClearAside removes the folder Aside if simnode has made it. It refuses one with a user's file.
func ClearAside(out string) error {
	aside := filepath.Join(out, Aside)
	r := readRecord(filepath.Join(aside, Record))
	if !r.exists {
		return nil
	}
	var foreign string
	err := filepath.WalkDir(aside, func(path string, e os.DirEntry, err error) error {
		name := filepath.ToSlash(strings.TrimPrefix(path, aside+string(filepath.Separator)))
		if err != nil || e.IsDir() || name == Record || strings.HasSuffix(name, partial) || stray.Is(name) {
			return err
		}
		if name != ".lock" && !r.owns(name) {
			foreign = name
			return filepath.SkipAll
		}
		return nil
	})
	if err != nil {
		return err
	}
	if foreign != "" {
		return r.refusal(foreign, diagnosis.OtherOut())
	}
	// The folder loses its name first, so that a kill leaves no files without their record.
	temporary := filepath.Join(out, "."+Aside+partial)
	if err := cmp.Or(os.RemoveAll(temporary), os.Rename(aside, temporary)); err != nil {
		return err
	}
	return os.RemoveAll(temporary)
}

// Deliver moves the results in from, a directory on the same disk, to out, removes the earlier ones
// and returns out. If the new results are less complete than the earlier ones, it changes none of
// those, and puts the new ones into the folder Aside, which it returns. It does the same, and also
// returns a usage error, if a user's file is in the way.
//
// After a kill, Deliver can be repeated. Several processes may deliver equal results at once.
func Deliver(from, out string) (where string, err error) {
	arriving, err := inventory(from)
	if err != nil {
		return "", err
	}
	aside := filepath.Join(out, Aside)
	isAside := filepath.Clean(from) == aside
	there := recordOf(out)
	conflict := there.firstConflict(arriving)
	if conflict == "" && ResultsIn(from).Extent >= ResultsIn(out).Extent {
		if err := exchange(arriving, out); err != nil {
			return "", err
		}
		if isAside || !isRecording(aside) {
			_ = ClearAside(out) // The results are complete all the same.
		}
		return out, nil
	}
	if !isAside {
		err = putAside(arriving, out)
	}
	switch {
	case conflict == "":
		return aside, err
	case err != nil:
		return "", errors.Join(there.refusal(conflict, diagnosis.OtherOut()), err)
	}
	return aside, usage.Errorf("%s, so the new results are in %s: take them from there, "+
		"or rename that file and repeat the command", there.describe(conflict), aside)
}

// isRecording reports whether dir has the files that an unfinished run needs to resume.
func isRecording(dir string) bool {
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), partial) })
}

func putAside(arriving *record, out string) error {
	aside := filepath.Join(out, Aside)
	if !hasRecord(aside) {
		if err := createAside(out, func(string) error { return nil }); err != nil {
			return err
		}
	}
	there := recordOf(aside)
	if conflict := there.firstConflict(arriving); conflict != "" {
		return there.refusal(conflict, diagnosis.OtherOut())
	}
	return exchange(arriving, aside)
}

// inventory returns a record with one content for each result in a directory. If the directory has
// a record, that also lists what an interrupted delivery has moved already.
func inventory(dir string) (*record, error) {
	r := readRecord(filepath.Join(dir, Record))
	names := r.candidates()
	if !r.exists {
		entries, err := stray.ReadDirWithout(dir)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if !strings.HasSuffix(e.Name(), partial) {
				names = append(names, e.Name())
			}
		}
		names = append(names, dataset.Keys(dir)...)
	}
	for _, name := range names {
		info, err := os.Lstat(r.pathOf(name))
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		if agentfiles.IsKey(name) {
			r.files[name] = []content{contentOf(info, agentfiles.HashOf(name))}
		} else if c, ok := r.match(name); ok && c.size != anySize {
			r.files[name] = []content{c}
		} else if err := r.settle(name); err != nil {
			return nil, err
		}
	}
	if !r.exists {
		return r, nil
	}
	return r, r.save(false)
}

// firstConflict returns the name of a user's file that an arriving one would replace, or "".
func (r *record) firstConflict(arriving *record) string {
	for _, name := range arriving.names() {
		if exists(arriving.pathOf(name)) && r.isInTheWay(name) {
			return name
		}
	}
	return ""
}

// exchange replaces the own files in out with those that arrive. The summary goes first and comes
// last, so that it never stands beside the files of other results.
func exchange(arriving *record, out string) error {
	if err := Guard(out); err != nil {
		return err
	}
	there := recordOf(out)
	outdated := slices.DeleteFunc(there.candidates(), func(name string) bool { return arriving.files[name] != nil })
	summary, _ := there.match(summaryFile)
	if !slices.ContainsFunc(arriving.files[summaryFile], summary.equals) {
		outdated = slices.Insert(outdated, 0, summaryFile)
	}
	for name, contents := range arriving.files {
		there.add(name, contents[len(contents)-1])
	}
	if err := there.save(true); err != nil {
		return err
	}
	if err := there.remove(outdated); err != nil {
		return err
	}
	names := slices.DeleteFunc(arriving.names(), func(name string) bool { return name == summaryFile })
	for _, name := range append(names, summaryFile) {
		if !exists(arriving.pathOf(name)) {
			continue
		}
		to, err := dataset.Prepare(out, name)
		if err != nil {
			return err
		}
		if err := os.Rename(arriving.pathOf(name), to); err != nil {
			return err
		}
	}
	there.files = arriving.files
	return there.save(false)
}

// RemoveUnlisted removes the own files that the summary in dir does not list, such as the tables of
// an earlier run that has failed.
func RemoveUnlisted(dir string) error {
	listed := ResultsIn(dir).Names
	if len(listed) == 0 {
		return nil
	}
	hasAgents := slices.Contains(listed, agentfiles.Index)
	isCurrent := func(name string) bool {
		return slices.Contains(listed, name) || asrun.Is(name) || (hasAgents && agentfiles.IsKey(name))
	}
	r := readRecord(filepath.Join(dir, Record))
	return r.remove(slices.DeleteFunc(r.candidates(), isCurrent))
}
