package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// The results of a finished job are stored on its recorder. When that node is drained, another node
// adopts them by copying them.

// adoptCopyTime is how long a node copies results for one askAdopt request before it answers. The
// next request continues the copy.
const adoptCopyTime = calls.Timeout / 5

// holder returns the name of a live node that stores want, the job's result in the Raft log. If it
// finds no such node, it returns "".
func (b backend) holder(ctx context.Context, job string, want *result) string {
	for _, name := range append([]string{b.config.Name, want.Recorder}, b.nodes.names()...) {
		if !b.nodes.isAlive(name) {
			continue
		}
		if r, err := b.resultAt(ctx, name, job); err == nil && r.is(want) {
			return name
		}
	}
	return ""
}

// is reports whether r is the result in the Raft log, and not the result of an attempt that was
// never logged.
func (r *result) is(logged *result) bool {
	return r != nil && logged != nil && r.Recorder == logged.Recorder && r.Wall == logged.Wall
}

// transferResults makes other nodes adopt each job result that this node stores and that matches
// the Raft log. It stops at the first result that no node adopts.
func (n *Node) transferResults(ctx context.Context) error {
	for _, job := range n.machine.state.Load().Jobs {
		logged, _ := decodeResult(job) // a result that cannot be decoded cannot be served either
		if own, _ := n.store.load(job.ID); !own.is(logged) {
			continue
		}
		if err := n.transferJobResults(ctx, job.ID); err != nil {
			return fmt.Errorf("the results of %s could not be copied to another node: %w", job.ID, err)
		}
	}
	return nil
}

func (n *Node) transferJobResults(ctx context.Context, job string) error {
	err := errors.New("no other node is staying in the cluster")
	for _, successor := range slices.DeleteFunc(n.nodes.except(n.config.Name), func(x control.Node) bool { return !x.Alive || x.Leaving || x.Draining }) {
		n.drain.report(fmt.Sprintf("copying the results of %s to node %s", job, successor.Name))
		for err = nil; err == nil; {
			var done bool
			done, err = askAdopt.Ask(ctx, n.peers, successor.Name, adoptRequest{Job: job, From: n.config.Name})
			if err == nil && done {
				return nil
			}
		}
	}
	return err
}

// askAdopt has a node call adopt.
var askAdopt = calls.Kind[adoptRequest, bool]{Name: "adopt"}

type adoptRequest struct {
	Job string
	// From is the node that has the results.
	From string
}

// adopt copies a job's results from another node for about adoptCopyTime, and reports whether the
// copy is complete.
func (n *Node) adopt(ctx context.Context, q adoptRequest) (done bool, err error) {
	n.adopting.Lock()
	defer n.adopting.Unlock()
	dir, err := n.store.job(q.Job)
	if err != nil {
		return false, err
	}
	r, err := backend{n}.resultAt(ctx, q.From, q.Job)
	if err != nil {
		return false, err
	}
	partial, until := filepath.Join(dir, "adopting"), time.Now().Add(adoptCopyTime)
	if err := os.MkdirAll(partial, 0o700); err != nil {
		return false, err
	}
	for _, f := range r.Files {
		source := &remoteFile{ctx: ctx, peers: n.peers, node: q.From, job: q.Job, name: f.Name}
		if err := continueCopy(partial, f, source, until); err != nil || source.left > 0 {
			return false, err
		}
	}
	if err := saved.ReplaceDir(filesOf(dir), partial); err != nil {
		return false, err
	}
	err = n.store.finish(q.Job, r)
	n.history.loop.Wake()
	if n.drain.started() { // check for a drain last: one that starts later passes these results on
		err = fmt.Errorf("node %s is draining too", n.config.Name)
	}
	return err == nil, err
}

// continueCopy appends the missing bytes to the copy of file in dir, until the copy is complete or
// the deadline until has passed.
func continueCopy(dir string, file api.File, source *remoteFile, until time.Time) (err error) {
	f, err := os.OpenFile(filepath.Join(dir, filepath.Base(file.Name)), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Sync(), f.Close()) }()
	source.at, err = f.Seek(0, io.SeekEnd)
	source.left = file.Size - source.at
	for err == nil && source.left > 0 && time.Now().Before(until) {
		_, err = io.CopyN(f, source, min(calls.MaxData, source.left))
	}
	return err
}
