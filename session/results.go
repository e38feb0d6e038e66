package session

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/outdir/asrun"
	"github.com/simnode/simnode/internal/outdir/dataset"
	"github.com/simnode/simnode/internal/run/tablestore"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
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
		if err := download(ctx, j.fetch, nil, files, dir); err != nil {
			return fmt.Errorf("%s: %w", j.ID, err)
		}
		what = " (its files up to the failure are in " + archive.Shown(dir) + ")"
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
	s.Outputs = []string{}
	for _, f := range results.Files {
		s.Outputs = append(s.Outputs, archive.Join(archive.Shown(where), f.Name))
	}
	text := func(lacking string) ([]byte, error) {
		if lacking != "" {
			s.AddWarnings(warning.Mark(warning.IncompleteOutput, "record.agents", lacking))
		}
		return s.JSON()
	}
	return s, download(ctx, fetch, text, results.Files, where)
}

func (j *Job) results(ctx context.Context) (r api.Results, err error) {
	err = j.ask(ctx, func(c *api.Client) (err error) {
		r, err = c.Results(ctx, j.ID)
		return err
	})
	return r, err
}

// download writes the files to a directory or object store. It writes the summary last, which
// text returns given a warning or "".
func download(
	ctx context.Context, fetch Fetch, text func(warning string) ([]byte, error),
	files []api.File, where string,
) (err error) {
	for _, f := range files {
		if !isOutputName(f.Name) && f.Name != dataset.Packed {
			return fmt.Errorf("the cluster sent an invalid file name %q; nothing was written", f.Name)
		}
	}
	out, err := openOutput(ctx, where)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, out.Close()) }()
	missing, err := downloadAgents(ctx, fetch, files, out)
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
	if err != nil || !slices.ContainsFunc(files, func(f api.File) bool { return f.Name == summary.File }) {
		return err
	}
	out.removeEarlier(ctx, files)
	data, err := text(missing)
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
	io.Closer
	write func(name string, fill func(*os.File) error) error
	// Either dir or store is set.
	dir   string
	store *archive.Archive
}

func openOutput(ctx context.Context, where string) (output, error) {
	if archive.IsURL(where) {
		a, err := archive.OpenResults(ctx, where)
		write := func(name string, fill func(*os.File) error) error { return upload(ctx, a, name, fill) }
		return output{Closer: a, write: write, store: a}, usage.Wrap(err)
	}
	lock, err := saved.LockOutput(where)
	if err != nil {
		return output{}, err
	}
	if err := cmp.Or(saved.RemoveResults(where), asrun.Remove(where)); err != nil {
		return output{}, errors.Join(err, lock.Close())
	}
	// The suffix differs from a recorder's, whose unfinished files may be in the same directory.
	o := atomicfile.Options{Suffix: ".fetched.partial", Mode: 0o666, Sync: (*os.File).Sync}
	return output{Closer: lock, dir: where, write: func(name string, fill func(*os.File) error) error {
		path, err := dataset.Prepare(where, name)
		if err != nil {
			return err
		}
		return atomicfile.Write(path, o, fill)
	}}, nil
}

// removeEarlier removes from a store the files that its summary lists and that the new results lack.
// A directory has lost them when it was opened.
func (out output) removeEarlier(ctx context.Context, files []api.File) {
	var text bytes.Buffer
	if out.store == nil || out.store.Get(ctx, summary.File, &text) != nil {
		return
	}
	earlier, err := summary.Parse(text.Bytes())
	if err != nil {
		return // it is not the summary of a run
	}
	for _, location := range earlier.Outputs {
		name := path.Base(location)
		if isOutputName(name) && !slices.ContainsFunc(files, func(f api.File) bool { return f.Name == name }) {
			_ = out.store.Delete(ctx, name) // a run can do without the right to delete
		}
	}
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
	size, err := file.Seek(0, io.SeekCurrent)
	if err != nil {
		return err
	}
	return to.Put(ctx, name, file, size)
}

// isOutputName reports whether name is the base name of a file that a run writes. It rejects paths.
func isOutputName(name string) bool {
	const validChars = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_."
	return name != "" && len(name) <= 200 && name[0] != '.' && strings.Trim(name, validChars) == "" &&
		(saved.IsResult(name) || asrun.Is(name))
}
