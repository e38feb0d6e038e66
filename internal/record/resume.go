package record

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/sim"
)

// Save makes all observations so far durable and returns a state from which Resume can continue.
// The recording also continues. The cost is proportional to the observations since the last Save
// and to the size of the statistics; at level off, which has no spool, also to the kept rows.
//
// If the disk is full, nothing is lost and a later Save can succeed. After any other disk error,
// all later calls fail too.
func (r *Recorder) Save() ([]byte, error) {
	state, sync, err := r.SaveUnsynced()
	if err != nil {
		return nil, err
	}
	if err := sync(); err != nil {
		return nil, err
	}
	return state, nil
}

// SaveUnsynced is Save without the wait for the disk: the state holds only once sync has succeeded.
// Another goroutine may call sync while the recording continues, but sync must return before the
// recording is saved again or ended.
func (r *Recorder) SaveUnsynced() (state []byte, sync func() error, err error) {
	switch {
	case !r.options.Resumable:
		return nil, nil, errors.New("the recording cannot be saved: open it with Resumable")
	case r.finished:
		return nil, nil, errors.New("the recording cannot be saved after its end: save it before Finish, Close or Discard")
	case r.failed != nil:
		return nil, nil, fmt.Errorf("the recording cannot be saved after an error: resume from the last state saved: %w", r.failed)
	}
	if r.spool != nil {
		if err := r.spool.flush(); err != nil {
			return nil, nil, err
		}
	}
	var files []FileState
	growing := r.growing()
	for _, o := range growing {
		if err := o.out.flush(); err != nil {
			return nil, nil, o.fail(err)
		}
		files = append(files, FileState{filepath.Base(o.partial()), o.out.length, o.out.hash.Sum64()})
	}
	further, err := r.encodeFurther()
	if err != nil {
		return nil, nil, err
	}
	sync = func() error {
		for i, o := range growing {
			if err := o.out.syncUpTo(files[i].Length); err != nil {
				return o.fail(err)
			}
		}
		return nil
	}
	return r.encode(files, further), sync, nil
}

// Resume continues a recording from a state that Save returned. o.Dir must hold the files of that
// state; longer ones are truncated to their saved lengths. The new recorder is resumable, and its
// final output is byte-identical to that of an uninterrupted recording.
//
// The program must have the same warm-up. Other changes are limited, and a refused one gives a
// *ChangeError:
//
//   - Series, labels, columns, kinds and events are matched by name, and new ones may be added.
//     They follow sim.Builder.Renamed and Dropped. A column may get a type that holds all values of
//     its old one. Other columns in a CSV file, or another name of it, need Rebin.
//   - The level and formats may change if no started file would be left incomplete, and either
//     Rebin was and is set or the saved level is off. Tables that were not written before are
//     complete, except after level off, when they start at the resume, as events do. Event
//     recording cannot be restarted once it has been stopped.
//   - The tracked kinds must stay the same, but all other settings of tracks may change.
//   - Options.Agents may be set, but not cleared.
//   - The end time and the number of bins may change if Rebin is set and the level was never off.
//     Once an Adder has summed values, the saved bins are kept or joined, so the bins may differ
//     from those of an uninterrupted recording. An interval that would divide them is refused.
//
// A damaged state, or a missing, short or altered file, gives a *DamageError. A released recording
// gives a *finishedError. None of these errors changes anything on disk.
func Resume(p *sim.Program, o Options, state []byte) (*Recorder, error) {
	r, s, err := planResume(p, o, state)
	if err != nil {
		return nil, err
	}
	fresh, err := r.reopen(s)
	if err != nil {
		return nil, errors.Join(err, r.Close())
	}
	if err := r.restore(s); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	if err := errors.Join(r.cut(), s.keepRetired()); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	if r.spool != nil {
		if err := errors.Join(r.add(fresh), r.syncDir()); err != nil {
			return nil, errors.Join(err, r.Close())
		}
	}
	if err := r.pruneAgents(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	if slices.Contains(r.editions, s.model) {
		if err := r.spoolAdded(s.model); err != nil {
			return nil, errors.Join(err, r.Close())
		}
	}
	return r, nil
}

// CheckResume returns the error with which Resume would refuse the state or the options. It reads
// no files.
func CheckResume(p *sim.Program, o Options, state []byte) error {
	_, _, err := planResume(p, o, state)
	return err
}

// planResume decodes and checks a state, and returns it with a recorder whose files are planned but
// not open.
func planResume(p *sim.Program, o Options, state []byte) (*Recorder, *saved, error) {
	o.Resumable = true
	r, s, err := decodeSaved(p, o, state)
	if err != nil {
		return nil, nil, err
	}
	if keepsPlainGrid(p, o, s.grid) {
		o.grid = s.grid
		return planResume(p, o, state)
	}
	if slices.ContainsFunc(r.series, s.hasSummed) {
		if o.grid, err = r.gridAfter(s.grid); err != nil {
			return nil, nil, err
		}
		if o.grid != r.cursor.grid {
			return planResume(p, o, state)
		}
	}
	r.traced = s.traced()
	r.late = s.late()
	r.delta = s.delta
	for _, to := range r.series {
		to.summed = s.hasSummed(to)
	}
	if o.Level != Off {
		r.plan()
	}
	if err := r.adoptEditions(s); err != nil {
		return nil, nil, err
	}
	r.dropUnaskedCurves(s)
	return r, s, r.compare(s)
}

// compare refuses the changes of settings that a resume does not allow.
func (r *Recorder) compare(s *saved) error {
	o := r.options
	if s.warmUp != r.warmUp {
		return &ChangeError{What: "warm-up", Saved: s.warmUp.String(), Asked: r.warmUp.String()}
	}
	if err := cmp.Or(r.compareAgents(s), r.compareFiles(s)); err != nil {
		return err
	}
	if err := r.compareTracks(s); err != nil {
		return err
	}
	if !r.changed(s) {
		return nil
	}
	if len(r.series) > 0 && (!o.Rebin || r.late) {
		return &ChangeError{What: "end of the run or its bins", Saved: s.grid.String(), Asked: r.cursor.grid.String(),
			Remedy: "bins cannot be changed because their values were not kept (at level off, or since the journal " +
				"has rolled over): resume with the saved end and bins"}
	}
	if s.now > r.prog.End {
		return &ChangeError{What: "end of the run", Saved: s.grid.end.String(), Asked: r.prog.End.String(),
			Remedy: fmt.Sprintf("the recording has reached %v: resume with an end that is not before it, or from an earlier checkpoint", s.now)}
	}
	return nil
}

// changed reports whether the bins or a gauge's sample times differ from the saved ones, in which
// case the statistics must be recomputed.
func (r *Recorder) changed(s *saved) bool {
	for i, declared := range r.series {
		if !slices.Equal(declared.info.At, s.series[i].at) {
			return true
		}
	}
	return s.grid != r.cursor.grid
}

// recomputes reports whether a resume replaces the saved bins and curves.
func (r *Recorder) recomputes(s *saved) bool {
	return (r.changed(s) && len(r.series) > 0) || (r.asksNewCurves(s) && r.options.Rebin && !r.late)
}

// String describes the grid in errors.
func (g grid) String() string { return fmt.Sprintf("%v in %d bins", g.end, g.n) }

// formatNames lists formats in errors.
func formatNames(bits byte) string {
	var names []string
	if bits&formatCSV != 0 {
		names = append(names, "csv")
	}
	if bits&formatParquet != 0 {
		names = append(names, "parquet")
	}
	return strings.Join(names, "+")
}

// reopen opens and verifies the saved files, without modifying them. It returns the outputs that
// have no file yet.
func (r *Recorder) reopen(s *saved) (fresh []*output, err error) {
	for _, o := range r.growing() {
		i := s.find(o)
		if i < 0 {
			fresh = append(fresh, o)
			continue
		}
		if err := r.reopenFile(o, s.files[i]); err != nil {
			return nil, err
		}
	}
	return fresh, nil
}

// reopenFile opens and verifies a file under its partial name or, because Finish may have renamed
// it, under its final name.
func (r *Recorder) reopenFile(o *output, was FileState) error {
	f, err := openRegular(o.partial(), was.Name)
	if errors.Is(err, fs.ErrNotExist) {
		if done := r.released(); done != "" {
			return &finishedError{r.options.Dir, done}
		}
		if o.name != spoolName {
			f, err = openRegular(o.path(), was.Name)
		}
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return &DamageError{was.Name, reason(nil, "it is missing from %q", o.dir)}
	case err != nil:
		return err
	}
	hash := xxhash.New()
	n, err := io.Copy(hash, io.LimitReader(f, was.Length))
	switch {
	case err != nil:
		err = reason(err, "it cannot be read")
	case n < was.Length:
		err = reason(nil, "it has %d bytes, but %d were saved", n, was.Length)
	case hash.Sum64() != was.Sum:
		err = reason(nil, "its first %d bytes have changed", was.Length)
	default:
		o.out = &appender{file: f, length: was.Length, synced: was.Length, hash: hash}
		return nil
	}
	return errors.Join(&DamageError{was.Name, err}, f.Close())
}

// openRegular opens a file for reading and writing. Anything but a regular file counts as damage,
// because opening a pipe could block forever.
func openRegular(path, name string) (*os.File, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, &DamageError{name, reason(nil, "it is not a file but %v", info.Mode().Type())}
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, &DirError{filepath.Dir(path), err}
	}
	return f, nil
}

// released returns the name of a completed file if the spool is missing, as it is after Release.
// Otherwise it returns "".
func (r *Recorder) released() string {
	if _, err := os.Stat(r.spool.partial()); !errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	names := make([]string, 0, len(r.outputs)+4)
	for _, o := range r.outputs {
		names = append(names, o.name)
	}
	if r.options.Level >= Statistical {
		for _, ext := range r.options.formats() {
			names = append(names, "series"+ext, "timeline"+ext)
		}
	}
	for _, name := range names {
		if _, err := os.Stat(filepath.Join(r.options.Dir, name)); err == nil {
			return name
		}
	}
	return ""
}

// restore loads the saved statistics, and reads the kept rows from the spool. If the bins have
// changed, it recomputes the statistics from the spool, as far as that has the values.
func (r *Recorder) restore(s *saved) error {
	recompute := r.recomputes(s)
	for i, to := range r.series {
		if !recompute || to.summed {
			to.meter = s.series[i].meter
		}
		to.kept, to.recent = s.series[i].rows, s.series[i].recent
	}
	r.startAdded()
	r.now = s.now
	r.placedSince = s.now
	if r.places != nil && s.places != nil {
		r.places, r.placedSince = s.places, s.placedSince
	}
	restoreBins := r.restoreCurves
	if recompute {
		restoreBins = r.rebinSummed
	}
	if err := restoreBins(s); err != nil {
		return err
	}
	if err := r.restoreFurther(s); err != nil {
		return err
	}
	return r.restoreFromSpool(s, recompute)
}

func (r *Recorder) restoreFromSpool(s *saved, recompute bool) error {
	missing := 0
	toTheEnd := recompute
	for i, to := range r.series {
		missing += s.series[i].kept - len(to.kept.times)
		toTheEnd = toTheEnd || (to.info.Full && s.series[i].kept == keptRows && !r.late)
	}
	if r.spool == nil || (missing == 0 && !toTheEnd) {
		return nil
	}
	err := r.spool.read(r.series, func(o *sim.Observation) (bool, error) {
		if o.Series == sim.TraceSeries {
			return true, nil
		}
		to := r.series[o.Series]
		if recompute && !to.summed {
			r.measure(to, o)
		}
		if o.Op == sim.OpRow && len(to.kept.times) < s.series[o.Series].kept {
			to.kept.add(o)
			missing--
		} else if to.info.Full {
			return true, r.keep(to, o)
		}
		return toTheEnd || missing > 0, nil
	})
	if err == nil && missing > 0 {
		err = &DamageError{spoolName + partial, reason(nil, "%d rows are missing", missing)}
	}
	return err
}

// cut truncates the files to their saved lengths, ready for the next row.
func (r *Recorder) cut() error {
	for _, o := range r.growing() {
		if o.out == nil {
			continue // not created yet
		}
		if err := o.cut(); err != nil {
			return &DirError{o.dir, err}
		}
	}
	return nil
}

// cut restores the file's partial name and truncates it to its saved length.
func (o *output) cut() error {
	f := o.out.file.(*os.File)
	if f.Name() != o.partial() {
		if err := os.Rename(f.Name(), o.partial()); err != nil {
			return err
		}
	}
	if err := f.Truncate(o.out.length); err != nil {
		return err
	}
	if _, err := f.Seek(o.out.length, io.SeekStart); err != nil {
		return err
	}
	if o.name != spoolName {
		o.rows = &csvWriter{out: o.out, columns: o.columns}
	}
	return nil
}

// Release removes the spool, which only Resume needs, from an output directory. Call it once the
// run is over and no recovery can return to a saved state. A missing spool is not an error.
func Release(dir string) error {
	err := os.Remove(filepath.Join(dir, spoolName+partial))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return &DirError{dir, err}
	}
	return nil
}
