package sweep

import (
	"context"
	"slices"
	"time"

	"github.com/simnode/simnode/sweep/internal/workers"
)

// The node of a cluster has a pool but no ledger. Its runs take checkpoints like all others, but
// the node says where those are kept, which of them a run may use, and when they go. All in this
// file is for simnode itself.

// CheckpointOptions are the arguments of Pool.TakeCheckpoints.
type CheckpointOptions struct {
	Store CheckpointStore
	// Dir is an empty directory for the files on their way between a worker and Store.
	Dir string
	// Every, unless 0, replaces the usual times between two checkpoints in tests.
	Every time.Duration
}

// TakeCheckpoints has the runs of the pool take checkpoints, unless the sweep is a splitting. It
// must be called after SetNotify, and before Run. ctx is as for Sweep.NewReview.
func (p *Pool) TakeCheckpoints(ctx context.Context, o CheckpointOptions) error {
	s := p.sweep
	if s.Split != nil {
		return nil
	}
	build, err := thisBuild()
	if err != nil {
		return err
	}
	schedule := usualSchedule()
	if o.Every > 0 {
		schedule = checkpointSchedule{Least: o.Every, Most: o.Every}
	}
	p.checkpoints = &ledgerCheckpoints{
		sweep: s, place: o.Store, review: s.NewReview(ctx), isMirrored: true, build: build, notify: p.notify,
		orders: checkpointOrders{checkpointSchedule: schedule, Dir: o.Dir, Sweep: s.id},
		usable: map[int][]runCheckpoint{}, files: map[workers.RunID][]string{},
	}
	// On a cluster, to stop and continue is routine, and no reason for a warning.
	p.checkpoints.sayStopping.Do(func() {})
	p.checkpoints.sayContinuing.Do(func() {})
	return nil
}

// OfferCheckpoints tells the pool of checkpoints in its store. A run may continue from one that
// only this build and the given builds have computed.
func (p *Pool) OfferCheckpoints(names, builds []string) {
	l := p.checkpoints
	if l == nil {
		return
	}
	isForeign := func(build string) bool { return build != l.build && !slices.Contains(builds, build) }
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range names {
		c, ok := parseCheckpoint(name)
		if !ok || !c.isFinished() || slices.Contains(l.files[c.run], name) {
			continue
		}
		l.files[c.run] = append(l.files[c.run], name)
		if c.sweep == l.sweep.id && !slices.ContainsFunc(c.authors, isForeign) {
			l.usable[c.run.Point] = append(l.usable[c.run.Point], c)
		}
	}
}

// ReleaseCheckpoints returns the checkpoints of the run that has given a row. The caller deletes
// them once the row is stored.
func (p *Pool) ReleaseCheckpoints(r Row) []string {
	l := p.checkpoints
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	names := l.files[runOf(r)]
	delete(l.files, runOf(r))
	return names
}

// RunOfCheckpoint returns the point and the replication that a checkpoint belongs to. It reports
// false for any other name.
func RunOfCheckpoint(name string) (run [2]int, ok bool) {
	c, ok := parseCheckpoint(name)
	return [2]int{c.run.Point, c.run.Replication}, ok && c.isFinished()
}
