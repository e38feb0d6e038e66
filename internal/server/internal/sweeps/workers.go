package sweeps

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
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
	// cleanupEvery is the interval at which the files of ended jobs are removed.
	cleanupEvery = 5 * time.Second
)

var errLeaving = errors.New("it is leaving the cluster")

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
	// Checkpoints are those that the leader has seen of Runs. If there are any, Builds lists the builds
	// whose work counts.
	Checkpoints []placed `json:"checkpoints,omitempty"`
	Builds      []string `json:"builds,omitempty"`
}

type blockResponse struct {
	// Rows holds the finished rows in JSON.
	Rows []byte
	// Checkpoints are those of the runs in Rows.
	Checkpoints []placed `json:",omitempty"`
	// Timing covers the sweep's runs on the node.
	Timing sweep.Timing
	// Build is the hash of the executable that computes those runs.
	Build string
}

// sweepTask is a replication that waits for a worker.
type sweepTask struct {
	run runKey
	at  []float64
	// checkpoints and builds are as in a block.
	checkpoints []placed
	builds      []string
}

// finishedRun is a row in JSON, and the checkpoints of its run.
type finishedRun struct {
	row         []byte
	checkpoints []placed
}

// crew is one set of worker processes for a sweep.
type crew struct {
	id, job string
	workers int
	ctx     context.Context
	end     context.CancelCauseFunc
	lease   *time.Timer
	todo    chan sweepTask
	rows    chan finishedRun
	shelf   *shelf
	// formerOver is closed when the processes of all earlier crews have stored their checkpoints and
	// ended. over is closed when those of this crew have done so too.
	formerOver, over chan struct{}
	// pool is nil until the sweep has been opened.
	pool atomic.Pointer[sweep.Pool]
	// workerPerRun is set once a block has had WorkerPerRun.
	workerPerRun atomic.Bool
	// held counts the replications whose rows have not been sent.
	held int
}

// Workers computes the runs that the leader hands to this node, and keeps their tables and
// checkpoints.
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
	askStop.Serve(p, w.serveStop)
	askKept.Serve(p, w.serveKeptTable)
	askList.Serve(p, w.host.serveList)
	askRead.Serve(p, w.host.serveRead)
	askKeep.Serve(p, w.host.serveKeep)
	askDelete.Serve(p, w.host.serveDelete)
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
	if w.host.IsLeaving() {
		return blockResponse{}, errLeaving
	}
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
	a, err := c.exchange(ctx, b)
	a.Build = version.Build()
	if pool := c.pool.Load(); pool != nil {
		a.Timing = pool.Timing()
	}
	return a, err
}

// isGivenTo reports whether a job, which may be nil, has this node.
func (w *Workers) isGivenTo(job *control.Job) bool {
	return job != nil && slices.Contains(job.Nodes(), w.host.Name)
}

// startCrew returns a crew that begins when w.current has ended. w.mu must be held.
func (w *Workers) startCrew(job *control.Job, id string) *crew {
	c := &crew{
		id: id, job: job.ID, workers: runsAtOnce(job, w.host.Workers),
		todo: make(chan sweepTask, maxBlock), rows: make(chan finishedRun, maxBlock),
		shelf:      &shelf{host: w.host, job: job.ID, places: map[string]place{}},
		formerOver: make(chan struct{}), over: make(chan struct{}),
	}
	if w.current != nil {
		c.formerOver = w.current.over
	} else {
		close(c.formerOver)
	}
	live, cancel := w.host.While(w.ctx, job.ID, w.isGivenTo)
	c.ctx, c.end = context.WithCancelCause(live)
	c.lease = time.AfterFunc(workersLease, func() { c.end(errors.New("it lost contact with the coordinator")) })
	w.group.Go(func() {
		defer close(c.over)
		defer cancel()
		<-c.formerOver
		if c.ctx.Err() == nil && w.host.Monitor.Begin(c.ctx, job) == nil {
			crash.Blame(c.ctx, job)
			c.end(c.serve(w.host, job))
		}
	})
	return c
}

// serve performs the crew's runs until the crew ends.
func (c *crew) serve(h *Host, job *control.Job) error {
	s, err := h.openSweep(job)
	if err != nil {
		return err
	}
	// A node that was killed has left unfinished checkpoints there.
	scratch := filepath.Join(h.checkpointsOf(job.ID), "scratch")
	if err := errors.Join(os.RemoveAll(scratch), os.MkdirAll(scratch, 0o700)); err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	pool := s.NewPool(c.workers, job.Spec.Regions)
	defer pool.Close()
	pool.SetNotify(func(message string) { h.Log.Warn(message, "job", job.ID) })
	pool.SetTableDir(string(h.keptTables(job.ID)))
	checkpoints := sweep.CheckpointOptions{Store: c.shelf, Dir: scratch, Every: h.CheckpointEvery}
	if err := pool.TakeCheckpoints(c.ctx, checkpoints); err != nil {
		return err
	}
	c.pool.Store(pool)
	var group sync.WaitGroup
	for range c.workers {
		group.Go(func() { c.end(c.work(s, pool)) })
	}
	group.Wait()
	return nil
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
			if err == nil && t.checkpoints != nil {
				pool.OfferCheckpoints(c.shelf.find(c.ctx, t.run, t.checkpoints), t.builds)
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
		c.rows <- finishedRun{data, c.shelf.release(c.pool.Load().ReleaseCheckpoints(r)...)}
	}
	return err
}

// exchange queues replications and returns finished rows. It returns as soon as a worker runs out
// of work or the rows reach calls.MaxData bytes, and at the latest after blockWait.
func (c *crew) exchange(ctx context.Context, b block) (a blockResponse, err error) {
	if c.held+len(b.Runs) > maxBlock {
		return a, fmt.Errorf("%d replications at once: the limit is %d", c.held+len(b.Runs), maxBlock)
	}
	c.lease.Reset(workersLease)
	c.held += len(b.Runs)
	checkpoints := map[runKey][]placed{}
	for _, seen := range b.Checkpoints {
		checkpoints[seen.run()] = append(checkpoints[seen.run()], seen)
	}
	for _, run := range b.Runs {
		c.todo <- sweepTask{run: run, at: b.At[run[0]], checkpoints: checkpoints[run], builds: b.Builds}
	}
	ctx, cancel := context.WithTimeout(ctx, blockWait)
	defer cancel()
	for c.held > 0 && len(a.Rows) < calls.MaxData && (a.Rows == nil || c.held >= c.workers || len(c.rows) > 0) {
		select {
		case finished := <-c.rows:
			a.Rows = append(a.Rows, finished.row...)
			a.Checkpoints = append(a.Checkpoints, finished.checkpoints...)
			c.held--
		case <-ctx.Done():
			return a, nil
		case <-c.ctx.Done():
			return blockResponse{}, context.Cause(c.ctx)
		}
	}
	return a, context.Cause(c.ctx)
}

// RemoveLeftovers removes the tables and checkpoints of the jobs that will not run again, until the
// node stops. What fails is tried again.
func (w *Workers) RemoveLeftovers() {
	h := w.host
	for wait.Sleep(w.ctx, cleanupEvery) == nil {
		for _, job := range w.pastJobs(TablesDir) {
			_ = os.RemoveAll(string(h.keptTables(job)))
		}
		for _, job := range w.pastJobs(CheckpointsDir) {
			dir := h.checkpointsOf(job)
			_ = os.RemoveAll(dir)
			if h.clearArchive(w.ctx, job) != nil {
				_ = os.Mkdir(dir, 0o700) // It reminds this node of the archive.
			}
		}
	}
}

// pastJobs returns the jobs in a subdirectory of the data directory that will not run again, and
// whose runs have ended.
func (w *Workers) pastJobs(subdir string) (jobs []string) {
	entries, _ := os.ReadDir(filepath.Join(w.host.Dir, subdir))
	state := w.host.State()
	w.mu.Lock()
	c := w.current
	w.mu.Unlock()
	for _, e := range entries {
		mayWrite := c != nil && !wait.IsClosed(c.over) && (c.job == e.Name() || !wait.IsClosed(c.formerOver))
		if willNotRun(e.Name(), state) && !mayWrite {
			jobs = append(jobs, e.Name())
		}
	}
	return jobs
}

// willNotRun reports whether the job with an ID has ended for good, or has been deleted.
func willNotRun(id string, state *control.State) bool {
	if job := state.Job(id); job != nil {
		return job.Phase.Ended() && !job.Team.IsResumable()
	}
	return control.IsJobID(id) && control.JobNumber(id) <= state.NextJob
}
