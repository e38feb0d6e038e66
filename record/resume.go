package record

import (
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

// Save brings everything observed so far to the disk and returns the state of the recording, with
// which Resume goes on from here. The recording goes on too. It costs in proportion to what was
// observed since the last Save and to the size of the statistics; at level off, which has no spool,
// also to the rows kept.
//
// After an error nothing is lost unless the disk failed for good, in which case every later call fails
// as well: on a full disk the recording goes on and the next Save can succeed.
func (r *Recorder) Save() ([]byte, error) {
	switch {
	case !r.options.Resumable:
		return nil, errors.New("the recording cannot be saved: open it with Resumable")
	case r.finished:
		return nil, errors.New("the recording cannot be saved after its end: save it before Finish, Close or Discard")
	case r.failed != nil:
		return nil, fmt.Errorf("the recording cannot be saved after an error: resume from the last state saved: %w", r.failed)
	}
	if r.spool != nil {
		if err := r.spool.flush(); err != nil {
			return nil, err
		}
	}
	var files []FileState
	for _, o := range r.growing() {
		if err := o.out.sync(); err != nil {
			return nil, o.fail(err)
		}
		files = append(files, FileState{filepath.Base(o.partial()), o.out.length, o.out.hash.Sum64()})
	}
	return r.encode(files), nil
}

// Resume goes on with a recording whose state Save returned, in the folder of Options, which holds the
// files it had then, or longer ones: they are cut back to what was saved. The recording is resumable
// again, and its end is byte for byte that of one that was never interrupted.
//
// The program must declare the same series. Another level or other formats hold from here on, if no file that was
// begun would break off and Rebin was and is set (or the level was off): tables that were not written so far are whole,
// but after level off they begin here, as events do; events that were recorded and then no more cannot go on. Another end of the run or number of bins needs Rebin as well, and
// that the level was never off. What cannot be changed is a *ChangeError.
//
// A file that is missing, shorter or altered is a *DamageError that names it, and so is a damaged state; a recording
// that was released is a *FinishedError. With any of these errors nothing is changed.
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
	if err := r.cut(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	if r.spool != nil {
		if err := errors.Join(r.add(fresh), r.syncDir()); err != nil {
			return nil, errors.Join(err, r.Close())
		}
	}
	return r, nil
}

// CheckResume reports why Resume would refuse the state or the options, without a look at files.
func CheckResume(p *sim.Program, o Options, state []byte) error {
	_, _, err := planResume(p, o, state)
	return err
}

// planResume returns a recorder that names its files and has opened none, and the state that it is to go on from.
func planResume(p *sim.Program, o Options, state []byte) (*Recorder, *saved, error) {
	o.Resumable = true
	r, err := prepare(p, o)
	if err != nil {
		return nil, nil, err
	}
	s, err := decodeState(state, r.series)
	if err != nil {
		return nil, nil, err
	}
	r.traced, r.late, r.delta = s.traced(), s.late(), s.delta
	if o.Level != Off {
		r.plan()
	}
	return r, s, r.compare(s)
}

// compare refuses what may not change.
func (r *Recorder) compare(s *saved) error {
	o := r.options
	if err := r.compareFiles(s); err != nil {
		return err
	}
	if !r.changed(s) {
		return nil
	}
	if !o.Rebin || s.level == Off || r.late {
		return &ChangeError{What: "end of the run or its bins", Saved: s.grid.String(), Asked: r.cursor.grid.String(),
			Remedy: "bins cannot be changed because their values were not kept: resume with the saved end and bins"}
	}
	if s.now > r.prog.End {
		return &ChangeError{What: "end of the run", Saved: s.grid.end.String(), Asked: r.prog.End.String(),
			Remedy: fmt.Sprintf("the recording has reached %v: resume with an end that is not before it, or from an earlier checkpoint", s.now)}
	}
	return nil
}

// changed tells whether bins, or the times asked for, are others than those saved, so that the
// statistics must be made anew.
func (r *Recorder) changed(s *saved) bool {
	for i, declared := range r.series {
		if !slices.Equal(declared.info.At, s.series[i].at) {
			return true
		}
	}
	return s.grid != r.cursor.grid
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

// reopen opens the files and checks them, without a change to them. It returns those that are still to be made.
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

// reopenFile opens a file under the name it had or, since Finish may have been under way, under the
// name it gets at the end.
func (r *Recorder) reopenFile(o *output, was FileState) error {
	f, err := openRegular(o.partial(), was.Name)
	if errors.Is(err, fs.ErrNotExist) {
		if done := r.released(); done != "" {
			return &FinishedError{r.options.Dir, done}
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

// openRegular opens a file for reading and writing. What is not a plain file is damage: to open a pipe
// could take for ever.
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

// released returns the name of a complete file if the spool is gone, as it is after Release.
func (r *Recorder) released() string {
	if _, err := os.Stat(r.spool.partial()); !errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	names := make([]string, 0, len(r.outputs)+4)
	for _, o := range r.outputs {
		names = append(names, o.name)
	}
	if r.options.Level >= Statistical {
		for _, ending := range r.options.formats() {
			names = append(names, "series"+ending, "timeline"+ending)
		}
	}
	for _, name := range names {
		if _, err := os.Stat(filepath.Join(r.options.Dir, name)); err == nil {
			return name
		}
	}
	return ""
}

// restore takes over the statistics, and from the spool the rows kept; where bins have changed, all
// statistics are made anew from the spool.
func (r *Recorder) restore(s *saved) error {
	anew := r.changed(s)
	missing := 0
	for i, to := range r.series {
		if !anew {
			to.meter = s.series[i].meter
		}
		to.kept = s.series[i].rows
		missing += s.series[i].kept - len(to.kept.times)
	}
	r.now = s.now
	if r.spool == nil || missing == 0 && !anew {
		return nil
	}
	err := r.spool.read(r.series, func(o *sim.Observation) (bool, error) {
		if o.Series == sim.TraceSeries {
			return true, nil
		}
		to := r.series[o.Series]
		if anew {
			to.meter.observe(o, r.cursor.at(o.Time))
		}
		if o.Op == sim.OpRow && len(to.kept.times) < s.series[o.Series].kept {
			to.kept.add(o)
			missing--
		}
		return anew || missing > 0, nil
	})
	if err == nil && missing > 0 {
		err = &DamageError{spoolName + partial, reason(nil, "%d rows are missing", missing)}
	}
	return err
}

// cut cuts the files back to what was saved, ready for the next row.
func (r *Recorder) cut() error {
	for _, o := range r.growing() {
		if o.out == nil {
			continue // it is still to be made
		}
		if err := o.cut(); err != nil {
			return &DirError{o.dir, err}
		}
	}
	return nil
}

// cut cuts one file back, and gives it back the name of an unfinished file.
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

// Release removes from an output folder what only Resume needs, once the run is over and no recovery
// will go back to a state saved before. A folder without such a thing is left as it is.
func Release(dir string) error {
	err := os.Remove(filepath.Join(dir, spoolName+partial))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return &DirError{dir, err}
	}
	return nil
}
