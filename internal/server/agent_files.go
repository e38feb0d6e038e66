package server

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record/agentwriter"
	"github.com/simnode/simnode/sim"
)

// Each member writes the agents of its regions itself: into the output directory if it is a local
// node, and otherwise into the job's run in the archive, which outlives it. The recorder lists them.

// setUpExport sets s.export if the job writes agents.
func (h *executorHost) setUpExport(s *task) error {
	if s.plan.WritesAgents() && !h.storage.hasAgentPlace() {
		return &control.Unable{Err: errNoAgentPlace}
	}
	s.export = s.plan.AgentExport(h.storage.agentPlace(s))
	return nil
}

func (k nodeStorage) hasAgentPlace() bool { return k.e.archive != nil }

func (k nodeStorage) agentPlace(s *task) agentwriter.Place {
	// If a crash leaves a draft behind, the node's next start removes it along with the rest of
	// fetchedDir.
	drafts := filepath.Join(k.e.store.dir, fetchedDir, agentfiles.Root)
	send := func(key string, file *agentfiles.Draft) error {
		return k.e.inOwnRun(s, file.Size(), func(ctx context.Context, a *archive.Archive) error {
			return a.Put(ctx, key, file, file.Size())
		})
	}
	return agentwriter.Place{Dir: drafts, Send: send}
}

// inOwnRun calls f with the job's run in the archive, to transfer a number of bytes. The job waits
// meanwhile, so after an error it retries only for as long as one copy may take.
func (h *executorHost) inOwnRun(s *task, bytes int64, f func(context.Context, *archive.Archive) error) error {
	times, began := h.archive.times, time.Now()
	timeout := times.Copy * time.Duration(1+bytes>>30)
	for pause := times.Pause; ; pause = min(2*pause, maxRetryDelay) {
		left, err := h.archive.inRun(s.ctx, timeout, h.runName(s.job.ID), f)
		if err == nil || left != nil || time.Since(began) > times.Copy || s.ctx.Err() != nil {
			return err
		}
		h.log.Warn("cannot write agents to the archive; retrying", "job", s.job.ID, "error", err)
		if wait.Sleep(s.ctx, pause) != nil {
			return errDropped
		}
	}
}

// adoptAgents copies the agents up to checkpoint c from the run that the job continues to its own.
// The recorded files of c are in dir.
func (k nodeStorage) adoptAgents(s *task, c *control.Checkpoint, dir string) error {
	if s.export == nil || c == nil || !s.job.Origin(c) {
		return nil
	}
	files, err := agentfiles.LoadIndex(filepath.Join(dir, agentfiles.Index+".partial"))
	if errors.Is(err, os.ErrNotExist) {
		return nil // that run wrote no agents
	}
	if err != nil {
		return &unreadable{c.Recorder, err}
	}
	return k.e.fromArchive(s, c, c.Recorder, func(ctx context.Context, from *archive.Archive) error {
		own, err := k.e.archive.run(ctx, k.e.runName(s.job.ID))
		if err != nil {
			return err
		}
		return s.fetched.write(agentfiles.Root, func(scratch string) error {
			return agentfiles.Transfer(ctx, from, own, scratch, files)
		})
	})
}

// sendFinalAgents writes this member's agents at the end of a job, and sends the receipt as the
// first piece of its result. The regions of an interrupted job may have stopped in different steps,
// so its receipt is empty.
func (e *executor) sendFinalAgents(s *task, at sim.Time, how control.Ending) {
	if s.export == nil {
		return
	}
	var receipt agents.Receipt
	if how == control.EndReached || how == control.EndStopped {
		receipt = s.export.Final(int64(min(at, s.plan.Program.End)))
	}
	e.awaitRecorder()
	e.input(control.FinalPart{Epoch: s.job.Epoch, Data: receipt})
}

// takeReceipt keeps a piece of a member's result if it comes from sendFinalAgents.
func (r *recording) takeReceipt(w *work) bool {
	if _, has := r.receipts[w.from]; has || w.last || r.task.export == nil {
		return false
	}
	r.receipts[w.from] = w.data
	return true
}

// listFinalAgents passes the members' last receipts to the recorder.
func (r *recording) listFinalAgents(end sim.Time) error {
	for member := range r.task.job.Members {
		if receipt := r.receipts[member]; len(receipt) > 0 {
			o := sim.Observation{Time: end, Series: sim.TraceSeries, Op: agents.OpExported, Row: receipt}
			if err := r.recorder.Observe([]sim.Observation{o}); err != nil {
				return err
			}
		}
	}
	return nil
}

func (k nodeStorage) pruneAgents(s *task, dir string) error {
	if s.export == nil {
		return nil
	}
	listed, err := agentfiles.LoadIndex(filepath.Join(dir, agentfiles.Index))
	if err != nil {
		return err
	}
	var stored agentfiles.Sizes
	err = k.e.inOwnRun(s, 0, func(ctx context.Context, a *archive.Archive) (err error) {
		stored, err = agentfiles.PruneStore(ctx, a, listed)
		return err
	})
	if err == nil {
		s.plan.AgentsAreStored(stored)
	}
	return err
}

// openAgents opens a file of a job's agents in the archive.
func (n *Node) openAgents(ctx context.Context, id, key string) (io.ReadCloser, error) {
	a, err := n.exec.archive.run(ctx, n.exec.runName(id))
	if err != nil {
		return nil, n.unreadableArchive(err)
	}
	r, w := io.Pipe()
	stop := context.AfterFunc(ctx, func() { w.CloseWithError(ctx.Err()) }) // the archive may hang
	go func() {
		defer stop()
		err := a.Get(ctx, key, w)
		if errors.As(err, new(*archive.DamageError)) {
			err = api.Errorf(api.NotFound, "the archive has no file %s/%s", n.exec.runName(id), key)
		} else if err != nil {
			err = n.unreadableArchive(err)
		}
		w.CloseWithError(err)
	}()
	return r, nil
}
