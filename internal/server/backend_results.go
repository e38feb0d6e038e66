package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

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

// location says where the results of a job can be read: on a node, or else in the archive.
type location struct {
	// result includes the summary.
	result *result
	node   string
	record *jobRecord
}

// locateResults finds the results of a job. It prefers a live node to the archive.
func (b backend) locateResults(ctx context.Context, id string) (none location, _ error) {
	job := b.job(id)
	if job == nil {
		record, err := b.archivedRecord(ctx, id)
		if record == nil {
			return none, cmp.Or[error](err, api.Errorf(api.NotFound, "no job %q", id))
		}
		return location{result: record.Result, record: record}, nil
	}
	logged, err := loggedResult(job)
	if err != nil {
		return none, err
	}
	if node, r := b.holder(ctx, id, logged); node != "" {
		return location{result: r, node: node}, nil
	}
	record, err := b.archivedRecord(ctx, id)
	if err != nil {
		return none, err
	}
	if record != nil && record.Result.is(logged) {
		return location{result: record.Result, record: record}, nil
	}
	err = api.Errorf(api.Unavailable, "the files of %s are on node %s, which is down, and no running "+
		"node has a copy: start that node", id, logged.Recorder)
	if b.nodes.isAlive(logged.Recorder) { // asking the recorder tells the user what has become of them
		var r *result
		if r, err = b.resultAt(ctx, logged.Recorder, id, logged); err == nil {
			return location{result: r, node: logged.Recorder}, nil
		}
	}
	return none, withRewriteAdvice(displayedJob(job), err)
}

// holder returns a live node that stores logged, the job's result in the Raft log, and the result as
// that node has it. If it finds no such node, it returns "".
func (b backend) holder(ctx context.Context, job string, logged *result) (string, *result) {
	first := slices.Compact([]string{b.config.Name, logged.Recorder})
	others := slices.DeleteFunc(b.nodes.names(), func(name string) bool { return slices.Contains(first, name) })
	for _, name := range slices.Concat(first, others) {
		if !b.nodes.isAlive(name) {
			continue
		}
		if r, err := b.resultAt(ctx, name, job, logged); err == nil {
			return name, r
		}
	}
	return "", nil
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
	at, err := b.locateResults(ctx, id)
	return at.result, err
}

// resultAt returns logged, a job's result in the Raft log, as the given node stores it.
func (b backend) resultAt(ctx context.Context, node, id string, logged *result) (*result, error) {
	r, err := askResult.Ask(ctx, b.peers, node, resultRef{Job: id, Result: logged.id()})
	if err == nil && r == nil {
		err = fmt.Errorf("node %s responded without the result of %s", node, id)
	}
	return r, err
}

var (
	// askResult returns a result that a node stores.
	askResult = calls.Kind[resultRef, *result]{Name: "result"}
	// askFile returns up to calls.MaxData bytes of a file that such a result lists.
	askFile = calls.Kind[fileRequest, []byte]{Name: "file"}
)

type fileRequest struct {
	resultRef
	Name   string
	Offset int64
}

// findResult is store.find with an error for a result that this node lacks.
func (n *Node) findResult(ref resultRef) (store, *result, error) {
	s, r, err := n.store.find(ref)
	if err == nil && r == nil {
		err = api.Errorf(api.NotFound, "the results of %s are no longer in the data directory of node %s", ref.Job, n.config.Name)
	}
	return s, r, err
}

func (n *Node) serveResult(_ context.Context, q resultRef) (*result, error) {
	_, r, err := n.findResult(q)
	return r, err
}

func (n *Node) serveFile(_ context.Context, q fileRequest) ([]byte, error) {
	s, _, err := n.findResult(q.resultRef)
	if err != nil {
		return nil, err
	}
	return s.read(q.Job, q.Name, q.Offset)
}

// OpenFile implements api.Backend.
func (b backend) OpenFile(ctx context.Context, id, name string) (io.ReadCloser, error) {
	if agentfiles.IsKey(name) {
		return b.openAgents(ctx, id, name)
	}
	at, err := b.locateResults(ctx, id)
	if err != nil {
		return nil, err
	}
	if at.record != nil {
		return b.openArchived(ctx, at.record, name)
	}
	ref := resultRef{Job: id, Result: at.result.id()}
	if at.node == b.config.Name {
		s, _, err := b.findResult(ref)
		if err != nil {
			return nil, err
		}
		return s.open(id, name)
	}
	for _, f := range at.result.Files {
		if f.Name == name {
			next := fileRequest{resultRef: ref, Name: name}
			return &remoteFile{ctx: ctx, peers: b.peers, node: at.node, next: next, left: f.Size}, nil
		}
	}
	return nil, api.Errorf(api.NotFound, "%s has no file %q", id, name)
}

// remoteFile reads a result file from another node, one piece at a time.
type remoteFile struct {
	ctx   context.Context
	peers *calls.Peers
	node  string
	next  fileRequest
	left  int64
	data  []byte
}

// Read implements io.Reader.
func (f *remoteFile) Read(p []byte) (int, error) {
	if len(f.data) == 0 {
		if f.left <= 0 {
			return 0, io.EOF
		}
		data, err := askFile.Ask(f.ctx, f.peers, f.node, f.next)
		if err != nil {
			return 0, err
		}
		if len(data) == 0 {
			return 0, fmt.Errorf("%s of %s on node %s ends %d bytes early: %w", f.next.Name, f.next.Job, f.node, f.left, io.ErrUnexpectedEOF)
		}
		f.data = data
		f.next.Offset += int64(len(data))
		f.left -= int64(len(data))
	}
	n := copy(p, f.data)
	f.data = f.data[n:]
	return n, nil
}

// Close implements io.Closer.
func (f *remoteFile) Close() error { return nil }
