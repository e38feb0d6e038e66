package saved

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
)

// This file lets a finished run continue to a later end. That needs the run's closing checkpoint
// and the spool of its recording, which waits in the run directory while the run is finished.

// spoolFile is the spool's name in both directories.
const spoolFile = "observations.rows" + partialSuffix

// CanContinue reports whether a finished run has kept what its checkpoints need for a resume.
func (d *Dir) CanContinue() bool {
	s, err := d.Summary()
	if err != nil || !d.wasClosing() {
		return false
	}
	return len(s.Outputs) == 0 || isFile(d.file(spoolFile))
}

// wasClosing returns Run.Closing of a finished run.
func (d *Dir) wasClosing() bool {
	var end runEnd
	return d.read(endFile, &end) == nil && end.Closing
}

// keepSpool gives the run directory the spool of a finished run, if it can serve a later end.
func (d *Dir) keepSpool(dir string) {
	if spool := filepath.Join(dir, spoolFile); d.wasClosing() && isFile(spool) {
		// A full disk must not fail a finished run. CanContinue notices that the spool is missing.
		_ = shareFile(spool, d.file(spoolFile))
	}
}

// dirOf returns the directory that has a recorded file if out is the output directory.
func (d *Dir) dirOf(f record.FileState, out string) string {
	if f.Name == spoolFile && d.Finished() && isFile(d.file(spoolFile)) {
		return d.Path
	}
	return d.recordedIn(out)
}

// Reopen makes a finished run unfinished, after BeginOutput and before SaveSettings. A crash at any step
// leaves a run with the old end, which is finished or can be resumed.
func (d *Dir) Reopen() error {
	if isFile(d.file(spoolFile)) {
		spool := filepath.Join(written.Work(d.Out()), spoolFile)
		if err := shareFile(d.file(spoolFile), spool); err != nil {
			return &record.DirError{Dir: d.Out(), Err: err}
		}
	}
	var old Settings
	if err := d.read(settingsFile, &old); err != nil {
		return err
	}
	old.Out = d.Settings.Out
	old.Abandoned = d.Settings.Abandoned
	if err := d.write(settingsFile, &old); err != nil {
		return err
	}
	if err := d.remove([]string{endFile}); err != nil {
		return err
	}
	if err := stored.SyncDir(d.Path); err != nil {
		return err
	}
	return d.remove([]string{spoolFile})
}

// shareFile durably gives a file a second path: as a hard link if possible, and else as a copy.
func shareFile(from, to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	if os.Link(from, to) != nil {
		if err := copyWhole(from, to); err != nil {
			return err
		}
	}
	return stored.SyncDir(filepath.Dir(to))
}

func copyWhole(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	o := atomicfile.Options{Suffix: stored.TempSuffix, Mode: 0o666, Sync: (*os.File).Sync}
	err = atomicfile.Write(to, o, func(out *os.File) error {
		_, err := io.Copy(out, in)
		return err
	})
	return errors.Join(err, in.Close())
}
