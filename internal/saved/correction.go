package saved

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/saved/spotcheck"
)

// This file sets the work in a run directory aside, so that the run can be computed again after a
// correction. The work is copied into a folder that is a run directory itself, and nothing else
// changes until that copy is complete. The repeat begins once its settings are saved: they abandon
// the old checkpoints. After a crash before that, the next resume finds the copy and uses it.

// StoredWork returns the sample by which compat.Decide judges the run. If the run has neither an end
// nor a checkpoint, hasWork is false, and the sample only tells which release has begun the run.
func (d *Dir) StoredWork() (sample *spotcheck.Sample, hasWork bool) {
	s := &d.Settings
	if sample = cmp.Or(d.arriving, d.NewestSample()); sample != nil {
		return sample, true
	}
	switch {
	case d.Finished() || s.Pending != "":
		return new(spotcheck.Sample), true // an early release
	case s.Rules >= ruleset.Spared:
		return nil, false
	}
	return &spotcheck.Sample{Rules: s.Rules}, false
}

// Uncorrected is the work in a run directory before a repeat.
type Uncorrected struct {
	// Folder is the path of the run directory that keeps the work.
	Folder string
	// Gate has the inputs that the run has received. It is nil without participants and governor.
	Gate *gate.State
	// Newest is the newest checkpoint, whose states have not been read.
	Newest Point
	// dir has the settings of the work, and no open store.
	dir Dir
}

// ReadUncorrected describes the work in a locked directory, and changes nothing on disk. out is as
// in Resume. It reads no states, which this program may not understand.
func (d *Dir) ReadUncorrected(out string) (_ *Uncorrected, err error) {
	if err := d.OpenStore(true); err != nil {
		return nil, err
	}
	m, _ := d.pick(Latest) // Latest is never refused.
	u := &Uncorrected{Newest: PointOf(m)}
	if m != nil {
		u.Newest.Recording, err = recordingOf(d.store, m)
	}
	isOnlyCopyOfInputs := len(d.Settings.Participants) > 0 && !isFile(d.file(journalFile))
	if err != nil && isOnlyCopyOfInputs {
		return nil, d.Errorf("the inputs in checkpoint %d cannot be read: %w", m.Number, err)
	}
	if out != "" && len(u.Newest.Recording.Files) > 0 {
		d.relocate(out, u.Newest.Recording)
	}
	if u.Gate, err = d.Gate(u.Newest); err != nil {
		return nil, err
	}
	u.dir = Dir{Path: d.Path, Settings: d.Settings}
	u.dir.Settings.After = max(d.Settings.After, d.store.Next()-1)
	u.Folder = u.chooseFolder()
	return u, d.closeStore()
}

// keptSettings returns the settings of the copy, which has its results inside it, and no archive.
func (u *Uncorrected) keptSettings() Settings {
	s := u.dir.Settings.portable()
	s.Abandoned = u.dir.Settings.Abandoned
	return s
}

// chooseFolder returns the first name that is free, or that has this very work already.
func (u *Uncorrected) chooseFolder() string {
	own := u.keptSettings()
	folder := u.dir.file(compat.KeptFolder)
	for n := 2; ; n++ {
		if _, err := os.Lstat(folder); err != nil {
			return folder
		}
		var s Settings
		err := (&Dir{Path: folder}).read(settingsFile, &s)
		if err == nil && s.ID == own.ID && s.After == own.After && s.Corrected == own.Corrected {
			return folder
		}
		folder = u.dir.file(fmt.Sprint(compat.KeptFolder, "-", n))
	}
}

// Keep copies the work to u.Folder. It also gives a directory that was imported its journal, since
// the checkpoint that holds the inputs is about to be abandoned.
func (d *Dir) Keep(u *Uncorrected) error {
	if err := d.closeStore(); err != nil {
		return err
	}
	if err := FillOnce(u.Folder, u.copyTo); err != nil {
		return d.Errorf("its earlier results and checkpoints cannot be kept: %w", err)
	}
	if u.Gate == nil {
		return nil
	}
	journal, err := d.OpenJournal(u.Gate)
	if err != nil {
		return err
	}
	return journal.Close()
}

// FillOnce durably creates a folder with all that fill puts into it, unless the folder exists.
func FillOnce(folder string, fill func(dir string) error) error {
	if _, err := os.Lstat(folder); err == nil {
		return nil
	}
	partial := folder + partialSuffix
	if err := cmp.Or(os.RemoveAll(partial), os.MkdirAll(partial, 0o777)); err != nil {
		return err
	}
	defer os.RemoveAll(partial)
	if err := fill(partial); err != nil {
		return err
	}
	if err := os.Rename(partial, folder); err != nil {
		return err
	}
	return stored.SyncDir(filepath.Dir(folder))
}

func (u *Uncorrected) copyTo(folder string) error {
	kept := Dir{Path: folder, Settings: u.keptSettings()}
	for _, name := range runEntries() {
		if err := CopyTree(u.dir.file(name), kept.file(name)); err != nil {
			return err
		}
	}
	_ = checkpoint.GiveSpace(kept.file(checkpointsName)) // Nothing more is written there.
	if err := os.Mkdir(kept.Out(), 0o777); err != nil {
		return err
	}
	if err := u.copyResults(kept.Out()); err != nil {
		return err
	}
	return kept.SaveSettings()
}

// copyResults copies the files of a finished run, or else what the newest checkpoint has recorded.
// Files that are gone or damaged do not hold up the repeat, which needs none of them.
func (u *Uncorrected) copyResults(to string) error {
	d := &u.dir
	s, err := d.Summary()
	if err != nil || !d.HasOutput(s) {
		if err := d.CopyRecorded(u.Newest, to); err != nil && !IsDamage(err) {
			return err
		}
		return stored.SyncDir(to)
	}
	from := d.RecordingDir()
	var names []string
	for _, path := range s.Outputs {
		names = append(names, filepath.Base(path))
	}
	if slices.Contains(names, agentfiles.Index) {
		names = append(names, agentfiles.Root)
	}
	for _, name := range names {
		if err := CopyTree(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return stored.SyncDir(to)
}

// CopyTree durably copies a file, or a folder with all its files. It copies nothing if from is
// missing.
func CopyTree(from, to string) error {
	info, err := os.Stat(from)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.IsDir():
		return cmp.Or(copyWhole(from, to), os.Chmod(to, info.Mode().Perm()))
	}
	entries, err := os.ReadDir(from)
	if err := cmp.Or(err, os.MkdirAll(to, info.Mode().Perm()|0o700)); err != nil {
		return err
	}
	for _, e := range entries {
		if err := CopyTree(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
			return err
		}
	}
	return stored.SyncDir(to)
}

// Unfinish makes a finished run unfinished, after Keep.
func (d *Dir) Unfinish() error {
	if err := d.remove([]string{endFile, spoolFile}); err != nil {
		return err
	}
	return stored.SyncDir(d.Path)
}
