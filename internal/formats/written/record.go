package written

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/filelock"
)

const (
	// Record is the name of the record in an output directory.
	Record = ".written"

	// recordLock is locked to add a line to a record that cannot be appended to.
	recordLock = Record + ".lock"

	header  = "# The files that simnode may replace: XXH64, bytes, time of a large file, name.\n"
	partial = ".partial"
	// largeFile is the size from which an unchanged time of modification spares reading a file.
	// Smaller files have no time in the record, so that equal results have equal records.
	largeFile = 4 << 20
	// anySize marks a file that is being written under its final name, and may hold anything.
	anySize = -1
)

// content identifies what a file holds.
type content struct {
	hash uint64
	size int64
	// modified is in nanoseconds since 1970, or 0 unless the file is large.
	modified int64
}

func contentOf(info fs.FileInfo, hash uint64) content {
	c := content{hash: hash, size: info.Size()}
	if c.size >= largeFile {
		c.modified = info.ModTime().UnixNano()
	}
	return c
}

func (c content) equals(other content) bool { return c.hash == other.hash && c.size == other.size }

func (c content) line(name string) []byte {
	return fmt.Appendf(nil, "%016x %d %d %q\n", c.hash, c.size, c.modified, name)
}

// measure reads a file for its content.
func measure(path string) (content, error) {
	file, err := os.Open(path)
	if err != nil {
		return content{}, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return content{}, err
	}
	hash := xxhash.New()
	_, err = io.Copy(hash, file)
	return contentOf(info, hash.Sum64()), err
}

// record is a record in memory.
type record struct {
	path string
	// exists is false if there is no such file.
	exists bool
	// isTorn is set if the last line lacks its end, and would spoil a line that is appended.
	isTorn bool
	// files has the contents that simnode has given each name, which is relative to the record's
	// directory and has slashes.
	files map[string][]content
}

func newRecord(path string) *record { return &record{path: path, files: map[string][]content{}} }

// readRecord skips damaged lines. Their files then count as the user's, which loses nothing.
func readRecord(path string) (*record, error) {
	r := newRecord(path)
	if info, err := regularFile(path); info == nil {
		return r, err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return r, unlessAbsent(err)
	}
	r.exists = true
	for line := range strings.Lines(string(text)) {
		if name, c, ok := parseLine(line); ok {
			r.add(name, c)
		}
		r.isTorn = !strings.HasSuffix(line, "\n")
	}
	return r, nil
}

func parseLine(line string) (name string, c content, ok bool) {
	fields := strings.SplitN(strings.TrimSpace(line), " ", 4)
	if len(fields) < 4 {
		return "", c, false
	}
	var errs [4]error
	c.hash, errs[0] = strconv.ParseUint(fields[0], 16, 64)
	c.size, errs[1] = strconv.ParseInt(fields[1], 10, 64)
	c.modified, errs[2] = strconv.ParseInt(fields[2], 10, 64)
	name, errs[3] = strconv.Unquote(fields[3])
	return name, c, errors.Join(errs[:]...) == nil && filepath.IsLocal(name)
}

// add adds a content in memory. It ends the time in which the file may hold anything. The zero
// content, which no file has, says that there is no file of that name.
func (r *record) add(name string, c content) {
	if c == (content{}) {
		delete(r.files, name)
		return
	}
	isOutdated := func(old content) bool { return old.size == anySize || old == c }
	r.files[name] = append(slices.DeleteFunc(r.files[name], isOutdated), c)
}

func (r *record) names() []string { return slices.Sorted(maps.Keys(r.files)) }

func (r *record) dir() string { return filepath.Dir(r.path) }

func (r *record) pathOf(name string) string { return filepath.Join(r.dir(), filepath.FromSlash(name)) }

// match returns the content of a file if the record has it. A link or folder matches nothing.
func (r *record) match(name string) (_ content, isOwn bool, _ error) {
	info, err := regularFile(r.pathOf(name))
	if info == nil {
		return content{}, false, err
	}
	hasSize := false
	for _, c := range r.files[name] {
		isUntouched := c.size == info.Size() && c.modified == info.ModTime().UnixNano() && c.modified != 0
		if c.size == anySize || isUntouched {
			return c, true, nil
		}
		hasSize = hasSize || c.size == info.Size()
	}
	if !hasSize {
		return content{}, false, nil
	}
	now, err := measure(r.pathOf(name))
	if err != nil {
		return content{}, false, unlessAbsent(err)
	}
	return now, slices.ContainsFunc(r.files[name], now.equals), nil
}

// save replaces the file. Several processes may do that at once.
func (r *record) save(durable bool) error {
	text := bytes.NewBufferString(header)
	for _, name := range r.names() {
		for _, c := range r.files[name] {
			text.Write(c.line(name))
		}
	}
	o := atomicfile.Options{Suffix: fmt.Sprintf(".%08x%s", rand.Uint32(), partial), Mode: 0o666}
	if durable {
		o.Sync = (*os.File).Sync
	}
	return atomicfile.WriteBytes(r.path, o, text.Bytes())
}

// note adds a line to the record of dir. Mounted cloud drives cannot append to a file, so there it
// replaces the record.
func note(dir, name string, c content, durable bool) error {
	path := filepath.Join(dir, Record)
	if appendTo(path, c.line(name), durable) == nil {
		return nil
	}
	// The nodes of a run add lines at the same time as their parent.
	const patience = time.Minute
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	lock := filelock.New(filepath.Join(dir, recordLock))
	defer lock.Close()
	if err := lock.Await(ctx); err != nil {
		return fmt.Errorf("locking %s: %w", path, err)
	}
	r, err := readRecord(path)
	if err != nil {
		return err
	}
	r.add(name, c)
	return r.save(durable)
}

func appendTo(path string, line []byte, durable bool) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	if _, err = file.Write(line); err == nil && durable {
		err = file.Sync()
	}
	return errors.Join(err, file.Close())
}
