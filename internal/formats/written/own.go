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
func recordOf(dir string) *record {
	r := readRecord(filepath.Join(dir, Record))
	if r.exists {
		return r
	}
	listed := ResultsIn(dir).Names
	summary, err := os.Lstat(r.pathOf(summaryFile))
	for _, name := range append(listed, dataset.Keys(dir)...) {
		info, missing := os.Lstat(r.pathOf(name))
		if missing == nil && (err != nil || info.ModTime().Sub(summary.ModTime()) <= copyingTime) {
			r.add(name, content{size: anySize})
		}
	}
	return r
}

// owns reports whether simnode has written a file as it is. The scenario's copy and the files of
// agents need no line, since they carry a checksum or a mark.
func (r *record) owns(name string) bool {
	if _, ok := r.match(name); ok {
		return true
	}
	path := r.pathOf(name)
	switch {
	case !isFile(path):
		return false
	case name == asrun.Scenario:
		return asrun.IsSealed(path)
	case len(r.files[name]) > 0:
		return false
	case name == asrun.Inputs:
		return asrun.IsInputs(path)
	case agentfiles.IsKey(name):
		read := func(w io.Writer) error { return agentfiles.CopyTo(w, filepath.Dir(r.path), name) }
		return agentfiles.Verified(name, io.Discard, read) == nil
	}
	return false
}

// candidates lists the files that may be simnode's own, sorted.
func (r *record) candidates() []string {
	names := append(r.names(), asrun.Scenario, asrun.Inputs)
	names = slices.AppendSeq(names, maps.Keys(agentfiles.In(filepath.Dir(r.path))))
	slices.Sort(names)
	return slices.Compact(names)
}

// Owns reports whether simnode has written a file of an output directory as it is.
func Owns(dir, name string) bool { return recordOf(dir).owns(name) }

// IsChanged reports whether a file that simnode has written to an output directory has changed.
func IsChanged(dir, name string) bool {
	r := recordOf(dir)
	return len(r.files[name]) > 0 && r.isInTheWay(name)
}

// Earlier lists the own files in dir, which new results would replace or remove. It omits the
// scenario's copy, and may omit the files of agents.
func Earlier(dir string) []string {
	r := recordOf(dir)
	return slices.DeleteFunc(r.names(), func(name string) bool { return asrun.Is(name) || !r.owns(name) })
}

// Check returns a usage error if one of the named files is in dir and is not simnode's own. In a
// directory that simnode has not used, it also checks their temporary names.
func Check(dir string, names []string) error {
	r := recordOf(dir)
	isUsed := r.exists || r.owns(asrun.Scenario) || exists(r.pathOf(spoolFile))
	for _, name := range names {
		if r.isInTheWay(name) {
			return r.refusal(name, diagnosis.OtherOut())
		}
		// Another part of a sweep may have begun here meanwhile.
		if !isUsed && exists(r.pathOf(name+partial)) && !hasRecord(dir) {
			return r.refusal(name+partial, diagnosis.OtherOut())
		}
	}
	return nil
}

// isInTheWay reports whether a file exists and is not simnode's own. Another part of a sweep may be
// delivering its results, so a doubt is settled with the record as it is by then.
func (r *record) isInTheWay(name string) bool {
	path := r.pathOf(name)
	for {
		before, err := os.Lstat(path)
		if err != nil || r.owns(name) {
			return false
		}
		r = recordOf(filepath.Dir(r.path))
		if r.owns(name) {
			return false
		}
		if after, err := os.Lstat(path); err == nil && os.SameFile(before, after) {
			return true
		}
	}
}

func (r *record) refusal(name string, otherwise error) error {
	return usage.Errorf("%s, and would be replaced: rename or remove it, or %w", r.describe(name), otherwise)
}

// describe says why a file is not simnode's own.
func (r *record) describe(name string) string {
	if len(r.files[name]) > 0 {
		return r.pathOf(name) + " was changed after simnode wrote it"
	}
	return r.pathOf(name) + " was edited or is not known to be simnode's"
}

// Guard gives an output directory a record that this user can extend, so that Place protects its
// files. A new record also gets the files that are named in adopted.
func Guard(dir string, adopted ...string) error {
	r := recordOf(dir)
	if r.exists {
		if file, err := os.OpenFile(r.path, os.O_WRONLY|os.O_APPEND, 0); err == nil {
			return file.Close()
		}
		return r.save(true)
	}
	if exists(r.path) && !hasRecord(dir) {
		return r.refusal(Record, diagnosis.OtherOut())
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
	_, _ = file.WriteString(header) // It is only a comment.
	return file.Close()
}

// settle records in memory what a file holds now, in place of all that it has held.
func (r *record) settle(name string) error {
	delete(r.files, name)
	if !isFile(r.pathOf(name)) {
		return nil
	}
	c, err := measure(r.pathOf(name))
	if err == nil {
		r.add(name, c)
	}
	return err
}

// Remove removes those of the named files from dir that are simnode's own.
func Remove(dir string, names ...string) error { return recordOf(dir).remove(names) }

func (r *record) remove(names []string) error {
	for _, name := range names {
		if !r.owns(name) {
			continue
		}
		if err := dataset.Remove(filepath.Dir(r.path), name); err != nil {
			return err
		}
	}
	return nil
}
