package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/record"
)

// takeOver makes the checkpoints that nodes have left in a run folder, which is locked, the folder's own: a store is made
// anew of those that were there and of these, and what the nodes recorded is added to the files in the output folder. All
// that it changes before the end is made again by the next one if this process is killed. Of those that are damaged the
// first is an error, or they are left out. out is another output folder that a resume names, or empty.
func (d *runDir) takeOver(ctx context.Context, out string, leaveOut bool) (err error) {
	d.sweepNodes()
	if d.settings.Pending == "" {
		return nil
	}
	if err := d.undoSwap(); err != nil {
		return err
	}
	if err := d.takeFrom(ctx, d.path(d.settings.Pending), out, leaveOut); err != nil {
		return early(ctx, err)
	}
	d.settings.Pending = ""
	err = d.write(settingsFile, &d.settings)
	d.sweepNodes()
	return err
}

// longAfter is how long the taking over may take until it is told.
const longAfter = time.Second

// takeOver is that of a run folder, and says so when it takes long: nodes leave as much as their checkpoints have.
func (e *env) takeOver(ctx context.Context, d *runDir, out string, leaveOut bool) error {
	if d.settings.Pending != "" {
		place := d.path(d.settings.Pending)
		defer tellOnce(longAfter, func() { e.tellTakeover(d.dir, place) })()
	}
	return d.takeOver(ctx, out, leaveOut)
}

func (e *env) tellTakeover(dir, place string) {
	fmt.Fprintf(e.stderr, "%s: importing the checkpoints left by nodes in %s (%s)\n", e.program, dir, size(sizeOf(place)))
}

// sizeOf is how many bytes the files in a folder have, as far as they can be seen.
func sizeOf(dir string) (all uint64) {
	_ = filepath.WalkDir(dir, func(_ string, f fs.DirEntry, err error) error {
		if err != nil || !f.Type().IsRegular() {
			return nil
		}
		if info, err := f.Info(); err == nil {
			all += uint64(info.Size())
		}
		return nil
	})
	return all
}

// sweepNodes removes what nodes have left that was taken over, or that nobody will. Nodes whose run was killed may still
// be writing there; what they make after that is removed by the next one.
func (d *runDir) sweepNodes() {
	entries, err := os.ReadDir(d.dir)
	if err != nil {
		return // whoever needs the folder says so
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), nodesPrefix) && e.Name() != d.settings.Pending {
			_ = os.RemoveAll(d.path(e.Name()))
		}
	}
}

// tookOver opens a run folder and takes over what nodes have left in it.
func (e *env) tookOver(ctx context.Context, dir string) (*runDir, error) {
	d, err := openRunDir(dir, true)
	if err != nil {
		return nil, err
	}
	err = joined(e.takeOver(ctx, d, "", false), d.release())
	d.lock = nil
	return d, err
}

// takeFrom takes what there is in the nodes' archive.
func (d *runDir) takeFrom(ctx context.Context, place, out string, leaveOut bool) (err error) {
	all, err := archive.Open(ctx, place)
	if err != nil {
		return usageError{err}
	}
	defer func() { err = joined(err, all.Close()) }()
	job, err := jobOfNodes(ctx, all)
	if job == nil || err != nil {
		return err
	}
	numbers, err := job.Numbers(ctx)
	if len(numbers) == 0 || err != nil {
		return err
	}
	d.settings.After = max(d.settings.After, numbers[len(numbers)-1]) // also if that one is left out
	t := &takeover{ctx: ctx, dir: d, job: job, out: out, leaveOut: leaveOut}
	return t.whole(numbers)
}

// takeover makes a store anew.
type takeover struct {
	ctx      context.Context
	dir      *runDir
	job      *archive.Archive
	out      string
	leaveOut bool
	// old is the newest checkpoint that the folder has itself, recording the state of its recording and lengths those of
	// its recorded files.
	old       *checkpoint.Manifest
	recording []byte
	lengths   map[string]int64
}

const (
	// newStore is a store that is being made, oldStore the one that it replaces.
	newStore = checkpointsName + ".new"
	oldStore = checkpointsName + ".old"
	// fillMemory bounds the memory of the store that is being made, in bytes. Its database waits for the disk whenever it
	// has taken in a share of that: with the usual 64 MiB most of the time went there.
	fillMemory = 256 << 20
)

func (t *takeover) whole(numbers []uint64) (err error) {
	o := t.dir.storeOptions(false)
	o.Dir, o.Memory = t.dir.path(newStore), fillMemory
	if err := os.RemoveAll(o.Dir); err != nil { // of a process that was killed
		return err
	}
	s, err := checkpoint.Open(o)
	if err != nil {
		return usageError{err}
	}
	newest, err := t.fill(s, numbers)
	if err = errors.Join(err, s.Close()); err != nil || newest == 0 {
		return errors.Join(err, os.RemoveAll(o.Dir))
	}
	if err := t.recorded(newest); err != nil {
		return err
	}
	return t.dir.swap()
}

// fill fills the new store and returns the newest checkpoint of the nodes in it.
func (t *takeover) fill(s *checkpoint.Store, numbers []uint64) (newest uint64, err error) {
	if err := t.copyOld(s, len(numbers)); err != nil {
		return 0, err
	}
	for _, n := range numbers {
		if m := s.Latest(); m != nil && n <= m.Number {
			newest = n // a process that was killed had taken it over
			continue
		}
		err := t.job.FetchInto(t.ctx, n, s)
		switch {
		case err == nil:
			newest = n
		case !isDamage(err):
			return 0, usageError{err}
		case !t.leaveOut:
			intact := intactBefore(t.ctx, t.job, n)
			if intact == 0 && t.old != nil {
				intact = t.old.Number
			}
			return 0, refuseArchived(n, err, intact)
		}
	}
	return newest, nil
}

// copyOld copies the checkpoints that the folder has itself, unless the nodes have as many as are kept.
func (t *takeover) copyOld(to *checkpoint.Store, more int) (err error) {
	d := t.dir
	if _, err := os.Stat(filepath.Join(d.path(checkpointsName), "identity")); errors.Is(err, fs.ErrNotExist) {
		return nil // it has none
	}
	from, err := d.store(true)
	if err != nil {
		return err
	}
	defer func() { err = joined(err, from.Close()) }()
	if t.old, err = d.pick(from, "latest"); err != nil || t.old == nil {
		return err
	}
	if t.recording, err = readRecording(from, t.old); err != nil {
		return err
	}
	files, err := record.Files(t.recording)
	t.lengths = make(map[string]int64)
	for _, f := range files {
		t.lengths[f.Name] = f.Length
	}
	if err != nil || more >= d.settings.Saving.Keep && d.settings.Saving.KeepEvery == 0 && !t.leaveOut {
		return err
	}
	for _, m := range from.Manifests() {
		if d.settings.isDropped(m.Number) {
			continue
		}
		if err := copyCheckpoint(from, to, m); err != nil {
			return err
		}
	}
	return nil
}

// copyCheckpoint copies a checkpoint to another store, which may have older ones.
func copyCheckpoint(from, to *checkpoint.Store, m *checkpoint.Manifest) error {
	for _, ref := range m.Parts {
		p, err := from.Part(m.Number, ref.Part)
		if err != nil {
			return err
		}
		for _, l := range append(p.Chain[:len(p.Chain):len(p.Chain)], checkpoint.Link{Number: m.Number, Root: p.Root}) {
			if _, err := to.Part(l.Number, ref.Part); err == nil {
				continue
			}
			if err := copyIncrement(from, to, l, ref.Part); err != nil {
				return err
			}
		}
	}
	return to.Commit(m)
}

func copyIncrement(from, to *checkpoint.Store, l checkpoint.Link, part int) error {
	r, w := io.Pipe()
	sent := make(chan error, 1)
	go func() {
		err := from.ExportIncrement(l.Number, part, w)
		_ = w.CloseWithError(err)
		sent <- err
	}()
	_, err := to.ImportIncrement(r, "the run directory", l.Root)
	_ = r.Close()
	if e := <-sent; err == nil || e != nil && !errors.Is(e, io.ErrClosedPipe) {
		err = e // what is wrong with the source is told by it
	}
	return err
}

// recorded adds to the files in the output folder what the nodes recorded up to their newest checkpoint.
func (t *takeover) recorded(newest uint64) (err error) {
	c, err := t.job.Checkpoint(t.ctx, newest)
	if err != nil || len(c.Files) == 0 || t.dir.hasEnded() {
		return err
	}
	switch {
	case t.out == "":
	case t.old == nil: // the nodes have all of them
		t.dir.settings.Out, t.dir.savedOut = t.out, t.out
	default:
		t.dir.locate(t.out, t.recording)
	}
	out := t.dir.out()
	held, err := lockFolder(out)
	if err != nil {
		return err
	}
	defer func() { err = joined(err, held.Close()) }()
	for _, f := range c.Files {
		if err := t.extend(filepath.Join(out, f.Name), newest, f); err != nil {
			return err
		}
	}
	return nil
}

// extend adds to a recorded file what it lacks. What it has beyond the folder's own checkpoint is not relied on.
func (t *takeover) extend(path string, newest uint64, f archive.File) error {
	out, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o666)
	if err != nil {
		return &record.DirError{Dir: filepath.Dir(path), Err: err}
	}
	info, err := out.Stat()
	if err == nil {
		from := min(t.lengths[f.Name], info.Size(), f.Length)
		err = t.job.ReadFile(t.ctx, newest, f.Name, from, io.NewOffsetWriter(out, from))
	}
	if err == nil {
		err = out.Sync()
	}
	return errors.Join(err, out.Close())
}

// swap puts the new store in the place of the old one.
func (d *runDir) swap() error {
	err := os.Rename(d.path(checkpointsName), d.path(oldStore))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.Rename(d.path(newStore), d.path(checkpointsName)); err != nil {
		return err
	}
	if err := syncFolder(d.dir); err != nil {
		return err
	}
	return os.RemoveAll(d.path(oldStore))
}

// undoSwap brings the old store back if a process was killed while it was replaced, or removes it if that came after.
func (d *runDir) undoSwap() error {
	if _, err := os.Stat(d.path(checkpointsName)); !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(err, os.RemoveAll(d.path(oldStore)))
	}
	if err := os.Rename(d.path(oldStore), d.path(checkpointsName)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
