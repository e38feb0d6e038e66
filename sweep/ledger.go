package sweep

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	fastjson "github.com/goccy/go-json"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/stored"
)

const (
	// maxSegment is the size in bytes at which a new file is started. A file is read into memory
	// as a whole.
	maxSegment = 4 << 20
	// writeEvery is the minimum time between writes of rows. A row that comes sooner waits for a later
	// one, or for the next sync. Once written, it survives a killed process.
	writeEvery = 10 * time.Millisecond
	// syncEvery is the minimum time between syncs. Once synced, a row survives a power failure.
	syncEvery = 50 * time.Millisecond
	// spanSize is how many replications share an entry of the index.
	spanSize = 256
)

// fileLedger is a Ledger in append-only files. Each process writes files of its own, so they need
// no lock and merge by copying. A line is "CRC POINT REPLICATION JSON"; one that is torn or damaged
// is skipped, and its run is repeated.
type fileLedger struct {
	dir string
	// prefix is the prefix of the names of new files.
	prefix string
	// keyOf, unless nil, gives the key that the rows of a point must have.
	keyOf func(point int) string
	// counted hides the rows of some builds.
	counted *counted
	// roundsSums is Sweep.roundsSums, for counted.
	roundsSums bool
	// review, unless nil, hides the outdated rows.
	review *Review
	// retriesOthers hides the runs that have failed in other builds, so that they are tried again.
	retriesOthers bool
	// loaded is the number of rows in the files that scan has indexed.
	loaded int
	// scanned has the number of bytes that it has read of each.
	scanned map[string]int64

	mu    sync.Mutex
	index map[spanKey][]span
	// ends has, by point, the replication after the last one in the index.
	ends map[int]int
	file *os.File
	// size is the length that the file will have once unwritten is written.
	size int64
	// unwritten holds the last lines of the file, which wait for a write.
	unwritten []byte
	lastWrite time.Time
	// written lists the files that this ledger has created.
	written []string
	// syncing is set while a sync is pending.
	syncing bool
	// err is the first error of a write or sync. Every later Append fails with it.
	err error
}

type spanKey struct{ point, block int }

// span is a range of a file that contains rows of one block of replications, and possibly other
// rows.
type span struct {
	name     string
	from, to int64
}

func newFileLedger(dir, prefix string) *fileLedger {
	return &fileLedger{
		dir: dir, prefix: prefix, index: map[spanKey][]span{}, ends: map[int]int{}, scanned: map[string]int64{},
	}
}

// newLedger returns a ledger in dir that shows only the rows which count for the sweep.
func (s *Sweep) newLedger(dir, prefix string, c *counted, review *Review) *fileLedger {
	l := newFileLedger(dir, prefix)
	l.counted = c
	l.roundsSums = s.roundsSums()
	l.review = review
	return l
}

// NewScratchLedger returns an empty ledger with its files in dir, for a caller that keeps rows
// durably elsewhere. review may be nil.
func NewScratchLedger(dir string, review *Review) (_ Ledger, closeFiles func()) {
	l := newFileLedger(dir, "")
	l.review = review
	return l, func() { _ = l.flush() }
}

func encodeLine(r Row) ([]byte, error) {
	data, err := r.encoded, error(nil)
	if data == nil {
		data, err = json.Marshal(r)
	}
	const sumSize, numbersSize = len("01234567 "), 24
	line := make([]byte, sumSize, sumSize+numbersSize+len(data))
	line = fmt.Appendf(line, "%d %d %s\n", r.Point, r.Replication, data)
	copy(line, fmt.Sprintf("%08x ", crc32.ChecksumIEEE(line[sumSize:])))
	return line, err
}

func decodeLine(line []byte) (point, replication int, data []byte, ok bool) {
	fields := bytes.SplitN(line, []byte(" "), 4)
	if len(fields) < 4 {
		return 0, 0, nil, false
	}
	sum, badSum := strconv.ParseUint(string(fields[0]), 16, 32)
	point, badPoint := strconv.Atoi(string(fields[1]))
	replication, bad := strconv.Atoi(string(fields[2]))
	return point, replication, fields[3], cmp.Or(badSum, badPoint, bad) == nil && uint32(sum) == crc32.ChecksumIEEE(line[len(fields[0])+1:])
}

// load indexes a file, and returns its first row that has succeeded, counts and is not
// outdated, if any.
func (l *fileLedger) load(name string) (sample *Row, err error) {
	err = l.scan(name, func(_ int, data []byte) {
		if sample != nil {
			return
		}
		var r Row
		if fastjson.Unmarshal(data, &r) != nil || r.Error != "" || l.counted.rank(r, name, l.roundsSums) < 0 {
			return
		}
		l.review.note(r)
		if !l.review.IsOutdated(r) {
			sample = &r
		}
	})
	return sample, err
}

// scan indexes the new lines of a file, and passes the JSON of each row to see.
func (l *fileLedger) scan(name string, see func(point int, data []byte)) error {
	content, err := os.ReadFile(filepath.Join(l.dir, name))
	content = l.counted.countedPrefix(name, content)
	at := min(l.scanned[name], int64(len(content)))
	for line := range bytes.Lines(content[at:]) {
		if point, replication, data, ok := decodeLine(line); ok {
			l.addToIndex(point, replication, span{name, at, at + int64(len(line))})
			l.review.noteStored(data)
			l.loaded++
			see(point, data)
		}
		at += int64(len(line))
	}
	l.scanned[name] = int64(bytes.LastIndexByte(content, '\n') + 1) // The last line may still grow.
	return err
}

// lacks reports whether a file of a given size has lines that the index lacks.
func (l *fileLedger) lacks(name string, size int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return size > l.scanned[name] && !slices.Contains(l.written, name)
}

func (l *fileLedger) addToIndex(point, replication int, line span) {
	l.ends[point] = max(l.ends[point], replication+1)
	key := spanKey{point, replication / spanSize}
	if spans := l.index[key]; len(spans) > 0 && spans[len(spans)-1].name == line.name {
		spans[len(spans)-1].to = line.to
	} else {
		l.index[key] = append(spans, line)
	}
}

// Read implements Ledger. Files have no order, so neither of two rows of a replication is the later
// one. The row that counted.rank prefers wins, and rows of equal rank or of one build are combined.
func (l *fileLedger) Read(point, from, to int) (map[int]Row, error) {
	key := ""
	if l.keyOf != nil {
		key = l.keyOf(point)
	}
	return l.readKeyed(key, point, from, to, l.review.IsOutdated)
}

// readKeyed is Read for the rows that have a key, or for all if it is empty.
func (l *fileLedger) readKeyed(
	key string, point, from, to int, isOutdated func(Row) bool,
) (map[int]Row, error) {
	var spans []span
	l.mu.Lock()
	for block := from / spanSize; block*spanSize < to; block++ {
		spans = append(spans, l.index[spanKey{point, block}]...)
	}
	var err error
	if len(spans) > 0 {
		err = l.write()
	}
	l.mu.Unlock()
	if err != nil {
		return nil, writeError(err)
	}
	rows := map[int]Row{}
	for _, s := range spans {
		content, err := l.read(s)
		if err != nil {
			return nil, fmt.Errorf("reading the sweep's ledger: %w", err)
		}
		for _, r := range decodeRows(content, point, from, to) {
			r.rank = l.counted.rank(r, s.name, l.roundsSums)
			isRetried := l.retriesOthers && r.isFailureOfOtherBuild()
			if r.rank < 0 || isRetried || (key != "" && r.Key != key) || isOutdated(r) {
				continue
			}
			switch was, twice := rows[r.Replication]; {
			case !twice:
			case r.rank == was.rank || r.Build == was.Build:
				rank := min(r.rank, was.rank)
				r = was.combine(r)
				r.rank = rank
			case r.rank > was.rank:
				continue
			}
			rows[r.Replication] = r
		}
	}
	return rows, nil
}

// decodeRows returns the intact rows among some lines that are of a point and of the replications in
// [from, to), in the order of the lines.
func decodeRows(content []byte, point, from, to int) []Row {
	const linesPerTask = 32
	lines := slices.Collect(bytes.Lines(content))
	rows := make([]Row, len(lines))
	team := parallel.Team{Workers: limits.Processors()}
	team.Ranges(len(lines), linesPerTask, func(first, end int) {
		for n := first; n < end; n++ {
			r := &rows[n]
			p, i, data, ok := decodeLine(lines[n])
			isWanted := ok && p == point && from <= i && i < to
			if !isWanted || fastjson.Unmarshal(data, r) != nil || r.Replication != i || r.Point != p {
				r.Point = -1
			}
		}
	})
	return slices.DeleteFunc(rows, func(r Row) bool { return r.Point < 0 })
}

func (l *fileLedger) read(s span) ([]byte, error) {
	f, err := os.Open(filepath.Join(l.dir, s.name))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content := make([]byte, s.to-s.from)
	_, err = f.ReadAt(content, s.from)
	return content, err
}

// Append implements Ledger.
func (l *fileLedger) Append(r Row) error {
	l.review.note(r)
	line, err := encodeLine(r)
	l.mu.Lock()
	defer l.mu.Unlock()
	if err = cmp.Or(l.err, err); err == nil && (l.file == nil || l.size >= maxSegment) {
		err = l.rotate()
	}
	if err == nil {
		l.unwritten = append(l.unwritten, line...)
		if time.Since(l.lastWrite) >= writeEvery {
			err = l.write()
		}
	}
	l.err = err
	if err != nil {
		return writeError(err)
	}
	l.addToIndex(r.Point, r.Replication, span{filepath.Base(l.file.Name()), l.size, l.size + int64(len(line))})
	l.size += int64(len(line))
	if !l.syncing {
		l.syncing = true
		time.AfterFunc(syncEvery, l.sync)
	}
	return nil
}

func writeError(err error) error {
	return fmt.Errorf("writing the sweep's ledger: %w; the same command continues once that is fixed", err)
}

// write adds the unwritten lines to the file, and keeps an error in l.err too. l.mu must be held.
func (l *fileLedger) write() error {
	if len(l.unwritten) == 0 {
		return nil
	}
	_, err := l.file.Write(l.unwritten)
	l.unwritten, l.lastWrite = l.unwritten[:0], time.Now()
	l.err = cmp.Or(l.err, err)
	return err
}

func (l *fileLedger) rotate() (err error) {
	if err := l.closeFile(); err != nil {
		return err
	}
	name := l.prefix + strings.ToLower(rand.Text()[:12]) + ".rows"
	if l.file, err = os.OpenFile(filepath.Join(l.dir, name), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o666); err != nil {
		return err
	}
	l.size, l.written = 0, append(l.written, name)
	return stored.SyncDir(l.dir)
}

func (l *fileLedger) sync() {
	l.mu.Lock()
	_ = l.write() // The next Append or flush returns the error.
	f, size := l.file, l.size
	l.mu.Unlock()
	err := f.Sync()
	l.mu.Lock()
	defer l.mu.Unlock()
	// If f is no longer the current file, closeFile has synced it.
	if f != nil && f == l.file {
		l.err = cmp.Or(l.err, err)
	}
	if l.syncing = l.file != nil && (f != l.file || size != l.size); l.syncing {
		time.AfterFunc(syncEvery, l.sync)
	}
}

func (l *fileLedger) closeFile() error {
	f := l.file
	if f == nil {
		return nil
	}
	unwritten := l.write()
	l.file = nil
	return errors.Join(unwritten, f.Sync(), f.Close())
}

// flush makes all rows durable and closes the file.
func (l *fileLedger) flush() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := cmp.Or(l.err, l.closeFile()); err != nil {
		return writeError(err)
	}
	return nil
}

// failure returns the error of an earlier write or sync, if any.
func (l *fileLedger) failure() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return writeError(l.err)
	}
	return nil
}

// endFile closes the current file, so that the next row starts a new one. It reports whether there
// was such a file.
func (l *fileLedger) endFile() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	isOpen := l.file != nil
	l.err = cmp.Or(l.err, l.closeFile()) // The next Append or flush returns the error.
	return isOpen
}

// closedFiles returns the names of the files that the ledger has created and will not change again,
// the oldest first.
func (l *fileLedger) closedFiles() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file != nil {
		return slices.Clone(l.written[:len(l.written)-1])
	}
	return slices.Clone(l.written)
}
