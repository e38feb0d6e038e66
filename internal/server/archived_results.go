package server

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
)

// In the archive, the results of a job are plain files in RUN/results. The job's record is written
// there last, so results without a record are incomplete.
const (
	archivedResultsDir = "results"
	recordName         = "job"
	recordHeader       = "simnode job, record 1, sha256 "
)

// jobRecord describes a job whose results are in the archive.
type jobRecord struct {
	Job *control.Job `json:"job"`
	// Result includes the summary, even if the summary is too large for the Raft log.
	Result *result `json:"result"`
	// Hashes holds the SHA-256 of each file, by name.
	Hashes map[string]string `json:"hashes"`
}

func resultKey(name string) string { return archivedResultsDir + "/" + name }

// putResults copies a job's results from a store of this node to the archive.
func (n *Node) putResults(ctx context.Context, from store, job control.Job, r *result) error {
	hashes := map[string]string{}
	for _, f := range r.Files {
		hash, err := n.putResultFile(ctx, from, job.ID, f)
		if err != nil {
			return err
		}
		hashes[f.Name] = hash
	}
	return n.putRecord(ctx, job, r, hashes)
}

func (n *Node) putRecord(ctx context.Context, job control.Job, r *result, hashes map[string]string) error {
	job.Gate = nil // the inputs are among the files
	job.Rows = nil
	// The record outlasts the time for which the job is kept.
	job.Team.KeptUntil = 0
	job.Team.EndedAt = 0
	job.Team.Promised = 0
	data, err := stored.Seal(recordHeader, jobRecord{Job: &job, Result: r, Hashes: hashes})
	if err != nil {
		return err
	}
	return n.putResultObject(ctx, job.ID, recordName, bytes.NewReader(data), int64(len(data)))
}

// archiveBeforeEnd copies to the archive the results with which a job is about to end. It gives up
// if the archive hangs. The record cannot yet say how the job ends, so the history corrects it later.
func (n *Node) archiveBeforeEnd(ctx context.Context, job control.Job, ref resultRef) error {
	from, r, err := n.findResult(ref)
	if err != nil {
		return err
	}
	if _, err := n.archivedRecord(ctx, job.ID); err != nil { // this call has a short timeout
		return err
	}
	var size int64
	for _, f := range r.Files {
		size += f.Size
	}
	ctx, cancel := context.WithTimeout(ctx, n.archiveTimeout(size))
	defer cancel()
	if err := endByResult(&job, r); err != nil {
		return err
	}
	return n.putResults(ctx, from, job, r)
}

// archiveTimeout returns the time that a copy of so many bytes to the archive may take.
func (n *Node) archiveTimeout(size int64) time.Duration {
	startedGiB := 1 + size>>30
	return n.exec.archive.times.Copy * time.Duration(startedGiB)
}

func (n *Node) putResultFile(ctx context.Context, from store, id string, f api.File) (hash string, err error) {
	file, err := from.open(id, f.Name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.CopyN(sum, file, f.Size); err != nil {
		return "", fmt.Errorf("reading %s: %w", file.Name(), err)
	}
	return hex.EncodeToString(sum.Sum(nil)), n.putResultObject(ctx, id, f.Name, file, f.Size)
}

func (n *Node) putResultObject(ctx context.Context, id, name string, content io.ReaderAt, size int64) error {
	timeout := n.archiveTimeout(size)
	left, err := n.exec.archive.inRun(ctx, timeout, n.exec.runName(id), func(ctx context.Context, a *archive.Archive) error {
		return a.Put(ctx, resultKey(name), content, size)
	})
	if left != nil {
		wait.For(ctx, left) // further calls would hang too
	}
	return err
}

// archivedRecord returns the record of a job, or nil if no archive has the job's results.
func (n *Node) archivedRecord(ctx context.Context, id string) (*jobRecord, error) {
	if n.exec.archive == nil || !wasAssigned(id, n.machine.state.Load()) {
		return nil, nil
	}
	var data bytes.Buffer
	var found bool
	timeout := n.exec.archive.times.Look
	_, err := n.exec.archive.inRun(ctx, timeout, n.exec.runName(id), func(ctx context.Context, a *archive.Archive) error {
		objects, err := a.List(ctx, archivedResultsDir)
		_, found = objects[recordName]
		if err != nil || !found {
			return err
		}
		return a.Get(ctx, resultKey(recordName), &data)
	})
	if err != nil {
		return nil, n.unreadableArchive(err)
	}
	if !found {
		return nil, nil
	}
	record := new(jobRecord)
	err = stored.Unseal(recordHeader, data.Bytes(), record)
	if err != nil || record.Job == nil || record.Result == nil {
		return nil, n.damagedResult(id, recordName)
	}
	return record, nil
}

// openArchived opens one of a record's files. If the file has changed, the last read fails.
func (n *Node) openArchived(ctx context.Context, record *jobRecord, name string) (io.ReadCloser, error) {
	id := record.Job.ID
	want, ok := record.Hashes[name]
	if !ok {
		return nil, api.Errorf(api.NotFound, "%s has no file %q", id, name)
	}
	a, err := n.exec.archive.run(ctx, n.exec.runName(id))
	if err != nil {
		return nil, n.unreadableArchive(err)
	}
	r, w := io.Pipe()
	stop := context.AfterFunc(ctx, func() { w.CloseWithError(ctx.Err()) }) // the archive may hang
	go func() {
		defer stop()
		sum := sha256.New()
		err := a.Get(ctx, resultKey(name), io.MultiWriter(w, sum))
		switch {
		case saved.IsDamage(err), err == nil && hex.EncodeToString(sum.Sum(nil)) != want:
			err = n.damagedResult(id, name)
		case err != nil:
			err = n.unreadableArchive(err)
		}
		w.CloseWithError(err)
	}()
	return r, nil
}

func (n *Node) unreadableArchive(err error) error {
	return api.Errorf(api.Unavailable, "the archive of node %s cannot be read: %v", n.config.Name, err)
}

func (n *Node) damagedResult(id, name string) error {
	return api.Errorf(api.Conflict, "%s/%s in the archive is damaged or missing: restore it from a backup, "+
		"or submit the job again", n.exec.runName(id), resultKey(name))
}
