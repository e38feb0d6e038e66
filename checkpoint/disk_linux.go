package checkpoint

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/simnode/simnode/internal/base/oserror"
)

// syncCoversMaps is true if syncing a file also makes writes to its memory mappings durable.
const syncCoversMaps = true

func freeSpace(dir string) (bytes, inodes uint64, err error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, 0, &os.PathError{Op: "free space of", Path: dir, Err: err}
	}
	bytes, inodes = available(&st)
	return bytes, inodes, nil
}

// available returns the bytes and inodes that st reports as free. Blocks are counted in units of
// Frsize. Bsize is only the preferred size of a write, which is 1 MiB on virtiofs.
func available(st *unix.Statfs_t) (bytes, inodes uint64) {
	inodes = st.Ffree
	if st.Files == 0 { // the file system has no inode limit
		inodes = math.MaxUint64
	}
	return st.Bavail * uint64(cmp.Or(st.Frsize, st.Bsize)), inodes
}

// mayWrite returns an error if the file or directory is not writable.
func mayWrite(path string) error {
	if err := unix.Faccessat(unix.AT_FDCWD, path, unix.W_OK, unix.AT_EACCESS); err != nil {
		return &os.PathError{Op: "write to", Path: path, Err: err}
	}
	return nil
}

// allocate extends f to size bytes and allocates disk blocks for all of them.
func allocate(f *os.File, size int64) error {
	for {
		if err := unix.Fallocate(int(f.Fd()), 0, 0, size); !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}

// logBytes returns the disk space that the database's logs take.
func logBytes(dir string) (total int64) {
	logs, _ := dbLogs(dir) // an error recurs in the trial
	for _, name := range logs {
		var st unix.Stat_t
		if unix.Stat(filepath.Join(dir, dbName, name), &st) == nil {
			total += st.Blocks * 512
		}
	}
	return total
}

// tryFiles returns a *FullError unless need bytes can be stored in files of the size of tables.
// s.room.mu must be held.
func (s *Store) tryFiles(need int64) error {
	count := need/s.memtable + 4 // with a log, the head and the database's small files
	if err := s.checkDescriptors(int(count)); err != nil {
		return err
	}
	got := int64(0)
	for range count {
		size := min(s.memtable, need-got)
		f, err := os.OpenFile(filepath.Join(s.dir, trialName), os.O_CREATE|os.O_WRONLY, 0o600)
		if err == nil {
			defer discard(f)
			err = os.Remove(f.Name()) // so that a kill leaves nothing behind
		}
		if err == nil && size > 0 {
			err = s.occupy(f, size)
		}
		if oserror.IsDiskFull(err) {
			return &FullError{Dir: s.dir, What: "quota", Need: uint64(need), Free: uint64(got)}
		}
		if err != nil {
			return fmt.Errorf("write to checkpoint directory %s: %w", s.dir, err)
		}
		got += size
	}
	return nil
}

// occupy makes f take size bytes of the disk. s.room.mu must be held.
func (s *Store) occupy(f *os.File, size int64) error {
	if !s.room.costly {
		if err := allocate(f, size); err == nil || oserror.IsDiskFull(err) {
			return err
		}
	}
	// A file system may compress zeros, and a file server reports a quota only when it gets data.
	if _, err := io.CopyN(f, rand.NewChaCha8([32]byte{}), size); err != nil {
		return err
	}
	s.room.costly = true
	return f.Sync()
}

// discard frees the space of a removed file at once, even if a new child process has the file open.
func discard(f *os.File) {
	_ = f.Truncate(0)
	_ = f.Close()
}

// descriptorLimit returns the most files that the process may have open.
func descriptorLimit() int {
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_NOFILE, &limit) != nil {
		return math.MaxInt32
	}
	return int(min(limit.Cur, math.MaxInt32))
}

// freeDescriptors returns how many more files the process can open, up to most. It prefers counting
// to trying, which would take the last descriptors from the rest of the process.
func freeDescriptors(most int) int {
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return openUpTo(most)
	}
	return min(max(descriptorLimit()-len(open), 0), most)
}

// mappingLimit returns the most memory mappings that the process may have.
func mappingLimit() int {
	text, _ := os.ReadFile("/proc/sys/vm/max_map_count")
	limit, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return math.MaxInt32
	}
	return limit
}

// freeMappings returns how many more memory mappings the process can make.
func freeMappings() int {
	free := mappingLimit()
	maps, err := os.Open("/proc/self/maps")
	if err != nil {
		return free
	}
	defer maps.Close()
	for lines := bufio.NewScanner(maps); lines.Scan(); {
		free--
	}
	return max(free, 0)
}

// releaseMappings takes the pages of some files out of the process, and leaves them in the system's
// cache. The files must stay mapped meanwhile.
func releaseMappings(paths map[string]bool) {
	maps, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		return
	}
	for line := range strings.Lines(string(maps)) {
		path := strings.TrimSuffix(line[max(strings.IndexByte(line, '/'), 0):], "\n")
		if !paths[path] {
			continue
		}
		var start, end uintptr
		var access string
		if _, err := fmt.Sscanf(line, "%x-%x %s", &start, &end, &access); err == nil && strings.HasSuffix(access, "s") {
			_, _, _ = unix.Syscall(unix.SYS_MADVISE, start, end-start, unix.MADV_DONTNEED) // a hint
		}
	}
}
