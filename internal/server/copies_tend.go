package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/holders"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/server/internal/replica"
)

// hasCopies reports whether a job has a checkpoint that the nodes keep in two copies.
func hasCopies(job *control.Job) bool {
	return job.Newest() != nil && (!job.Phase.Ended() || job.Team.IsResumable())
}

// absence returns how long a holder may be away before it is replaced. That time also determines
// the interval at which a node looks after its copies.
func (c *copies) absence() time.Duration {
	return cmp.Or(c.control.ArchiveAfter, 5*time.Second)
}

// tend looks after this node's copies until the node stops. A long copy does not delay removals.
func (c *copies) tend() {
	if c.control.Disposable {
		return
	}
	every := max(c.absence()/5, pollInterval)
	defer wait.Beside(c.ctx, func(ctx context.Context) {
		var gaps map[team.MoveCopy]time.Time
		round := 0
		for range wait.Poll(ctx, every) {
			round++
			gaps = c.mend(c.jobsToTend(round), gaps)
		}
	})()
	round := 0
	for range wait.Poll(c.ctx, every) {
		round++
		c.exec.closeIdleStores()
		for _, job := range c.jobsToTend(round) {
			if err := c.removeStale(job.ID); err != nil {
				c.log.Debug("old copies of checkpoints cannot be removed", "job", job.ID, "error", err)
			}
		}
	}
}

// jobsToTend returns the jobs to look after in a round. If many jobs have ended, each round gets
// only some of them.
func (c *copies) jobsToTend(round int) []*control.Job {
	const endedInRound = 128
	jobs := slices.Clone(c.machine.state.Load().Jobs)
	rounds := uint64(1 + len(jobs)/endedInRound)
	return slices.DeleteFunc(jobs, func(job *control.Job) bool {
		return job.Phase.Ended() && control.JobNumber(job.ID)%rounds != uint64(round)%rounds
	})
}

// mend has a second copy made of each part of the given jobs of which this node has long had the
// only copy. It also reports the copies that this node should have but has lost. It returns the
// time at which it first saw each missing second copy.
func (c *copies) mend(jobs []*control.Job, seen map[team.MoveCopy]time.Time) map[team.MoveCopy]time.Time {
	isTended := map[string]bool{}
	for _, job := range jobs {
		isTended[job.ID] = true
	}
	gaps := map[team.MoveCopy]time.Time{}
	for gap, since := range seen {
		if !isTended[gap.Job] && c.exec.job(gap.Job) != nil {
			gaps[gap] = since
		}
	}
	for _, job := range jobs {
		if !hasCopies(job) || c.reportVanished(job) {
			continue
		}
		for _, gap := range holders.Gaps(job, c.self, c.nodes.all()) {
			gaps[gap] = cmp.Or(seen[gap], time.Now())
			if time.Since(gaps[gap]) >= c.absence() && c.fill(c.ctx, job, gap) != nil {
				gaps[gap] = time.Now()
			}
		}
	}
	return gaps
}

// reportVanished logs the parts of a job's newest checkpoint that this node has lost with its disk,
// and reports whether there are any.
func (c *copies) reportVanished(job *control.Job) (found bool) {
	self, newest := c.self, job.Newest()
	isMissing := func(path string) bool {
		_, err := os.Stat(path)
		return errors.Is(err, os.ErrNotExist)
	}
	for part, p := range newest.Parts {
		if !p.HeldBy(self) || !slices.Contains(holders.Of(job, part, c.nodes.all()), self) {
			continue
		}
		listed := c.heldOf(job.ID).listingFile(partID{job.ID, newest.Number, part})
		if job.Origin(newest) || !isMissing(listed) || !isMissing(replica.DatabaseDir(c.exec.checkpointsOf(job.ID))) {
			continue
		}
		found = true
		gone := team.MoveCopy{Job: job.ID, Number: newest.Number, Part: part, From: self}
		if c.isCurrent(job) && c.commitTeam(c.ctx, &team.Command{MoveCopy: &gone}) == nil {
			c.log.Warn("this node has lost its copy of a checkpoint", "job", job.ID, "checkpoint", newest.Number)
		}
	}
	return found
}

// isCurrent reports whether the log has nothing newer about a job's epoch and its checkpoints.
func (c *copies) isCurrent(job *control.Job) bool {
	if c.catchUp(c.ctx) != nil {
		return false
	}
	now := c.exec.job(job.ID)
	isSame := now != nil && now.Epoch == job.Epoch && now.Phase.Ended() == job.Phase.Ended()
	return isSame && reflect.DeepEqual(now.Checkpoints, job.Checkpoints)
}

// removeStale removes this node's data of a job that no retained checkpoint needs from this node.
func (c *copies) removeStale(id string) error {
	job := c.exec.job(id)
	if job == nil || !hasCopies(job) {
		return nil
	}
	return errors.Join(c.removeStaleHeld(job), c.removeStaleStore(job))
}

// removeStaleHeld prunes the copies that this node holds without being a member. It keeps the
// increments of the newest checkpoint and of later ones, since their copies may be about to enter
// the Raft log.
func (c *copies) removeStaleHeld(job *control.Job) error {
	h, newest := c.heldOf(job.ID), job.Newest()
	entries, _ := os.ReadDir(string(h)) // there may be none
	kept := holders.HeldBy(job, c.self)
	needed, isNeeded := control.Needed(kept), false
	var errs []error
	for _, entry := range entries {
		var number uint64
		switch _, err := fmt.Sscanf(entry.Name(), "%d-", &number); {
		case err != nil:
		case number > newest.Number || slices.Contains(needed, number):
			isNeeded = true
		case !slices.Contains(newest.Chain, number):
			errs = append(errs, os.Remove(filepath.Join(string(h), entry.Name())))
		}
	}
	if isNeeded || len(entries) == 0 || c.hasPulledLately(job.ID) || !c.isCurrent(job) {
		return errors.Join(errs...)
	}
	c.tidying.Lock()
	defer c.tidying.Unlock()
	if c.hasPulledLately(job.ID) {
		return nil
	}
	return os.RemoveAll(string(h))
}

// hasPulledLately reports whether this node is making a copy, or has made one that may not be in
// the log yet.
func (c *copies) hasPulledLately(job string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.pulls[pullKind{job: job}]
	return p != nil && (!wait.IsClosed(p.done) || time.Since(p.ended) < holderPatience+proposeTimeout)
}

// removeStaleStore removes what this node has stored and recorded as a member of an unfinished job,
// once no retained checkpoint needs it.
func (c *copies) removeStaleStore(job *control.Job) error {
	self, dir := c.self, c.exec.checkpointsOf(job.ID)
	if _, err := os.Stat(replica.DatabaseDir(dir)); err != nil || job.Phase.Ended() || slices.Contains(job.Members, self) {
		return nil
	}
	for _, kept := range holders.HeldBy(job, self) {
		for part, p := range kept.Parts {
			if p.HeldBy(self) && !c.heldOf(job.ID).has(partID{job.ID, kept.Number, part}) {
				return nil
			}
		}
	}
	if !c.isCurrent(job) {
		return nil
	}
	// A later epoch's recorder waits for this, as for an earlier recording.
	removed := make(chan struct{})
	if _, isRecording := c.exec.recordings.LoadOrStore(job.ID, removed); isRecording {
		return nil
	}
	defer close(removed)
	defer c.exec.recordings.CompareAndDelete(job.ID, removed)
	return c.exec.withoutStore(job.ID, job.Epoch, func() error {
		return errors.Join(c.store.removeOwn(job.ID), os.RemoveAll(filepath.Join(dir, mirrorDir)), os.RemoveAll(replica.DatabaseDir(dir)))
	})
}

// lastCopies returns the parts of a job's newest checkpoint whose only copies are on this node and
// on other draining nodes. It returns none for an active job, which will take another checkpoint.
func (c *copies) lastCopies(job *control.Job) []team.MoveCopy {
	if job.Active() || !hasCopies(job) {
		return nil
	}
	self := control.Node{Name: c.self, Alive: true}
	staying := slices.DeleteFunc(c.nodes.except(self.Name), func(n control.Node) bool { return n.Draining })
	return holders.Gaps(job, self.Name, append(staying, self))
}

// passOn copies the last copies of all jobs to other nodes.
func (c *copies) passOn(ctx context.Context) error {
	for _, job := range c.machine.state.Load().Jobs {
		if err := c.passOnJob(ctx, job); err != nil {
			return err
		}
	}
	return nil
}

func (c *copies) passOnJob(ctx context.Context, job *control.Job) error {
	for _, gap := range c.lastCopies(job) {
		c.drain.report("copying the checkpoint of " + job.ID + " to another node")
		if err := c.fill(ctx, job, gap); err != nil && c.isStillLast(ctx, gap) {
			return onlyCopyError(job, err.Error())
		}
	}
	return nil
}

// isStillLast reports whether a part still lacks a copy that stays. mend may have made one meanwhile.
func (c *copies) isStillLast(ctx context.Context, gap team.MoveCopy) bool {
	if c.catchUp(ctx) != nil {
		return true
	}
	job := c.exec.job(gap.Job)
	isOfPart := func(other team.MoveCopy) bool { return other.Part == gap.Part }
	return job != nil && slices.ContainsFunc(c.lastCopies(job), isOfPart)
}

func onlyCopyError(job *control.Job, why string) error {
	return fmt.Errorf("it holds the only copy of part of the checkpoint of %s, which is %s, and %s; "+
		"start another node, or delete the job, first", job.ID, job.Status(), why)
}
