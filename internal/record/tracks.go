package record

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/sim"
)

// sortedName is the scratch file in which Finish sorts the moves of a large run.
const sortedName = "tracks.sorted" + partial

// tracksOf returns the tracks that a recording of p writes, or nil.
func tracksOf(p *sim.Program, o Options) *sim.Tracks {
	if o.Level == Off {
		return nil
	}
	return p.Tracks
}

// trackedKinds names the kinds that have tracks. It returns "" without tracks. Given an edition
// that lists kinds, it names only those, as the edition does, and its dropped kinds that are in
// stored.
func (r *Recorder) trackedKinds(of *edition, stored string) string {
	if r.tracks == nil {
		return ""
	}
	var names []string
	chosen, declared := map[string]string{}, r.prog.Declared()
	for kind, tracked := range r.tracks.Kinds {
		if tracked {
			name := r.prog.Kinds[kind].Name
			chosen[name] = chosenAgents(&declared, kind)
			names = append(names, name+chosen[name])
		}
	}
	if of != nil && len(of.kinds) > 0 {
		names = nil
		before := strings.Split(strings.Trim(stored, "[]"), ", ")
		for i, name := range of.kinds {
			now := of.now.kinds[i]
			was := slices.IndexFunc(before, func(s string) bool { return s == name || strings.HasPrefix(s, name+" (") })
			if agents, isTracked := chosen[now]; isTracked {
				names = append(names, name+agents)
			} else if now == "" && was >= 0 {
				names = append(names, before[was])
			}
		}
	}
	return "[" + strings.Join(names, ", ") + "]"
}

// compareTracks refuses a resume that tracks other kinds. The other settings of tracks apply only
// in Finish, and may change.
func (r *Recorder) compareTracks(s *saved) error {
	now := r.trackedKinds(s.model, s.tracked)
	switch {
	case now == s.tracked:
		return nil
	case s.tracked == "":
		resume := resumeWith("'record.tracks=[]'")
		return &ChangeError{What: "recording of tracks", Saved: "off", Asked: "on",
			Remedy: "earlier motion was not recorded: " + resume.Text + ", or start a new run", action: resume}
	case now == "":
		return &ChangeError{What: "recording of tracks", Saved: "on", Asked: "off",
			Remedy: "the tracks have been started and would be lost: resume with the saved settings"}
	}
	return &ChangeError{What: "setting record.track_kinds", Saved: s.tracked, Asked: now}
}

// spoolAdded spools where the scenario's entities start, but not for the kinds that the model had
// before an edit.
func (r *Recorder) spoolAdded(before *edition) error {
	if r.tracks == nil {
		return nil
	}
	if err := r.prog.CompleteLabels(); err != nil {
		return err
	}
	o := sim.Observation{Series: sim.TraceSeries, Op: sim.OpMove, Time: before.until}
	for _, e := range r.tracks.Added {
		if slices.Contains(before.kindsNow, int(e.Kind)) {
			continue
		}
		m := tracks.Move{Action: tracks.Add, Time: o.Time, Motion: sim.At(e.Pos), Label: e.Label}
		o.Entity = e.ID
		o.Kind = e.Kind
		o.Row = m.AppendRow(o.Row[:0])
		if err := r.spool.add(&o); err != nil {
			return err
		}
	}
	return nil
}

// writeTracks makes the files of the tracks from the spool. If one fails it removes them all, since
// a part of one cannot be read.
func (r *Recorder) writeTracks(end sim.Time) error {
	if r.tracks == nil {
		return nil
	}
	var outputs []*output
	for _, format := range r.tracks.Formats {
		outputs = append(outputs, r.output(tracks.FileName(format), nil))
	}
	err := r.fillTracks(outputs, end)
	if err == nil {
		r.outputs = append(r.outputs, outputs...)
		return nil
	}
	if DiskFull(err) {
		err = fmt.Errorf("%w: check the free space of %q", err, r.options.Dir)
	}
	for _, o := range outputs {
		err = errors.Join(err, o.discard())
	}
	return fmt.Errorf("writing the tracks: %w", err)
}

func (r *Recorder) fillTracks(outputs []*output, end sim.Time) (err error) {
	set := tracks.NewSet(r.prog, filepath.Join(r.options.Dir, sortedName))
	defer func() { err = errors.Join(err, set.Close()) }()
	var files []io.Writer
	for _, o := range outputs {
		if err := o.create(); err != nil {
			return err
		}
		files = append(files, o.out)
	}
	err, played := r.spool.flush(), slices.Index(r.tracks.Formats, tracks.Play)
	if err == nil && set.Coverage.HasSwarms() {
		err = r.eachMove(set.Coverage.Add)
		r.warnOfTracks(set.Coverage.Warnings(r.tracks))
	}
	if err == nil && (played < 0 || len(files) > 1) {
		if err = r.eachMove(set.Add); err == nil {
			var warnings []string
			warnings, err = set.Write(end, files)
			r.warnOfTracks(warnings)
		}
	}
	if err == nil && played >= 0 {
		w := playback.NewWriter(files[played], r.prog, r.options.Titles, end)
		records := r.Glance(Query{Now: end})
		records.Tables = r.Glance(Query{Rows: true, To: end}).Tables
		err = cmp.Or(r.eachMove(w.Add), w.Close(records))
	}
	for _, o := range outputs {
		if err == nil {
			err = o.out.flush()
		}
	}
	return err
}

func (r *Recorder) eachMove(add func(*sim.Observation) error) error {
	return r.spool.read(r.series, func(o *sim.Observation) (bool, error) {
		if o.Op != sim.OpMove {
			return true, nil
		}
		return true, add(o)
	})
}

func (r *Recorder) warnOfTracks(texts []string) {
	r.warnings = append(r.warnings, warning.MarkAll(warning.IncompleteOutput, "record.tracks", texts)...)
}

// Warnings returns what the statistics and files lack, one line each. Finish may add to them.
func (r *Recorder) Warnings() []string { return slices.Clone(r.warnings) }
