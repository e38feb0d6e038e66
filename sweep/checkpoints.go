package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// CheckpointStore keeps the checkpoints of runs by name. It is for simnode itself, and must be safe
// for concurrent use.
type CheckpointStore interface {
	// Put stores the file at path, and may move it.
	Put(ctx context.Context, name, path string) error
	// Fetch copies a checkpoint to a file. If the checkpoint is gone, Fetch returns nil: the worker
	// then finds no usable file, and begins the run again.
	Fetch(ctx context.Context, name, path string) error
	// Delete ignores errors, since whoever finishes the sweep tries again.
	Delete(ctx context.Context, name string)
}

// inLedger is the CheckpointStore of a sweep's output.
type inLedger struct{ store *outputStore }

func (s inLedger) Put(ctx context.Context, name, path string) error {
	return s.store.putFile(ctx, ledgerDir+"/"+name, path)
}

func (s inLedger) Fetch(ctx context.Context, name, path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, secret.Private)
	if err != nil {
		return err
	}
	err = errors.Join(s.store.Get(ctx, ledgerDir+"/"+name, f), f.Close())
	if archive.IsMissing(err) {
		return nil
	}
	return err
}

func (s inLedger) Delete(ctx context.Context, name string) {
	_ = s.store.Delete(ctx, ledgerDir+"/"+name)
}

// ledgerCheckpoints holds the checkpoints of the runs of a pool. A checkpoint only saves time: a
// run whose checkpoint is lost, or cannot be used, begins again and has the same row. Its methods
// are safe for concurrent use.
type ledgerCheckpoints struct {
	sweep  *Sweep
	place  CheckpointStore
	review *Review
	// store and ledger are nil on the node of a cluster, whose leader stores the rows.
	store  *outputStore
	ledger *fileLedger
	// isMirrored is set unless the workers write into the very directory that place keeps.
	isMirrored bool
	build      string
	orders     checkpointOrders
	notify     func(string)
	// Each of these tells the user once.
	sayContinuing, sayStopping, sayUnsaved sync.Once

	mu sync.Mutex
	// usable holds the checkpoints from which the runs of a point may continue.
	usable map[int][]runCheckpoint
	// files holds the names that are to go once the row of a run is stored.
	files map[workers.RunID][]string
	// spent holds the names whose rows may not have reached the object store, with the file of rows
	// that the store must have first. The mirror uploads such a file only when it is complete.
	spent map[string]string
}

// openCheckpoints finds the checkpoints that count, and has the pool take new ones. It returns nil
// for a splitting, whose replications consist of many runs.
func (e *execution) openCheckpoints() *ledgerCheckpoints {
	if e.Split != nil {
		return nil
	}
	l := &ledgerCheckpoints{
		sweep: e.Sweep, store: e.store, ledger: e.ledger, isMirrored: e.dir != e.Out, build: e.build,
		place: inLedger{e.store}, review: e.ledger.review,
		orders: checkpointOrders{usualSchedule(), e.ledger.dir, e.id}, notify: e.Notify,
		usable: map[int][]runCheckpoint{}, files: map[workers.RunID][]string{}, spent: map[string]string{},
	}
	if e.schedule != nil {
		l.orders.checkpointSchedule = *e.schedule
	}
	l.offer(e.store, e.counted)
	return l
}

// findCheckpoints lists the ledger for the checkpoints that other parts have left.
func (e *execution) findCheckpoints(ctx context.Context) error {
	sizes, err := e.store.List(ctx, ledgerDir)
	if err == nil {
		e.pool.checkpoints.offer(&outputStore{sizes: sizes}, e.counted)
	}
	return err
}

// offer replaces the usable checkpoints with those that count in the listing of a store. l may be nil.
func (l *ledgerCheckpoints) offer(store *outputStore, c *counted) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.usable)
	for _, found := range store.checkpoints() {
		isOfOtherProgram := found.isFinished() && c != nil && !c.Counts(found.work())
		if _, isSpent := l.spent[found.name]; isSpent || isOfOtherProgram || found.sweep != l.sweep.id {
			continue
		}
		if !slices.Contains(l.files[found.run], found.name) {
			l.files[found.run] = append(l.files[found.run], found.name)
		}
		if found.isFinished() {
			l.usable[found.run.Point] = append(l.usable[found.run.Point], found)
		}
	}
}

// hasPoint reports whether a run of a point may continue. l may be nil.
func (l *ledgerCheckpoints) hasPoint(point int) bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.usable[point]) > 0
}

// newest returns the checkpoint from which a run continues, or nil. With onlyFresh, it leaves out
// those into which a worker may have carried values from another run.
func (l *ledgerCheckpoints) newest(task Row, onlyFresh bool) *runCheckpoint {
	l.mu.Lock()
	all := slices.Clone(l.usable[task.Point])
	l.mu.Unlock()
	slices.SortStableFunc(all, func(a, b runCheckpoint) int { return cmp.Compare(b.at, a.at) })
	for _, c := range all {
		if c.run != runOf(task) || (onlyFresh && c.past > workers.NoRuns) {
			continue
		}
		if c.key == l.sweep.checkpointKey(task) && l.mayContinue(c, task) {
			return &c
		}
	}
	return nil
}

// mayContinue judges the checkpoint of another build like a row of that build.
func (l *ledgerCheckpoints) mayContinue(c runCheckpoint, task Row) bool {
	if slices.Equal(c.authors, []string{l.build}) {
		return true
	}
	// The repetition that checks another build must be this build's own work.
	if task.Build == "" || len(l.withThisBuild(c.authors)) > mostAuthors {
		return false
	}
	task.Build = c.authors[0]
	task.Corrections = c.corrections
	task.Rules = c.rules
	task.Arithmetic = arithmetic.Of(l.sweep.Template.Model)
	return !l.review.IsOutdated(task)
}

func (l *ledgerCheckpoints) withThisBuild(authors []string) []string {
	if slices.Contains(authors, l.build) {
		return authors
	}
	return append(slices.Clone(authors), l.build)
}

// fetch returns a local file with a checkpoint, which lasts until release is called.
func (l *ledgerCheckpoints) fetch(ctx context.Context, c runCheckpoint) (path string, release func(), _ error) {
	l.sayContinuing.Do(func() { l.notify("continuing the runs that were in progress from their checkpoints") })
	path = filepath.Join(l.orders.Dir, c.name)
	if !l.isMirrored {
		return path, func() {}, nil
	}
	release = func() { _ = os.Remove(path) }
	if err := l.place.Fetch(ctx, c.name, path); err != nil {
		release()
		return "", nil, err
	}
	return path, release, nil
}

// take moves a worker's file into the store as the checkpoint c. That replaces the other checkpoints
// of the run, even later ones: the repetition of a run must not begin again at each start.
func (l *ledgerCheckpoints) take(ctx context.Context, path string, c runCheckpoint) {
	if err := l.put(ctx, path, c.name); err != nil {
		// The file is gone if another process has finished the run.
		if !errors.Is(err, fs.ErrNotExist) {
			l.warnOfUnsaved(err.Error())
		}
		return
	}
	l.forget(c.run)
	kept := []string{c.name}
	var replaced []string
	l.mu.Lock()
	for _, name := range l.files[c.run] {
		if old, _ := parseCheckpoint(name); old.key != c.key {
			kept = append(kept, name)
		} else if name != c.name {
			replaced = append(replaced, name)
		}
	}
	l.files[c.run] = kept
	l.usable[c.run.Point] = append(l.usable[c.run.Point], c)
	l.mu.Unlock()
	l.remove(ctx, replaced)
	l.removeSpent(ctx)
}

// put stores a local file under a name. In any case, the local file is gone afterwards.
func (l *ledgerCheckpoints) put(ctx context.Context, path, name string) error {
	defer os.Remove(path)
	if l.isMirrored {
		return l.place.Put(ctx, name, path)
	}
	if err := os.Rename(path, filepath.Join(l.orders.Dir, name)); err != nil {
		return err
	}
	return stored.SyncDir(l.orders.Dir)
}

func (l *ledgerCheckpoints) warnOfUnsaved(reason string) {
	l.sayUnsaved.Do(func() {
		l.notify(diagnosis.WarningMark + fmt.Sprintf("cannot store the checkpoint of a run: %s; "+
			"after a stop, that run continues from an earlier checkpoint, or begins again", reason))
	})
}

// reject removes a checkpoint that a worker could not use.
func (l *ledgerCheckpoints) reject(ctx context.Context, c runCheckpoint, reason string) {
	l.notify(fmt.Sprintf("replication %d of point %d begins again: %s", c.run.Replication, c.run.Point, reason))
	l.forget(c.run)
	l.remove(ctx, []string{c.name})
}

// forget makes a run that has ended begin again if it is retried or repeated. l may be nil.
func (l *ledgerCheckpoints) forget(run workers.RunID) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if list := l.usable[run.Point]; len(list) > 0 {
		l.usable[run.Point] = slices.DeleteFunc(list, func(c runCheckpoint) bool { return c.run == run })
	}
}

// removingAfter returns a function that passes a row to store, and then sees to it that the
// checkpoints of its run go. l may be nil.
func (l *ledgerCheckpoints) removingAfter(ctx context.Context, store func(Row) error) func(Row) error {
	if l == nil {
		return store
	}
	return func(r Row) error {
		err := store(r)
		l.mu.Lock()
		names := l.files[runOf(r)]
		delete(l.files, runOf(r))
		l.mu.Unlock()
		if len(names) > 0 {
			l.spend(ctx, names)
		}
		return err
	}
}

// spend removes checkpoints as soon as the rows so far are in the store.
func (l *ledgerCheckpoints) spend(ctx context.Context, names []string) {
	rows, err := l.ledger.syncNow()
	if err != nil {
		return
	}
	if !l.isMirrored {
		l.remove(context.WithoutCancel(ctx), names)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range names {
		l.spent[name] = rows
	}
}

// removeSpent removes the checkpoints whose rows have reached the object store.
func (l *ledgerCheckpoints) removeSpent(ctx context.Context) {
	l.mu.Lock()
	spent := maps.Clone(l.spent)
	l.mu.Unlock()
	isStored := map[string]bool{}
	for name, rows := range spent {
		if _, isAsked := isStored[rows]; !isAsked {
			// After an error, the checkpoints stay until the next call.
			isStored[rows], _ = l.store.Has(ctx, ledgerDir+"/"+rows)
		}
		if !isStored[rows] {
			continue
		}
		l.remove(ctx, []string{name})
		l.mu.Lock()
		delete(l.spent, name)
		l.mu.Unlock()
	}
}

// settle is called when the runs have ended, and their rows are stored. A run that is finished
// also loses the checkpoints that a crash has left, and those of repetitions. l may be nil.
func (l *ledgerCheckpoints) settle(ctx context.Context, isFinished func(workers.RunID) bool) {
	if l == nil {
		return
	}
	ctx, cancel := finalContext(ctx)
	defer cancel()
	l.mu.Lock()
	names := slices.Collect(maps.Keys(l.spent))
	for run, files := range l.files {
		if isFinished(run) {
			names = append(names, files...)
		}
	}
	l.mu.Unlock()
	l.remove(ctx, names)
}

func (l *ledgerCheckpoints) remove(ctx context.Context, names []string) {
	for _, name := range names {
		l.place.Delete(ctx, name)
	}
}

// syncNow makes all rows so far durable, and returns the file that has the last of them.
func (l *fileLedger) syncNow() (name string, _ error) {
	l.sync()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return "", l.err
	}
	return l.written[len(l.written)-1], nil
}
