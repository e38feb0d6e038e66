package server

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/archiving"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/server/internal/replica"
)

const (
	// minPollInterval is the initial interval at which the recorder polls the other members for the
	// parts that they have archived.
	minPollInterval = 50 * time.Millisecond
	// maxPollInterval is the limit up to which the recorder doubles its interval between polls for
	// the other members' archived parts.
	maxPollInterval = time.Second
	// maxRememberedIncrements limits the size of archiver.put. The oldest checkpoints are dropped.
	maxRememberedIncrements = 256
)

// archiver copies a job's checkpoints of one epoch from this member to the archive. It works in the
// background, so that neither the run nor a commit waits for it. Each member copies its own part.
// Once the others report theirs as copied, the recorder copies the recorded files, completes the
// checkpoint in the archive and notes that in the Raft log. A failure is logged once, and the copy
// is retried.
//
// An archiver outlives its task, so that the last checkpoint of a suspended job is copied too.
type archiver struct {
	e            *executor
	replicaStore *replica.Store
	job          *control.Job
	me           int
	about        *saved.Run
	start        saved.Recording
	ctx          context.Context
	cancel       context.CancelFunc
	loop         *wait.Loop

	mu sync.Mutex
	// newest is the number of the epoch's newest committed checkpoint.
	newest uint64
	// wall is the run's wall time at the checkpoint that newest names.
	wall time.Duration
	// put is the set of checkpoints for which this member's part is in the archive, with all
	// increments that it needs.
	put map[uint64]bool
	// noted is the number of the newest checkpoint that this archiver has completed in the archive
	// and noted in the Raft log. It stays 0 except on the recorder.
	noted uint64
	// trouble says why the last attempt has failed. It is empty if that attempt has succeeded.
	trouble string
	// lastTrouble is the last trouble that was not empty.
	lastTrouble string
	// cause is the innermost error of the trouble.
	cause string

	// copier is not guarded by mu. Only the loop's attempts use it.
	copier *saved.Copier
}

// startArchiver starts an archiver, which copies checkpoints until stop is called.
func startArchiver(e *executor, s *task) *archiver {
	a := &archiver{e: e, replicaStore: s.replicaStore, job: s.job, me: s.me, about: s.run, start: s.start, put: map[uint64]bool{}}
	a.ctx, a.cancel = context.WithCancel(context.Background())
	a.loop = wait.Start(wait.Schedule{Backoff: e.archive.times.Pause, MaxBackoff: maxRetryDelay}, a.catchUp)
	e.group.Go(func() {
		<-a.ctx.Done()
		<-a.loop.Stop()
	})
	return a
}

// committed notifies the archiver that checkpoint n was committed.
func (a *archiver) committed(n uint64, wall time.Duration) {
	a.mu.Lock()
	a.newest, a.wall = max(a.newest, n), wall
	a.mu.Unlock()
	a.loop.Wake()
}

// has returns the recent checkpoints for which this member's part is archived, and the error of the
// archiver's last attempt, if any.
func (a *archiver) has() (list []uint64, trouble string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Sorted(maps.Keys(a.put)), a.trouble
}

func (a *archiver) records() bool { return a.me == a.job.Recorder }

// isIdle reports whether this member has done its share of archiving the newest checkpoint.
func (a *archiver) isIdle() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.newest == 0 || (a.put[a.newest] && (!a.records() || a.noted >= a.newest))
}

// catchUp copies until the newest checkpoint is in the archive, or a copy fails.
func (a *archiver) catchUp(error) error {
	times := a.e.archive.times
	for a.ctx.Err() == nil && !a.isIdle() {
		a.mu.Lock()
		newest := a.newest
		a.mu.Unlock()
		left, err := archiving.Call(a.ctx, times.Look, a.openRun)
		if err == nil {
			left, err = archiving.Call(a.ctx, times.Copy, func(ctx context.Context) error { return a.copyPart(ctx, newest) })
		}
		if err == nil && a.records() {
			left, err = archiving.Call(a.ctx, times.Copy, a.complete)
		}
		if errors.Is(err, errSuperseded) {
			continue
		}
		if a.note(err); left != nil {
			wait.For(a.ctx, left) // further calls would hang too
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// openRun creates the job's run in the archive, unless it has done so already.
func (a *archiver) openRun(ctx context.Context) error {
	to, err := a.e.archive.run(ctx, a.e.runName(a.job.ID))
	if err != nil || a.copier != nil {
		return err
	}
	about := *a.about
	if a.job.Team.Resumed > 0 { // another end would give the run another ID
		run, err := to.Run(ctx)
		if err == nil {
			about.Settings.ID = run.ID
		} else if !errors.Is(err, archive.ErrNone) {
			return err
		}
	}
	a.copier, err = saved.NewCopier(ctx, to, &about, a.job.Epoch, a.start)
	return err
}

// copyPart copies the increments of this member's part that checkpoint n needs and the archive
// lacks.
func (a *archiver) copyPart(ctx context.Context, n uint64) error {
	store, err := a.replicaStore.Open()
	if err != nil {
		return err
	}
	copied, err := a.copier.Part(ctx, store, n, a.me)
	for _, n := range copied {
		a.markArchived(n)
	}
	return err
}

func (a *archiver) markArchived(n uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.put[n] = true
	for len(a.put) > maxRememberedIncrements {
		delete(a.put, slices.Min(slices.Collect(maps.Keys(a.put))))
	}
}

// errSuperseded ends the wait for the other members' parts when a newer checkpoint is committed.
var errSuperseded = errors.New("another checkpoint was committed")

// complete seals the newest checkpoint whose parts all members have archived. It polls until the
// newest committed checkpoint is sealed, or returns errSuperseded at the next commit.
func (a *archiver) complete(ctx context.Context) error {
	for pause := minPollInterval; ; pause = min(2*pause, maxPollInterval) {
		a.mu.Lock()
		newest := a.newest
		a.mu.Unlock()
		c, trouble := a.newestCopiedByAll(ctx)
		if c != nil && c.Number > a.noted {
			if err := a.seal(ctx, c); err != nil {
				return err
			}
		}
		if a.noted >= newest {
			return nil
		}
		if trouble != "" {
			return errors.New(trouble)
		}
		if wait.Within(ctx, pause, a.loop.Woken()) {
			return errSuperseded
		}
		if ctx.Err() != nil {
			return fmt.Errorf("other nodes have not copied their parts of checkpoint %d", newest)
		}
	}
}

// newestCopiedByAll returns the epoch's newest checkpoint whose parts all members have archived,
// and the archive error of another member, if one reports any. It returns nil and "" if a member
// does not answer.
func (a *archiver) newestCopiedByAll(ctx context.Context) (newest *control.Checkpoint, trouble string) {
	have, _ := a.has()
	for i, name := range a.job.Members {
		if i == a.me {
			continue
		}
		answer, err := askArchived.Ask(ctx, a.e.peers, name, epochOf(a.job))
		if err != nil {
			return nil, "" // the member may be lost or busy
		}
		if answer.Trouble != "" {
			trouble = fmt.Sprintf("node %s: %s", name, answer.Trouble)
		}
		a.copier.NoteCopied(i, answer.Numbers)
		have = slices.DeleteFunc(have, func(n uint64) bool { return !slices.Contains(answer.Numbers, n) })
	}
	job := a.e.job(a.job.ID)
	if job == nil {
		return nil, trouble
	}
	for i := range job.Checkpoints {
		if c := &job.Checkpoints[i]; c.Epoch == a.job.Epoch && slices.Contains(have, c.Number) {
			newest = c
		}
	}
	return newest, trouble
}

// seal commits a checkpoint in the archive, notes that in the Raft log and prunes the archive.
func (a *archiver) seal(ctx context.Context, c *control.Checkpoint) error {
	store, err := a.replicaStore.Open()
	if err != nil {
		return err
	}
	dir, err := a.e.store.job(a.job.ID)
	if err != nil {
		return err
	}
	a.mu.Lock()
	wall := a.wall
	a.mu.Unlock()
	if err := a.copier.Commit(ctx, store, a.e.withSample(a.about, a.job).Manifest(c, wall), filesOf(dir)); err != nil {
		return err
	}
	if err := a.e.commitCommand(ctx, control.Command{Archived: &control.Archived{Job: a.job.ID, Number: c.Number}}); err != nil {
		return fmt.Errorf("checkpoint %d is archived, but that could not be recorded in the log: %w", c.Number, err)
	}
	a.mu.Lock()
	a.noted = c.Number
	a.mu.Unlock()
	a.e.log.Info("checkpoint archived", "job", a.job.ID, "checkpoint", c.Number, "at", c.At)
	return a.copier.Prune(ctx)
}

// stop ends the archiver and cancels any copy in progress.
func (a *archiver) stop() { a.cancel() }

// archiverFor returns the archiver of a task's epoch, and starts one if necessary. It returns nil
// if the node has no archive or the job is not saved.
func (e *executor) archiverFor(s *task) *archiver {
	if e.archive == nil || s.job.Unsaved() {
		return nil
	}
	a := e.archiver.Load()
	if a == nil || a.job.Epoch != s.job.Epoch {
		a = startArchiver(e, s)
		if old := e.archiver.Swap(a); old != nil {
			old.stop()
		}
	}
	s.archiver.Store(a)
	return a
}

func (e *executor) stopArchiver() {
	if a := e.archiver.Swap(nil); a != nil {
		a.stop()
	}
}

// archived returns the recent checkpoints of a job for which this node has archived its part, and
// the node's current archive error. Epoch 0 matches any epoch.
func (e *executor) archived(job string, epoch uint64) (numbers []uint64, trouble string) {
	if s := e.published.Load(); s != nil && s.job.ID == job && (epoch == 0 || s.job.Epoch == epoch) {
		if p := s.trouble.Load(); p != nil && *p != "" {
			return nil, *p
		}
	}
	if e.archive == nil {
		return nil, "it has no archive: start it with the same --archive as the other nodes"
	}
	a := e.archiver.Load()
	if a == nil || a.job.ID != job || (epoch != 0 && a.job.Epoch != epoch) {
		return nil, ""
	}
	return a.has()
}

// askArchived asks a member what executor.archived returns there.
var askArchived = calls.Kind[epochID, archivedResponse]{Name: "archived"}

type archivedResponse struct {
	// Numbers lists the checkpoints for which the node has archived its part.
	Numbers []uint64
	// Trouble is the node's current archive error, if any.
	Trouble string
}

func (e *executor) serveArchived(_ context.Context, q epochID) (archivedResponse, error) {
	numbers, trouble := e.archived(q.Job, q.Epoch)
	return archivedResponse{Numbers: numbers, Trouble: trouble}, nil
}
