package feed

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/live/feedstate"
	"github.com/simnode/simnode/participant"
)

// This file finds what is wrong with a feed or an emitter before the run has touched any file.

// Planned is a run that has been set up, and has not begun.
type Planned struct {
	Description *participant.Description
	// MayResume is set if the run may continue from a checkpoint.
	MayResume bool
	// State is the Host.State that the feed or emitter will get.
	State string
	// Reads reports whether a file is the run's scenario or one of its input files.
	Reads func(path string) (bool, error)
}

// File returns the path of the file that the feed reads, or "".
func (s *Spec) File() string {
	if !s.isFile() {
		return ""
	}
	return s.address
}

// Check returns the error with which Play would refuse to take part in the run.
func (f *Feed) Check(run Planned) error {
	_, err := newMapping(f.spec, run.Description)
	return cmp.Or(err, feedstate.Check(f.spec.state))
}

// Check returns the error with which Play would refuse to take part in the run.
func (e *Emitter) Check(run Planned) error {
	format, err := e.formatFor(run.Description)
	if err != nil {
		return err
	}
	if !e.writesFile() {
		return feedstate.Check(e.spec.state)
	}
	path := e.spec.address
	if isInput, err := run.Reads(path); err != nil {
		return err
	} else if isInput {
		return errors.New("the file is an input of the run: choose another name")
	}
	if err := (ownership{rows: path, state: run.State}).check(run.MayResume); err != nil {
		return err
	}
	if refusal := written.CheckFile(path); refusal != nil {
		if !run.MayResume {
			return refusal
		}
		if err := checkAppend(path, format); err != nil {
			return err
		}
	}
	return written.CheckWritable(path)
}

// formatFor returns the format for the emitter's table in a run.
func (e *Emitter) formatFor(d *participant.Description) (*format, error) {
	table, err := d.Table(e.spec.table)
	if err != nil && strings.ContainsAny(e.spec.table, "./:") {
		return nil, fmt.Errorf("%w; specify the table first, as in TABLE=%.70s", err, e.spec.table)
	} else if err != nil {
		return nil, err
	}
	return newFormat(table, e.spec.csv), nil
}

// writesFile reports whether the destination is a regular file, or will be one.
func (e *Emitter) writesFile() bool {
	info, missing := os.Stat(e.spec.address)
	return e.spec.isFile() && (missing != nil || info.Mode().IsRegular())
}

// checkAppend refuses a file that a resumed run cannot continue.
func checkAppend(path string, f *format) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, _, err := f.scan(file); err != nil {
		return cannotAppend(err)
	}
	return nil
}

func cannotAppend(why error) error {
	return fmt.Errorf("cannot append to the file: %w: move it, or specify another file", why)
}
