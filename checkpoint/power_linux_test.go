package checkpoint

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// volatileDisk models what a power loss may leave of a directory. A log keeps its synced contents
// and any subset of the pages written since. The database syncs its other files itself.
type volatileDisk struct {
	dir    string
	synced map[string][]byte // contents of each log at its last sync
	r      *rand.Rand
	// power is held during a sync and during a simulated power loss.
	power sync.Mutex
}

func (d *volatileDisk) sync(f *os.File) error {
	d.power.Lock()
	defer d.power.Unlock()
	if filepath.Ext(f.Name()) != ".mem" {
		return f.Sync()
	}
	content, err := os.ReadFile(f.Name())
	if errors.Is(err, fs.ErrNotExist) {
		return nil // flushed to a table since it was opened
	}
	d.synced[filepath.Base(f.Name())] = content
	return err
}

// lose copies the directory as a power loss would leave it. Logs are copied first: one that has
// disappeared was flushed to a table, which the later copy includes.
func (d *volatileDisk) lose(to string) error {
	if err := os.MkdirAll(filepath.Join(to, dbName), 0o700); err != nil {
		return err
	}
	logs, err := dbLogs(d.dir)
	if err != nil {
		return err
	}
	part := d.r.IntN(3) // how many unsynced pages survive: none, some or all
	for i, name := range logs {
		now, err := os.ReadFile(filepath.Join(d.dir, dbName, name))
		if err != nil || len(now) == 0 {
			continue
		}
		lost := make([]byte, len(now))
		copy(lost, d.synced[name])
		for at := 0; at < len(now); at += 4096 {
			// The disk is free to write the newest log first.
			if part == 2 || part == 1 && (i == len(logs)-1 || d.r.IntN(2) == 0) {
				copy(lost[at:], now[at:min(at+4096, len(now))])
			}
		}
		if err := os.WriteFile(filepath.Join(to, dbName, name), lost, 0o600); err != nil {
			return err
		}
	}
	// Copy Badger's list of tables before the tables.
	const list = "MANIFEST"
	rest := []string{identityName, headName, sumsName, filepath.Join(dbName, list)}
	if err := copyFiles(d.dir, to, rest...); err != nil {
		return err
	}
	names, err := dbFiles(d.dir)
	if err != nil {
		return err
	}
	rest = rest[:0]
	for _, name := range names {
		if filepath.Ext(name) != ".mem" && name != list {
			rest = append(rest, filepath.Join(dbName, name))
		}
	}
	return copyFiles(d.dir, to, rest...)
}

func copyFiles(from, to string, names ...string) error {
	for _, name := range names {
		if err := copySparse(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return nil
}

// TestCommitsSurviveLossOfUnsyncedPages simulates repeated power losses. Every committed checkpoint
// must survive, and every part that appears finished must be complete.
//
//simnode:race
func TestCommitsSurviveLossOfUnsyncedPages(t *testing.T) {
	// Not parallel: it keeps the processors busy for as long as it lasts.
	losses := tier.Sizes(2, 3, 20)
	o := small(filepath.Join(t.TempDir(), "s"))
	d := &volatileDisk{dir: o.Dir, synced: make(map[string][]byte), r: rand.New(rand.NewPCG(25, 1))}
	o.Disk.Sync = d.sync
	s := mustOpen(t, o)
	mustStep(t, s, 1, 3)
	ended := make(chan error, 1)
	go func() {
		for range losses {
			time.Sleep(time.Duration(d.r.IntN(50)) * time.Millisecond)
			if err := simulatePowerLoss(s, d, small(o.Dir+"-lost")); err != nil {
				ended <- err
				return
			}
		}
		ended <- nil
	}()
	for r := rand.New(rand.NewPCG(25, 2)); ; {
		select {
		case err := <-ended:
			if err != nil {
				t.Fatal(err)
			}
			return
		default:
		}
		// Some parts are larger than a log, and some smaller.
		if err := errors.Join(stepNext(s, 3), putSome(s, r.IntN(9<<20))); err != nil {
			t.Error(err)
			<-ended
			return
		}
	}
}

// simulatePowerLoss simulates a power loss and verifies what remains.
func simulatePowerLoss(s *Store, d *volatileDisk, left Options) error {
	s.compactMu.RLock() // blocks compaction, which deletes tables
	d.power.Lock()
	if m := s.Latest(); m != nil {
		left.AtLeast = m.Number
	}
	err := d.lose(left.Dir)
	d.power.Unlock()
	s.compactMu.RUnlock()
	if err == nil {
		err = afterLoss(left)
	}
	if err != nil {
		return fmt.Errorf("a power loss after checkpoint %d: %w", left.AtLeast, err)
	}
	return nil
}

// afterLoss reads every part, including uncommitted ones.
func afterLoss(o Options) error {
	defer os.RemoveAll(o.Dir)
	s, err := Open(o)
	if err != nil {
		return err
	}
	defer s.Close()
	for _, p := range s.parts {
		if err := s.readPart(p, func(int, byte, []byte) error { return nil }); err != nil {
			return fmt.Errorf("a part that seems finished: %w", err)
		}
	}
	return checkAll(s, 3)
}

// TestRecordsInPieces checks at each sync that a record's first piece is written last and deleted
// first.
func TestRecordsInPieces(t *testing.T) {
	t.Parallel()
	o := small(t.TempDir())
	key := manifestKey(7)
	var s *Store
	var seen []int
	o.Disk.Sync = func(f *os.File) error {
		if s != nil && filepath.Ext(f.Name()) == ".mem" {
			keys, err := s.keys(key, 9)
			if err != nil {
				return err
			}
			first := 0
			for _, k := range keys {
				if len(k) == len(key) {
					first = 10
				}
			}
			seen = append(seen, first+len(keys))
		}
		return f.Sync()
	}
	s = mustOpen(t, o)
	s.usedNumber(7)
	if err := errors.Join(s.setRecord(7, key, make([]byte, 3*maxPiece)), s.remove(key)); err != nil {
		t.Fatal(err)
	}
	if want := []int{2, 13, 2, 0}; !slices.Equal(seen, want) {
		t.Errorf("pieces that are there, with 10 for the first: %v, not %v", seen, want)
	}
}

// TestFullLogsReachTheDisk keeps a reader on a log, so that the database cannot delete it when it
// is full. The log must be synced once, before the record that marks the part as finished.
func TestFullLogsReachTheDisk(t *testing.T) {
	t.Parallel()
	o := small(t.TempDir())
	var s *Store
	var log string
	syncs, early := 0, true
	o.Disk.Sync = func(f *os.File) error {
		if newest, err := newestLog(o.Dir); err != nil {
			return err
		} else if log != "" && log != newest && filepath.Base(f.Name()) == log {
			done, err := s.keys([]byte{keyPart}, 9)
			if err != nil {
				return err
			}
			syncs, early = syncs+1, len(done) == 0
		}
		return f.Sync()
	}
	s = mustOpen(t, o)
	txn := s.db.newTransaction(1, false)
	defer txn.Discard()
	defer txn.newIterator(nil).Close()
	var err error
	if log, err = newestLog(o.Dir); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(putSome(s, 5<<20), putSome(s, 5<<20)); err != nil {
		t.Fatal(err)
	}
	if syncs != 1 || !early {
		t.Errorf("the full log was made durable %d times, before the record of its part: %v", syncs, early)
	}
}
