package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
)

// Results implements api.Backend.
func (b backend) Results(ctx context.Context, id string) (api.Results, error) {
	job := b.job(id)
	if job == nil {
		return api.Results{}, api.Errorf(api.NotFound, "no job %q", id)
	}
	r, err := decodeResult(job)
	if err != nil {
		return api.Results{}, err
	}
	if r == nil || r.Recorder == "" {
		return api.Results{}, api.Errorf(api.NotFound, "%s has no results: %s", id, cmp.Or(job.Reason, string(job.Phase)))
	}
	if r.Summary == "" && job.Phase == control.Done {
		if r, err = b.resultAt(ctx, b.holder(ctx, id, r), id); err != nil {
			return api.Results{}, err
		}
	}
	return api.Results{Summary: []byte(r.Summary), Files: r.Files}, nil
}

// resultAt returns the result of a job that is stored on the given node.
func (b backend) resultAt(ctx context.Context, node, id string) (*result, error) {
	a, err := b.askNode(ctx, node, request{Ask: askResult, Job: id})
	if err != nil {
		return nil, err
	}
	if a.Result == nil {
		return nil, fmt.Errorf("node %s answered without the result of %s", node, id)
	}
	return a.Result, nil
}

// OpenFile implements api.Backend.
func (b backend) OpenFile(ctx context.Context, id, name string) (io.ReadCloser, error) {
	job := b.machine.state.Load().Job(id)
	if job == nil {
		return nil, api.Errorf(api.NotFound, "no job %q", id)
	}
	r, err := decodeResult(job)
	if err != nil || r == nil || r.Recorder == "" {
		return nil, errors.Join(err, api.Errorf(api.NotFound, "%s has no files", id))
	}
	holder := b.holder(ctx, id, r)
	if holder == b.config.Name {
		return b.store.open(id, name)
	}
	for _, f := range r.Files {
		if f.Name == name {
			return &remoteFile{ctx: ctx, peers: b.peers, node: holder, job: id, name: name, left: f.Size}, nil
		}
	}
	return nil, api.Errorf(api.NotFound, "%s has no file %q", id, name)
}

// remoteFile reads a result file from another node, one piece at a time.
type remoteFile struct {
	ctx             context.Context
	peers           *peers
	node, job, name string
	at, left        int64
	data            []byte
}

// Read implements io.Reader.
func (f *remoteFile) Read(p []byte) (int, error) {
	if len(f.data) == 0 {
		if f.left <= 0 {
			return 0, io.EOF
		}
		a, err := f.peers.ask(f.ctx, f.node, request{Ask: askFile, Job: f.job, File: f.name, Offset: f.at})
		if err != nil {
			return 0, err
		}
		if len(a.Data) == 0 {
			return 0, fmt.Errorf("%s of %s on node %s ends %d bytes early: %w", f.name, f.job, f.node, f.left, io.ErrUnexpectedEOF)
		}
		f.data = a.Data
		f.at += int64(len(a.Data))
		f.left -= int64(len(a.Data))
	}
	n := copy(p, f.data)
	f.data = f.data[n:]
	return n, nil
}

// Close implements io.Closer.
func (f *remoteFile) Close() error { return nil }
