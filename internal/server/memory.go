package server

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/server/internal/oom"
	"github.com/simnode/simnode/internal/server/rank"
	"github.com/simnode/simnode/internal/sizing/footprint"
)

const (
	// memoryFile is the file in the data directory for the note of an oom.Guard.
	memoryFile = "memory"
	// fatalDeaths is the number of times that a node must run out of memory for the job to fail.
	// The first time may be due to another process, or to the regions of a lost node.
	fatalDeaths = 2

	// ranOutOfMemory also marks a note in Job.Stops, which the log stores as text. It must not change.
	ranOutOfMemory = "ran out of memory"
	memoryRemedy   = "give the nodes more memory, use more nodes, or make the model smaller"
)

// watchMemory runs until the node stops, and finds more nodes for a job that does not fit into this
// node's memory. If there are none, it fails the job.
func (n *Node) watchMemory() {
	guard, died := n.openMemoryGuard()
	defer guard.Close()
	for n.ctx.Err() == nil {
		state, updated := n.machine.watch()
		job := n.jobToGuard(state, guard, died)
		// The workers of a sweep have their own guard.
		if job == nil || job.Spec.Sweep {
			guard.Rest()
			wait.For(n.ctx, updated)
			continue
		}
		key := memoryKey(job)
		deaths := guard.Deaths(key)
		if died && deaths > 0 {
			died = false
			n.noteStopIn(job, stopNote("node %s %s, and was restarted", n.Name(), ranOutOfMemory))
		}
		switch {
		case deaths >= fatalDeaths && n.outgrows(job):
		case deaths >= fatalDeaths:
			n.abort(job, diagnosis.OutOfMemory.Wrap(fmt.Errorf("%s %s, which has killed node %s %d times; %s",
				job.ID, ranOutOfMemory, n.Name(), deaths, n.memoryRemedyFor(job))))
		case !slices.Contains(job.Members, n.Name()):
			guard.Rest()
			wait.For(n.ctx, updated)
			continue
		default:
			if err := guard.Check(key); err != nil && !n.outgrows(job) && n.isToBlame(job) {
				err = fmt.Errorf("%s %s on node %s: %w", job.ID, ranOutOfMemory, n.Name(), err)
				n.abort(job, diagnosis.OutOfMemory.Wrap(footprint.Advise(err, n.memoryRemedyFor(job))))
			}
		}
		n.awaitNextSample(job, guard)
	}
}

// outgrows reports whether a job that lacks memory could have more nodes than the schedule has given
// it. If so, it proposes that the job wait for twice as many. The caller tries again if that fails.
func (n *Node) outgrows(job *control.Job) bool {
	limit := n.machine.state.Load().Team.Policy.Of(job.User).Nodes
	nodes := min(2*len(job.Members), len(job.Takers(n.nodes.all())), job.RegionLimit())
	nodes = min(nodes, cmp.Or(job.Team.MaxNodes, nodes), cmp.Or(limit, nodes))
	isLeaving := job.Phase == control.Stopping || job.Phase == control.Suspending
	hasAllRanks := n.config.Control.Disposable && !job.KeepsToOneNode()
	if nodes <= len(job.Members) || isLeaving || hasAllRanks || n.exec.watches.leftBehind.Load() {
		return false
	}
	reason := fmt.Sprintf("%s %s on node %s, and now needs %d nodes", job.ID, ranOutOfMemory, n.Name(), nodes)
	outgrow := &team.Outgrow{Job: job.ID, Epoch: job.Epoch, Nodes: nodes, Reason: reason}
	if n.commitTeam(n.ctx, &team.Command{Outgrow: outgrow}) == nil {
		n.log.Warn(reason, "job", job.ID)
	}
	return true
}

// jobToGuard returns the active job whose deaths this node has yet to report, or else the job that
// has this node, or else nil. died is set until the last death has been noted.
func (n *Node) jobToGuard(state *control.State, guard *oom.Guard, died bool) *control.Job {
	for _, job := range state.Jobs {
		deaths := guard.Deaths(memoryKey(job))
		if job.Active() && (deaths >= fatalDeaths || (died && deaths > 0)) {
			return job
		}
	}
	return state.JobOn(n.Name())
}

// awaitNextSample waits for the guard's pause, or until the job's epoch is over.
func (n *Node) awaitNextSample(job *control.Job, guard *oom.Guard) {
	sameEpoch := func(j *control.Job) bool { return j.Active() && j.Epoch == job.Epoch }
	epoch, cancel := n.while(n.ctx, job.ID, sameEpoch)
	defer cancel()
	_ = wait.Sleep(epoch, guard.Pause())
}

// memoryNote returns the path of the note of the node's oom.Guard.
func (n *Node) memoryNote() string {
	if n.config.disposable != nil { // a rank empties its directory at each start
		return n.config.Dir + "." + memoryFile
	}
	return filepath.Join(n.config.Dir, memoryFile)
}

func (n *Node) openMemoryGuard() (guard *oom.Guard, died bool) {
	c := &n.config
	guard, died = oom.Open(n.memoryNote(), cmp.Or(c.memory, footprint.ThisProcess()))
	if died {
		n.log.Warn("the previous process of this node " + ranOutOfMemory)
	}
	if c.KeepCrashOutput {
		guard.KeepCrashOutput()
	}
	return guard, died
}

// memoryKey identifies a job across restarts of a node. Ranks may form a new cluster meanwhile. A job
// that is resumed after a failure, or with more nodes, starts without deaths.
func memoryKey(job *control.Job) string {
	if rank.IsJob(job) && job.Team.Fits == 0 {
		return job.Key
	}
	if rank.IsJob(job) {
		return fmt.Sprintf("%s/%d", job.Key, job.Team.Fits)
	}
	if job.Team.Resumed > 0 || job.Team.Fits > 0 {
		return fmt.Sprintf("%s/%d/%d/%d", job.ID, job.Submitted, job.Team.Resumed, job.Team.Fits)
	}
	return fmt.Sprintf("%s/%d", job.ID, job.Submitted)
}

// isToBlame reports whether the job is the reason why the memory is full. A job that is not to
// blame may fit once a lost node is back, or once a restart of this node has ended an earlier job's
// stuck call.
func (n *Node) isToBlame(job *control.Job) bool {
	lacksNodes := job.Recoveries > 0 && len(job.Members) < max(job.Spec.Nodes, n.jobNodes())
	return !lacksNodes && !n.exec.watches.leftBehind.Load()
}

// withMemoryNote extends the reason of a job that fails after losing nodes, if one of those nodes
// ran out of memory. The coordinator does not know why a node was lost.
func (n *Node) withMemoryNote(end *control.End) *control.End {
	job := n.machine.state.Load().Job(end.Job)
	if job == nil || end.Phase != control.Failed || len(end.Result) > 0 {
		return end
	}
	for _, stop := range slices.Backward(job.Stops) {
		if strings.Contains(stop, ranOutOfMemory) {
			noted := *end
			noted.Reason = fmt.Sprintf("%.8000s; at %s", end.Reason, stop)
			noted.Result, _ = json.Marshal(result{Diagnosis: diagnosis.Diagnosis{Cause: diagnosis.OutOfMemory}}) // never fails
			return &noted
		}
	}
	return end
}
