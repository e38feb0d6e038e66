package sweeps

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/sweep"
)

const (
	// blockTime is about how long the replications that a node holds at once should keep it busy.
	// It is also the delay before a node is fed again after a failed request.
	blockTime = 500 * time.Millisecond
	// maxBlock is the maximum number of replications that a node holds.
	maxBlock = 2048
	// parallelDeletions is how many checkpoints the leader deletes at once.
	parallelDeletions = 8
)

// runKey is a point and a replication.
type runKey [2]int

// dispatcher hands the replications of a sweep to the nodes, and takes back those of a node that is
// lost.
type dispatcher struct {
	host   *Host
	job    *control.Job
	sweep  *sweep.Sweep
	builds *sweepBuilds
	// review is that of the sweep's ledger.
	review *sweep.Review
	// tableCopies has a unit for each table that may be copied at once.
	tableCopies *semaphore.Weighted
	// lostTables holds each dataset.File that no node had.
	lostTables sync.Map
	// spend gets the checkpoints of each run whose row the drive has taken.
	spend func([]placed)
	// deletions has a unit for each checkpoint that may be deleted at once.
	deletions *semaphore.Weighted
	// surveys counts the searches for checkpoints that are in progress.
	surveys atomic.Int32

	mu sync.Mutex
	// wanted maps each unfinished replication to the channel for its row. Each is either in queue
	// or held by one node.
	wanted map[runKey]chan<- deliveredRow
	queue  []runKey
	// queued is closed and replaced when the queue grows.
	queued chan struct{}
	// checkpoints has those that were seen of each run. Some may have been replaced or moved since.
	checkpoints map[runKey][]placed
	// holding counts the replications that each node holds.
	holding map[string]int
	// problems maps a node's name to the error of its last request.
	problems map[string]string
	// timings maps a node's name to the timing that it reported last.
	timings map[string]sweep.Timing
}

func newDispatcher(host *Host, job *control.Job, s *sweep.Sweep, builds *sweepBuilds) *dispatcher {
	return &dispatcher{
		host: host, job: job, sweep: s, wanted: map[runKey]chan<- deliveredRow{}, queued: make(chan struct{}),
		problems: map[string]string{}, timings: map[string]sweep.Timing{}, builds: builds,
		holding:     map[string]int{},
		tableCopies: semaphore.NewWeighted(parallelTableCopies),
		checkpoints: map[runKey][]placed{},
		deletions:   semaphore.NewWeighted(parallelDeletions),
	}
}

// run is a sweep.Runner.
func (d *dispatcher) run(ctx context.Context, point int, replications []int, done func(sweep.Row) error) error {
	rows := make(chan deliveredRow, len(replications))
	d.enqueueRuns(point, replications, rows)
	for left := len(replications); left > 0; {
		select {
		case r := <-rows:
			complete, err := d.collectTables(ctx, r, rows)
			if complete {
				left--
				err = done(r.Row)
			}
			if err != nil {
				return err
			}
			if complete {
				d.spend(d.releaseCheckpoints(runKey{r.Point, r.Replication}))
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// enqueueRuns queues replications of a point. The channel must have room for their rows.
func (d *dispatcher) enqueueRuns(point int, replications []int, rows chan<- deliveredRow) {
	d.mu.Lock()
	defer d.mu.Unlock()
	hasBegun := false
	for _, i := range replications {
		run := runKey{point, i}
		d.wanted[run] = rows
		d.queue = append(d.queue, run)
		hasBegun = hasBegun || d.checkpoints[run] != nil
	}
	if hasBegun {
		d.putBegunFirst()
	}
	d.announce()
}

// announce wakes the goroutines that feed idle nodes. d.mu must be held.
func (d *dispatcher) announce() {
	close(d.queued)
	d.queued = make(chan struct{})
}

// takers returns the sweep's nodes that can work on it. It clears their health, because feedNodes
// takes a node that differs in any field for a new one.
func (d *dispatcher) takers() []control.Node {
	var own []string
	if job := d.host.State().Job(d.job.ID); job != nil {
		own = job.Nodes()
	}
	isOthers := func(n control.Node) bool { return !slices.Contains(own, n.Name) }
	takers := slices.DeleteFunc(d.job.Takers(d.host.Nodes()), isOthers)
	for i := range takers {
		takers[i].Health = control.Health{}
	}
	return takers
}

// workersOf returns how many replications some nodes run at once.
func (d *dispatcher) workersOf(nodes []control.Node) (n int) {
	for _, node := range nodes {
		n += runsAtOnce(d.job, node.Workers)
	}
	return n
}

// feedNodes runs feed for each node that can work on the sweep, following nodes that join and
// leave, until driving is done. It then waits for the checkpoints of the runs in progress, unless
// term is done too.
func (d *dispatcher) feedNodes(term, driving context.Context) {
	var group sync.WaitGroup
	defer group.Wait()
	feeding := map[control.Node]context.CancelFunc{}
	for err := driving.Err(); err == nil; err = wait.Sleep(driving, sweepTick) {
		takers := d.takers()
		for node, stopFeeding := range feeding {
			if !slices.Contains(takers, node) {
				d.host.Log.Info("a node left the sweep", "job", d.job.ID, "node", node.Name)
				stopFeeding()
				delete(feeding, node)
			}
		}
		for _, node := range takers {
			if feeding[node] != nil {
				continue
			}
			d.host.Log.Info("a node joined the sweep", "job", d.job.ID, "node", node.Name)
			ctx, stopFeeding := context.WithCancel(driving)
			feeding[node] = stopFeeding
			group.Go(func() {
				for range wait.Poll(ctx, blockTime) {
					crew, held := rand.Text(), map[runKey]bool{}
					err := d.feed(ctx, node, crew, held)
					if ctx.Err() == nil {
						d.noteProblem(node.Name, err.Error())
					}
					d.recall(term, driving, node.Name, crew, held)
				}
			})
		}
	}
}

// feed starts workers on a node, and then sends them replications and collects their rows until a
// request fails. It keeps the replications that the node holds in held.
func (d *dispatcher) feed(ctx context.Context, node control.Node, crew string, held map[runKey]bool) error {
	workers := runsAtOnce(d.job, node.Workers)
	defer d.noteHolding(node.Name, 0)
	defer d.noteTiming(node.Name, sweep.Timing{})
	defer d.builds.setNode(node, "")
	b := block{Crew: crew}
	if err := d.admit(ctx, node, crew); err != nil {
		return err
	}
	d.survey(ctx, place(node.Name)) // It may have been away with its checkpoints.
	// busy is the workers' recent busy time in nanoseconds, and finished the number of runs that
	// they completed in that time. The ratio gives the number of runs that fill blockTime.
	var busy, finished float64
	for first := true; ctx.Err() == nil; first = false {
		depth := max(1, int(finished*float64(blockTime)/max(busy, 1)))
		var queued <-chan struct{}
		b.Runs, queued = d.handOut(held, workers, depth)
		d.noteHolding(node.Name, len(held))
		b.At = d.positions(b.Runs)
		b.WorkerPerRun = d.review.NeedsWorkerPerRun()
		b.Builds = nil
		if b.Checkpoints = d.checkpointsOf(b.Runs); b.Checkpoints != nil {
			b.Builds = d.builds.admitted()
		}
		began, before := time.Now(), len(held)
		a, err := d.send(ctx, node, b)
		if err == nil {
			d.noteCheckpoints(a.Checkpoints)
			err = d.collect(node.Name, held, a.Rows)
		}
		if err != nil {
			return err
		}
		d.noteTiming(node.Name, a.Timing)
		busy += float64(time.Since(began) * time.Duration(min(before, workers)))
		if finished += float64(before - len(held)); finished > float64(8*workers) {
			busy, finished = busy/2, finished/2
		}
		if !first {
			d.noteProblem(node.Name, "")
		}
		if before == 0 {
			wait.Within(ctx, blockWait, queued)
		}
	}
	return ctx.Err()
}

// positions returns where a fit has placed the points of some runs.
func (d *dispatcher) positions(runs []runKey) map[int][]float64 {
	all := map[int][]float64{}
	for _, run := range runs {
		if at := d.sweep.Template.Position(run[0]); at != nil {
			all[run[0]] = at
		}
	}
	return all
}

func (d *dispatcher) send(ctx context.Context, node control.Node, b block) (blockResponse, error) {
	b.Job = d.job.ID
	d.awaitLink(ctx, node)
	return askBlock.Ask(ctx, d.host.Peers, node.Name, b)
}

// awaitLink waits until the link has reached a node's current process, because a link drops what
// was sent before it reached a restarted node.
func (d *dispatcher) awaitLink(ctx context.Context, node control.Node) {
	if node.Name == d.host.Name {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, calls.Timeout)
	defer cancel()
	for d.host.Boot(node.Name) != node.Boot && wait.Sleep(ctx, sweepTick) == nil {
	}
}

// handOut moves replications from the queue to held, a node's set, and returns the moved ones. It
// fills held up to depth per worker, but not beyond the node's share of the unfinished replications
// or maxBlock. It moves none unless the job is running.
func (d *dispatcher) handOut(held map[runKey]bool, workers, depth int) (runs []runKey, queued <-chan struct{}) {
	job, all := d.host.State().Job(d.job.ID), max(d.workersOf(d.takers()), 1)
	d.mu.Lock()
	defer d.mu.Unlock()
	if job == nil || job.Phase != control.Running {
		return nil, d.queued
	}
	limit := min(workers*min(depth, (len(d.wanted)+all-1)/all), maxBlock)
	for ; len(held) < limit && len(d.queue) > 0; d.queue = d.queue[1:] {
		held[d.queue[0]], runs = true, append(runs, d.queue[0])
	}
	return runs, d.queued
}

// collect passes on the rows that a node has sent.
func (d *dispatcher) collect(node string, held map[runKey]bool, rows []byte) error {
	return readRows(bytes.NewReader(rows), func(r sweep.Row) error {
		key := runKey{r.Point, r.Replication}
		if !held[key] {
			return fmt.Errorf("it sent replication %d of point %d, which is not assigned to it", r.Replication, r.Point)
		}
		d.builds.addRow(r)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.wanted[key] <- deliveredRow{r, node}
		delete(d.wanted, key)
		delete(held, key)
		return nil
	})
}

// recall queues the runs that a crew holds, once it has stopped them at checkpoints or is lost.
func (d *dispatcher) recall(term, driving context.Context, node, crew string, held map[runKey]bool) {
	if len(held) == 0 {
		return
	}
	if _, err := d.stopRuns(term, node, crew); err == nil {
		d.survey(driving, place(node)) // This goes first, since the node may be passing them on.
	}
	d.survey(driving, d.host.places()...)
	runs := slices.SortedFunc(maps.Keys(held), func(a, b runKey) int { return slices.Compare(a[:], b[:]) })
	d.mu.Lock()
	defer d.mu.Unlock()
	d.queue = append(runs, d.queue...)
	d.announce()
}

func (d *dispatcher) noteProblem(node, problem string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if problem != "" && problem != d.problems[node] {
		d.host.Log.Warn("a node cannot work on the sweep; retrying", "job", d.job.ID, "node", node, "error", problem)
	}
	d.problems[node] = problem
}

func (d *dispatcher) noteTiming(node string, t sweep.Timing) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.timings[node] = t
}

// timing combines the timings that the nodes reported last.
func (d *dispatcher) timing() (all sweep.Timing) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, t := range d.timings {
		all = all.Add(t)
	}
	return all
}

// trouble describes what is delaying the sweep, or returns "".
func (d *dispatcher) trouble() string {
	takers := d.takers()
	if len(takers) == 0 {
		return "waiting for a worker node"
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, node := range takers {
		if problem := d.problems[node.Name]; problem != "" {
			return fmt.Sprintf("node %s cannot work on the sweep: %s", node.Name, problem)
		}
	}
	if d.surveys.Load() > 0 {
		return "looking for the checkpoints of runs, in any archive and on the nodes"
	}
	return ""
}

// runsAtOnce returns how many replications a node with the given number of workers runs in
// parallel.
func runsAtOnce(job *control.Job, workers int) int {
	return cmp.Or(job.Spec.Workers, max(workers/max(job.Spec.Regions, 1), 1))
}
