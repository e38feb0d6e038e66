package record

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// traced reports whether events were recorded, now or before the level was lowered.
func (s *saved) traced() bool { return s.level == Raw || s.formats&formatTraced != 0 }

// late reports whether the recording is or was at level off, in which case the spool lacks the
// observations of that time.
func (s *saved) late() bool { return s.level == Off || s.formats&formatLate != 0 }

// find returns the index of o in s.files, or -1.
func (s *saved) find(o *output) int {
	name := filepath.Base(o.partial())
	return slices.IndexFunc(s.files, func(f FileState) bool { return f.Name == name })
}

// compareFiles refuses a change of level or formats that would leave a file incomplete or without
// its earlier rows.
func (r *Recorder) compareFiles(s *saved) error {
	o := r.options
	was, now := s.formats&formatsAsked, o.formatBits()
	if details := s.formats&formatDetails != 0; s.traced() && details != r.prog.TraceDetails {
		return changeOfColumns("record.details", details)
	}
	if s.traced() && s.timed != r.prog.Profile {
		return changeOfColumns("record.profile", s.timed)
	}
	if s.level == o.Level && was == now {
		return r.sameFiles(s)
	}
	if s.level == Off {
		return nil // no file has been started
	}
	e := changeOfFiles(s, &o)
	if (was^now)&formatRebin != 0 || !o.Rebin {
		return e
	}
	if o.Level == Off {
		e.Remedy = "recording cannot be switched off once started: resume with the saved settings or a higher level"
		return e
	}
	if name := r.abandonedFile(s); name != "" {
		e.Remedy = fmt.Sprintf("%s has been started and would be left incomplete: resume with the saved settings, or record more", name)
		return e
	}
	if s.traced() && s.level != Raw && o.Level == Raw {
		e.Remedy = "event recording was turned off earlier, so the table would have a gap: " +
			"resume with the saved settings, or from an earlier checkpoint taken while events were recorded"
		return e
	}
	if s.traced() && now&formatParquet != 0 && was&formatParquet == 0 {
		e.Remedy = "the events so far are only in events.csv, and would be missing from events.parquet: " +
			"resume with the formats that were saved"
		return e
	}
	return nil
}

// changeOfColumns returns the error for a changed setting that adds columns to the table of events.
func changeOfColumns(setting string, was bool) *ChangeError {
	return &ChangeError{What: "setting " + setting, Saved: fmt.Sprint(was), Asked: fmt.Sprint(!was),
		Remedy: "the table of events was started with different columns: resume with the saved settings, or start a new run"}
}

// changeOfFiles returns a ChangeError that names the setting that differs.
func changeOfFiles(s *saved, o *Options) *ChangeError {
	was, now := s.formats&formatsAsked, o.formatBits()
	switch {
	case s.level != o.Level:
		return &ChangeError{What: "level", Saved: s.level.String(), Asked: o.Level.String()}
	case (was^now)&^formatRebin != 0:
		return &ChangeError{What: "set of formats", Saved: formatNames(was), Asked: formatNames(now)}
	}
	return &ChangeError{What: "option Rebin", Saved: fmt.Sprint(was&formatRebin != 0), Asked: fmt.Sprint(o.Rebin)}
}

// sameFiles checks that the saved state lists exactly the files that r writes during the run.
func (r *Recorder) sameFiles(s *saved) error {
	growing := slices.DeleteFunc(r.growing(), func(o *output) bool { return o == r.index && s.find(o) < 0 })
	for i, added := range r.series {
		if s.lacks(i) {
			growing = slices.DeleteFunc(growing, func(o *output) bool { return slices.Contains(added.table, o) })
		}
	}
	if len(growing) != len(s.files) {
		return &DamageError{"", reason(nil, "it lists %d files, but a recording of this level has %d", len(s.files), len(growing))}
	}
	for _, o := range growing {
		if s.find(o) < 0 {
			return &DamageError{"", reason(nil, "it does not list %s", o.name)}
		}
	}
	return nil
}

// abandonedFile returns the name of a started file that r would not continue, or "".
func (r *Recorder) abandonedFile(s *saved) string {
	growing := r.growing()
	for _, f := range s.files {
		if !slices.ContainsFunc(growing, func(o *output) bool { return filepath.Base(o.partial()) == f.Name }) {
			return strings.TrimSuffix(f.Name, partial)
		}
	}
	if s.traced() && r.options.Level < Statistical {
		return "events" + parquetExt // Finish makes this file from the spool
	}
	return ""
}

// add creates the files that are new to the recording, and fills them from the spool.
func (r *Recorder) add(fresh []*output) error {
	if len(fresh) == 0 {
		return nil
	}
	if err := makeDir(r.options.Dir); err != nil {
		return err
	}
	for _, o := range fresh {
		if err := o.begin(); err != nil {
			return err
		}
	}
	return r.catchUp(fresh)
}

// catchUp writes the spooled rows and events to the new files.
func (r *Recorder) catchUp(fresh []*output) error {
	if slices.Contains(fresh, r.spool.output) {
		return nil
	}
	among := func(t table) (list table) {
		for _, o := range t {
			if slices.Contains(fresh, o) {
				list = append(list, o)
			}
		}
		return list
	}
	tables := map[uint16]table{sim.TraceSeries: among(r.events)}
	for i, s := range r.series {
		tables[uint16(i)] = among(s.table)
	}
	return r.unspool(func(series uint16) table { return tables[series] })
}
