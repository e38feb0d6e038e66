package checkpoint

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
)

// Options configure a Store.
type Options struct {
	// Dir is the store's directory. It is created if it is missing, unless ReadOnly is set.
	Dir string
	// Job identifies the run, for example by a hash of its scenario and settings, and Node
	// identifies the directory's owner. A directory of another job or node is refused with an
	// *identityError. An empty value matches any existing directory.
	Job, Node string
	// AtLeast is the newest checkpoint known to be committed, or 0 if none is known. A directory
	// that has not reached it is an old copy, and is refused with a *staleError.
	AtLeast uint64
	// Memory bounds the database's live memory, in bytes. The default and effective minimum is 64
	// MiB. Uncollected garbage and the page cache do not count. The default grows, up to 1 GiB, for
	// a store that would otherwise exceed the limit on open files or memory mappings.
	Memory int64
	// Reserve is the disk space to keep free, in bytes, because the database does not survive a
	// full disk. The default is 256 MiB.
	Reserve int64
	// KeepLast is the number of newest checkpoints to keep; the default is 3. If KeepEvery is not
	// 0, the first checkpoint whose number is at or above each multiple of KeepEvery is also kept.
	KeepLast, KeepEvery int
	// ReadOnly opens the directory for reading, which any number of processes may do at once. The
	// directory is modified only to repair it after an unclean close or to upgrade its format.
	ReadOnly bool
	// Log receives log messages. If it is nil, they are discarded.
	Log *slog.Logger
	// Disk replaces the machine's disk in tests.
	Disk Disk
}

// Store is a directory of checkpoints. It is safe for concurrent use.
type Store struct {
	options  Options
	format   stored.Format[string]
	dir      string
	disk     Disk
	log      *slog.Logger
	readOnly bool
	// isCopy is set if the directory is temporary; see OpenCopy.
	isCopy   bool
	memtable int64
	reserve  int64
	keep     retention
	job      string
	node     string
	lock     *filelock.Lock
	db       database
	ballast  sync.Mutex
	room     room
	// leftovers paces the collection of the copies that writing leaves on the heap.
	leftovers garbage.Pacer
	mapped    mappedPages
	// commitMu serializes commits, pruning and compaction. It guards dropped and sums.
	commitMu sync.Mutex
	// compactMu is read-locked by each open Writer and locked by compact, because the database
	// refuses writes during a compaction.
	compactMu sync.RWMutex
	// syncMu serializes syncs of the logs. It guards lastSyncedLog.
	syncMu sync.Mutex
	// lastSyncedLog is the name of the newest log that is both full and durable.
	lastSyncedLog string
	// dbMu is read-locked while the database is in use, and locked to close it.
	dbMu sync.RWMutex

	// dropped lists the manifests whose records are to be removed once the head omits them.
	dropped []uint64

	mu     sync.Mutex // guards the fields below, except sums
	closed bool
	// failed is the database's first write error, or the error of a failed attempt to reopen it.
	// While failed is set, the database's contents are uncertain. reopenIfFailed clears it.
	failed error
	head   head
	sums   sums
	// manifests are the retained checkpoints, in ascending order.
	manifests []*manifestRecord
	// parts are the finished parts in this store, committed or not.
	parts map[increment]*Part
	// used holds the increments that were given to a writer and still have a keyUsed record.
	used map[increment]bool
	// open holds the increments that are being written.
	open map[increment]*Writer
	// garbage holds the increments whose records are to be removed.
	garbage map[increment]bool
	// dead holds the removed increments whose chunks await a compaction.
	dead map[increment]bool
	// held counts the readers of each increment. Pruning spares an increment that has any.
	held map[increment]int
	// written is the number of chunk bytes in the parts finished since the store was opened.
	written uint64
	// lastPart is the number of bytes that the last writer wrote, even if it failed.
	lastPart int64
}

type identity struct {
	Format int    `json:"format"`
	Job    string `json:"job"`
	Node   string `json:"node"`
}

// head is the content of the head file, which lists the checkpoints that the database must contain.
// The file is written after each commit, and before a manifest is removed.
type head struct {
	Next    uint64   `json:"next"`
	Commits []commit `json:"commits"`
}

type commit struct {
	Number uint64 `json:"number"`
	// Sum is the SHA-256 of the manifest's record, in hex.
	Sum string `json:"sum"`
}

func (h *head) newest() uint64 {
	if n := len(h.Commits); n > 0 {
		return h.Commits[n-1].Number
	}
	return 0
}

const (
	identityName = "identity"
	headName     = "head"
	lockName     = "lock"
	probingName  = "probing"
)

// Open opens a checkpoint directory, and creates it if it is missing and o.ReadOnly is not set. It
// verifies the files against their checksums before it opens the database. It changes no data in a
// directory that it refuses for its job, node or format.
func Open(o Options) (*Store, error) { return openStore(o, directoryFormat()) }

func openStore(o Options, format stored.Format[string]) (*Store, error) {
	s, err := newStore(o, format)
	if err != nil {
		return nil, err
	}
	if err := s.acquire(); err != nil {
		return nil, err
	}
	if err := s.begin(o); err != nil {
		_ = s.lock.Close()
		return nil, err
	}
	return s, nil
}

func newStore(o Options, format stored.Format[string]) (*Store, error) {
	if o.Dir == "" {
		return nil, errors.New("checkpoints need a directory")
	}
	if o.Memory < 0 || o.Reserve < 0 || o.KeepLast < 0 || o.KeepEvery < 0 {
		return nil, errors.New("checkpoints: memory, reserve and retention counts must not be negative")
	}
	s := &Store{
		options: o, format: format, dir: o.Dir, disk: o.Disk, readOnly: o.ReadOnly, job: o.Job, node: o.Node,
		log:      cmp.Or(o.Log, slog.New(slog.DiscardHandler)),
		memtable: memtableFor(cmp.Or(o.Memory, defaultMemory)),
		reserve:  cmp.Or(o.Reserve, defaultReserve),
		keep:     retention{cmp.Or(o.KeepLast, defaultKeep), o.KeepEvery},
	}
	s.forget()
	return s, nil
}

// forget resets the state that is loaded from the database.
func (s *Store) forget() {
	s.manifests, s.dropped = nil, nil
	s.parts = make(map[increment]*Part)
	s.used = make(map[increment]bool)
	s.open = make(map[increment]*Writer)
	s.garbage = make(map[increment]bool)
	s.dead = make(map[increment]bool)
	s.held = make(map[increment]int)
}

// acquire locks the directory: shared for reading, exclusive for writing. For writing, it first
// creates the directory.
func (s *Store) acquire() error {
	if !s.readOnly {
		if err := os.MkdirAll(s.dir, 0o700); err != nil {
			return err
		}
	} else if _, err := os.Stat(filepath.Join(s.dir, identityName)); errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(filepath.Join(s.dir, dbName)); err == nil {
			return damaged(s.dir, identityName, "the file is missing")
		}
		return fmt.Errorf("%s contains no checkpoints", s.dir)
	}
	s.lock = filelock.New(filepath.Join(s.dir, lockName))
	take := s.lock.TryLock
	if s.readOnly {
		take = s.lock.TryRLock
	}
	if ok, err := take(); err != nil {
		return fmt.Errorf("lock checkpoint directory %s: %w", s.dir, err)
	} else if !ok {
		return fmt.Errorf("checkpoint directory %s is %w", s.dir, ErrInUse)
	}
	return nil
}

// begin validates the locked directory, repairs it if necessary, and opens the database.
func (s *Store) begin(o Options) error {
	if !s.readOnly {
		if err := s.checkWritable(); err != nil {
			return err
		}
	}
	if err := s.identify(); err != nil {
		return err
	}
	if err := s.readHead(); err != nil {
		return err
	}
	if err := s.sums.verify(s.dir); err != nil {
		return err
	}
	if err := removeFalseLogs(s.dir); err != nil {
		return err
	}
	// The database's own error for a lack of descriptors would be reported as damage.
	names, _ := dbFiles(s.dir) // verify has reported errors
	if err := s.checkDescriptors(len(names) + spareFiles/2); err != nil {
		return err
	}
	if !s.sums.Clean {
		if err := s.recoverUnclean(o.Memory); err != nil {
			return err
		}
	}
	// After a clean close or a repair, the head lists every committed checkpoint.
	if newest := s.head.newest(); newest < o.AtLeast {
		return &staleError{Dir: s.dir, Newest: newest, AtLeast: o.AtLeast}
	}
	return s.start()
}

// readHead reads the head and sums files, which describe what the database must contain.
func (s *Store) readHead() error {
	s.head, s.sums = head{}, sums{}
	if err := readSealed(s.dir, headName, &s.head); err != nil {
		return err
	}
	err := readSealed(s.dir, sumsName, &s.sums)
	// Older versions listed the stray files too.
	s.sums.Files = slices.DeleteFunc(s.sums.Files, func(f fileSum) bool { return stray.Is(f.Name) })
	return err
}

// identify checks the directory's identity against the options and upgrades its format. It
// initializes an empty directory.
func (s *Store) identify() error {
	var have identity
	err := readSealed(s.dir, identityName, &have)
	if _, e := os.Stat(filepath.Join(s.dir, identityName)); errors.Is(e, fs.ErrNotExist) && !s.readOnly {
		return s.create()
	}
	if err != nil {
		return err
	}
	if err := s.format.Check("checkpoint directory "+s.dir, have.Format); err != nil {
		return err
	}
	if s.job != "" && s.job != have.Job {
		return &identityError{Dir: s.dir, What: "job", Have: have.Job, Want: s.job}
	}
	if s.node != "" && s.node != have.Node {
		return &identityError{Dir: s.dir, What: "node", Have: have.Node, Want: s.node}
	}
	s.job, s.node = have.Job, have.Node
	if err := s.upgrade(have); err != nil {
		return err
	}
	return s.removeTempFiles()
}

// create initializes the directory, unless it holds other files. The identity is written last, so a
// directory that has one is complete.
func (s *Store) create() error {
	entries, err := stray.ReadDirWithout(s.dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name := strings.TrimSuffix(e.Name(), stored.TempSuffix)
		switch name {
		case lockName, headName, sumsName, identityName:
		case dbName, ballastName, probingName:
			return damaged(s.dir, identityName, "the file is missing")
		default:
			return fmt.Errorf("%s is neither empty nor a checkpoint directory (it contains %s): choose another", s.dir, e.Name())
		}
	}
	if err := s.checkSpace(s.reserve); err != nil {
		return err
	}
	if err := s.disk.writeSealed(s.dir, headName, head{Next: 1}); err != nil {
		return err
	}
	if err := s.disk.writeSealed(s.dir, sumsName, sums{Clean: true}); err != nil {
		return err
	}
	return s.disk.writeSealed(s.dir, identityName, identity{Format: s.format.Version(), Job: s.job, Node: s.node})
}

// removeTempFiles removes temporary files left by a crash.
func (s *Store) removeTempFiles() error {
	if s.readOnly {
		return nil
	}
	for _, name := range []string{headName, sumsName, identityName} {
		if err := os.Remove(filepath.Join(s.dir, name+stored.TempSuffix)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// start opens and loads the database. Its files must already be verified.
func (s *Store) start() error {
	memory := s.memoryFor(s.sums.bytes())
	s.memtable = memtableFor(memory)
	if !s.readOnly {
		if err := s.checkSpaceToOpen(); err != nil {
			return err
		}
		s.sums.Clean, s.sums.Memory = false, memory
		s.sums.Files = slices.DeleteFunc(s.sums.Files, func(f fileSum) bool { return !isTable(f.Name) })
		if err := s.disk.writeSealed(s.dir, sumsName, s.sums); err != nil {
			return err
		}
	}
	// Leave a read-only store without database files unopened: Badger would try to create them.
	if len(s.sums.Files) == 0 && s.readOnly {
		return nil
	}
	db, err := openDatabase(s.dir, memory, s.readOnly, s.log)
	if err != nil {
		return damaged(s.dir, "", "%v", err)
	}
	s.db = db
	if err = s.load(); err == nil && !s.readOnly {
		s.createBallast()
		err = s.removeGarbage()
	}
	if err != nil {
		_ = db.Close()
		return err
	}
	return nil
}

func isTable(name string) bool { return filepath.Ext(name) == ".sst" }

// checkSpaceToOpen checks that the database has room to create its files and flush its logs. It
// drops the ballast if necessary.
func (s *Store) checkSpaceToOpen() error {
	if s.checkSpace(2*s.memtable) != nil {
		s.dropBallast()
		if err := s.checkSpace(2 * s.memtable); err != nil {
			return err
		}
	}
	return s.makeRoomToFlush()
}

// makeRoomToFlush makes a trial for the flush of the logs. It drops the ballast if necessary.
func (s *Store) makeRoomToFlush() error {
	if s.readOnly || s.checkRoom(0) == nil {
		return nil
	}
	s.dropBallast()
	return s.checkRoom(0)
}

// Close aborts all writers and closes the store. Committed checkpoints are kept. It returns a
// *DamageError if a file has changed since it was written.
func (s *Store) Close() error {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return nil
	}
	s.closed = true
	failed := s.failed
	s.mu.Unlock()
	s.dbMu.Lock() // waits for all users of the database
	defer s.dbMu.Unlock()
	for _, w := range s.open {
		w.batch.Cancel()
	}
	err := cmp.Or(s.closeDatabase(failed), s.lock.Close())
	if s.isCopy {
		return cmp.Or(err, os.RemoveAll(s.dir))
	}
	return err
}

// closeDatabase closes the database. Unless the store is read-only or failed is not nil, it then
// records the checksums of the files, which marks the directory as closed cleanly.
func (s *Store) closeDatabase(failed error) error {
	if s.db == nil {
		return nil
	}
	path := filepath.Join(s.dir, dbName)
	if _, gone := os.Stat(path); !s.readOnly && errors.Is(gone, os.ErrNotExist) {
		// Without a directory, Badger would try to flush its memtables for ever.
		if os.MkdirAll(path, 0o700) == nil {
			_ = s.db.Close()
			_ = os.RemoveAll(path)
			_ = os.Remove(s.dir)
		}
		return fmt.Errorf("checkpoint directory %s was removed while it was in use: %w", s.dir, gone)
	}
	if !s.readOnly && s.checkSpace(2*s.memtable) != nil {
		s.dropBallast() // closing flushes the memtables
	}
	if err := s.makeRoomToFlush(); errors.As(err, new(*FullError)) {
		// Closing would crash. The logs are durable, and the next Open repairs the directory.
		s.log.Warn("no room to close the checkpoint database", "dir", s.dir, "error", err)
		return nil
	}
	if err := s.db.Close(); err != nil {
		return fmt.Errorf("close checkpoint directory %s: %w", s.dir, err)
	}
	if s.readOnly || failed != nil {
		return nil // after a failure, the next Open repairs the directory
	}
	u, err := sumAll(s.dir, &s.sums)
	if err != nil {
		return err
	}
	return s.disk.writeSealed(s.dir, sumsName, u)
}

// use keeps the database open until done is called. It fails if the store is closed, or if the
// database could not be reopened after a write failure.
func (s *Store) use() (done func(), err error) {
	s.dbMu.RLock()
	s.mu.Lock()
	switch {
	case s.closed:
		err = ErrClosed
	case s.failed != nil && s.db == nil:
		err = s.writable()
	}
	s.mu.Unlock()
	if err != nil {
		s.dbMu.RUnlock()
		return nil, err
	}
	return s.dbMu.RUnlock, nil
}

// writable returns an error if the store accepts no writes. s.mu must be held.
func (s *Store) writable() error {
	switch {
	case s.closed:
		return ErrClosed
	case s.readOnly:
		return ErrReadOnly
	case s.failed != nil:
		return fmt.Errorf("checkpoint directory %s accepts no writes until it is reopened, because a write failed: %w", s.dir, s.failed)
	}
	return nil
}

// fail records err as a write failure of the database, and returns it wrapped. It ignores nil.
func (s *Store) fail(err error) error {
	if err == nil {
		return nil
	}
	// The database reports many errors as mere text. The type tells callers that the files fail.
	err = &fs.PathError{Op: "write to checkpoint directory", Path: s.dir, Err: err}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failed = cmp.Or(s.failed, err)
	return err
}

// Next returns a checkpoint number larger than any that this store has used.
func (s *Store) Next() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.head.Next
}

func (s *Store) usedNumber(n uint64) {
	if n <= maxNumber {
		s.head.Next = max(s.head.Next, n+1)
	}
}

// Job returns the job that the directory belongs to.
func (s *Store) Job() string { return s.job }

// Node returns the node that the directory belongs to.
func (s *Store) Node() string { return s.node }
