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

// late reports whether the spool lacks what was observed at level off.
func (s *saved) late() bool { return s.level == Off || s.formats&formatLate != 0 }

// find returns the index of an output in the saved files, -1 if it is not among them.
func (s *saved) find(o *output) int {
	name := filepath.Base(o.partial())
	return slices.IndexFunc(s.files, func(f FileState) bool { return f.Name == name })
}

// compareFiles refuses another level or other formats where a file would break off, or lack what came before.
func (r *Recorder) compareFiles(s *saved) error {
	o := r.options
	was, now := s.formats&formatsAsked, o.formatBits()
	if details := s.formats&formatDetails != 0; s.traced() && details != r.prog.TraceDetails {
		return &ChangeError{What: "setting record.details", Saved: fmt.Sprint(details), Asked: fmt.Sprint(!details),
			Remedy: "the table of events has been started with other columns: resume with the saved settings, or start a new run"}
	}
	if s.level == o.Level && was == now {
		return r.sameFiles(s)
	}
	if s.level == Off {
		return nil // nothing was begun
	}
	e := changeOfFiles(s, &o)
	if (was^now)&formatRebin != 0 || !o.Rebin {
		return e
	}
	if o.Level == Off {
		e.Remedy = "recording cannot be switched off once started: resume with the saved settings or a higher level"
		return e
	}
	if name := r.brokenOff(s); name != "" {
		e.Remedy = fmt.Sprintf("%s has been started and would be left incomplete: resume with the saved settings, or record more", name)
		return e
	}
	if s.traced() && s.level != Raw && o.Level == Raw {
		e.Remedy = "event recording was turned off earlier, so the table would have a gap: " +
			"resume with the saved settings, or from an earlier checkpoint taken while events were recorded"
		return e
	}
	if s.traced() && now&formatParquet != 0 && was&formatParquet == 0 {
		e.Remedy = "the events so far are only in events.csv, and events.parquet would lack them: resume with the formats that were saved"
		return e
	}
	return nil
}

// changeOfFiles names the setting that differs.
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

// sameFiles checks that a state lists the files that it must have.
func (r *Recorder) sameFiles(s *saved) error {
	growing := r.growing()
	if len(growing) != len(s.files) {
		return &DamageError{"", reason(nil, "it lists %d files, and a recording of this level has %d", len(s.files), len(growing))}
	}
	for _, o := range growing {
		if s.find(o) < 0 {
			return &DamageError{"", reason(nil, "it does not list %s", o.name)}
		}
	}
	return nil
}

// brokenOff names a file that was begun and would not be gone on with, if there is one.
func (r *Recorder) brokenOff(s *saved) string {
	growing := r.growing()
	for _, f := range s.files {
		if !slices.ContainsFunc(growing, func(o *output) bool { return filepath.Base(o.partial()) == f.Name }) {
			return strings.TrimSuffix(f.Name, partial)
		}
	}
	if s.traced() && r.options.Level < Statistical {
		return "events" + parquetEnding // which is made from the spool
	}
	return ""
}

// add makes files that the recording did not have so far, with what the spool has for them.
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

// catchUp writes to new files what the spool has for them.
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
	events := among(r.events)
	tables := make([]table, len(r.series))
	for i, s := range r.series {
		tables[i] = among(s.table)
	}
	return r.spool.read(r.series, func(o *sim.Observation) (bool, error) {
		if o.Series == sim.TraceSeries {
			return true, events.write(r.eventRow(o))
		}
		if to := tables[o.Series]; to != nil {
			return true, to.write(r.tableRow(r.series[o.Series], o))
		}
		return true, nil
	})
}
