package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// store holds job results on disk. DIR/jobs/JOB/files has the files that a run in one process would
// leave in its output directory, and DIR/jobs/JOB/result.json describes them.
type store struct {
	dir string
	// copyID is empty except in a store from copyOf.
	copyID resultID
}

// result describes a job that has ended. It is stored on disk and in the Raft log.
type result struct {
	// Recorder is the node that wrote the files. It is empty if the job left none, in which case
	// only its progress is known.
	Recorder string `json:"recorder"`
	// Summary is the run summary in JSON. It is empty for a failed run, and is omitted from the
	// Raft log if it is large.
	Summary string     `json:"summary,omitempty"`
	Files   []api.File `json:"files"`
	// Failure is the reason why the model could not compute its results after a successful run, or
	// why the recorder has refused an observation. It takes the place of the job's reason.
	Failure string `json:"failure,omitempty"`
	// Reached is the simulated time that the run reached.
	Reached sim.Time `json:"reached"`
	// End is the scenario's end time, or 0 if it has none.
	End    sim.Time `json:"end"`
	Events uint64   `json:"events"`
	// Interrupted is set if a user stopped the run early.
	Interrupted bool `json:"interrupted,omitempty"`
	// Diagnosis belongs to the reason of a job that has failed.
	Diagnosis diagnosis.Diagnosis `json:"diagnosis,omitzero"`
	// Aborted is set if Node.abort has ended the job.
	Aborted bool `json:"aborted,omitempty"`
	// Wall is the wall time that the run took.
	Wall time.Duration `json:"wall"`
	// Load is nil for a failed run, and in results that an earlier release wrote.
	Load *loadReading `json:"load,omitempty"`
	// Sweep is zero for a single run.
	Sweep api.SweepProgress `json:"sweep,omitzero"`
}

const (
	resultFile = "result.json"
	filesDir   = "files"
	// maxLoggedResultBytes is the size in bytes above which a result is logged without its summary.
	maxLoggedResultBytes = control.MaxResult / 4
)

func (s store) job(id string) (string, error) {
	if !control.IsJobID(id) {
		return "", fmt.Errorf("%q is not a job ID, such as job-1", id)
	}
	dir := filepath.Join(s.dir, "jobs", id)
	if s.copyID == "" {
		return dir, nil
	}
	return filepath.Join(dir, copyPrefix+string(s.copyID)), s.copyID.check()
}

// filesOf returns the subdirectory of a job's directory that holds its result files.
func filesOf(dir string) string { return filepath.Join(dir, filesDir) }

// create makes an empty directory for a job's files. It first removes what this node has written
// for the job, which is left over from an earlier cluster or attempt.
func (s store) create(id string) (files string, err error) {
	dir, err := s.job(id)
	if err != nil {
		return "", err
	}
	if err := s.removeOwn(id); err != nil {
		return "", err
	}
	files = filesOf(dir)
	return files, os.MkdirAll(files, 0o700)
}

// remove deletes a job's results, with all copies.
func (s store) remove(id string) error {
	dir, err := s.job(id)
	if err != nil {
		return err
	}
	return os.RemoveAll(dir)
}

// finish writes the result of a job whose files are complete.
func (s store) finish(id string, r *result) error {
	dir, err := s.job(id)
	if err != nil {
		return err
	}
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return stored.WriteFile(filepath.Join(dir, resultFile), data)
}

// files lists a job's result files, in the order of the summary if there is one.
func (s store) files(id string, sum *summary.Summary) (list []api.File, err error) {
	dir, err := s.job(id)
	if err != nil {
		return nil, err
	}
	var names []string
	if sum != nil {
		names = sum.Outputs
	} else if names, err = completeFiles(filesOf(dir)); err != nil {
		return nil, err
	}
	for _, name := range names {
		info, err := os.Stat(filepath.Join(filesOf(dir), filepath.Base(name)))
		if err != nil {
			return nil, err
		}
		list = append(list, api.File{Name: filepath.Base(name), Size: info.Size()})
	}
	return list, nil
}

// completeFiles lists the regular files in dir that are not partial, sorted by name.
func completeFiles(dir string) (names []string, err error) {
	entries, err := stray.ReadDirWithout(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if e.Type().IsRegular() && !strings.HasSuffix(e.Name(), ".partial") {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

// load returns a job's result, or nil if this node does not store it.
func (s store) load(id string) (*result, error) {
	dir, err := s.job(id)
	if err != nil {
		return nil, err
	}
	data, err := os.ReadFile(filepath.Join(dir, resultFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	r := &result{}
	if err := json.Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("%s of %s is damaged: %w", resultFile, id, err)
	}
	return r, nil
}

// open opens a file that the result of a job lists.
func (s store) open(id, name string) (*os.File, error) {
	r, err := s.load(id)
	switch {
	case err != nil:
		return nil, err
	case r == nil:
		return nil, api.Errorf(api.NotFound, "the files of %s are no longer on this node", id)
	}
	if !slices.ContainsFunc(r.Files, func(f api.File) bool { return f.Name == name }) {
		return nil, api.Errorf(api.NotFound, "%s has no file %q", id, name)
	}
	dir, _ := s.job(id) // load has checked the ID
	return os.OpenInRoot(filesOf(dir), name)
}

// read returns up to calls.MaxData bytes of a result file, starting at offset.
func (s store) read(id, name string, offset int64) ([]byte, error) {
	f, err := s.open(id, name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data := make([]byte, calls.MaxData)
	n, err := f.ReadAt(data, offset)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return data[:n], err
}

// jobs lists the names of the jobs' directories.
func (s store) jobs() (ids []string, err error) {
	entries, err := stray.ReadDirWithout(filepath.Join(s.dir, "jobs"))
	for _, e := range entries {
		ids = append(ids, e.Name())
	}
	return ids, err
}
