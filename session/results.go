package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/summary"
)

// Results returns the summary of a finished job. Unless dir is empty, it also downloads the files there, in place of
// those of an earlier run.
func (j *Job) Results(ctx context.Context, dir string) (*summary.Summary, error) {
	results, err := j.results(ctx)
	if err != nil {
		return nil, err
	}
	status, _ := j.Status(ctx)
	if status.Spec.Sweep {
		return nil, fmt.Errorf("%s is a sweep: use SweepResults", j.ID)
	}
	s, err := summary.Parse(results.Summary)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", j.ID, err)
	}
	if status.Progress != nil {
		s.Planned = status.Progress.End
	}
	if dir == "" {
		return s, nil
	}
	s.Outputs = []string{}
	for _, f := range results.Files {
		s.Outputs = append(s.Outputs, filepath.Join(dir, f.Name))
	}
	text, err := s.JSON()
	if err != nil {
		return nil, err
	}
	return s, j.download(ctx, text, results.Files, dir)
}

func (j *Job) results(ctx context.Context) (r api.Results, err error) {
	err = j.ask(ctx, func(c *api.Client) (err error) {
		r, err = c.Results(ctx, j.ID)
		return err
	})
	return r, err
}

// download writes the files to dir, and last the summary with the given text.
func (j *Job) download(ctx context.Context, text []byte, files []api.File, dir string) (err error) {
	for _, f := range files {
		if !plainName(f.Name) {
			return fmt.Errorf("%s: the cluster sent an invalid file name %q; nothing was written", j.ID, f.Name)
		}
	}
	lock, err := saved.LockOutput(dir)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, lock.Close()) }()
	err = saved.RemoveResults(dir)
	for _, f := range files {
		if err == nil && f.Name != summary.File {
			err = writeComplete(filepath.Join(dir, f.Name), func(to *os.File) error { return j.downloadFile(ctx, f, to) })
		}
	}
	if err != nil || !slices.ContainsFunc(files, func(f api.File) bool { return f.Name == summary.File }) {
		return err
	}
	return writeComplete(filepath.Join(dir, summary.File), func(to *os.File) error {
		_, err := to.Write(text)
		return err
	})
}

func (j *Job) downloadFile(ctx context.Context, f api.File, to *os.File) error {
	if err := j.ask(ctx, func(c *api.Client) error { return c.File(ctx, j.ID, f.Name, to) }); err != nil {
		return err
	}
	size, err := to.Seek(0, io.SeekCurrent)
	if err == nil && size != f.Size {
		err = fmt.Errorf("%s: %s arrived with %d bytes instead of %d; fetch it again", j.ID, f.Name, size, f.Size)
	}
	return err
}

// writeComplete writes a file under another name until it is complete.
func writeComplete(path string, write func(*os.File) error) error {
	partial := path + ".fetched.partial" // an unfinished recording may be next to it
	file, err := os.Create(partial)
	if err != nil {
		return err
	}
	if err := errors.Join(write(file), file.Close()); err != nil {
		return errors.Join(err, os.Remove(partial))
	}
	return os.Rename(partial, path)
}

// plainName tells the names of files that a run writes from all others, such as paths.
func plainName(name string) bool {
	const signs = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_."
	return name != "" && len(name) <= 200 && name[0] != '.' && strings.Trim(name, signs) == "" && saved.IsResult(name)
}
