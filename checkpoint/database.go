package checkpoint

import (
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"strings"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
)

const (
	defaultMemory  = 64 << 20
	defaultReserve = 256 << 20
	// minMemtable is the minimum size of a memtable, in bytes. A transaction is limited to 15% of a
	// memtable, and must be able to hold a value of maxPiece bytes.
	minMemtable = 4 << 20
	maxMemtable = 64 << 20
	// maxPiece is the most bytes of a chunk or record that are stored under one key, not counting a
	// chunk's header. Larger chunks and records are split into pieces.
	maxPiece = 128 << 10
)

// memtableFor returns a memtable size that keeps the database within memory bytes, but at least
// minMemtable. The database holds up to three memtables, a table under construction, pending
// writes, and indexes of up to an eighth of memory.
func memtableFor(memory int64) int64 {
	return max(minMemtable, min(maxMemtable, memory/16))
}

// openDatabase opens Badger. It turns a panic on this goroutine into an error.
func openDatabase(dir string, memory int64, readOnly bool, log *slog.Logger) (db database, err error) {
	defer func() {
		if r := recover(); r != nil {
			db, err = nil, fmt.Errorf("the database panicked: %v", r)
		}
	}()
	memtable := memtableFor(memory)
	o := badger.DefaultOptions(filepath.Join(dir, dbName))
	o.Logger = badgerLog{log}
	o.ReadOnly = readOnly
	o.SyncWrites = !syncCoversMaps // otherwise persist syncs the logs
	o.NumVersionsToKeep = 1
	o.DetectConflicts = false
	o.MetricsEnabled = false
	o.Compression = options.None
	o.BlockCacheSize = 0
	o.IndexCacheSize = max(1<<20, memory/8)
	// A block must hold a whole piece with its key. Otherwise Badger grows the block's buffer twice
	// while it builds a table, and keeps three times the table's size in its pool of buffers.
	o.BlockSize = maxPiece + 1<<10
	o.MemTableSize = memtable
	o.BaseTableSize = memtable / 2
	o.NumMemtables = 2
	// Keep all values in the tables, so that no value log needs garbage collection.
	o.ValueThreshold = 2 * maxPiece
	o.ValueLogFileSize = 1 << 20
	o.ChecksumVerificationMode = options.OnTableAndBlockRead
	o.BypassLockGuard = true // the store locks the directory itself
	// Disable background compaction: Store.compact checks the free space and then compacts level 0
	// into the only other level. Nothing else empties level 0, so writes must never stall on it.
	o.MaxLevels = 2
	o.NumCompactors = 0
	o.NumLevelZeroTablesStall = math.MaxInt32
	opened, err := badger.OpenManaged(o)
	if err != nil {
		return nil, err
	}
	if !readOnly {
		// Let Badger discard all old versions, since no reader needs one: a chunk or record does
		// not change once it can be read, and is not deleted while it is being read. keyFiller is
		// rewritten, but never read.
		opened.SetDiscardTs(math.MaxUint64 - 1)
	}
	return badgerDatabase{opened}, nil
}

// badgerLog forwards Badger's errors and warnings to a slog.Logger.
type badgerLog struct{ log *slog.Logger }

func (b badgerLog) Errorf(f string, a ...any) {
	b.log.Error("checkpoint database: " + strings.TrimSpace(fmt.Sprintf(f, a...)))
}

func (b badgerLog) Warningf(f string, a ...any) {
	b.log.Warn("checkpoint database: " + strings.TrimSpace(fmt.Sprintf(f, a...)))
}
func (badgerLog) Infof(string, ...any)  {}
func (badgerLog) Debugf(string, ...any) {}
