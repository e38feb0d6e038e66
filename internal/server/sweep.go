package server

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// sweepHost returns what package sweeps needs from this node.
func (n *Node) sweepHost() *sweeps.Host {
	return &sweeps.Host{
		Name:       n.config.Name,
		Dir:        n.config.Dir,
		Workers:    n.config.Workers,
		UnableWait: n.config.Control.UnableWait,
		Log:        n.log,
		Monitor:    n.monitor,
		Guard:      guard,

		State:   n.machine.state.Load,
		Watch:   n.machine.watch,
		While:   n.while,
		CatchUp: n.catchUp,
		Commit:  n.commitCommand,
		End:     n.endSweep,

		Peers:      n.peers,
		Nodes:      n.nodes.all,
		Boot:       func(node string) string { return n.cluster.Boot(node) }, // n.cluster is set later
		StepDown:   n.StepDown,
		IsDraining: n.drain.started,

		Unpack:        func(hash string) (*sweep.Sweep, error) { return n.unpackSweep(n.bundle(hash)) },
		CreateResults: n.store.create,
		FinishResults: n.finishSweep,
		IsUnable:      func(err error) bool { return errors.As(blameDisk(err), new(*control.Unable)) },
	}
}

// finishSweep is sweeps.Host.FinishResults.
func (n *Node) finishSweep(job string, o sweeps.Outcome) ([]byte, error) {
	dir, err := n.store.job(job)
	if err != nil {
		return nil, err
	}
	res := &result{Recorder: n.config.Name, Events: o.Events, Wall: o.Wall, Sweep: o.Runs}
	if began := n.machine.beganAt(job); began > 0 {
		res.Wall = max(res.Wall, time.Since(time.UnixMilli(began)))
	}
	path := filepath.Join(filesOf(dir), summary.File)
	// Only a small summary goes into the Raft log. Clients read a larger one from its file.
	if info, err := os.Stat(path); err == nil && info.Size() < maxLoggedResultBytes/2 {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		res.Summary = string(text)
	}
	if res.Files, err = n.store.files(job, nil); err != nil {
		return nil, err
	}
	if err := n.store.finish(job, res); err != nil {
		return nil, err
	}
	return json.Marshal(res)
}

// endSweep is sweeps.Host.End.
func (n *Node) endSweep(ctx context.Context, end *control.End) error {
	if job := n.machine.state.Load().Job(end.Job); job != nil {
		if err := n.exec.results.secure(ctx, job, end.Result); err != nil {
			return err
		}
	}
	return n.commitCommand(ctx, control.Command{End: n.withOutcome(end)})
}

// submitSweep checks a sweep and adds it to the queue.
func (b backend) submitSweep(ctx context.Context, s api.Submission, client *spotcheck.Client) (string, error) {
	passed, err := b.check(ctx, s.Bundle, &check{Name: s.Name, Spec: s.Spec, Client: client})
	if err != nil {
		return "", err
	}
	job := &passed.Job
	job.Key = s.Key
	job.Spec = s.Spec
	job.Team.MaxNodes = s.MaxNodes
	return b.enqueue(ctx, job, s.Bundle)
}
