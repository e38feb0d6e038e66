package saved

import (
	"os"
	"path/filepath"
	"runtime"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/usage"
)

// This file keeps other commands away from the files that a stopped run needs in its output
// directory. That directory names the run by a path, which may have become wrong: the run was moved,
// or its disk is not mounted. So the files stay unless the run is known to need them no more.

// Claimant is a command that wants to write to an output directory.
type Claimant struct {
	// Data is its run directory, or "".
	Data string
	// StartsOver is set if the user has asked to discard the run in Data.
	StartsOver bool
	// TakesOver is set if the command continues the run that has recorded in the output directory,
	// whose run directory was moved or lost.
	TakesOver bool
}

// CheckClaim refuses an output directory whose files another run may need in order to resume. It
// changes nothing, and accepts "" and URLs.
func CheckClaim(dir string, c Claimant) error {
	if dir == "" || archive.IsURL(dir) || runtime.GOOS == "windows" {
		return nil // Windows cannot read a locked file, and has no run directories.
	}
	text, err := os.ReadFile(filepath.Join(dir, outputLock))
	if err != nil && !oserror.IsAbsent(err) {
		return usage.Wrap(&record.DirError{Dir: dir, Err: err})
	}
	owner := string(text)
	if err := c.check(dir, owner); err != nil || owner == "" {
		return err
	}
	return awaitRecorder(written.Work(dir))
}

// check is CheckClaim for a directory that the run directory owner has claimed, or none.
func (c Claimant) check(dir, owner string) error {
	if d := findWriter(dir, owner); d != nil {
		if d.Finished() || isSameDir(c.Data, d.Path) {
			return nil
		}
		return usage.Errorf("%s contains the output of the unfinished run in %s: %w, "+
			"or resume that run first", dir, d.Path, diagnosis.OtherOut())
	}
	spool := spoolIn(dir)
	if owner == "" || spool == "" || c.TakesOver || c.discardsRunOf(dir, owner) {
		return nil
	}
	return usage.Errorf("%s contains the output of the unfinished run that was in %s, and may have "+
		"moved: %w, or resume that run first; to give that run up, remove %s",
		dir, owner, diagnosis.OtherOut(), spool)
}

// discardsRunOf reports whether the user has asked to discard the run that has recorded in dir.
func (c Claimant) discardsRunOf(dir, owner string) bool {
	if !c.StartsOver {
		return false
	}
	if d := writerOf(dir, c.Data); d != nil {
		return !d.Finished()
	}
	return isSameDir(c.Data, owner) && holdsRemains(c.Data)
}

// holdsRemains reports whether a directory has a run that is damaged, or half discarded. If it is
// missing or has an intact run, the run that was there before may have moved.
func holdsRemains(data string) bool {
	if _, err := os.Stat(data); err != nil {
		return false
	}
	d, err := Open(data, false)
	return err != nil || d.Close() != nil
}

// ClaimOutput records that a locked output directory belongs to the run directory data, which may be
// "". CheckClaim must have accepted that.
func ClaimOutput(dir, data string) (err error) {
	if data != "" {
		if data, err = filepath.Abs(data); err != nil {
			return err
		}
	}
	if ownerOf(dir) == data {
		return nil
	}
	if err := os.WriteFile(filepath.Join(dir, outputLock), []byte(data), 0o666); err != nil {
		return &record.DirError{Dir: dir, Err: err}
	}
	return nil
}

// findWriter returns the closed run directory whose output is in dir, or nil if none is found. The
// run was in owner, and may have been moved or copied together with dir.
func findWriter(dir, owner string) *Dir {
	here, err := filepath.Abs(dir)
	if err != nil {
		return nil
	}
	var places []string
	if owner != "" {
		places = append([]string{owner}, possiblePlaces(here, owner)...)
	} else if filepath.Base(here) == resultsName { // An imported run claims it only when it resumes.
		places = append(places, filepath.Dir(here))
	}
	for _, data := range places {
		if d := writerOf(dir, data); d != nil {
			return d
		}
	}
	return nil
}

// writerOf returns the closed run directory data if its output is known to be in dir, or else nil.
func writerOf(dir, data string) *Dir {
	if !HoldsRun(data) {
		return nil
	}
	d, err := Open(data, false)
	if err != nil {
		return nil
	}
	if d.Close() != nil || !d.WritesTo(dir) {
		return nil
	}
	return d
}

// spoolIn returns the path of a spool that an output directory may have, or "". Every checkpoint
// that needs any recorded file needs the spool, and a run removes the spool when it has finished.
func spoolIn(out string) string {
	for _, dir := range []string{written.Work(out), out} {
		path := filepath.Join(dir, spoolFile)
		if _, err := os.Lstat(path); !oserror.IsAbsent(err) {
			return path
		}
	}
	return ""
}
