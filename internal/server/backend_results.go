package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// ArchivedJob implements api.ClusterBackend.
func (b backend) ArchivedJob(ctx context.Context, id string) (*control.Job, api.Progress, error) {
	record, err := b.archivedRecord(ctx, id)
	if record == nil {
		return nil, api.Progress{}, err
	}
	job := displayedJob(record.Job)
	return job, b.progressOf(ctx, job), nil
}

// loggedResult returns the result of a job that has left files, as the Raft log holds it.
func loggedResult(job *control.Job) (*result, error) {
	r, err := decodeResult(job)
	if err == nil && (r == nil || r.Recorder == "") {
		err = api.Errorf(api.NotFound, "%s has no results: %s", job.ID, cmp.Or(job.Reason, string(job.Phase)))
	}
	return r, err
}

// locateResults returns either the node to ask for a job's results or, if no live node has them and
// the archive does, their record.
func (b backend) locateResults(ctx context.Context, id string) (node string, _ *jobRecord, _ error) {
	job := b.job(id)
	if job == nil {
		record, err := b.archivedRecord(ctx, id)
		if record == nil && err == nil {
			err = api.Errorf(api.NotFound, "no job %q", id)
		}
		return "", record, err
	}
	logged, err := loggedResult(job)
	if err != nil {
		return "", nil, err
	}
	if node := b.holder(ctx, id, logged); node != "" {
		return node, nil, nil
	}
	record, err := b.archivedRecord(ctx, id)
	if err != nil || (record != nil && record.Result.is(logged)) {
		return "", record, err
	}
	err = api.Errorf(api.Unavailable, "the files of %s are on node %s, which is down: start that node",
		id, logged.Recorder)
	if b.nodes.isAlive(logged.Recorder) { // asking the recorder tells the user what has become of them
		if _, err = b.resultAt(ctx, logged.Recorder, id); err == nil {
			return logged.Recorder, nil, nil
		}
	}
	return "", nil, withRewriteAdvice(displayedJob(job), err)
}

// withRewriteAdvice adds to the reason why the files of a job from displayedJob are out of reach
// the command that writes them again, if there is one.
func withRewriteAdvice(job *control.Job, reason error) error {
	// A stopped job would go on beyond the time at which its files end.
	endsAsBefore := job.Outcome() == control.OutcomeDone || job.Outcome() == control.OutcomeFailed
	answer, ok := errors.AsType[*api.Error](reason)
	if !ok || !endsAsBefore || !job.Team.IsResumable() || job.Spec.Sweep {
		return reason
	}
	advised := api.Errorf(answer.Kind, "%s; simnode resume %s writes the files again on the available nodes",
		answer.Text, job.ID)
	return rewritable{advised}
}

// rewritable is the error for files that are out of reach, and that a resume writes again.
type rewritable struct{ error }

func (e rewritable) Unwrap() error { return e.error }

// Results implements api.Backend.
func (b backend) Results(ctx context.Context, id string) (api.Results, error) {
	r, err := b.wholeResult(ctx, id)
	if err != nil {
		return api.Results{}, err
	}
	return api.Results{Summary: []byte(r.Summary), Files: r.Files}, nil
}

// wholeResult returns a job's result, with a summary that the Raft log may lack.
func (b backend) wholeResult(ctx context.Context, id string) (*result, error) {
	if job := b.job(id); job != nil {
		if r, err := loggedResult(job); err != nil || r.Summary != "" || job.Phase != control.Done {
			return r, err
		}
	}
	node, record, err := b.locateResults(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case record != nil:
		return record.Result, nil
	}
	return b.resultAt(ctx, node, id)
}

// resultAt returns the result of a job that is stored on the given node.
func (b backend) resultAt(ctx context.Context, node, id string) (*result, error) {
	r, err := askResult.Ask(ctx, b.peers, node, resultRequest{Job: id})
	if err == nil && r == nil {
		err = fmt.Errorf("node %s responded without the result of %s", node, id)
	}
	return r, err
}

var (
	// askResult returns the result of a job that a node stores.
	askResult = calls.Kind[resultRequest, *result]{Name: "result"}
	// askFile returns up to calls.MaxData bytes of a file that such a result lists.
	askFile = calls.Kind[fileRequest, []byte]{Name: "file"}
)

type resultRequest struct{ Job string }

type fileRequest struct {
	Job, Name string
	Offset    int64
}

func (n *Node) serveResult(_ context.Context, q resultRequest) (*result, error) {
	r, err := n.store.load(q.Job)
	if err == nil && r == nil {
		err = api.Errorf(api.NotFound, "the results of %s are no longer in the data directory of node %s", q.Job, n.config.Name)
	}
	return r, err
}

func (n *Node) serveFile(_ context.Context, q fileRequest) ([]byte, error) {
	return n.store.read(q.Job, q.Name, q.Offset)
}

// OpenFile implements api.Backend.
func (b backend) OpenFile(ctx context.Context, id, name string) (io.ReadCloser, error) {
	if agentfiles.IsKey(name) {
		return b.openAgents(ctx, id, name)
	}
	holder, record, err := b.locateResults(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case record != nil:
		return b.openArchived(ctx, record, name)
	case holder == b.config.Name:
		return b.store.open(id, name)
	}
	r, err := b.resultAt(ctx, holder, id)
	if err != nil {
		return nil, err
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
	peers           *calls.Peers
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
		data, err := askFile.Ask(f.ctx, f.peers, f.node, fileRequest{Job: f.job, Name: f.name, Offset: f.at})
		if err != nil {
			return 0, err
		}
		if len(data) == 0 {
			return 0, fmt.Errorf("%s of %s on node %s ends %d bytes early: %w", f.name, f.job, f.node, f.left, io.ErrUnexpectedEOF)
		}
		f.data = data
		f.at += int64(len(data))
		f.left -= int64(len(data))
	}
	n := copy(p, f.data)
	f.data = f.data[n:]
	return n, nil
}

// Close implements io.Closer.
func (f *remoteFile) Close() error { return nil }
