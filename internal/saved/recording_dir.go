package saved

import (
	"io"
	"path/filepath"

	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/summary"
)

// This file decides where a run records: in its output directory or, while that has earlier
// results, beside them.

// RecordingDir returns the directory that has the run's recorded files.
func (d *Dir) RecordingDir() string { return d.recordedIn(d.Out()) }

// recordedIn is RecordingDir if out is the output directory.
func (d *Dir) recordedIn(out string) string {
	work := written.Work(out)
	if work == out {
		return out
	}
	if d.Finished() {
		if s, err := d.Summary(); err != nil || !awaitsDelivery(out, s) {
			return out
		}
	}
	// Another command may have put results aside while this run was stopped.
	if isFile(filepath.Join(out, spoolFile)) && !isFile(filepath.Join(work, spoolFile)) {
		return out
	}
	return work
}

// BeginOutput prepares the locked output directory out for a run that continues from p, and returns
// the directory in which the run records. It copies the recorded files there, unless the run can
// extend them where they are without touching any results.
func (d *Dir) BeginOutput(p Point, out string) (work string, err error) {
	work = d.recordedIn(out)
	if d.WritesTo(out) && len(p.Recording.Files) > 0 {
		if work != out {
			return work, written.Remove(work, summary.File) // A kill may have left it.
		}
		if !HasResults(out) {
			return written.Begin(out, nil)
		}
	}
	work, err = written.Begin(out, func(dir string) error { return d.CopyRecorded(p, dir) })
	if err != nil || work == out {
		return work, err
	}
	return work, record.Release(out)
}

// CopyRecorded copies what the run had recorded at p to another directory.
func (d *Dir) CopyRecorded(p Point, to string) error {
	fill := func(f record.FileState, w io.Writer) error { return readRecorded(d.dirOf(f, d.Out()), f, w) }
	if err := p.Recording.create(to, fill); err != nil {
		return err
	}
	return p.Recording.shareAgents(d.RecordingDir(), to)
}
