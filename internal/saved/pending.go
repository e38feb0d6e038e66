package saved

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/usage"
)

// This file supports only the run directories that release 9c528e1 wrote with --nodes. That release
// left the nodes' checkpoints and recorded files in an archive inside the run directory, which
// Settings.Pending names.

const (
	pendingPrefix = "nodes-"
	// pendingOrigin is the subdirectory of that archive that holds the nodes' starting state.
	pendingOrigin = "origin"
	newStore      = checkpointsName + ".new"
	oldStore      = checkpointsName + ".old"
	// mergeMemory is the new store's memory in bytes, enough to import large checkpoints without
	// waiting for the disk.
	mergeMemory = 256 << 20
)

// MergePending moves pending checkpoints into the store of a locked directory, and their recorded
// data into the output directory. It is safe to repeat after a crash. A damaged pending checkpoint
// is an error if r.Number is Latest, and is skipped otherwise.
func (d *Dir) MergePending(ctx context.Context, r Resume, notify func(string)) error {
	if d.Settings.Pending != "" {
		notify("importing the checkpoints left by nodes in " + d.Path)
		if err := d.undoSwap(); err != nil {
			return err
		}
		if err := d.mergeArchive(ctx, r); err != nil {
			return usage.Wrap(err)
		}
		d.Settings.Pending = ""
		if err := d.SaveSettings(); err != nil {
			return err
		}
	}
	entries, err := os.ReadDir(d.Path)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), pendingPrefix) {
			_ = os.RemoveAll(d.file(e.Name())) // on failure, the next command retries
		}
	}
	return err
}

func (d *Dir) mergeArchive(ctx context.Context, r Resume) (err error) {
	all, err := archive.Open(ctx, d.file(d.Settings.Pending))
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, all.Close()) }()
	names, err := all.Names(ctx)
	if names = slices.DeleteFunc(names, func(name string) bool { return name == pendingOrigin }); len(names) == 0 {
		return err
	}
	m := &merge{dir: d, resume: r}
	if m.from, err = all.Sub(names[0]); err != nil {
		return err
	}
	if m.numbers, err = m.from.Numbers(ctx); len(m.numbers) == 0 {
		return err
	}
	d.Settings.After = max(d.Settings.After, slices.Max(m.numbers))
	return m.run(ctx)
}

// merge builds a new store from the directory's own checkpoints and the pending ones, and swaps it
// in.
type merge struct {
	dir     *Dir
	resume  Resume
	from    *archive.Archive
	numbers []uint64
	// own is the number of the newest usable checkpoint in the directory's own store, or 0.
	// recording is the recorder's state at checkpoint own.
	own       uint64
	recording Recording
}

func (m *merge) run(ctx context.Context) error {
	o := m.dir.storeOptions(false)
	o.Dir, o.Memory = m.dir.file(newStore), mergeMemory
	if err := os.RemoveAll(o.Dir); err != nil {
		return err
	}
	s, err := checkpoint.Open(o)
	if err != nil {
		return err
	}
	newest, err := m.fill(ctx, s)
	if err = errors.Join(err, s.Close()); err != nil || newest == 0 {
		return errors.Join(err, os.RemoveAll(o.Dir))
	}
	if err := m.extendFiles(ctx, newest); err != nil {
		return err
	}
	return m.dir.swap()
}

// fill copies the directory's own checkpoints and then the pending ones into s. It returns the
// number of the newest pending checkpoint in s, or 0.
func (m *merge) fill(ctx context.Context, s *checkpoint.Store) (newest uint64, err error) {
	if err := cmp.Or(m.copyOwn(s), m.dir.closeStore()); err != nil {
		return 0, err
	}
	for _, n := range m.numbers {
		var err error
		// Skip the checkpoints that an interrupted merge has already copied.
		if last := s.Latest(); last == nil || n > last.Number {
			err = m.from.FetchInto(ctx, n, s)
		}
		switch {
		case err == nil:
			newest = n
		case !IsDamage(err):
			return 0, err
		case m.resume.Number == Latest:
			return 0, refuseDamaged(ctx, m.from, n, err, m.own)
		}
	}
	return newest, nil
}

func (m *merge) copyOwn(to *checkpoint.Store) (err error) {
	d := m.dir
	if !isFile(filepath.Join(d.file(checkpointsName), "identity")) {
		return nil
	}
	if err := d.OpenStore(true); err != nil {
		return err
	}
	for _, own := range d.usable() {
		for _, ref := range own.Parts {
			if err := copyPart(d.store, to, own.Number, ref.Part); err != nil {
				return err
			}
		}
		m.own = own.Number
		m.recording, err = recordingOf(d.store, own)
		if err := cmp.Or(err, to.Commit(own)); err != nil {
			return err
		}
	}
	return nil
}

// copyPart copies the increments that a part needs and another store lacks.
func copyPart(from, to *checkpoint.Store, number uint64, part int) error {
	p, err := from.Part(number, part)
	if err != nil {
		return err
	}
	for _, n := range Chain(p) {
		if _, err := to.Part(n, part); err == nil {
			continue
		}
		r, w := io.Pipe()
		go func() { _ = w.CloseWithError(from.ExportIncrement(n, part, w)) }()
		_, err := to.ImportIncrement(r, "the run directory", "")
		if err := errors.Join(err, r.Close()); err != nil {
			return err
		}
	}
	return nil
}

// extendFiles appends what the nodes recorded to the files in the output directory.
func (m *merge) extendFiles(ctx context.Context, number uint64) (err error) {
	c, err := m.from.Checkpoint(ctx, number)
	if err != nil || len(c.Files) == 0 || m.dir.Finished() {
		return err
	}
	if m.resume.Out != "" {
		m.dir.relocate(m.resume.Out, m.recording)
	}
	out, err := LockOutput(m.dir.Out())
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, out.Close()) }()
	for _, f := range c.Files {
		file, err := os.OpenFile(filepath.Join(m.dir.RecordingDir(), f.Name), os.O_CREATE|os.O_WRONLY, 0o666)
		if err != nil {
			return &record.DirError{Dir: m.dir.Out(), Err: err}
		}
		size, err := file.Seek(0, io.SeekEnd)
		from := min(m.recording.lengths()[f.Name], size, f.Length)
		if err := errors.Join(err, m.from.ReadFile(ctx, number, f.Name, from, io.NewOffsetWriter(file, from)), file.Sync(), file.Close()); err != nil {
			return err
		}
	}
	return nil
}

func (d *Dir) swap() error {
	if err := os.Rename(d.file(checkpointsName), d.file(oldStore)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.Rename(d.file(newStore), d.file(checkpointsName)); err != nil {
		return err
	}
	if err := stored.SyncDir(d.Path); err != nil {
		return err
	}
	return os.RemoveAll(d.file(oldStore))
}

// undoSwap cleans up after a process that was killed in swap.
func (d *Dir) undoSwap() error {
	if _, err := os.Stat(d.file(checkpointsName)); !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(err, os.RemoveAll(d.file(oldStore)))
	}
	if err := os.Rename(d.file(oldStore), d.file(checkpointsName)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
