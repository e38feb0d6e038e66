package sweeps

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/sweep"
)

const (
	// blockWait is the longest that a node waits for rows before it responds.
	blockWait = 200 * time.Millisecond
	// workersLease is the time without a request after which a node stops its workers.
	workersLease = 2 * calls.Timeout
)

var askBlock = calls.Kind[block, blockResponse]{Name: "block"}

// block asks a node's workers to run replications and to return the rows that they have finished. A
// block with First set starts new workers in place of any others. After a failed request, the
// leader does not know which replications the workers hold, so it starts new workers.
type block struct {
	Job   string   `json:"job"`
	Crew  string   `json:"crew"`
	First bool     `json:"first,omitempty"`
	Runs  []runKey `json:"runs,omitempty"`
	// At has the positions of the points in Runs, if the sweep is a fit.
	At map[int][]float64 `json:"at,omitempty"`
	// WorkerPerRun is set if the runs need sweep.Pool.UseWorkerPerRun.
	WorkerPerRun bool `json:"worker_per_run,omitempty"`
}

type blockResponse struct {
	// Rows holds the finished rows in JSON.
	Rows []byte
	// Timing covers the sweep's runs on the node.
	Timing sweep.Timing
	// Build is the hash of the executable that computes those runs.
	Build string
}

// sweepTask is a replication that waits for a worker.
type sweepTask struct {
	run runKey
	at  []float64
}

// crew is one set of worker processes for a sweep.
type crew struct {
	id      string
	workers int
	ctx     context.Context
	end     context.CancelCauseFunc
	lease   *time.Timer
	todo    chan sweepTask
	rows    chan []byte
	// pool is nil until the sweep has been opened.
	pool atomic.Pointer[sweep.Pool]
	// workerPerRun is set once a block has had WorkerPerRun.
	workerPerRun atomic.Bool
	// held counts the replications whose rows have not been sent.
	held int
}

// Workers computes the runs that the leader hands to this node, and keeps their tables.
type Workers struct {
	// ctx ends when the node stops.
	ctx   context.Context
	host  *Host
	group sync.WaitGroup

	// mu is held while a block is served.
	mu sync.Mutex
	// current is nil before the first block.
	current *crew
}

// NewWorkers returns the workers of a node that stops when ctx is done.
func NewWorkers(ctx context.Context, host *Host) *Workers {
	return &Workers{ctx: ctx, host: host}
}

// ServeCalls registers the calls with which the leader reaches the workers.
func (w *Workers) ServeCalls(p *calls.Peers) {
	askBlock.Serve(p, w.takeBlock)
	askKept.Serve(p, w.serveKeptTable)
}

// Held returns the number of replications whose rows this node owes the leader.
func (w *Workers) Held() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.current == nil {
		return 0
	}
	return w.current.held
}

// Wait waits until the worker processes have ended. No call may be in progress.
func (w *Workers) Wait() { w.group.Wait() }

func (w *Workers) takeBlock(ctx context.Context, b block) (blockResponse, error) {
	job := w.host.State().Job(b.Job)
	if !w.isGivenTo(job) && w.host.CatchUp(ctx) == nil {
		job = w.host.State().Job(b.Job)
	}
	if !w.isGivenTo(job) {
		return blockResponse{}, fmt.Errorf("its copy of the cluster log does not give it to %s", b.Job)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	c := w.current
	if b.First {
		if c != nil {
			c.end(nil)
		}
		c = w.startCrew(job, b.Crew)
		w.current = c
	}
	if c == nil || c.id != b.Crew {
		return blockResponse{}, errors.New("its workers were restarted")
	}
	if b.WorkerPerRun {
		c.workerPerRun.Store(true)
	}
	rows, err := c.exchange(ctx, b.Runs, b.At)
	a := blockResponse{Rows: rows, Build: version.Build()}
	if pool := c.pool.Load(); pool != nil {
		a.Timing = pool.Timing()
	}
	return a, err
}

// isGivenTo reports whether a job, which may be nil, has this node.
func (w *Workers) isGivenTo(job *control.Job) bool {
	return job != nil && slices.Contains(job.Nodes(), w.host.Name)
}

func (w *Workers) startCrew(job *control.Job, id string) *crew {
	c := &crew{id: id, workers: runsAtOnce(job, w.host.Workers), todo: make(chan sweepTask, maxBlock), rows: make(chan []byte, maxBlock)}
	live, cancel := w.host.While(w.ctx, job.ID, w.isGivenTo)
	c.ctx, c.end = context.WithCancelCause(live)
	c.lease = time.AfterFunc(workersLease, func() { c.end(errors.New("it lost contact with the coordinator")) })
	w.group.Go(func() {
		defer cancel()
		if w.host.Monitor.Begin(c.ctx, job) != nil {
			return
		}
		crash.Blame(c.ctx, job)
		s, err := w.host.openSweep(job)
		if err != nil {
			c.end(err)
			return
		}
		pool := s.NewPool(c.workers, job.Spec.Regions)
		defer pool.Close()
		pool.SetNotify(func(message string) { w.host.Log.Warn(message, "job", job.ID) })
		pool.SetTableDir(string(w.host.keptTables(job.ID)))
		c.pool.Store(pool)
		var group sync.WaitGroup
		for range c.workers {
			group.Go(func() { c.end(c.work(s, pool)) })
		}
		group.Wait()
	})
	return c
}

func (c *crew) work(s *sweep.Sweep, pool *sweep.Pool) (err error) {
	for err == nil {
		select {
		case t := <-c.todo:
			if c.workerPerRun.Load() {
				pool.UseWorkerPerRun()
			}
			if t.at != nil {
				err = s.Template.Place(t.run[0], t.at)
			}
			if err == nil {
				err = pool.Run(c.ctx, t.run[0], t.run[1:], c.finish)
			}
		case <-c.ctx.Done():
			err = c.ctx.Err()
		}
	}
	return err
}

func (c *crew) finish(r sweep.Row) error {
	data, err := json.Marshal(r)
	if len(data) > calls.MaxData {
		reason := fmt.Sprintf("it has too many numeric results (%d): select fewer with sweep.outputs", len(r.Outputs))
		data, err = json.Marshal(sweep.Row{
			Point: r.Point, Replication: r.Replication, Error: reason,
			Isolated: r.Isolated, Unrepeatable: r.Unrepeatable,
		})
	}
	if err == nil {
		c.rows <- data
	}
	return err
}

// exchange queues replications and returns finished rows. It returns as soon as a worker runs out
// of work or the rows reach calls.MaxData bytes, and at the latest after blockWait.
func (c *crew) exchange(ctx context.Context, runs []runKey, at map[int][]float64) (rows []byte, err error) {
	if c.held+len(runs) > maxBlock {
		return nil, fmt.Errorf("%d replications at once: the limit is %d", c.held+len(runs), maxBlock)
	}
	c.lease.Reset(workersLease)
	c.held += len(runs)
	for _, run := range runs {
		c.todo <- sweepTask{run, at[run[0]]}
	}
	ctx, cancel := context.WithTimeout(ctx, blockWait)
	defer cancel()
	for c.held > 0 && len(rows) < calls.MaxData && (rows == nil || c.held >= c.workers || len(c.rows) > 0) {
		select {
		case row := <-c.rows:
			rows, c.held = append(rows, row...), c.held-1
		case <-ctx.Done():
			return rows, nil
		case <-c.ctx.Done():
			return nil, context.Cause(c.ctx)
		}
	}
	return rows, context.Cause(c.ctx)
}
