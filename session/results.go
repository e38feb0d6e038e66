package session

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/resultstore"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/summary"
)

// Results returns the summary of a finished job. Unless dir is empty, it also downloads the files
// there, in place of those of an earlier run. For a job that has failed, it downloads the files up
// to the failure, and returns an error with the reason.
func (j *Job) Results(ctx context.Context, dir string) (*summary.Summary, error) {
	results, err := j.results(ctx)
	if err != nil {
		return nil, err
	}
	status, _ := j.Status(ctx)
	if status.Spec.Sweep {
		return nil, fmt.Errorf("%s is a sweep: use SweepResults", j.ID)
	}
	if err := checkDownload(results.Files, dir); err != nil {
		return nil, err
	}
	if len(results.Summary) == 0 && status.Phase == control.Failed {
		return nil, j.saveFailed(ctx, results.Files, dir, status.Reason)
	}
	s, err := SaveResults(ctx, results, j.fetch, dir)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", j.ID, err)
	}
	if status.Progress != nil {
		s.Planned = status.Progress.End
	}
	return s, nil
}

// saveFailed downloads the files of a run that has failed, unless dir is empty. Such a run has no
// summary, so saveFailed always returns an error, which gives the reason.
func (j *Job) saveFailed(ctx context.Context, files []api.File, dir, reason string) error {
	what := ""
	switch {
	case len(files) == 0:
	case dir == "":
		what = " (--out fetches its files up to the failure)"
	default:
		where, err := download(ctx, j.fetch, nil, files, dir)
		if err != nil {
			return fmt.Errorf("%s: %w", j.ID, err)
		}
		what = " (its files up to the failure are in " + archive.Shown(where) + ")"
	}
	return fmt.Errorf("%s has failed, and has no summary%s: %s", j.ID, what, reason)
}

// Fetch copies a file of a finished job to w.
type Fetch func(ctx context.Context, name string, w io.Writer) error

func (j *Job) fetch(ctx context.Context, name string, w io.Writer) error {
	return j.ask(ctx, func(c *api.Client) error { return c.File(ctx, j.ID, name, w) })
}

// SaveResults returns the summary of a run and, unless where is empty, writes its files to that
// directory or object store.
func SaveResults(ctx context.Context, results api.Results, fetch Fetch, where string) (*summary.Summary, error) {
	s, err := summary.Parse(results.Summary)
	if err != nil || where == "" {
		return s, err
	}
	text := func(place, lacking string) ([]byte, error) {
		s.Outputs = []string{}
		for _, f := range results.Files {
			s.Outputs = append(s.Outputs, archive.Join(archive.Shown(place), f.Name))
		}
		if lacking != "" {
			s.AddWarnings(warning.Mark(warning.IncompleteOutput, "record.agents", lacking))
		}
		return s.JSON()
	}
	if _, err := text(where, ""); err != nil || len(results.Files) == 0 {
		return s, err
	}
	_, err = download(ctx, fetch, text, results.Files, where)
	return s, err
}

// CopyResults is SaveResults for a summary whose files are on this machine.
func CopyResults(ctx context.Context, s *summary.Summary, where string) (*summary.Summary, error) {
	text, err := s.JSON()
	if err != nil {
		return nil, err
	}
	results := api.Results{Summary: text}
	var dir string
	for _, path := range s.Outputs {
		info, err := os.Stat(path)
		if err != nil {
			return nil, err
		}
		dir = filepath.Dir(path)
		results.Files = append(results.Files, api.File{Name: filepath.Base(path), Size: info.Size()})
	}
	if len(results.Files) == 0 {
		results.Files = []api.File{{Name: summary.File}}
	}
	fetch := func(_ context.Context, name string, w io.Writer) error {
		return agentfiles.CopyTo(w, dir, name)
	}
	return SaveResults(ctx, results, fetch, where)
}

func (j *Job) results(ctx context.Context) (r api.Results, err error) {
	err = j.ask(ctx, func(c *api.Client) (err error) {
		r, err = c.Results(ctx, j.ID)
		return err
	})
	return r, err
}

// checkDownload returns a usage error if the files would replace a user's in a directory.
func checkDownload(files []api.File, where string) error {
	if where == "" || archive.IsURL(where) {
		return nil
	}
	return written.Check(where, fileNames(files))
}

func fileNames(files []api.File) (names []string) {
	for _, f := range files {
		names = append(names, f.Name)
	}
	return names
}

// summaryText returns the summary of results that are in a place. warning may be empty.
type summaryText func(place, warning string) ([]byte, error)

// download writes the files to a directory or object store, and returns their place: where, or its
// folder written.Aside if they are less complete than the results there.
func download(
	ctx context.Context, fetch Fetch, text summaryText, files []api.File, where string,
) (place string, err error) {
	for _, f := range files {
		if !isOutputName(f.Name) && f.Name != dataset.Packed {
			return "", fmt.Errorf("the cluster sent an invalid file name %q; nothing was written", f.Name)
		}
	}
	if !slices.Contains(fileNames(files), summary.File) {
		text = nil
	}
	if archive.IsURL(where) {
		return downloadToStore(ctx, fetch, text, files, where)
	}
	lock, err := saved.LockOutput(where)
	if err != nil {
		return "", err
	}
	defer func() { err = cmp.Or(err, lock.Close()) }()
	if err := saved.CheckClaim(where, saved.Claimant{}); err != nil {
		return "", err
	}
	arriving, err := written.Scratch(where)
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(arriving)
	out := directoryOutput(arriving)
	missing, err := out.receive(ctx, fetch, files, where)
	if err == nil {
		err = out.writeSummary(text, where, missing)
	}
	if err != nil {
		return "", err
	}
	if place, err = written.Deliver(arriving, where); place != "" && place != where {
		err = cmp.Or(err, directoryOutput(place).writeSummary(text, place, ""))
	}
	return place, err
}

func downloadToStore(
	ctx context.Context, fetch Fetch, text summaryText, files []api.File, where string,
) (place string, err error) {
	var data []byte
	if text != nil {
		if data, err = text(where, ""); err != nil {
			return "", err
		}
	}
	extent := written.ReadResults(bytes.NewReader(data)).Extent
	to, err := resultstore.Open(ctx, where, extent, fileNames(files))
	if err != nil {
		return "", err
	}
	defer func() { err = cmp.Or(err, to.Close()) }()
	sent := map[string]bool{}
	write := func(name string, fill func(*os.File) error) error {
		sent[name] = true
		return upload(ctx, to.Archive, name, fill)
	}
	out := output{write: write, store: to.Archive}
	missing, err := out.receive(ctx, fetch, files, to.Where)
	if err != nil || text == nil {
		return to.Where, err
	}
	if err := to.RemoveEarlier(ctx, sent); err != nil {
		return to.Where, err
	}
	return to.Where, out.writeSummary(text, to.Where, missing)
}

// receive writes all files but the summary, and returns a warning if files of agents are missing.
func (out output) receive(
	ctx context.Context, fetch Fetch, files []api.File, where string,
) (missing string, err error) {
	// The scenario comes first, since it shows that simnode writes to a store.
	first := slices.IndexFunc(files, func(f api.File) bool { return f.Name == asrun.Scenario })
	if first > 0 {
		files = slices.Concat(files[first:first+1], files[:first], files[first+1:])
	}
	for _, f := range files {
		if err == nil && f.Name == dataset.Packed {
			err = downloadDataSets(ctx, fetch, f, out)
		} else if err == nil && f.Name != summary.File {
			err = out.write(f.Name, func(to *os.File) error {
				if err := downloadFile(ctx, fetch, f, to); err != nil || f.Name != asrun.Inputs {
					return err
				}
				return tablestore.LeaveOutShared(ctx, where, to)
			})
		}
	}
	if err != nil {
		return "", err
	}
	return downloadAgents(ctx, fetch, files, out)
}

// writeSummary does nothing if text is nil.
func (out output) writeSummary(text summaryText, place, warning string) error {
	if text == nil {
		return nil
	}
	data, err := text(place, warning)
	if err != nil {
		return err
	}
	return out.write(summary.File, func(to *os.File) error {
		_, err := to.Write(data)
		return err
	})
}

func downloadFile(ctx context.Context, fetch Fetch, f api.File, to *os.File) error {
	if err := fetch(ctx, f.Name, to); err != nil {
		return err
	}
	size, err := to.Seek(0, io.SeekCurrent)
	if err == nil && size != f.Size {
		err = fmt.Errorf("%s arrived with %d bytes instead of %d; fetch it again", f.Name, size, f.Size)
	}
	return err
}

// output is a destination for downloaded files. Each file appears atomically.
type output struct {
	write func(name string, fill func(*os.File) error) error
	// Either dir or store is set.
	dir   string
	store *archive.Archive
}

func directoryOutput(dir string) output {
	return output{dir: dir, write: func(name string, fill func(*os.File) error) error {
		if _, err := dataset.Prepare(dir, name); err != nil {
			return err
		}
		return written.Write(written.File{Dir: dir, Name: name, Durable: true}, asrun.ModeOfFetched(name), fill)
	}}
}

// upload writes an object through a temporary file, since a store may need to read the content more
// than once.
func upload(ctx context.Context, to *archive.Archive, name string, fill func(*os.File) error) error {
	file, err := os.CreateTemp("", "simnode-result-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	if err := fill(file); err != nil {
		return err
	}
	return resultstore.Put(ctx, to, name, file)
}

// isOutputName reports whether name is the base name of a file that a run writes. It rejects paths.
func isOutputName(name string) bool {
	const validChars = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_."
	return name != "" && len(name) <= 200 && name[0] != '.' && strings.Trim(name, validChars) == "" &&
		(saved.IsResult(name) || asrun.Is(name))
}
