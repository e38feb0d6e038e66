package server

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// sweepHost returns what package sweeps needs from this node.
func (n *Node) sweepHost() *sweeps.Host {
	h := &sweeps.Host{
		Name:       n.config.Name,
		Dir:        n.config.Dir,
		Workers:    n.config.Workers,
		UnableWait: n.config.Control.UnableWait,
		Log:        n.log,
		Monitor:    n.monitor,
		Guard:      guard,

		CheckpointEvery: n.config.sweepCheckpointEvery,

		State:   n.machine.state.Load,
		Watch:   n.machine.watch,
		While:   n.while,
		CatchUp: n.catchUp,
		Commit:  n.commitCommand,
		End:     n.endSweep,
		Note:    func(job *control.Job, text string) { n.noteStopIn(job, stopNote("%s", text)) },

		Peers:      n.peers,
		Nodes:      n.nodes.all,
		Boot:       func(node string) string { return n.cluster.Boot(node) }, // n.cluster is set later
		StepDown:   n.StepDown,
		IsDraining: n.drain.started,
		IsLeaving:  func() bool { return n.windingDown.Load() || n.drain.started() },

		Unpack:        func(hash string) (*sweep.Sweep, error) { return n.unpackSweep(n.bundle(hash)) },
		CreateResults: n.store.create,
		FinishResults: n.finishSweep,
		IsUnable:      func(err error) bool { return errors.As(blameDisk(err), new(*control.Unable)) },
	}
	if n.exec.archive != nil {
		h.Archive = jobArchive{n.exec.archive, n.exec.runName}
	}
	return h
}

// jobArchive is the sweeps.Archive of a node.
type jobArchive struct {
	all     *lazyArchive
	runName func(job string) string
}

func (a jobArchive) Look(ctx context.Context, job string, f func(context.Context, *archive.Archive) error) error {
	_, err := a.all.inRun(ctx, a.all.times.Look, a.runName(job), f)
	return err
}

func (a jobArchive) Copy(ctx context.Context, job string, f func(context.Context, *archive.Archive) error) error {
	_, err := a.all.inRun(ctx, a.all.times.Copy, a.runName(job), f)
	return err
}

// withLastLoss returns a job with the LastLoss that the notes of a sweep give.
func withLastLoss(job *control.Job) *control.Job {
	for _, note := range slices.Backward(job.Stops) {
		if loss := sweeps.Loss(job, note); loss != "" {
			seen := *job
			seen.LastLoss = loss
			return &seen
		}
	}
	return job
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
