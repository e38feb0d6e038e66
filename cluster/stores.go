package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/cluster/logstore"
	"github.com/simnode/simnode/internal/base/filelock"
)

// stores is Raft's storage: on disk in production, and in memory in tests with simulated time.
type stores interface {
	open() (opened, error)
	// wipe deletes the log, the term and vote, and the snapshots. The stores must be closed.
	wipe() error
}

type opened struct {
	logs   raft.LogStore
	stable raft.StableStore
	snaps  raft.SnapshotStore
	close  func() error
}

// keptSnapshots is the number of snapshots retained, so that the previous one can replace a damaged
// one.
const keptSnapshots = 2

// disk implements stores in one directory.
type disk struct {
	c *Config
	// hung is called when a write to the log takes too long, and trouble when one fails; see
	// logstore.Options.
	hung    func(what string, limit time.Duration)
	trouble func(error)
	// syncs receives the duration of each fsync.
	syncs *latency
	// seam, if not nil, wraps the log's disk. It is used by tests.
	seam func(logstore.Disk) logstore.Disk
}

func (d *disk) dir() string { return filepath.Join(d.c.Dir, "raft") }

func (d *disk) logDir() string { return filepath.Join(d.dir(), "log") }

func (d *disk) open() (opened, error) {
	if err := os.RemoveAll(d.trashDir()); err != nil { // left by an interrupted wipe
		return opened{}, fmt.Errorf("data directory: %w", err)
	}
	dir, err := logstore.Folder(d.logDir())
	if err != nil {
		return opened{}, fmt.Errorf("data directory: %w", err)
	}
	if d.c.Volatile {
		dir = volatileDisk{dir}
	}
	if d.seam != nil {
		dir = d.seam(dir)
	}
	l, err := logstore.Open(timedDisk{dir, d.syncs}, logstore.Options{
		Owner:      d.c.Cluster + "/" + d.c.Name,
		WriteLimit: d.c.Timing.WriteLimit, Hung: d.hung, Trouble: d.trouble, Log: d.c.Log,
	})
	if err != nil {
		return opened{}, err
	}
	snaps, err := raft.NewFileSnapshotStoreWithLogger(d.dir(), keptSnapshots, raftLogger(d.c.Log, nil))
	if err != nil {
		return opened{}, errors.Join(fmt.Errorf("snapshots: %w", err), l.Close())
	}
	store := opened{logs: l, stable: l, snaps: snaps, close: l.Close}
	if commit := d.c.CommitUpgrade; commit != nil {
		store.logs = upgradingLog{l, commit}
		store.snaps = upgradingSnapshots{snaps, commit}
	}
	return store, nil
}

// upgradingLog calls Config.CommitUpgrade before it stores entries, because the earlier release may
// be unable to read them.
type upgradingLog struct {
	*logstore.Log
	commit UpgradeCommit
}

func (l upgradingLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

func (l upgradingLog) StoreLogs(entries []*raft.Log) error {
	if err := l.commit(); err != nil {
		return err
	}
	return l.Log.StoreLogs(entries)
}

// upgradingSnapshots calls Config.CommitUpgrade before it stores a snapshot. upgradingLog is not
// enough, since a node that is far behind gets a snapshot before any entry.
type upgradingSnapshots struct {
	raft.SnapshotStore
	commit UpgradeCommit
}

func (s upgradingSnapshots) Create(
	version raft.SnapshotVersion, index, term uint64,
	servers raft.Configuration, serversIndex uint64, trans raft.Transport,
) (raft.SnapshotSink, error) {
	if err := s.commit(); err != nil {
		return nil, err
	}
	return s.SnapshotStore.Create(version, index, term, servers, serversIndex, trans)
}

// volatileDisk is a disk whose files are never synced.
type volatileDisk struct{ logstore.Disk }

func (d volatileDisk) Open(name string) (logstore.File, error) {
	f, err := d.Disk.Open(name)
	if err != nil {
		return nil, err
	}
	return volatileFile{f}, nil
}

type volatileFile struct{ logstore.File }

func (volatileFile) Sync() error { return nil }

func (d *disk) trashDir() string { return d.dir() + ".gone" }

// wipe renames the directory before it deletes it, so that a crash leaves all of it or nothing.
func (d *disk) wipe() error {
	if err := os.RemoveAll(d.trashDir()); err != nil {
		return err
	}
	if err := os.Rename(d.dir(), d.trashDir()); err != nil {
		if errors.Is(err, os.ErrNotExist) {
			return nil
		}
		return err
	}
	return os.RemoveAll(d.trashDir())
}

var errInUse = errors.New("in use by another node")

// lock creates the data directory and locks it against other processes.
func lock(dir string) (*filelock.Lock, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("data directory: %w", err)
	}
	l := filelock.New(filepath.Join(dir, "lock"))
	ok, err := l.TryLock()
	if err != nil {
		return nil, fmt.Errorf("data directory %s cannot be locked: %w", dir, err)
	}
	if !ok {
		return nil, fmt.Errorf("data directory %s is %w; give each node its own", dir, errInUse)
	}
	return l, nil
}
