package saved

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// runEnd is the content of endFile.
type runEnd struct {
	At sim.Time `json:"at"`
	// Summary is the summary's JSON, exactly as printed.
	Summary string `json:"summary"`
	// Sample is nil in the runs of earlier releases.
	Sample *spotcheck.Sample `json:"sample,omitempty"`
	// Closing is Run.Closing.
	Closing bool `json:"closing,omitempty"`
}

// damagedFile reports damage to a file of a run, other than a checkpoint or a recorded file.
type damagedFile struct{ error }

func (e damagedFile) Unwrap() error { return e.error }

// Finished reports whether the run has reached its end.
func (d *Dir) Finished() bool { return isFile(d.file(endFile)) }

// Finish marks the run as finished and calls Tidy. The output must be complete. If the run had
// finished before, s holds the results that this program has computed anew.
func (d *Dir) Finish(s *summary.Summary) error {
	data, err := s.JSON()
	if err != nil {
		return err
	}
	end := runEnd{At: s.End, Summary: string(data), Sample: d.sample, Closing: d.closing}
	if was := d.FinalSample(); d.sample == nil && was != nil {
		end.Sample = was.WithOwnResults()
		end.Closing = d.wasClosing()
	}
	err = d.write(endFile, end)
	if oserror.IsDiskFull(err) && d.closeStore() == nil && checkpoint.GiveSpace(d.file(checkpointsName)) == nil {
		err = d.write(endFile, end)
	}
	if err != nil {
		return err
	}
	return d.Tidy(s)
}

// Summary returns the summary of a finished run.
func (d *Dir) Summary() (*summary.Summary, error) {
	var end runEnd
	if err := d.read(endFile, &end); err != nil {
		return nil, damagedFile{err}
	}
	s, err := summary.Parse([]byte(end.Summary))
	if err != nil {
		return nil, damagedFile{d.Errorf("file %s: %v", endFile, err)}
	}
	s.End = end.At
	for i, path := range s.Outputs {
		if filepath.IsAbs(path) { // the output directory may have moved since
			s.Outputs[i] = filepath.Join(d.Out(), filepath.Base(path))
		}
	}
	return s, nil
}

// FinalSample returns the spot-check sample of the program that finished the run. It returns nil if
// the end file is missing, is damaged or holds no sample.
func (d *Dir) FinalSample() *spotcheck.Sample {
	var end runEnd
	_ = d.read(endFile, &end) // Summary reports a damaged file.
	return end.Sample
}

// HasOutput reports whether the output directory holds a summary with the digest of s, or will after
// Tidy. It does not check the other result files.
func (d *Dir) HasOutput(s *summary.Summary) bool {
	return hasSummary(d.Out(), s) || awaitsDelivery(d.Out(), s)
}

// awaitsDelivery reports whether the results of s are still beside the earlier ones in out.
func awaitsDelivery(out string, s *summary.Summary) bool {
	work := written.Work(out)
	return work != out && hasSummary(work, s)
}

func hasSummary(dir string, s *summary.Summary) bool {
	data, err := os.ReadFile(filepath.Join(dir, summary.File))
	if err != nil {
		return false
	}
	there, err := summary.Parse(data)
	return err == nil && there.Digest == s.Digest
}

// Tidy removes the files that only a resume needs, and the leftovers of killed processes, from the
// output directory of a finished run. If the run has recorded beside earlier results, its own now
// take their place. Tidy can be repeated after a kill.
func (d *Dir) Tidy(s *summary.Summary) error {
	if len(s.Outputs) == 0 {
		return nil // level off has no output directory
	}
	out := d.Out()
	if !awaitsDelivery(out, s) {
		return d.tidyIn(out, s)
	}
	work := written.Work(out)
	if err := d.tidyIn(work, s); err != nil {
		return err
	}
	// What is left holds the rows of tables that an edit has dropped.
	retired, _ := fs.Glob(os.DirFS(work), "*.csv"+partialSuffix) // a valid pattern
	for _, name := range retired {
		if err := os.Rename(filepath.Join(work, name), filepath.Join(out, name)); err != nil {
			return err
		}
	}
	if _, err := written.Deliver(work, out); err != nil {
		return err
	}
	return errors.Join(stored.SyncDir(out), d.tidyIn(out, s))
}

func (d *Dir) tidyIn(dir string, s *summary.Summary) error {
	var names []string
	for _, path := range s.Outputs {
		names = append(names, filepath.Base(path)+partialSuffix)
	}
	entries, _ := os.ReadDir(dir) // if reading fails, so does the removal below
	for _, e := range entries {
		// record.New creates such files to test that the directory is writable.
		if strings.HasPrefix(e.Name(), ".probe-") && strings.HasSuffix(e.Name(), partialSuffix) {
			names = append(names, e.Name())
		}
	}
	for _, name := range names {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return d.Errorf("the run has finished, but a partial file cannot be removed: %w", err)
		}
	}
	d.keepSpool(dir)
	return record.Release(dir)
}
