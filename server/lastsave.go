package server

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/control"
)

const (
	// leaderless is how long a node that is to end waits for a coordinator: without one nothing can be saved.
	leaderless = 5 * time.Second
	// spreadFor is how long a node that leads waits, before it ends, for the others to learn of the last checkpoint.
	spreadFor = 3 * time.Second
	// waitStep is between looks where nothing tells of news, troubleStep between questions after trouble.
	waitStep    = 50 * time.Millisecond
	troubleStep = 500 * time.Millisecond
)

// windDown uses the grace of a node that is told to end. The last checkpoint comes first: until it is stored, there is no
// telling whether the other nodes stay. forGood says that this one will not come back with its disk.
func (n *Node) windDown(ctx context.Context, forGood bool) {
	if n.config.Grace <= 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, n.config.Grace)
	defer cancel()
	job := n.machine.state.Load().Current()
	n.cluster.SetDraining(true)
	n.lastSave(ctx)
	if !n.concerns(job) || !job.Uses(n.config.Name) {
		return
	}
	if err := n.handOver(ctx, forGood); err != nil {
		n.log.Info("stopping without a hand-over", "job", job.ID, "reason", err)
		return
	}
	if job = n.machine.state.Load().Job(job.ID); job != nil && job.Newest() != nil && !job.Unsaved() {
		if err := n.inArchive(ctx, job.ID, job.Newest().Number); err != nil {
			n.log.Warn("the checkpoint after the hand-over is not archived", "job", job.ID, "reason", err)
		}
	}
}

// lastSave takes a last checkpoint of the job that is carried out, if it takes any, and waits until it is committed, and
// in the archive if there is one. Of several nodes that are told to end at once each asks, those too that only
// coordinate: without them nothing would be committed. One checkpoint that was begun since does for all of them, and none
// ends before the others know of it: with the one that ends might go what they need to learn it. What is not done when
// the grace is over is told, and the node ends.
func (n *Node) lastSave(ctx context.Context) {
	job := n.machine.state.Load().Current()
	if job == nil || !n.concerns(job) || job.Spec.Checkpoints == (control.Checkpoints{}) {
		return
	}
	n.log.Info("taking a final checkpoint before shutdown", "job", job.ID, "at_most", n.config.Grace)
	newest := uint64(0)
	if c := job.Newest(); c != nil {
		newest = c.Number
	}
	saved, err := n.saveSince(ctx, job.ID, newest)
	if err == nil && saved > 0 {
		n.log.Info("final checkpoint stored", "job", job.ID, "checkpoint", saved)
		n.spread(ctx, job.ID, saved)
		err = n.inArchive(ctx, job.ID, saved)
	}
	if err != nil {
		n.log.Warn("shutting down without a final checkpoint; the job will resume from the previous one", "job", job.ID, "reason", err)
	}
}

// concerns reports whether a job is carried out and this node works for it or may coordinate it.
func (n *Node) concerns(job *control.Job) bool {
	if job == nil || job.Epoch == 0 || job.Away || job.Phase.Ended() {
		return false
	}
	return n.config.Role != control.Works || slices.Contains(job.Members, n.config.Name)
}

// saveSince has a checkpoint of a job taken that comes after the one with number newest, and waits until it is committed. It
// returns 0 if the job needs none any more.
func (n *Node) saveSince(ctx context.Context, id string, newest uint64) (uint64, error) {
	asked, led := false, n.leaderSince() // asked: by this node or another, as far as this node has learned
	for {
		state, news := n.machine.watch()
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
		if !asked {
			soon, cancel := context.WithTimeout(ctx, proposeFor)
			_, err := backend{n}.order(soon, control.Command{Save: &control.Save{Job: id}})
			cancel()
			asked = err == nil
		}
		select {
		case <-news:
		case <-time.After(waitStep):
		case <-ctx.Done():
			return 0, fmt.Errorf("it was not committed within %v", n.config.Grace)
		}
	}
}

// leaderSince returns what reports that there has been no coordinator for a while.
func (n *Node) leaderSince() func() error {
	var alone time.Time
	return func() error {
		switch leader, _ := n.cluster.Leader(); {
		case leader != "":
			alone = time.Time{}
		case alone.IsZero():
			alone = time.Now()
		case time.Since(alone) > leaderless:
			return errors.New("the cluster has no coordinator")
		}
		return nil
	}
}

// spread waits until the other nodes that are there know of a checkpoint.
func (n *Node) spread(ctx context.Context, id string, number uint64) {
	ctx, cancel := context.WithTimeout(ctx, spreadFor)
	defer cancel()
	for _, name := range n.nodes.names() {
		for name != n.config.Name && n.nodes.there(name) && ctx.Err() == nil {
			a, err := n.peers.ask(ctx, name, question{Ask: askKnows, Job: id, Number: number})
			if err == nil && a.Knows {
				break
			}
			select {
			case <-time.After(waitStep):
			case <-ctx.Done():
			}
		}
	}
}

// knows reports whether this node knows that a checkpoint of a job, or a newer one, is committed.
func (n *Node) knows(id string, number uint64) bool {
	job := n.machine.state.Load().Job(id)
	return job == nil || job.Phase.Ended() || job.Newest() != nil && job.Newest().Number >= number
}

// inArchive waits until a checkpoint is in the archive, if it can be.
func (n *Node) inArchive(ctx context.Context, id string, number uint64) error {
	if n.exec.archive == nil {
		return nil
	}
	led := n.leaderSince()
	for looked := time.Now(); ; {
		state, news := n.machine.watch()
		job := state.Job(id)
		if !n.concerns(job) || archivedUpTo(job) >= number {
			return nil
		}
		if err := led(); err != nil {
			return nil // it may be there, but nothing takes a note of it any more
		}
		if time.Since(looked) > troubleStep {
			looked = time.Now()
			if trouble := (backend{n}).ArchiveTrouble(ctx, id); trouble != "" {
				return fmt.Errorf("it is stored, but not in the archive: %s", trouble)
			}
		}
		select {
		case <-news:
		case <-time.After(waitStep):
		case <-ctx.Done():
			return errors.New("it is stored, but not in the archive yet")
		}
	}
}

// archivedUpTo is the newest checkpoint that a job has taken and that is in the archive, 0 if none is.
func archivedUpTo(job *control.Job) (newest uint64) {
	for i := range job.Checkpoints {
		c := &job.Checkpoints[i]
		if !job.Origin(c) && !slices.ContainsFunc(c.Parts, func(p control.CheckpointPart) bool { return !p.Archived }) {
			newest = c.Number
		}
	}
	return newest
}

// stopNote is a line for control.Job.Stops.
func stopNote(format string, args ...any) string {
	text := time.Now().UTC().Format(time.RFC3339) + " " + fmt.Sprintf(format, args...)
	return strings.ToValidUTF8(text[:min(len(text), control.MaxStop)], "")
}

// noteStop adds a note to the current job in the background, if there is a job and a leader.
func (n *Node) noteStop(note string) {
	if job := n.machine.state.Load().Current(); job != nil {
		n.orders.put(control.Command{Key: rand.Text(), NoteStop: &control.NoteStop{Job: job.ID, Text: note}})
	}
}
