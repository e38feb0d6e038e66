package server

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

// sweepWorkers manages this node's worker processes for a sweep.
type sweepWorkers struct {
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

// currentWorkers holds this node's current sweep workers. Requests are served one at a time.
type currentWorkers struct {
	mu      sync.Mutex
	current *sweepWorkers
	group   sync.WaitGroup
}

func (n *Node) takeBlock(ctx context.Context, b block) (blockResponse, error) {
	job := n.machine.state.Load().Job(b.Job)
	if !n.isGivenTo(job) && n.catchUp(ctx) == nil {
		job = n.machine.state.Load().Job(b.Job)
	}
	if !n.isGivenTo(job) {
		return blockResponse{}, fmt.Errorf("its copy of the cluster log does not give it to %s", b.Job)
	}
	n.currentWorkers.mu.Lock()
	defer n.currentWorkers.mu.Unlock()
	c := n.currentWorkers.current
	if b.First {
		if c != nil {
			c.end(nil)
		}
		c = n.startSweepWorkers(job, b.Crew)
		n.currentWorkers.current = c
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
func (n *Node) isGivenTo(job *control.Job) bool {
	return job != nil && slices.Contains(job.Nodes(), n.config.Name)
}

func (n *Node) startSweepWorkers(job *control.Job, id string) *sweepWorkers {
	c := &sweepWorkers{id: id, workers: runsAtOnce(job, n.config.Workers), todo: make(chan sweepTask, maxBlock), rows: make(chan []byte, maxBlock)}
	live, cancel := n.while(n.ctx, job.ID, n.isGivenTo)
	c.ctx, c.end = context.WithCancelCause(live)
	c.lease = time.AfterFunc(workersLease, func() { c.end(errors.New("it lost contact with the coordinator")) })
	n.currentWorkers.group.Go(func() {
		defer cancel()
		if n.monitor.Begin(c.ctx, job) != nil {
			return
		}
		crash.Blame(c.ctx, job)
		s, err := n.openSweep(job)
		if err != nil {
			c.end(err)
			return
		}
		pool := s.NewPool(c.workers, job.Spec.Regions)
		defer pool.Close()
		pool.SetNotify(func(message string) { n.log.Warn(message, "job", job.ID) })
		pool.SetPools(len(job.Nodes()))
		pool.SetTableDir(string(n.keptTables(job.ID)))
		c.pool.Store(pool)
		var group sync.WaitGroup
		for range c.workers {
			group.Go(func() { c.end(c.work(s, pool)) })
		}
		group.Wait()
	})
	return c
}

func (c *sweepWorkers) work(s *sweep.Sweep, pool *sweep.Pool) (err error) {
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

func (c *sweepWorkers) finish(r sweep.Row) error {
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
func (c *sweepWorkers) exchange(ctx context.Context, runs []runKey, at map[int][]float64) (rows []byte, err error) {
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
