// Package replica keeps a job's checkpoints on a node of a standing cluster. Each part is copied to
// a partner node while it is written, together with the data recorded since the previous
// checkpoint, so that the job survives the loss of either node.
package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
)

// Store keeps one job's checkpoints on this node: the node's own parts, and copies of other
// members' parts. In its directory, DIR/checkpoints/JOB, "store" is the checkpoint store and
// "mirror" holds copies of another node's recorded files.
type Store struct {
	dir  string
	job  string
	log  *slog.Logger
	send func(ctx context.Context, to string, payload []byte) error
	// noteAttempt is told how the receipt of each copy has ended.
	noteAttempt func(control.StoreAttempt)

	// fresh is true if the checkpoint store on disk is obsolete: openStore removes it and creates a
	// new one.
	fresh bool
	// prevClosed is the closedCh of the previous Store, which may use the same directory, or nil.
	prevClosed <-chan struct{}
	// closedCh is closed when Close has finished.
	closedCh chan struct{}
	closed   bool

	openMu  sync.Mutex
	options checkpoint.Options
	store   *checkpoint.Store

	mu     sync.Mutex
	epoch  uint64
	copies map[copyID]*incoming // being received
	sent   map[copyID]*copier   // being sent
	// mirrored is the number of bytes of each recorded file that the partner received in this
	// epoch.
	mirrored map[string]int64
	partner  string
	group    sync.WaitGroup
	// commitMu serializes commits.
	commitMu sync.Mutex
	// mirrorMu is held while the mirror is written, removed or moved.
	mirrorMu sync.Mutex
}

// DatabaseDir returns the path of the checkpoint store within a job's checkpoint directory.
func DatabaseDir(dir string) string { return filepath.Join(dir, "store") }

// New returns the store of a job in dir, which is opened when it is first needed.
func New(dir, job string, o checkpoint.Options, log *slog.Logger, send func(context.Context, string, []byte) error) *Store {
	o.Dir = DatabaseDir(dir)
	return &Store{
		dir: dir, job: job, log: log, send: send, options: o, closedCh: make(chan struct{}), copies: map[copyID]*incoming{}, sent: map[copyID]*copier{}, mirrored: map[string]int64{},
		noteAttempt: func(control.StoreAttempt) {},
	}
}

// OnAttempt has note called with the outcome of each copy that k receives. It must be called before
// the first one, and note must not block.
func (k *Store) OnAttempt(note func(control.StoreAttempt)) { k.noteAttempt = note }

// Replace makes k wait until old is closed before it opens its checkpoint store. old may be nil,
// and may use the same directory. If fresh is set, k removes the checkpoint store on disk before it
// opens a new one. Replace must be called before any other method.
func (k *Store) Replace(old *Store, fresh bool) {
	k.fresh = fresh
	if old != nil {
		k.prevClosed = old.closedCh
	}
}

// Job returns the ID of the job.
func (k *Store) Job() string { return k.job }

// Open returns the checkpoint store, and opens it on first use. Unlike openToWrite, it returns an
// error if it finds the store damaged.
func (k *Store) Open() (*checkpoint.Store, error) { return k.openStore(false) }

// openToWrite is like Open, but replaces a damaged store with an empty one; otherwise the job could
// take no checkpoints while this node is a member. That is safe: the damaged parts either have good
// copies elsewhere or are lost already, and a process's first checkpoint builds on no other.
func (k *Store) openToWrite() (*checkpoint.Store, error) { return k.openStore(true) }

func (k *Store) openStore(toWrite bool) (*checkpoint.Store, error) {
	if k.prevClosed != nil {
		<-k.prevClosed
	}
	k.openMu.Lock()
	defer k.openMu.Unlock()
	switch {
	case k.store != nil:
		return k.store, nil
	case k.closed:
		return nil, checkpoint.ErrClosed
	}
	if k.fresh {
		if err := os.RemoveAll(k.options.Dir); err != nil {
			return nil, err
		}
		k.fresh = false
	}
	s, err := checkpoint.Open(k.options)
	if damage := (*checkpoint.DamageError)(nil); toWrite && errors.As(err, &damage) {
		if err := k.setAside(damage); err != nil {
			return nil, errors.Join(damage, err)
		}
		s, err = checkpoint.Open(k.options)
	}
	if err != nil {
		return nil, err
	}
	k.store = s
	return s, nil
}

// write starts a part. If the store's files have vanished or are damaged, it closes the store, so
// that the next part goes to a new one.
func (k *Store) write(
	number uint64, part int, chain []uint64, estimate int64,
) (*checkpoint.Writer, error) {
	store, err := k.openToWrite()
	if err != nil {
		return nil, err
	}
	w, err := store.Write(number, part, chain, estimate)
	if !errors.Is(err, os.ErrNotExist) && !saved.IsDamage(err) {
		return w, err
	}
	k.openMu.Lock()
	defer k.openMu.Unlock()
	if k.store == store {
		k.store = nil
		_ = store.Close() // it would repeat err
	}
	return nil, err
}

// setAside renames a damaged store, replacing any that was set aside before. The renamed store
// remains until the job has ended.
func (k *Store) setAside(damage error) error {
	aside := filepath.Join(k.dir, "damaged")
	if err := os.RemoveAll(aside); err != nil {
		return err
	}
	if err := os.Rename(k.options.Dir, aside); err != nil {
		return err
	}
	k.log.Warn("damaged checkpoints on this node were set aside; new ones will be written", "job", k.job, "aside", aside, "error", damage)
	return nil
}

// Closed returns a channel that is closed once this store and all that it replaces are closed.
func (k *Store) Closed() <-chan struct{} { return k.closedCh }

// Close aborts the copies in progress and closes the store.
func (k *Store) Close() error {
	defer close(k.closedCh)
	k.Begin(0)
	if k.prevClosed != nil {
		<-k.prevClosed
	}
	k.group.Wait()
	k.openMu.Lock()
	defer k.openMu.Unlock()
	k.closed = true
	if k.store == nil {
		return nil
	}
	s := k.store
	k.store = nil
	return s.Close()
}

// Begin starts an epoch. It aborts the copies of the previous epoch and refuses their later
// messages.
func (k *Store) Begin(epoch uint64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if epoch == k.epoch {
		return
	}
	k.epoch = epoch
	for id, in := range k.copies {
		close(in.messages)
		delete(k.copies, id)
	}
	for id, c := range k.sent {
		c.answer(copyReply{Error: "another epoch has started"})
		delete(k.sent, id)
	}
	k.mirrored, k.partner = map[string]int64{}, ""
}

// Recorded is the recorder's state at a checkpoint, with the directory of its files. It is zero on
// members other than the recorder.
type Recorded struct {
	saved.Recording
	Dir string
}

// Save writes this node's part of a checkpoint that builds on chain and, unless partner is empty,
// copies the part and the newly recorded bytes to the partner. It returns when the part and any
// copy are durable.
func (k *Store) Save(ctx context.Context, c *node.Capture, epoch uint64, part int, partner string, chain []uint64, rec Recorded) (*checkpoint.Part, error) {
	const estimate = 16 << 20 // a minimum; free space is also checked while writing
	w, err := k.write(c.Number(), part, chain, estimate)
	if err != nil {
		return nil, err
	}
	if partner == "" {
		return saved.WritePart(ctx, w, c, rec.State)
	}
	defer w.Abort()
	id := copyID{epoch, c.Number(), part}
	defer k.endCopy(id)
	out, err := k.beginCopy(ctx, id, partner, copyStart{chain, estimate})
	if err != nil {
		return nil, err
	}
	p, err := saved.WritePart(ctx, tee{w, ctx, out}, c, rec.State)
	if err != nil {
		return nil, err
	}
	if err := k.mirror(ctx, out, rec); err != nil {
		return nil, err
	}
	if err := out.end(ctx, copySum{p.Regions, p.Root}); err != nil {
		return nil, err
	}
	k.mirroredUpTo(rec)
	return p, nil
}

// tee also sends the chunks of a part to the partner.
type tee struct {
	saved.PartWriter
	ctx context.Context
	out *copier
}

func (t tee) Put(region int, kind byte, data []byte) error {
	if err := t.PartWriter.Put(region, kind, data); err != nil {
		return err
	}
	return t.out.put(t.ctx, region, kind, data)
}

func (k *Store) beginCopy(ctx context.Context, id copyID, partner string, start copyStart) (*copier, error) {
	c := newCopier(id, partner, k.send)
	k.mu.Lock()
	if id.epoch != k.epoch {
		k.mu.Unlock()
		return nil, fmt.Errorf("epoch %d is over", id.epoch)
	}
	k.sent[id] = c
	if k.partner != partner {
		k.partner, k.mirrored = partner, map[string]int64{}
	}
	k.mu.Unlock()
	return c, c.postJSON(ctx, copyBegin, start)
}

func (k *Store) endCopy(id copyID) {
	k.mu.Lock()
	delete(k.sent, id)
	k.mu.Unlock()
}

// mirror sends the bytes of the recorded files that the partner has not yet received in this epoch.
func (k *Store) mirror(ctx context.Context, out *copier, rec Recorded) error {
	for _, f := range rec.Files {
		k.mu.Lock()
		from := k.mirrored[f.Name]
		k.mu.Unlock()
		if err := out.file(ctx, rec.Dir, f.Name, min(from, f.Length), f.Length); err != nil {
			return err
		}
	}
	return nil
}

func (k *Store) mirroredUpTo(rec Recorded) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, f := range rec.Files {
		k.mirrored[f.Name] = f.Length
	}
}

func (k *Store) mirrorDir() string { return filepath.Join(k.dir, "mirror") }

// inEpoch reports whether epoch is the current epoch.
func (k *Store) inEpoch(epoch uint64) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.epoch == epoch
}

// DropMirror removes the copies of another node's recorded files.
func (k *Store) DropMirror() error {
	k.mirrorMu.Lock()
	defer k.mirrorMu.Unlock()
	return os.RemoveAll(k.mirrorDir())
}

// Commit commits a checkpoint in this node's store.
func (k *Store) Commit(m *checkpoint.Manifest) error {
	k.commitMu.Lock()
	defer k.commitMu.Unlock()
	s, err := k.Open()
	if err != nil {
		return err
	}
	return s.Commit(m)
}

// TakeFiles ensures that the job's recorded files are in the directory own. If this node's mirror
// of the previous recorder's files is complete, it replaces own. Otherwise own must already have
// the files, as it does if this node was the recorder, which has no mirror. If r lists no files,
// own is emptied.
func (k *Store) TakeFiles(own string, r saved.Recording) error {
	k.mirrorMu.Lock()
	defer k.mirrorMu.Unlock()
	if len(r.Files) == 0 { // nothing was mirrored
		return errors.Join(os.RemoveAll(own), os.MkdirAll(own, 0o700))
	}
	if !r.In(k.mirrorDir()) {
		if r.In(own) {
			return nil
		}
		return fmt.Errorf("the recorded files of %s are neither in %s nor in %s", k.job, own, k.mirrorDir())
	}
	return saved.ReplaceDir(own, k.mirrorDir())
}
