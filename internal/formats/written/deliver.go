package written

import (
	"cmp"
	"errors"
	"fmt"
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

// This file decides where new results are made, and whether they take the place of earlier ones.

// Aside is the folder of an output directory for new results that have not taken the place of the
// earlier ones. It is an output directory itself.
const Aside = "new-results"

// Lock is the file that a command locks in the output directory that it was given. So a folder with
// this file is the user's choice, even if it has the name Aside.
const Lock = ".lock"

// CheckChoice refuses the folder Aside of an output directory as the output directory of a command.
// A stopped run may need its files, and the next run would remove it.
func CheckChoice(out string) error {
	path, err := filepath.Abs(out)
	if err != nil {
		return err
	}
	if filepath.Base(path) != Aside || !hasRecord(filepath.Dir(path)) || wasChosen(path) {
		return nil
	}
	return usage.Errorf("%s is needed for the new results of %s until they are complete: %w",
		out, filepath.Dir(path), diagnosis.OtherOut())
}

func wasChosen(dir string) bool { return mayExist(filepath.Join(dir, Lock)) }

// Work returns the directory in which the latest run has recorded: out, or its folder Aside.
func Work(out string) string {
	if aside := filepath.Join(out, Aside); hasRecord(aside) {
		return aside
	}
	return out
}

// CheckBegin returns the error with which Begin would refuse.
func CheckBegin(out string) error {
	r, err := readRecord(filepath.Join(out, Record))
	if err != nil {
		return err
	}
	if err := r.checkName(); err != nil {
		return err
	}
	aside, err := removableAside(out)
	if err != nil || aside.exists || !hasSummary(out) {
		return err
	}
	return checkFree(aside.dir())
}

// Begin prepares a locked output directory for a run, and returns the directory to record in. That
// is the folder Aside if out has results. fill, unless nil, gives that directory its first files.
// Before it records in out itself, the run must call KeepInputs.
func Begin(out string, fill func(dir string) error) (work string, err error) {
	if fill == nil {
		fill = func(string) error { return nil }
	}
	if err := CheckBegin(out); err != nil {
		return "", err
	}
	if err := Guard(out); err != nil {
		return "", err
	}
	aside := filepath.Join(out, Aside)
	if hasRecord(aside) && hasSummary(aside) && !mayExist(filepath.Join(out, summaryFile)) {
		// A kill may have interrupted the delivery. Results that a user's file keeps out make way.
		if _, err := Deliver(aside, out); err != nil && !usage.Is(err) {
			return "", err
		}
	}
	if err := ClearAside(out); err != nil {
		return "", err
	}
	if !hasSummary(out) {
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

// checkFree refuses anything in the place of the folder Aside, except an empty folder, which a kill
// may have left.
func checkFree(aside string) error {
	info, err := os.Lstat(aside)
	if err != nil {
		return unlessAbsent(err)
	}
	if info.IsDir() {
		if entries, err := os.ReadDir(aside); err != nil || len(entries) == 0 {
			return err
		}
	}
	return notFree(aside)
}

func notFree(aside string) error {
	return usage.Errorf("%s is needed for the new results until they are complete: "+
		"rename or remove it, or %w", aside, diagnosis.OtherOut())
}

// createAside makes the folder appear with its record and its first files, or not at all.
func createAside(out string, fill func(dir string) error) error {
	aside := filepath.Join(out, Aside)
	if err := checkFree(aside); err != nil {
		return err
	}
	if err := unlessAbsent(os.Remove(aside)); err != nil {
		return err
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

// removableAside returns the record of the folder Aside. It refuses a folder that the user has
// chosen for other results, and one that simnode has made and that holds a user's file.
func removableAside(out string) (*record, error) {
	aside := filepath.Join(out, Aside)
	if wasChosen(aside) {
		return nil, notFree(aside)
	}
	r, err := readRecord(filepath.Join(aside, Record))
	if err != nil || !r.exists {
		return r, err
	}
	return r, filepath.WalkDir(aside, func(path string, e os.DirEntry, err error) error {
		name := filepath.ToSlash(strings.TrimPrefix(path, aside+string(filepath.Separator)))
		if err != nil || e.IsDir() || isScratch(name) {
			return err
		}
		if isOwn, err := r.owns(name); err != nil || isOwn {
			return err
		}
		return r.refusal(name, diagnosis.OtherOut())
	})
}

// isScratch reports whether a file of an output directory is neither a result nor a user's.
func isScratch(name string) bool {
	return slices.Contains([]string{Record, recordLock}, name) || stray.Is(name) ||
		strings.HasSuffix(name, partial) || strings.HasPrefix(name, replacedFolder+"/")
}

// ClearAside removes the folder Aside if simnode has made it. It refuses one with a user's file.
func ClearAside(out string) error {
	r, err := removableAside(out)
	if err != nil || !r.exists {
		return err
	}
	if err := r.keepInputs(r.names()...); err != nil {
		return err
	}
	// The folder loses its name first, so that a kill leaves no files without their record.
	temporary := filepath.Join(out, "."+Aside+partial)
	if err := cmp.Or(os.RemoveAll(temporary), os.Rename(r.dir(), temporary)); err != nil {
		return err
	}
	return os.RemoveAll(temporary)
}

// Deliver moves the results in from, a directory on the same disk, to out, removes the earlier ones
// and returns out. If the new results are less complete than the earlier ones, it changes none of
// those, and puts the new ones into the folder Aside, which it returns. It does the same, and also
// returns an error, if a file cannot be replaced. That is a usage error if the file is a user's.
//
// After a kill, Deliver can be repeated. Several processes may deliver equal results at once.
func Deliver(from, out string) (where string, err error) {
	arriving, err := inventory(from)
	if err != nil {
		return "", err
	}
	aside := filepath.Join(out, Aside)
	isAside := filepath.Clean(from) == aside
	isDelivered, obstacle := takePlace(arriving, out)
	if isDelivered {
		if isAside || !mayBeRecording(aside) {
			_ = ClearAside(out) // The results are complete all the same.
		}
		return out, nil
	}
	if !isAside {
		if err := putAside(arriving, out); err != nil {
			return "", errors.Join(obstacle, err)
		}
	}
	if obstacle == nil {
		return aside, nil
	}
	if taken, ok := errors.AsType[inTheWay](obstacle); ok {
		return aside, usage.Errorf("%s, so the new results are in %s: take them from there, "+
			"or rename that file and repeat the command", taken.why, aside)
	}
	return aside, fmt.Errorf("the earlier results in %s cannot be replaced: %w; the new ones are in %s: "+
		"take them from there, or close any program that holds the file and repeat the command",
		out, obstacle, aside)
}

// takePlace exchanges the results in out for the arriving ones, unless those are less complete.
func takePlace(arriving *record, out string) (isDelivered bool, err error) {
	if err := checkArrival(arriving, out); err != nil {
		return false, err
	}
	later, unread := ResultsIn(arriving.dir())
	earlier, err := ResultsIn(out)
	if err = cmp.Or(unread, err); err != nil || later.Extent < earlier.Extent {
		return false, err
	}
	err = exchange(arriving, out)
	return err == nil, err
}

// mayBeRecording reports whether dir may have the files that an unfinished run needs to resume.
func mayBeRecording(dir string) bool {
	entries, err := os.ReadDir(dir)
	isPartial := func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), partial) }
	return unlessAbsent(err) != nil || slices.ContainsFunc(entries, isPartial)
}

func putAside(arriving *record, out string) error {
	aside := filepath.Join(out, Aside)
	if !hasRecord(aside) || wasChosen(aside) {
		if err := createAside(out, func(string) error { return nil }); err != nil {
			return err
		}
	}
	if err := checkArrival(arriving, aside); err != nil {
		return err
	}
	return exchange(arriving, aside)
}

// inventory returns a record with one content for each result in a directory. If the directory has
// a record, that also lists what an interrupted delivery has moved already.
func inventory(dir string) (*record, error) {
	r, err := readRecord(filepath.Join(dir, Record))
	if err != nil {
		return nil, err
	}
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
		if err := r.takeStock(name); err != nil {
			return nil, err
		}
	}
	if !r.exists {
		return r, nil
	}
	return r, r.save(false)
}

// takeStock is settle, but spares reading a file if it can, and keeps the lines of a missing one.
func (r *record) takeStock(name string) error {
	info, err := regularFile(r.pathOf(name))
	if info == nil {
		return err
	}
	if agentfiles.IsKey(name) {
		r.files[name] = []content{contentOf(info, agentfiles.HashOf(name))}
		return nil
	}
	c, isOwn, err := r.match(name)
	if err != nil {
		return err
	}
	if !isOwn || c.size == anySize {
		return r.settle(name)
	}
	r.files[name] = []content{c}
	return nil
}

// checkArrival refuses arriving files that would replace a user's in out.
func checkArrival(arriving *record, out string) error {
	there, err := recordOf(out)
	if err != nil {
		return err
	}
	for _, name := range arriving.names() {
		if !mayExist(arriving.pathOf(name)) {
			continue
		}
		if err := there.checkReplaceable(name); err != nil {
			return err
		}
	}
	return nil
}

// RemoveUnlisted removes the own files that the summary in dir does not list, such as the tables of
// an earlier run that has failed.
func RemoveUnlisted(dir string) error {
	results, err := ResultsIn(dir)
	if err != nil || len(results.Names) == 0 {
		return err
	}
	hasAgents := slices.Contains(results.Names, agentfiles.Index)
	isCurrent := func(name string) bool {
		return slices.Contains(results.Names, name) || asrun.Is(name) || (hasAgents && agentfiles.IsKey(name))
	}
	r, err := readRecord(filepath.Join(dir, Record))
	if err != nil {
		return err
	}
	return r.remove(slices.DeleteFunc(r.candidates(), isCurrent))
}
