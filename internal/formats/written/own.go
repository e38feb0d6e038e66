package written

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/usage"
)

// This file decides which files of an output directory are simnode's own.

// copyingTime is how much newer than its summary a file may be in a directory without a record. A
// copy of the directory gives the files new times, in any order.
const copyingTime = 2 * time.Second

// spoolFile is among the files of every checkpoint that has any. A restore writes those files to an
// output directory before a run gives it a record.
const spoolFile = "observations.rows" + partial

// recordOf returns the record of an output directory. If there is none, as after a release that
// kept none, the files that the summary lists are simnode's own unless they are newer than it.
func recordOf(dir string) (*record, error) {
	r, err := readRecord(filepath.Join(dir, Record))
	if err != nil || r.exists {
		return r, err
	}
	results, err := ResultsIn(dir)
	if err != nil {
		return nil, err
	}
	summary, err := regularFile(r.pathOf(summaryFile))
	if err != nil {
		return nil, err
	}
	for _, name := range append(results.Names, dataset.Keys(dir)...) {
		info, err := regularFile(r.pathOf(name))
		if err != nil {
			return nil, err
		}
		if info != nil && (summary == nil || info.ModTime().Sub(summary.ModTime()) <= copyingTime) {
			r.add(name, content{size: anySize})
		}
	}
	return r, nil
}

// owns reports whether simnode has written a file as it is. The scenario's copy and the files of
// agents need no line, since they carry a checksum or a mark.
func (r *record) owns(name string) (bool, error) {
	if _, isOwn, err := r.match(name); err != nil || isOwn {
		return isOwn, err
	}
	path := r.pathOf(name)
	switch {
	case !mayBeFile(path):
		return false, nil
	case name == asrun.Scenario:
		return asrun.IsSealed(path), nil
	case len(r.files[name]) > 0:
		return false, nil
	case name == asrun.Inputs:
		return asrun.IsInputs(path), nil
	case agentfiles.IsKey(name):
		read := func(w io.Writer) error { return agentfiles.CopyTo(w, r.dir(), name) }
		return agentfiles.Verified(name, io.Discard, read) == nil, nil
	}
	return false, nil
}

// ownAmong returns those of the named files that simnode may remove. A file that only a colleague
// can read is not among them, and stays.
func (r *record) ownAmong(names []string) (own []string, _ error) {
	for _, name := range names {
		isOwn, err := r.owns(name)
		if err != nil && !errors.Is(err, fs.ErrPermission) {
			return nil, err
		}
		if isOwn {
			own = append(own, name)
		}
	}
	return own, nil
}

// candidates lists the files that may be simnode's own, sorted.
func (r *record) candidates() []string {
	names := append(r.names(), asrun.Scenario, asrun.Inputs)
	names = slices.AppendSeq(names, maps.Keys(agentfiles.In(r.dir())))
	slices.Sort(names)
	return slices.Compact(names)
}

// Owns reports whether simnode is known to have written a file of an output directory as it is.
func Owns(dir, name string) bool {
	r, err := recordOf(dir)
	if err != nil {
		return false
	}
	isOwn, _ := r.owns(name) // An error proves nothing.
	return isOwn
}

// CheckUnchanged is Check for a file that simnode has written. It accepts any other file.
func CheckUnchanged(dir, name string) error {
	r, err := recordOf(dir)
	if err != nil || len(r.files[name]) == 0 {
		return err
	}
	return r.checkReplaceable(name)
}

// Earlier lists the own files in dir, which new results would replace or remove. It omits the
// scenario's copy, and may omit the files of agents.
func Earlier(dir string) ([]string, error) {
	r, err := recordOf(dir)
	if err != nil {
		return nil, err
	}
	return r.ownAmong(slices.DeleteFunc(r.names(), asrun.Is))
}

// EarlierAside lists the files in the folder Aside of out that new results would remove with that
// folder. The names are relative to out.
func EarlierAside(out string) (names []string, _ error) {
	r, err := readRecord(filepath.Join(out, Aside, Record))
	if err != nil || !r.exists {
		return nil, err
	}
	for _, name := range r.candidates() {
		names = append(names, Aside+"/"+name)
	}
	return names, nil
}

// Check returns a usage error if one of the named files is in dir and is not simnode's own. In a
// directory that simnode has not used, it also checks their temporary names.
func Check(dir string, names []string) error {
	r, err := recordOf(dir)
	if err != nil {
		return usage.Wrap(err)
	}
	isUsed := r.exists || asrun.IsSealed(r.pathOf(asrun.Scenario)) || mayExist(r.pathOf(spoolFile))
	for _, name := range names {
		if err := r.checkReplaceable(name); err != nil {
			return usage.Wrap(err)
		}
		// Another part of a sweep may have begun here meanwhile.
		if !isUsed && mayExist(r.pathOf(name+partial)) && !hasRecord(dir) {
			return r.refusal(name+partial, diagnosis.OtherOut())
		}
	}
	return nil
}

// checkReplaceable refuses a file that exists and is not simnode's own. Another part of a sweep may
// be delivering its results, so a doubt is settled with the record as it is by then.
func (r *record) checkReplaceable(name string) error {
	path := r.pathOf(name)
	for {
		before, err := os.Lstat(path)
		if err != nil {
			return unlessAbsent(err)
		}
		if isOwn, err := r.owns(name); err != nil || isOwn {
			return err
		}
		if r, err = recordOf(r.dir()); err != nil {
			return err
		}
		if isOwn, err := r.owns(name); err != nil || isOwn {
			return err
		}
		after, err := os.Lstat(path)
		if err != nil {
			return unlessAbsent(err)
		}
		if os.SameFile(before, after) {
			return r.refusal(name, diagnosis.OtherOut())
		}
	}
}

// inTheWay is the refusal to replace a user's file.
type inTheWay struct {
	error
	// why names the file, and says why it is not simnode's own.
	why string
}

func (e inTheWay) Unwrap() error { return e.error }

func (r *record) refusal(name string, otherwise error) error {
	why := r.describe(name)
	return inTheWay{usage.Errorf("%s, and would be replaced: rename or remove it, or %w", why, otherwise), why}
}

// describe says why a file is not simnode's own.
func (r *record) describe(name string) string {
	if len(r.files[name]) > 0 {
		return r.pathOf(name) + " was changed after simnode wrote it"
	}
	return r.pathOf(name) + " was edited or is not known to be simnode's"
}

// checkName refuses a link or a folder in the place of a record.
func (r *record) checkName() error {
	if mayExist(r.path) && !hasRecord(r.dir()) {
		return r.refusal(Record, diagnosis.OtherOut())
	}
	return nil
}

// Guard gives an output directory a record that this user can extend, so that Place protects its
// files. A new record also gets the files that are named in adopted.
func Guard(dir string, adopted ...string) error {
	r, err := recordOf(dir)
	if err != nil {
		return err
	}
	if r.exists {
		if r.isTorn || appendTo(r.path, nil, false) != nil {
			return r.save(true)
		}
		return nil
	}
	if err := r.checkName(); err != nil {
		return err
	}
	for _, name := range append(r.names(), adopted...) {
		if err := r.settle(name); err != nil {
			return err
		}
	}
	if len(r.files) > 0 && !hasRecord(dir) {
		return r.save(true)
	}
	// Another part of a sweep may have been faster, and must not lose its lines.
	file, err := os.OpenFile(r.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL|os.O_APPEND, 0o666)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	_, err = file.WriteString(header)
	return errors.Join(err, file.Close())
}

// settle records in memory what a file holds now, in place of all that it has held.
func (r *record) settle(name string) error {
	delete(r.files, name)
	if info, err := regularFile(r.pathOf(name)); info == nil {
		return err
	}
	c, err := measure(r.pathOf(name))
	if err == nil {
		r.add(name, c)
	}
	return unlessAbsent(err)
}

// Remove removes those of the named files from dir that are simnode's own.
func Remove(dir string, names ...string) error {
	r, err := recordOf(dir)
	if err != nil {
		return err
	}
	return r.remove(names)
}

func (r *record) remove(names []string) error {
	own, err := r.ownAmong(names)
	if err != nil {
		return err
	}
	if err := r.keepInputs(own...); err != nil {
		return err
	}
	for _, name := range own {
		if err := dataset.Remove(r.dir(), name); err != nil {
			return err
		}
	}
	return nil
}
