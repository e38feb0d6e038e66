package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

const (
	// leaderlessTimeout is how long a node that is draining or shutting down waits for a
	// coordinator, without which no checkpoint can be committed.
	leaderlessTimeout = 5 * time.Second
	// propagationTimeout is how long a node that is shutting down waits for the others to learn of
	// the final checkpoint.
	propagationTimeout = 3 * time.Second
	// pollInterval is the polling interval for conditions that have no notification.
	pollInterval = 50 * time.Millisecond
	// errorPollInterval is the interval between queries for archive errors, and the timeout of a
	// query for checkpoint errors.
	errorPollInterval = 500 * time.Millisecond
)

// windDown takes a final checkpoint and then hands the node's regions over, within Config.Grace.
// The checkpoint comes first, because the other nodes may be shutting down too. permanent is true
// if the node will not come back with its disk. The runs of a sweep are handed over meanwhile.
func (n *Node) windDown(ctx context.Context, permanent bool) {
	n.windingDown.Store(true)
	if n.config.Grace <= 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, n.config.Grace)
	defer cancel()
	job := n.userOf(n.machine.state.Load())
	n.cluster.SetDraining(true)
	defer wait.For(ctx, wait.Go(func() { n.sweepWorkers.HandOver(ctx) }))
	n.finalCheckpoint(ctx)
	if !n.concerns(job) {
		return
	}
	if err := n.handOver(ctx, permanent); err != nil {
		n.log.Info("stopping without a handover", "job", job.ID, "reason", err)
		return
	}
	if job = n.machine.state.Load().Job(job.ID); job != nil && job.Newest() != nil && !job.Unsaved() {
		if err := n.awaitArchived(ctx, job.ID, job.Newest().Number); err != nil {
			n.log.Warn("the checkpoint after the handover is not archived", "job", job.ID, "reason", err)
		}
	}
}

// finalCheckpoint calls saveFinally for the running jobs that concern this node and take
// checkpoints.
func (n *Node) finalCheckpoint(ctx context.Context) {
	var group sync.WaitGroup
	for _, job := range n.machine.state.Load().Jobs {
		if n.concerns(job) && job.Spec.Checkpoints != (control.Checkpoints{}) {
			group.Go(func() { n.saveFinally(ctx, job) })
		}
	}
	group.Wait()
}

// saveFinally takes a final checkpoint of a job. It
// waits until the checkpoint is committed and, if there is an archive, archived. If ctx expires
// first, it logs a warning and returns.
//
// When several nodes shut down at once, each requests the checkpoint. That includes nodes that only
// coordinate, since nothing can be committed without them. One checkpoint that starts after the
// requests serves them all. Each node waits up to propagationTimeout until the others know of the
// commit, because they might learn of it only through that node.
func (n *Node) saveFinally(ctx context.Context, job *control.Job) {
	n.log.Info("taking a final checkpoint before shutdown", "job", job.ID, "at_most", n.config.Grace)
	newest := uint64(0)
	if c := job.Newest(); c != nil {
		newest = c.Number
	}
	saved, err := n.saveSince(ctx, job.ID, newest)
	if err == nil && saved > 0 {
		n.log.Info("final checkpoint stored", "job", job.ID, "checkpoint", saved)
		n.awaitPropagation(ctx, job.ID, saved)
		err = n.awaitArchived(ctx, job.ID, saved)
	}
	if err != nil {
		n.log.Warn("shutting down without a final checkpoint; the job will resume from the previous one", "job", job.ID, "reason", err)
	}
}

// concerns reports whether a job is in progress and this node is a member of it or may coordinate
// it.
func (n *Node) concerns(job *control.Job) bool {
	if job == nil || job.Epoch == 0 || job.Away || job.Phase.Ended() {
		return false
	}
	return n.config.Role != control.Works || slices.Contains(job.Members, n.config.Name)
}

// saveSince requests a checkpoint of a job with a number above newest, waits for its commit and
// returns its number. It returns 0 if the job no longer needs one.
func (n *Node) saveSince(ctx context.Context, id string, newest uint64) (uint64, error) {
	// asked is set once this node knows of a request for a checkpoint, its own or another node's.
	asked, led := false, n.watchLeaderLoss()
	for {
		state, updated := n.machine.watch()
		job := state.Job(id)
		switch {
		case !n.concerns(job):
			return 0, nil
		case asked && !job.Asked && job.Newest() != nil && job.Newest().Number > newest:
			return job.Newest().Number, nil
		}
		asked = asked || job.Asked
		if err := led(); err != nil {
			return 0, err
		}
		asked = asked || n.askToSave(ctx, id) == nil
		if wait.Within(ctx, pollInterval, updated); ctx.Err() != nil {
			return 0, fmt.Errorf("it was not committed within %v", n.config.Grace)
		}
	}
}

// askToSave requests a checkpoint of a job, but gives up after proposeTimeout.
func (n *Node) askToSave(ctx context.Context, id string) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	return backend{n}.Save(ctx, id)
}

// watchLeaderLoss returns a function that fails once its calls have found no coordinator for longer
// than leaderlessTimeout.
func (n *Node) watchLeaderLoss() func() error {
	var alone time.Time
	return func() error {
		switch leader, _ := n.cluster.Leader(); {
		case leader != "":
			alone = time.Time{}
		case alone.IsZero():
			alone = time.Now()
		case time.Since(alone) > leaderlessTimeout:
			return errors.New("the cluster has no coordinator")
		}
		return nil
	}
}

// awaitPropagation waits, for at most propagationTimeout, until all other live nodes know that a
// checkpoint is committed.
func (n *Node) awaitPropagation(ctx context.Context, id string, number uint64) {
	ctx, cancel := context.WithTimeout(ctx, propagationTimeout)
	defer cancel()
	for _, name := range n.nodes.names() {
		for name != n.config.Name && n.nodes.isAlive(name) && ctx.Err() == nil {
			knows, err := askKnows.Ask(ctx, n.peers, name, knowsRequest{Job: id, Number: number})
			if err == nil && knows {
				break
			}
			_ = wait.Sleep(ctx, pollInterval) // the loop ends with ctx
		}
	}
}

// askKnows reports whether a node knows that a job's checkpoint with the given number, or a newer
// one, is committed. It also reports true if the job has ended or is unknown.
var askKnows = calls.Kind[knowsRequest, bool]{Name: "knows"}

type knowsRequest struct {
	Job    string
	Number uint64
}

func (n *Node) knows(_ context.Context, q knowsRequest) (bool, error) {
	job := n.machine.state.Load().Job(q.Job)
	return job == nil || job.Phase.Ended() || (job.Newest() != nil && job.Newest().Number >= q.Number), nil
}

// awaitArchived waits until a checkpoint is archived. It also returns nil if there is no archive,
// the job no longer concerns this node, or the cluster stays without a leader. It returns an error
// if archiving fails or ctx is done first.
func (n *Node) awaitArchived(ctx context.Context, id string, number uint64) error {
	if n.exec.archive == nil {
		return nil
	}
	led := n.watchLeaderLoss()
	for looked := time.Now(); ; {
		state, updated := n.machine.watch()
		job := state.Job(id)
		if !n.concerns(job) || archivedUpTo(job) >= number {
			return nil
		}
		if err := led(); err != nil {
			return nil // the checkpoint may be archived, but no leader can log that
		}
		if time.Since(looked) > errorPollInterval {
			looked = time.Now()
			if trouble := (backend{n}).ArchiveTrouble(ctx, id); trouble != "" {
				return fmt.Errorf("it is stored, but not in the archive: %s", trouble)
			}
		}
		if wait.Within(ctx, pollInterval, updated); ctx.Err() != nil {
			return errors.New("it is stored, but not in the archive yet")
		}
	}
}

// archivedUpTo returns the number of the newest archived checkpoint that the job itself has taken,
// or 0.
func archivedUpTo(job *control.Job) (newest uint64) {
	for i := range job.Checkpoints {
		c := &job.Checkpoints[i]
		if !job.Origin(c) && !slices.ContainsFunc(c.Parts, func(p control.CheckpointPart) bool { return !p.Archived }) {
			newest = c.Number
		}
	}
	return newest
}

// stopNote formats a timestamped line for control.Job.Stops.
func stopNote(format string, args ...any) string {
	text := time.Now().UTC().Format(time.RFC3339) + " " + fmt.Sprintf(format, args...)
	return strings.ToValidUTF8(text[:min(len(text), control.MaxStop)], "")
}

// noteStop queues a command that adds a note to the Stops of this node's job. A node without one
// may coordinate, or be missed at a start, so its note goes to the current job. The note is lost if
// there is none or no leader accepts the command.
func (n *Node) noteStop(note string) {
	state := n.machine.state.Load()
	n.noteStopIn(cmp.Or(state.JobOn(n.config.Name), state.Current()), note)
}

// noteStopIn is noteStop for a given job, which may be nil.
func (n *Node) noteStopIn(job *control.Job, note string) {
	if job != nil {
		n.commandQueue.put(control.Command{Key: rand.Text(), NoteStop: &control.NoteStop{Job: job.ID, Text: note}})
	}
}
