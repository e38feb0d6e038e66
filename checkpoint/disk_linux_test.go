package checkpoint

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/simnode/simnode/internal/base/tier"
)

// mountTmpfs mounts a small file system, or skips the test. The test must not be parallel: a child
// process that another test starts briefly holds all open files, and with them their space.
func mountTmpfs(t *testing.T, options string) string {
	t.Helper()
	tier.Slow(t)
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, options); err != nil {
		t.Skipf("skipped: a tmpfs cannot be mounted here: %v", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// fill creates a file that leaves only rest bytes of the disk free.
func fill(t testing.TB, disk string, rest int64) (path string) {
	t.Helper()
	free, _, err := freeSpace(disk)
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.CreateTemp(disk, "filler")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if n := int64(free) - max(rest, 0); n > 0 {
		if err := allocate(f, n); err != nil {
			t.Fatal(err)
		}
	}
	return f.Name()
}

// putMuch puts the given number of random bytes, and stops at the first error.
func putMuch(w *Writer, bytes int) error {
	r := rand.NewPCG(1, 1)
	data := make([]byte, 16<<10)
	for at := 0; at < bytes; at += len(data) {
		for i := 0; i < len(data); i += 8 {
			binary.LittleEndian.PutUint64(data[i:], r.Uint64())
		}
		if err := w.Put(0, 0, data); err != nil {
			return err
		}
	}
	return nil
}

func TestFullDiskKeepsCheckpoints(t *testing.T) {
	disk := mountTmpfs(t, "size=96m")
	o := Options{Dir: filepath.Join(disk, "s"), Reserve: 16 << 20}
	s := mustOpen(t, o)
	for n := uint64(1); n <= 3; n++ {
		mustStep(t, s, n, 3)
	}
	// The write is refused before it starts.
	filler := fill(t, disk, 20<<20)
	_, err := s.Write(4, 0, nil, 8<<20)
	if e := as[*FullError](err); e == nil || e.What != "bytes" || e.Need < 24<<20 || e.Free > 20<<20 {
		t.Fatalf("a disk with too little room: %v", err)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	mustStep(t, s, 4, 3)

	// The writer exceeds its estimate until it reaches the reserve.
	w, err := s.Write(5, 0, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	if err := putMuch(w, 200<<20); as[*FullError](err) == nil {
		t.Fatalf("more than the disk holds: %v", err)
	}
	if _, err := w.Close(); as[*FullError](err) == nil {
		t.Fatalf("the writer closes: %v", err)
	}
	if free, _, err := freeSpace(disk); err != nil || free < 1<<20 {
		t.Fatalf("only %d bytes are left, %v", free, err)
	}
	if err := checkAll(s, 3); err != nil {
		t.Fatal(err)
	}
	// Pruning reclaims the space of the failed part, and checkpoints succeed again.
	if _, err := s.Prune(3, 0); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if err := stepNext(s, 3); err != nil {
			t.Fatal(err)
		}
	}
	if err := checkAll(s, 3); err != nil {
		t.Fatal(err)
	}
	// The disk is full when the store is closed, and when it is opened.
	if err := putSome(s, 3<<20); err != nil {
		t.Fatal(err)
	}
	want := numbers(s)
	waitForFlush(t, o.Dir)
	filler = fill(t, disk, 0)
	mustClose(t, s) // succeeds by dropping the ballast
	rest := fill(t, disk, 0)
	s, err = Open(o)
	if as[*FullError](err) == nil {
		t.Fatalf("a full disk: %v, %v", s, err)
	}
	if err := errors.Join(os.Remove(filler), os.Remove(rest)); err != nil {
		t.Fatal(err)
	}
	s = mustOpen(t, o)
	if err := checkAll(s, 3); err != nil || !slices.Equal(numbers(s), want) {
		t.Fatalf("kept are %v, not %v; %v", numbers(s), want, err)
	}
}

// putSome writes an uncommitted part of the given size, which leaves data in the memtables.
func putSome(s *Store, bytes int) error {
	w, err := s.Write(s.Next(), 0, nil, int64(bytes))
	if err != nil {
		return err
	}
	if err := putMuch(w, bytes); err != nil {
		return err
	}
	if err := w.Describe(RegionPart{Region: 0, Base: w.id.number}); err != nil {
		return err
	}
	_, err = w.Close()
	return err
}

// TestDiskFillsDuringWrite fills the disk with another file, twice as fast as checkpoints are
// written.
func TestDiskFillsDuringWrite(t *testing.T) {
	disk := mountTmpfs(t, "size=160m")
	o := Options{Dir: filepath.Join(disk, "s"), Reserve: 32 << 20}
	s := mustOpen(t, o)
	mustStep(t, s, 1, 3)
	for round := range 3 {
		filler := fill(t, disk, 72<<20)
		hog, err := os.CreateTemp(disk, "hog")
		if err != nil {
			t.Fatal(err)
		}
		for err == nil {
			err = putBesideHog(s, hog)
		}
		if as[*FullError](err) == nil {
			t.Errorf("round %d: %v", round, err)
		}
		waitForFlush(t, o.Dir)
		rest := fill(t, disk, 0)
		if err := check(s, 1, 3); err != nil {
			t.Errorf("round %d: %v", round, err)
		}
		if err := stepNext(s, 3); as[*FullError](err) == nil {
			t.Errorf("round %d, on a full disk: %v", round, err)
		}
		if err := errors.Join(hog.Close(), os.Remove(hog.Name()), os.Remove(rest), os.Remove(filler)); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Prune(3, 0); err != nil {
			t.Errorf("round %d: %v", round, err)
		}
	}
	if err := stepNext(s, 3); err != nil {
		t.Error(err)
	}
	mustClose(t, s)
	s = mustOpen(t, o)
	if err := s.Verify(nil); err != nil || len(s.Manifests()) != 2 {
		t.Error(numbers(s), err)
	}
}

// putBesideHog writes a part of 4 MiB while a file grows by twice as much.
func putBesideHog(s *Store, hog *os.File) error {
	w, err := s.Write(s.Next(), 0, nil, 4<<20)
	if err != nil {
		return err
	}
	data := make([]byte, 16<<10)
	for range 4 << 20 / len(data) {
		if err := w.Put(0, 0, data); err != nil {
			w.Abort()
			return err
		}
		if _, err := hog.Write(make([]byte, 2*len(data))); err != nil {
			w.Abort()
			return err
		}
	}
	if err := w.Describe(RegionPart{Region: 0, Base: w.id.number}); err != nil {
		return err
	}
	_, err = w.Close()
	return err
}

// waitForFlush waits until only the current log remains. Flushes that started before the disk was
// found to be full continue into the reserve.
func waitForFlush(t *testing.T, dir string) {
	t.Helper()
	for {
		logs, err := filepath.Glob(filepath.Join(dir, dbName, "*.mem"))
		if err != nil {
			t.Fatal(err)
		}
		if len(logs) <= 1 {
			return
		}
		time.Sleep(time.Millisecond)
	}
}

// TestReadOnlyDisk checks that an unwritable directory is not reported as damaged, whether or not
// it was closed cleanly.
func TestReadOnlyDisk(t *testing.T) {
	disk := mountTmpfs(t, "size=96m")
	crashed, closed := storeToDamage(t)
	copyTree(t, crashed, filepath.Join(disk, "crashed"))
	copyTree(t, closed, filepath.Join(disk, "closed"))
	remount := func(flags uintptr) {
		t.Helper()
		if err := unix.Mount("", disk, "", unix.MS_REMOUNT|flags, ""); err != nil {
			t.Fatal(err)
		}
	}
	remount(unix.MS_RDONLY)
	for _, name := range []string{"crashed", "closed"} {
		for _, readOnly := range []bool{false, true} {
			o := small(filepath.Join(disk, name))
			o.ReadOnly = readOnly
			s, err := Open(o)
			if name == "closed" && readOnly {
				if err != nil {
					t.Fatalf("a closed directory is not read: %v", err)
				}
				if err := errors.Join(checkAll(s, damageRegions), s.Close()); err != nil {
					t.Error(err)
				}
				continue
			}
			if e := as[*AccessError](err); e == nil || e.ToRead != readOnly || !errors.Is(err, unix.EROFS) {
				t.Errorf("%s, to read only %v: %v", name, readOnly, err)
			}
		}
	}
	remount(0)
	for _, name := range []string{"crashed", "closed"} {
		if damage, err := intactOrDamaged(filepath.Join(disk, name)); damage || err != nil {
			t.Errorf("%s was changed: %v", name, err)
		}
	}
}

func TestOutOfInodes(t *testing.T) {
	disk := mountTmpfs(t, "size=128m,nr_inodes=200")
	o := Options{Dir: filepath.Join(disk, "s"), Reserve: 1 << 20}
	s := mustOpen(t, o)
	mustStep(t, s, 1, 3)
	var made []string
	for {
		f, err := os.CreateTemp(disk, "x")
		if err != nil {
			break
		}
		f.Close()
		made = append(made, f.Name())
	}
	_, err := s.Write(2, 0, nil, 0)
	if e := as[*FullError](err); e == nil || e.What != "inodes" {
		t.Fatalf("no inodes: %v", err)
	}
	if err := check(s, 1, 3); err != nil {
		t.Fatal(err)
	}
	for _, name := range made {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	mustStep(t, s, 2, 3)
}

// fewDescriptors is a child task that runs out of file descriptors.
func fewDescriptors(dir string) error {
	s, err := Open(small(dir))
	if err != nil {
		return err
	}
	if err := stepNext(s, 3); err != nil {
		return err
	}
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return err
	}
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return err
	}
	few := limit
	few.Cur = uint64(len(open) + 4)
	if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &few); err != nil {
		return err
	}
	if err := stepNext(s, 3); as[*FullError](err) == nil || as[*FullError](err).What != "descriptors" {
		return fmt.Errorf("without descriptors: %w", err)
	}
	if err := checkAll(s, 3); err != nil {
		return err
	}
	if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return err
	}
	if err := stepNext(s, 3); err != nil {
		return err
	}
	return s.Close()
}

// tasks maps each childRequest.Task to its function.
var tasks = map[string]func(dir string) error{
	"descriptors": fewDescriptors, "failing logs": failingLogs, "failing tables": failingTables,
	"quota": underQuota, "low limit": underLowLimit, "mappings": fewMappings,
}

//simnode:race
func TestOutOfDescriptors(t *testing.T) {
	t.Parallel()
	runChild(t, exec.Command(os.Args[0]), childRequest{Dir: filepath.Join(t.TempDir(), "s"), Task: "descriptors"})
}

// runChild runs a task in a child process, requires it to print "done", and returns its output.
func runChild(t *testing.T, cmd *exec.Cmd, r childRequest) string {
	t.Helper()
	value, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	cmd.Env = append(os.Environ(), childVariable+"="+string(value))
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "done") {
		t.Fatalf("the child ends with %v: %s", err, out)
	}
	return string(out)
}

// TestCommitRetriesAfterFailedSync fails the syncs of the store's own files, but not the
// database's.
func TestCommitRetriesAfterFailedSync(t *testing.T) {
	t.Parallel()
	o := small(t.TempDir())
	bad := false
	o.Disk.Sync = func(f *os.File) error {
		if bad && !strings.Contains(f.Name(), dbName) {
			return syscall.EIO
		}
		return f.Sync()
	}
	s := mustOpen(t, o)
	mustStep(t, s, 1, 2)
	p, err := put(s, 2, 0, 2, []uint64{1}, 1)
	if err != nil {
		t.Fatal(err)
	}
	m := manifest(2, 1, []uint64{1}, p)
	bad = true
	for range 2 {
		if err := s.Commit(m); !errors.Is(err, syscall.EIO) {
			t.Fatalf("commit: %v", err)
		}
	}
	bad = false
	if err := s.Commit(m); err != nil {
		t.Fatal(err)
	}
	mustClose(t, s)
	o.AtLeast = 2
	s = mustOpen(t, o)
	if err := checkAll(s, 2); err != nil {
		t.Fatal(err)
	}
}

// TestFailedLogSyncIsNotDurable fails one sync of the database's log. The affected writes must not
// count as durable, although the next sync succeeds.
func TestFailedLogSyncIsNotDurable(t *testing.T) {
	t.Parallel()
	o := small(t.TempDir())
	bad := 0
	o.Disk.Sync = func(f *os.File) error {
		if filepath.Ext(f.Name()) == ".mem" {
			if bad--; bad == 0 {
				return syscall.EIO
			}
		}
		return f.Sync()
	}
	s := mustOpen(t, o)
	mustStep(t, s, 1, 3)
	newest := uint64(1)
	for at := 1; ; at++ {
		bad = at
		err := stepNext(s, 3)
		if bad > 0 {
			if at < 5 || err != nil {
				t.Fatalf("a checkpoint syncs a log %d times, %v", at-1, err)
			}
			break
		}
		if s.Latest().Number != newest {
			// The failure hit the pruning after the commit.
			if err != nil {
				t.Fatal(err)
			}
		} else if !errors.Is(err, syscall.EIO) {
			t.Fatalf("sync %d fails: %v", at, err)
		}
		if err := s.set(s.Next(), []byte{keyFiller}, nil); !errors.Is(err, syscall.EIO) {
			t.Fatalf("after sync %d failed: %v", at, err)
		}
		if err := stepNext(s, 3); err != nil {
			t.Fatalf("the next after sync %d failed: %v", at, err)
		}
		newest = s.Latest().Number
		if err := checkAll(s, 3); err != nil {
			t.Fatal(err)
		}
	}
}

// failingLogs is a child task in which some syncs of the logs fail. The store must commit again
// once they succeed.
func failingLogs(dir string) error {
	s, err := Open(small(dir))
	if err != nil {
		return err
	}
	failures, after := 0, 0 // after counts the commits since the first failure
	// Each thread fails twice, and there may be many.
	for n := 0; n < 25 || after == 0 && n < 1000; n++ {
		switch err := stepNext(s, 3); {
		case errors.Is(err, syscall.EIO) || err != nil && strings.Contains(err.Error(), syscall.EIO.Error()):
			failures++
			continue
		case err != nil:
			return err
		case failures > 0:
			after++
		}
		fmt.Println("committed", s.Latest().Number)
	}
	if failures == 0 || after == 0 {
		return fmt.Errorf("%d checkpoints failed, and %d were committed after the first of them", failures, after)
	}
	return nil // leaves the store unclosed
}

// failingTables is a child task in which some syncs of tables fail. The database still has the
// logs, and writes the tables again.
func failingTables(dir string) error {
	s, err := Open(small(dir))
	if err != nil {
		return err
	}
	if err := errors.Join(putSome(s, 5<<20), stepNext(s, 3)); err != nil {
		return err
	}
	fmt.Println("committed", s.Latest().Number)
	return nil // leaves the store unclosed
}

// TestCommitsSurviveIOErrors uses strace to inject EIO into some syncs of logs and tables.
func TestCommitsSurviveIOErrors(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	strace, err := exec.LookPath("strace")
	if err != nil {
		t.Skip("skipped: strace is not here")
	}
	if out, err := exec.Command(strace, "-f", "-o", os.DevNull, "-e", "trace=msync", "true").CombinedOutput(); err != nil {
		t.Skipf("skipped: strace does not work here: %s", out)
	}
	dir := filepath.Join(t.TempDir(), "s")
	var logs []string
	for i := range 30 {
		logs = append(logs, "-P", filepath.Join(dir, dbName, fmt.Sprintf("%05d.mem", i)))
	}
	// strace counts the calls of each thread separately.
	for _, c := range []struct {
		task string
		args []string
	}{
		{"failing logs", append(logs, "-e", "trace=fsync", "-e", "inject=fsync:error=EIO:when=5..6")},
		{"failing tables", []string{"-e", "trace=msync", "-e", "inject=msync:error=EIO:when=1"}},
	} {
		t.Run(c.task, func(t *testing.T) {
			calls := filepath.Join(t.TempDir(), "calls")
			cmd := exec.Command(strace, slices.Concat([]string{"-f", "-o", calls}, c.args, os.Args[:1])...)
			out := runChild(t, cmd, childRequest{Dir: dir, Task: c.task})
			if text, err := os.ReadFile(calls); err != nil || !strings.Contains(string(text), "(INJECTED)") {
				t.Errorf("no call failed, %v", err)
			}
			last := uint64(0)
			for line := range strings.Lines(out) {
				_, _ = fmt.Sscanf(line, "committed %d", &last)
			}
			o := small(dir)
			o.AtLeast = last
			s := mustOpen(t, o)
			if err := checkAll(s, 3); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// TestStoreReopensAfterDiskFailure checks that after a write failure the store refuses writes while
// the disk fails, and continues once the disk works again.
func TestStoreReopensAfterDiskFailure(t *testing.T) {
	t.Parallel()
	o := small(t.TempDir())
	bad := false
	o.Disk.Sync = func(f *os.File) error {
		if bad {
			return syscall.EIO
		}
		return f.Sync()
	}
	s := mustOpen(t, o)
	for n := uint64(1); n <= 3; n++ {
		mustStep(t, s, n, 3)
	}
	release, err := s.Hold(2)
	if err != nil {
		t.Fatal(err)
	}
	bad = true
	_ = s.fail(syscall.EIO)
	refused := func(when string) {
		t.Helper()
		if err := stepNext(s, 3); !errors.Is(err, syscall.EIO) {
			t.Errorf("%s: %v", when, err)
		}
		if err := checkAll(s, 3); err != nil {
			t.Errorf("%s, what is there: %v", when, err)
		}
	}
	refused("while the disk fails")
	bad = false
	refused("while a checkpoint is held")
	release()
	if err := stepNext(s, 3); err != nil {
		t.Fatalf("when the disk is back: %v", err)
	}
	if got := numbers(s); !slices.Equal(got, []uint64{2, 3, 4}) {
		t.Errorf("kept are %v", got)
	}
	if err := checkAll(s, 3); err != nil {
		t.Error(err)
	}
	mustClose(t, s)
	o.AtLeast = 4
	if err := checkAll(mustOpen(t, o), 3); err != nil {
		t.Error(err)
	}
}

// TestCommitsSurvivePowerLoss shuts down the file system under a process that writes checkpoints,
// which loses all unsynced data.
func TestCommitsSurvivePowerLoss(t *testing.T) {
	if !tier.IsLong() {
		t.Skip("skipped: a long test (SIMNODE_LONG_TESTS=1)")
	}
	image := filepath.Join(t.TempDir(), "disk")
	run := func(name string, args ...string) error {
		out, err := exec.Command(name, args...).CombinedOutput()
		if err != nil {
			return fmt.Errorf("%s: %w: %s", name, err, out)
		}
		return nil
	}
	disk := t.TempDir()
	mount := func() error { return run("mount", "-o", "loop", image, disk) }
	if err := errors.Join(run("truncate", "-s", "256M", image), run("mkfs.ext4", "-q", "-F", image), mount()); err != nil {
		t.Skipf("skipped: an ext4 disk cannot be made here: %v", err)
	}
	t.Cleanup(func() { _ = run("umount", disk) })
	r := rand.New(rand.NewPCG(3, 3))
	committed := uint64(0)
	for loss := range 40 {
		powerLoss(t, disk, &committed, r.IntN(12), time.Duration(r.IntN(30))*time.Millisecond)
		if err := errors.Join(run("umount", disk), mount()); err != nil {
			t.Fatal(err)
		}
		o := small(filepath.Join(disk, "s"))
		o.AtLeast = committed
		s := mustOpen(t, o)
		if err := checkAll(s, crashRegions); err != nil {
			t.Fatalf("loss %d: %v", loss, err)
		}
		mustClose(t, s)
	}
	t.Logf("%d checkpoints", committed)
}

// powerLoss runs a child, and shuts down the file system delay after its output line number after.
func powerLoss(t *testing.T, disk string, committed *uint64, after int, delay time.Duration) {
	t.Helper()
	value, err := json.Marshal(childRequest{Dir: filepath.Join(disk, "s")})
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), childVariable+"="+string(value))
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	root, err := os.Open(disk)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	lost := make(chan error, 1)
	lines := 0
	for in := bufio.NewScanner(out); in.Scan(); lines++ {
		_, _ = fmt.Sscanf(in.Text(), "committed %d", committed)
		if lines == after {
			time.AfterFunc(delay, func() {
				// EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH
				const shutdown, noLogFlush = 0x8004587d, 2
				err := unix.IoctlSetPointerInt(int(root.Fd()), shutdown, noLogFlush)
				_ = cmd.Process.Kill()
				lost <- err
			})
		}
	}
	_ = cmd.Wait()
	if err := <-lost; err != nil {
		t.Skipf("skipped: the file system cannot be shut down here: %v", err)
	}
}

// diskUse returns the disk space allocated to the files in dir, in bytes.
func diskUse(t testing.TB, dir string) int64 {
	t.Helper()
	var n int64
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		n += info.Sys().(*syscall.Stat_t).Blocks * 512
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// TestPruningKeepsTheDiskBounded tracks the disk use over hundreds of checkpoints.
//
// Over 1,000 checkpoints of 2 MB of live data, the directory stays within 23 MB.
func TestPruningKeepsTheDiskBounded(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	o := small(t.TempDir())
	s := mustOpen(t, o)
	const each = 300 << 10
	var most, written int64
	count := uint64(240)
	if long() {
		count = 1000
	}
	for n := uint64(1); n <= count; n++ {
		chain, base := chainOf(n)
		w, err := s.Write(n, 0, chain, each)
		if err != nil {
			t.Fatal(err)
		}
		data := make([]byte, 15<<10)
		for i := range each / len(data) {
			data[0], data[1] = byte(n), byte(i)
			if err := w.Put(i%3, 0, data); err != nil {
				t.Fatal(err)
			}
		}
		for region := range 3 {
			if err := w.Describe(RegionPart{Region: region, Base: base}); err != nil {
				t.Fatal(err)
			}
		}
		p, err := w.Close()
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Commit(manifest(n, n-1, chain, p)); err != nil {
			t.Fatal(err)
		}
		if n%10 == 0 {
			st, err := s.Stats()
			if err != nil {
				t.Fatal(err)
			}
			most, written = max(most, diskUse(t, filepath.Join(o.Dir, dbName))), int64(st.Written)
			if st.Increments > window+3 || st.Checkpoints != 3 {
				t.Fatalf("at %d: %+v", n, st)
			}
		}
	}
	live := int64(each * (window + 3))
	t.Logf("%d MiB written, %d MiB live, at most %d MiB on the disk", written>>20, live>>20, most>>20)
	// Allow twice the live data, plus the compaction floor and the logs.
	if bound := 2*live + (compactFloor+3)*s.memtable; most > bound {
		t.Errorf("the disk held %d bytes; %d are allowed", most, bound)
	}
	if err := s.Verify(nil); err != nil {
		t.Error(err)
	}
	// Pruning all but the last checkpoint frees the space.
	if gone, err := s.Prune(1, 0); err != nil || !slices.Equal(gone, []uint64{count - 2, count - 1}) {
		t.Errorf("removed are %v, %v", gone, err)
	}
	if keys, err := s.keys(nil, 1<<20); err != nil || len(keys) > 150 {
		t.Errorf("%d keys are left, %v", len(keys), err)
	}
	if st, err := s.Stats(); err != nil || st.Tables > live+live/4 {
		t.Errorf("%d bytes live, the tables take %d, %v", live, st.Tables, err)
	}
}
