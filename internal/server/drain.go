package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// drainLinger is the longest that a drained node waits for a client to see the end of the drain
// before the node leaves.
const drainLinger = 2 * time.Second

// handOverLimit is how long a drain waits for a job to move. It allows for two checkpoints.
const handOverLimit = 10 * time.Minute

// drain is the state of this node's drain.
type drain struct {
	// drained is closed when the node should be shut down.
	drained chan struct{}
	// release closes drained. It may be called more than once.
	release func()
	running sync.WaitGroup

	mu     sync.Mutex
	status api.DrainStatus // zero if there is no drain
	// failure is the error that drainSelf reports while no drain is in progress.
	failure error
	cancel  context.CancelFunc
	// remove is set if the drain in progress also removes the node.
	remove bool
	// stopping is set at shutdown, after which no drain may start.
	stopping bool
}

func newDrain() *drain {
	d := &drain{drained: make(chan struct{}), cancel: func() {}}
	d.failure = errors.New("no drain is in progress; the node may have been restarted, so drain it again")
	d.release = sync.OnceFunc(func() { close(d.drained) })
	return d
}

func (d *drain) report(step string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.status.Step = step
}

func (d *drain) started() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.status.State != ""
}

// Drained returns a channel that is closed when the node has been drained. The node's owner should
// then call Shutdown.
func (n *Node) Drained() <-chan struct{} { return n.drain.drained }

// askDrain has a node call drainSelf.
var askDrain = calls.Kind[drainRequest, api.DrainStatus]{Name: "drain"}

type drainRequest struct {
	// Poll requests the status of a drain without starting one.
	Poll bool
	// Remove makes the node leave the cluster for good.
	Remove bool
}

// Drain implements api.Backend.
func (b backend) Drain(ctx context.Context, name string, poll bool) (api.DrainStatus, error) {
	return b.askToDrain(ctx, name, drainRequest{Poll: poll})
}

// Remove implements api.ClusterBackend.
func (b backend) Remove(ctx context.Context, name string) (api.DrainStatus, error) {
	return b.askToDrain(ctx, name, drainRequest{Remove: true})
}

func (b backend) askToDrain(ctx context.Context, name string, q drainRequest) (api.DrainStatus, error) {
	if name == b.config.Name {
		return b.drainSelf(ctx, q)
	}
	for _, n := range b.cluster.Roster() {
		switch {
		case n.Name != name:
		case n.Leaving && q.Remove:
			return api.DrainStatus{}, api.Errorf(api.Conflict,
				"cannot remove node %s: it has already left; if it was drained without --remove, try again once it is back", name)
		case n.Leaving:
			return api.DrainStatus{State: stateOf(n)}, nil
		case !n.Alive:
			return api.DrainStatus{}, api.Errorf(api.Conflict, "cannot drain node %s: it is %s, and only a running node can hand "+
				"over its work; if it is permanently lost, lower --job-nodes on the others, or submit with --nodes", name, stateOf(n))
		}
	}
	return askDrain.Ask(ctx, b.peers, name, q)
}

// drainSelf starts to drain this node, unless q only polls or a drain is in progress. It returns
// the drain's status.
func (n *Node) drainSelf(ctx context.Context, q drainRequest) (api.DrainStatus, error) {
	d := n.drain
	poll := q.Poll
	remove := q.Remove
	if remove && n.config.disposable != nil {
		return api.DrainStatus{}, api.Errorf(api.Conflict,
			"cannot remove node %s: it is a rank, which is replaced when it exits; drain it without --remove", n.config.Name)
	}
	if !poll && !d.started() {
		if err := n.catchUp(ctx); err != nil {
			return api.DrainStatus{}, api.Errorf(api.Unavailable, "cannot drain node %s: %v", n.config.Name, err)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if !poll && !d.stopping && d.status.State == "" {
		if d.failure = n.checkRemovable(n.machine.state.Load(), true); d.failure == nil {
			ctx, cancel := context.WithCancel(n.ctx)
			d.status = api.DrainStatus{State: api.Draining}
			d.cancel = cancel
			d.remove = remove
			d.running.Go(func() { n.runDrain(ctx, remove) })
		}
	}
	if remove && !d.remove && d.status.State != "" {
		return api.DrainStatus{}, api.Errorf(api.Conflict, "cannot remove node %s: it is being drained without --remove; try again once it has been restarted", n.config.Name)
	}
	switch d.status.State {
	case "":
		return api.DrainStatus{}, api.Errorf(api.Conflict, "cannot drain node %s: %v", n.config.Name, d.failure)
	case api.Leaving:
		d.release()
	}
	return d.status, nil
}

// catchUp waits until this node has applied all committed entries of the Raft log.
func (n *Node) catchUp(ctx context.Context) error {
	// Time out before a request from another node does, to leave time for the answer.
	ctx, cancel := context.WithTimeout(ctx, calls.Timeout-time.Second)
	defer cancel()
	return backend{n}.Fresh(ctx)
}

// runDrain moves the node's runs of a sweep, regions, last copies, bundle files and stored results
// to other nodes. If that fails, the node stays in service.
func (n *Node) runDrain(ctx context.Context, remove bool) {
	n.log.Info("draining", "node", n.config.Name)
	if job := n.machine.state.Load().JobOn(n.config.Name); job != nil && job.Spec.Sweep {
		n.noteStopIn(job, stopNote("node %s was asked to drain", n.config.Name))
		n.drain.report("handing over its runs of " + job.ID)
	}
	n.cluster.SetDraining(true)
	limited, cancel := context.WithTimeout(ctx, handOverLimit)
	defer cancel()
	n.sweepWorkers.HandOver(limited)
	err := n.handOver(limited, true)
	if err == nil {
		err = n.exec.copies.passOn(limited)
	}
	if err == nil {
		err = n.passOnBundles(limited)
	}
	if err == nil {
		err = n.exec.results.passOn(ctx)
	}
	if err == nil && remove {
		err = n.recordRemoval(ctx)
	}
	d := n.drain
	d.mu.Lock()
	defer d.mu.Unlock()
	d.cancel()
	if err == nil {
		n.log.Info("drained; leaving the cluster", "node", n.config.Name)
		d.status = api.DrainStatus{State: api.Leaving}
		time.AfterFunc(drainLinger, d.release)
		return
	}
	d.status = api.DrainStatus{}
	if !d.stopping {
		d.failure = err
		n.log.Warn("the drain failed; the node stays in the cluster", "reason", err)
		n.cluster.SetDraining(false)
	}
}

// endDrain cancels any drain in progress and prevents new ones. It reports whether a drain was
// completed.
func (n *Node) endDrain() bool {
	d := n.drain
	d.mu.Lock()
	d.stopping, d.failure = true, errors.New("it is shutting down")
	d.cancel()
	d.mu.Unlock()
	d.running.Wait()
	return d.started()
}

// handOver waits until no running job uses this node, which must have announced that it
// is draining. permanent is true if the node will not come back. handOver fails if the cluster
// cannot spare the node or stays without a leader, a checkpoint is abandoned, the job lacks nodes,
// this node cannot follow the log, or ctx is done.
func (n *Node) handOver(ctx context.Context, permanent bool) error {
	led, storing := n.watchLeaderLoss(), n.watchCheckpointErrors(ctx)
	for {
		state, updated := n.machine.watch()
		if err := errors.Join(n.checkRemovable(state, permanent), led()); err != nil {
			return err
		}
		job := n.userOf(state)
		if job == nil {
			return nil
		}
		if err := cmp.Or(n.checkFollowsLog(), storing(job.ID)); err != nil {
			return err
		}
		if slices.Contains(job.Members, n.config.Name) {
			n.drain.report("handing over its regions of " + job.ID)
		} else {
			n.drain.report("waiting for a checkpoint of " + job.ID + " on the other nodes")
			if !job.Asked {
				_ = n.askToSave(ctx, job.ID) // a failed request is retried in the next round
			}
		}
		if wait.Within(ctx, pollInterval, updated); ctx.Err() != nil {
			return fmt.Errorf("%s was not handed over in time", job.ID)
		}
	}
}

// userOf returns the run of which this node is a member, or else an active run of whose newest
// checkpoint it holds a copy, or else nil.
func (n *Node) userOf(state *control.State) *control.Job {
	if job := state.JobOn(n.config.Name); job != nil && !job.Spec.Sweep {
		return job
	}
	for _, job := range state.Jobs {
		if job.Active() && job.Uses(n.config.Name) {
			return job
		}
	}
	return nil
}

// leavesNoNode reports whether a job would be left without a node if this one drained, because the
// other jobs need all the rest.
func (n *Node) leavesNoNode(state *control.State, job *control.Job) bool {
	nodes := slices.Clone(n.nodes.except(""))
	for i := range nodes {
		nodes[i].Draining = nodes[i].Draining || nodes[i].Name == n.config.Name
	}
	isStaying := job.Phase == control.Running || job.Phase == control.Paused
	share := team.Schedule(state.Claims(nodes, n.jobNodes())).Of(job.ID)
	return isStaying && len(share.Nodes) == 0 && share.YieldsTo == ""
}

// watchCheckpointErrors returns a function that fails if the job's progress reports an abandoned
// checkpoint, other than one that it reported when the function first read it. The function also
// fails if the job cannot recover.
func (n *Node) watchCheckpointErrors(ctx context.Context) func(job string) error {
	first := map[string]*progress{} // by job
	return func(job string) error {
		ctx, cancel := context.WithTimeout(ctx, errorPollInterval)
		defer cancel()
		switch p, _ := n.progressSource.progress(ctx, job); {
		case p != nil && p.LacksNodes:
			return errors.New(p.Waits)
		case first[job] == nil:
			first[job] = p
		case p != nil && p.Unsaved != "" && p.Unsaved != first[job].Unsaved:
			return fmt.Errorf("%s: %s", job, p.Unsaved)
		}
		return nil
	}
}

// checkRemovable returns the reason why the cluster cannot spare this node, or nil.
func (n *Node) checkRemovable(state *control.State, permanent bool) error {
	isSelf := func(node control.Node) bool { return node.Name == n.config.Name }
	for _, job := range state.Jobs {
		if job.Spec.Sweep || !slices.Contains(job.Nodes(), n.config.Name) {
			continue
		}
		others := slices.DeleteFunc(control.Diagnose(n.nodes.except(""), job), isSelf)
		switch {
		case len(job.Takers(others)) == 0:
			why := job.WithUnhealthy("no other node can take its regions of "+job.ID, others)
			return fmt.Errorf("%s; start another node or stop the job first", why)
		case n.leavesNoNode(state, job):
			return fmt.Errorf("%s has no other node, and other jobs need the rest; start another node, or suspend a job first", job.ID)
		}
	}
	if err := n.cluster.CheckMajority(permanent); err != nil || !permanent {
		return err
	}
	for _, job := range state.Jobs {
		for _, gap := range n.exec.copies.lastCopies(job) {
			if len(n.exec.copies.takers(job, gap.Part)) == 0 {
				return onlyCopyError(job, "no other node can store it")
			}
		}
	}
	return nil
}
