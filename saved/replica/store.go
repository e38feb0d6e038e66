// Package replica keeps a job's checkpoints on a node of a standing cluster. Each part is copied to a partner node while it
// is written, together with what was recorded since the last one, so that the job survives the loss of either.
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
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/saved"
)

// Store keeps the checkpoints of one job on this node: the own part of each, and the copies of others' parts,
// in the folder DIR/checkpoints/JOB: store is the database, mirror the recorded files of another node.
type Store struct {
	dir  string
	job  string
	log  *slog.Logger
	send func(ctx context.Context, to string, payload []byte) error

	// fresh says that what is in the folder is of no use: it is removed before the store is opened.
	fresh bool
	// before is closed when the Store that was there before, perhaps of the same folder, has closed its store; nil if
	// there was none. gone is closed when this one has.
	before <-chan struct{}
	gone   chan struct{}
	closed bool

	opening sync.Mutex
	options checkpoint.Options
	store   *checkpoint.Store

	mu     sync.Mutex
	epoch  uint64
	copies map[copyID]*incoming // being received
	sent   map[copyID]*copier   // being sent
	// mirrored is how much of each recorded file the partner has, in this epoch.
	mirrored map[string]int64
	partner  string
	group    sync.WaitGroup
	// committing is held by who commits, one after the other.
	committing sync.Mutex
	// mirroring is held by who writes into the mirror, removes it or takes it away.
	mirroring sync.Mutex
}

// DatabaseDir is the folder of the database in that of a job's checkpoints.
func DatabaseDir(dir string) string { return filepath.Join(dir, "store") }

// New returns the store of a job in dir, which is opened when it is first needed.
func New(dir, job string, o checkpoint.Options, log *slog.Logger, send func(context.Context, string, []byte) error) *Store {
	o.Dir = DatabaseDir(dir)
	return &Store{
		dir: dir, job: job, log: log, send: send, options: o, gone: make(chan struct{}), copies: map[copyID]*incoming{}, sent: map[copyID]*copier{}, mirrored: map[string]int64{},
	}
}

// Replace makes k wait until old, which may be nil or use the same directory, is closed. With fresh, what is in the
// directory is then removed. It must be called before any other method.
func (k *Store) Replace(old *Store, fresh bool) {
	if k.fresh = fresh; old != nil {
		k.before = old.gone
	}
}

// Job returns the ID of the job.
func (k *Store) Job() string { return k.job }

// Open opens the store, the first time it is needed, to read what is in it.
func (k *Store) Open() (*checkpoint.Store, error) { return k.opened(false) }

// openToWrite opens the store for new parts. If what is in it is damaged, an empty one takes its place: the parts in it
// have good copies elsewhere or none at all, and the first checkpoint that a process writes builds on no other. A job
// would else take no checkpoints any more as long as this node works for it.
func (k *Store) openToWrite() (*checkpoint.Store, error) { return k.opened(true) }

func (k *Store) opened(toWrite bool) (*checkpoint.Store, error) {
	if k.before != nil {
		<-k.before
	}
	k.opening.Lock()
	defer k.opening.Unlock()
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

// setAside gives a damaged store another name, under which it stays until the job has ended.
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

// Close ends what is under way and closes the store.
func (k *Store) Close() error {
	defer close(k.gone)
	k.Begin(0)
	k.group.Wait()
	k.opening.Lock()
	defer k.opening.Unlock()
	k.closed = true
	if k.store == nil {
		return nil
	}
	s := k.store
	k.store = nil
	return s.Close()
}

// Begin gives up what is under way of earlier epochs and takes no more of it.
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
		c.answer(copyReply{Error: "another epoch has begun"})
		delete(k.sent, id)
	}
	k.mirrored, k.partner = map[string]int64{}, ""
}

// Recorded is the recording at a checkpoint, with the directory of its files. It is zero except on the recorder.
type Recorded struct {
	saved.Recording
	Dir string
}

// Save writes the own part of a checkpoint, which builds on those of chain, and its copy, if there is a partner. It
// returns when both are durable.
func (k *Store) Save(ctx context.Context, c *node.Capture, epoch uint64, part int, partner string, chain []uint64, rec Recorded) (*checkpoint.Part, error) {
	store, err := k.openToWrite()
	if err != nil {
		return nil, err
	}
	const estimate = 16 << 20 // what is needed at least; a full disk is noticed while writing too
	w, err := store.Write(c.Number(), part, chain, estimate)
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

// mirror sends what was recorded since the last checkpoint.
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

// during reports whether an epoch goes on.
func (k *Store) during(epoch uint64) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.epoch == epoch
}

// DropMirror removes what another node recorded.
func (k *Store) DropMirror() error {
	k.mirroring.Lock()
	defer k.mirroring.Unlock()
	return os.RemoveAll(k.mirrorDir())
}

// Commit notes that a checkpoint exists.
func (k *Store) Commit(m *checkpoint.Manifest) error {
	k.committing.Lock()
	defer k.committing.Unlock()
	s, err := k.Open()
	if err != nil {
		return err
	}
	return s.Commit(m)
}

// TakeFiles sees to it that the recorded files of a job are in the folder own: as the mirror of who recorded it last,
// which becomes its own, or since this node did. There is no mirror on a node that records.
func (k *Store) TakeFiles(own string, r saved.Recording) error {
	k.mirroring.Lock()
	defer k.mirroring.Unlock()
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
