package paging

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// Supported reports whether this system can page.
const Supported = true

// noCopyOnWrite is FS_NOCOW_FL. Without it, Btrfs needs new space for each write.
const noCopyOnWrite = 0x00800000

func create(dir string, mayBeInMemory bool) (*os.File, error) {
	refuse := func(why error) error {
		if path, ok := errors.AsType[*fs.PathError](why); ok {
			why = path.Err
		}
		return fmt.Errorf("cannot page to %s: %w; %w", dir, why,
			diagnosis.OtherPagingDisk.As("choose a directory on a local disk with --paging-dir"))
	}
	var system unix.Statfs_t
	if err := unix.Statfs(dir, &system); err != nil {
		return nil, refuse(err)
	}
	if kind := uint32(system.Type); !mayBeInMemory && (kind == unix.TMPFS_MAGIC || kind == unix.RAMFS_MAGIC) {
		return nil, refuse(errors.New("it is in memory (tmpfs), so paging would free none"))
	}
	file, err := os.CreateTemp(dir, FilePrefix)
	if err != nil {
		return nil, refuse(err)
	}
	err = os.Remove(file.Name())
	_ = unix.IoctlSetPointerInt(int(file.Fd()), unix.FS_IOC_SETFLAGS, noCopyOnWrite) // only Btrfs needs it
	if errors.Is(reserve(file, extent{size: 1}), errors.ErrUnsupported) {
		err = cmp.Or(err, errors.New("its file system cannot reserve space"))
	}
	if err != nil {
		_ = file.Close() // nothing was written
		return nil, refuse(err)
	}
	return file, nil
}

func reserve(file *os.File, e extent) error { return fallocate(file, 0, e) }

// discard frees the memory and the disk space of a range, which then reads as zero.
func discard(file *os.File, e extent) error {
	return fallocate(file, unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, e)
}

func fallocate(file *os.File, mode uint32, e extent) error {
	for {
		if err := unix.Fallocate(int(file.Fd()), mode, e.offset, e.size); err != unix.EINTR {
			return err
		}
	}
}

// mapWindow maps a range that may lie beyond the end of the file.
func mapWindow(file *os.File, offset, size int64) ([]byte, error) {
	memory, err := unix.Mmap(int(file.Fd()), offset, int(size), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, err
	}
	// Events come in no order of addresses, so reading around a page would evict others in vain.
	_ = unix.Madvise(memory, unix.MADV_RANDOM)
	return memory, nil
}

func unmap(memory []byte) { _ = unix.Munmap(memory) }

// readAhead starts to read pages, and does not wait for them. Any address is harmless.
func readAhead(address, bytes uintptr) {
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, address, bytes, unix.MADV_WILLNEED)
}

func usageOfProcess() Usage {
	const blockSize = 512
	var u unix.Rusage
	_ = unix.Getrusage(unix.RUSAGE_SELF, &u) // zero if unknown
	return Usage{Waits: int64(u.Majflt), ReadBack: int64(u.Inblock) * blockSize}
}
