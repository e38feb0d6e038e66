package checkpoint

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/simnode/simnode/internal/base/tier"
)

//simnode:norace its child process only fills a disk
func TestQuotaRefusesCheckpointsUntilThereIsRoom(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	// In namespaces of its own, a process can mount a tmpfs without being root.
	apart := &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	mount := exec.Command("mount", "-t", "tmpfs", "tmpfs", t.TempDir())
	mount.SysProcAttr = apart
	if err := mount.Run(); err != nil {
		t.Skipf("skipped: a tmpfs cannot be mounted here: %v", err)
	}
	cmd := exec.Command(os.Args[0])
	cmd.SysProcAttr = apart
	runChild(t, cmd, childRequest{Dir: t.TempDir(), Task: "quota"})
}

// underQuota is a child task with a small disk that claims to have a terabyte free.
func underQuota(disk string) error {
	for _, costly := range []bool{false, true} {
		if err := unix.Mount("tmpfs", disk, "tmpfs", 0, "size=52m,nr_inodes=100"); err != nil {
			return err
		}
		o := small(filepath.Join(disk, "s"))
		o.Disk.Free = func(string) (bytes, inodes uint64, err error) { return 1 << 40, 1 << 40, nil }
		s, err := Open(o)
		if err != nil {
			return err
		}
		s.room.costly = costly
		if err := exceedQuota(s, disk); err != nil {
			return fmt.Errorf("without fallocate %v: %w", costly, err)
		}
	}
	return nil
}

func exceedQuota(s *Store, disk string) error {
	if err := lacks("quota", commitBytes(s, 100<<20)); err != nil {
		return fmt.Errorf("a large part: %w", err)
	}
	// Neither that part nor pruned ones may keep the room.
	for i := range 40 {
		if err := commitBytes(s, 1<<20); err != nil {
			return fmt.Errorf("small part %d: %w", i, err)
		}
	}
	others := filepath.Join(disk, "others")
	fillWith := func(size int) {
		err := os.MkdirAll(others, 0o700)
		for i := 0; err == nil; i++ {
			err = os.WriteFile(filepath.Join(others, fmt.Sprint(i)), make([]byte, size), 0o600)
		}
	}
	for _, size := range []int{0, 1 << 20} {
		fillWith(size)
		if err := errors.Join(lacks("quota", commitBytes(s, 1)), os.RemoveAll(others)); err != nil {
			return fmt.Errorf("beside files of %d bytes: %w", size, err)
		}
	}
	if err := commitBytes(s, 1<<20); err != nil {
		return err
	}
	o := s.options
	o.AtLeast = s.Latest().Number
	s.dropBallast()
	fillWith(1 << 20)
	if err := s.Close(); err != nil {
		return err
	}
	_, err := Open(o)
	if err := errors.Join(lacks("quota", err), os.RemoveAll(others)); err != nil {
		return fmt.Errorf("opening: %w", err)
	}
	return openAndVerify(o)
}

func TestStoreOutgrowsALowLimitOnOpenFiles(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	runChild(t, exec.Command(os.Args[0]), childRequest{Dir: t.TempDir(), Task: "low limit"})
}

// underLowLimit is a child task that stores more than a memtable for each free descriptor.
func underLowLimit(dir string) error {
	limitTo := func(files uint64) error {
		return unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: files, Max: 48})
	}
	if err := limitTo(48); err != nil {
		return err
	}
	s, err := Open(small(dir))
	if err != nil {
		return err
	}
	for i := range 8 {
		if err := commitBytes(s, 24<<20); err != nil {
			return fmt.Errorf("part %d: %w", i, err)
		}
	}
	if err := errors.Join(s.Close(), limitTo(14)); err != nil {
		return err
	}
	_, err = Open(small(dir))
	if lacks("descriptors", err) != nil || !strings.Contains(err.Error(), "ulimit -n") {
		return fmt.Errorf("opening with too few descriptors: %w", err)
	}
	return errors.Join(limitTo(48), openAndVerify(small(dir)))
}

// commitBytes commits a checkpoint of the given size, which the store is not told beforehand.
func commitBytes(s *Store, bytes int) error {
	number := s.Next()
	w, err := s.Write(number, 0, nil, 0)
	if err != nil {
		return err
	}
	defer w.Abort()
	if err := errors.Join(putMuch(w, bytes), w.Describe(RegionPart{Base: number})); err != nil {
		return err
	}
	p, err := w.Close()
	if err != nil {
		return err
	}
	return s.Commit(manifest(number, 0, nil, p))
}

func openAndVerify(o Options) error {
	s, err := Open(o)
	if err != nil {
		return err
	}
	return errors.Join(s.Verify(nil), s.Close())
}

// lacks returns nil if err is a *FullError for the resource.
func lacks(what string, err error) error {
	if full := as[*FullError](err); full == nil || full.What != what {
		return fmt.Errorf("got %v, want a lack of %s", err, what)
	}
	return nil
}
