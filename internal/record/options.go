package record

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// Level determines how much of a run is written to files.
type Level uint8

// The recording levels. Each includes the output of the lower ones.
const (
	// Off writes nothing and creates no directory.
	Off Level = iota
	// Summary only creates the output directory, for the caller's summary.
	Summary
	// Statistical writes the statistics of each series, the timeline and the tables.
	Statistical
	// Raw writes every event as well.
	Raw
)

// Levels returns the names of all levels, lowest first.
func Levels() []string { return []string{"off", "summary", "statistical", "raw"} }

// String returns the name of the level.
func (l Level) String() string {
	if names := Levels(); int(l) < len(names) {
		return names[l]
	}
	return fmt.Sprintf("level-%d", uint8(l))
}

// ParseLevel parses the name of a level.
func ParseLevel(text string) (Level, error) {
	if i := slices.Index(Levels(), text); i >= 0 {
		return Level(i), nil
	}
	return Off, fmt.Errorf("recording level %q: use off, summary, statistical or raw", text)
}

// Options determine what is recorded and where.
type Options struct {
	// Level selects which files are written.
	Level Level
	// CSV and Parquet select the file formats. If neither is set, the format is CSV.
	CSV, Parquet bool
	// Dir is the output directory. It is created if it does not exist.
	Dir string
	// Bins is the number of equal intervals into which the run is divided for time series. The
	// default follows from sim.Program.Interval, or is 288: five minutes each in a run of one day.
	// A run with more than three iterations has a multiple of that.
	Bins int
	// Resumable enables Save and Resume. At level summary and above, the recorder then keeps rows
	// in an extra file, the spool, from which Finish makes the Parquet files. It also syncs each
	// file before giving it its final name.
	Resumable bool
	// Rebin also keeps every observed value in the spool, at about 10 bytes each, so that a resumed
	// run can have another end time or number of bins. Either change moves all bins, and only the
	// original values give the exact result. Rebin requires Resumable, and has no effect at level
	// off, which has no spool. The values that an Adder has summed are not kept; see Resume.
	Rebin bool
	// Places keeps a sample of where the observations happened, if the engine tells that; see
	// Recorder.Places.
	Places bool
	// Agents keeps the index of the files in which the engine writes agents and fields. It has no
	// effect at level off.
	Agents bool
	// Titles names the series in the plots of tracks.play.
	Titles titles.Set
	// ResumeAt is the time of the checkpoint from which Resume continues. A series that the saved
	// state lacks starts then. The default is the time of the state's last observation.
	ResumeAt sim.Time

	// grid, unless zero, is what a recording keeps of its saved bins. It replaces Bins.
	grid grid
}

const (
	defaultBins = 288
	maxBins     = 1 << 20
	// keptRows is the number of rows per table that Rows returns, as sim.Measured promises.
	keptRows = 100_000
)

// DirError reports that the output directory cannot be created or written to.
type DirError struct {
	Dir string
	Err error
}

func (e *DirError) Error() string {
	if DiskFull(e.Err) {
		return fmt.Sprintf("output directory %q is not writable: %v: free some space", e.Dir, e.Err)
	}
	return fmt.Sprintf("output directory %q is not writable: %v: choose a writable directory", e.Dir, e.Err)
}

// Unwrap returns the cause.
func (e *DirError) Unwrap() error { return e.Err }

// ObservationError reports an observation that cannot be recorded.
type ObservationError struct {
	// Series and Kind are the names of the series and of the observing entity's kind.
	Series, Kind string
	Entity       sim.EntityID
	Time         sim.Time
	// Reason describes what is wrong and what is expected.
	Reason string
}

func (e *ObservationError) Error() string {
	return fmt.Sprintf("series %s: observation of entity %d (%s) at %v: %s", e.Series, e.Entity, e.Kind, e.Time, e.Reason)
}

// RefusedAt returns e.Time, for the engine, which does not import this package.
func (e *ObservationError) RefusedAt() sim.Time { return e.Time }

// DamageError reports that a saved state, or one of its files, differs from what was saved.
type DamageError struct {
	// File is the file's name in the output directory, or empty if the state itself is damaged.
	File string
	// Err describes the damage.
	Err error
}

func (e *DamageError) Error() string {
	if e.File == "" {
		return fmt.Sprintf("saved recording: the state is damaged: %v: resume from another checkpoint or copy", e.Err)
	}
	return fmt.Sprintf("saved recording: %s has changed since it was saved: %v: restore it from a backup, or resume from an earlier checkpoint", e.File, e.Err)
}

// Unwrap returns the cause.
func (e *DamageError) Unwrap() error { return e.Err }

// reason formats the cause of a DamageError, and wraps err if it is not nil.
func reason(err error, format string, args ...any) error {
	if err != nil {
		return fmt.Errorf(format+": %w", append(args, err)...)
	}
	return fmt.Errorf(format, args...)
}

// ChangeError reports a changed setting with which a recording cannot be resumed.
type ChangeError struct {
	// What names the setting. Saved is its saved value, and Asked is the requested one.
	What, Saved, Asked string
	// Remedy is advice for the user. If it is empty, the advice is to use the saved settings.
	Remedy string

	// action is the part of Remedy that names a flag, or nil.
	action error
}

// Unwrap returns the advice that a command may word in its own flags, or nil.
func (e *ChangeError) Unwrap() error { return e.action }

func resumeWith(override string) diagnosis.Remedy {
	return diagnosis.ResumeWith.As("resume with --set " + override).With(override)
}

func (e *ChangeError) Error() string {
	remedy := cmp.Or(e.Remedy, "resume with the saved settings")
	return fmt.Sprintf("saved recording: the %s was %s and is now %s: %s", e.What, e.Saved, e.Asked, remedy)
}

// finishedError reports that a recording cannot be resumed because it was finished and released.
type finishedError struct {
	Dir string
	// File is one of the complete files.
	File string
}

func (e *finishedError) Error() string {
	return fmt.Sprintf("output directory %q: the recording is finished (%s is complete): resume into another directory with a copy of the unfinished files", e.Dir, e.File)
}
