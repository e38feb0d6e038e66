package filelock

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func failingWith(errno syscall.Errno) func() (bool, error) {
	return func() (bool, error) { return false, errno }
}

func TestFileSystemWithoutLocksStillExcludesThisMachine(t *testing.T) {
	const reader, writer = true, false
	for _, errno := range []syscall.Errno{syscall.ENOSYS, syscall.ENOLCK, syscall.EOPNOTSUPP, 524} {
		dir := t.TempDir()
		take := func(shared, want bool) *Lock {
			t.Helper()
			l := New(filepath.Join(dir, "lock"))
			t.Cleanup(func() { l.Close() })
			if got, err := l.try(failingWith(errno), shared); got != want || err != nil {
				t.Fatalf("%v: got %v, %v, want %v", errno, got, err, want)
			}
			return l
		}
		first := take(writer, true)
		warning := ""
		Warn(first, func(line string) { warning = line })
		if !strings.Contains(warning, dir+" has no file locks") {
			t.Errorf("%v: got the warning %q", errno, warning)
		}
		take(writer, false)
		take(reader, false)
		first.Close()

		first = take(reader, true)
		second := take(reader, true)
		first.Close()
		take(writer, false)
		second.Close()
		take(writer, true)
	}
}

func TestOtherErrorsFailTheLock(t *testing.T) {
	l := New(filepath.Join(t.TempDir(), "lock"))
	if mine, err := l.try(failingWith(syscall.EIO), false); mine || !errors.Is(err, syscall.EIO) {
		t.Errorf("got %v, %v, want the disk's error", mine, err)
	}
}

func TestLockFileFollowsTheUmask(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o002))
	l := New(filepath.Join(t.TempDir(), "lock"))
	defer l.Close()
	if mine, err := l.TryLock(); !mine || err != nil {
		t.Fatal(mine, err)
	}
	if info, err := os.Stat(l.Path()); err != nil || info.Mode() != 0o664 {
		t.Errorf("got %v, %v, want mode 664", info, err)
	}
}
