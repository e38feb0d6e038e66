package crash

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
	"unsafe"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

const canRestart = true

// shrink gives a pipe the least capacity, if the system allows that.
func shrink(pipe *os.File) { _, _ = unix.FcntlInt(pipe.Fd(), unix.F_SETPIPE_SZ, os.Getpagesize()) }

// restartOnOrder starts a goroutine that replaces this process's program by next once a byte arrives
// from the monitor, or ends with the monitor. It returns when a crash cannot stop that goroutine.
func restartOnOrder(orders *os.File, next *exec.Cmd) error {
	path, errPath := syscall.BytePtrFromString(next.Path)
	args, errArgs := syscall.SlicePtrFromStrings(next.Args)
	env, errEnv := syscall.SlicePtrFromStrings(next.Env)
	if err := errors.Join(errPath, errArgs, errEnv); err != nil {
		return errors.Join(err, orders.Close())
	}
	waiting, isWaiting, err := os.Pipe()
	if err != nil {
		return errors.Join(err, orders.Close())
	}
	defer waiting.Close()
	defer isWaiting.Close()
	from, to := orders.Fd(), isWaiting.Fd()
	go func() {
		defer orders.Close()
		readThenExec(from, to, path, &args[0], &env[0])
	}()
	_, err = waiting.Read(make([]byte, 1))
	return err
}

// readThenExec writes a byte to isWaiting, reads one from pipe, and then executes a program. Go
// takes all that for one system call, since a crash stops a goroutine as soon as it returns from one.
//
//go:norace
//go:nosplit
func readThenExec(pipe, isWaiting uintptr, path *byte, args, env **byte) {
	var order byte
	entersyscall()
	_, _, _ = syscall.RawSyscall(syscall.SYS_WRITE, isWaiting, uintptr(unsafe.Pointer(&order)), 1)
	n, err := uintptr(0), syscall.EINTR
	for err == syscall.EINTR {
		n, _, err = syscall.RawSyscall(syscall.SYS_READ, pipe, uintptr(unsafe.Pointer(&order)), 1)
	}
	if err == 0 && n == 1 {
		_, _, _ = syscall.RawSyscall(syscall.SYS_EXECVE,
			uintptr(unsafe.Pointer(path)), uintptr(unsafe.Pointer(args)), uintptr(unsafe.Pointer(env)))
		// The call has failed. Exit as the crash would have.
		_, _, _ = syscall.RawSyscall(syscall.SYS_EXIT_GROUP, 2, 0, 0)
	}
	exitsyscall()
}

// Go keeps these two names for other packages: see go.dev/issue/67401.

//go:linkname entersyscall runtime.entersyscall
func entersyscall()

//go:linkname exitsyscall runtime.exitsyscall
func exitsyscall()

// endChildren kills the children of this process but one, and collects the exits of all.
func endChildren(spared int) {
	all, _ := procfs.AllProcs() // without /proc, they end when they find their pipes closed
	for _, p := range all {
		if stat, err := p.Stat(); err != nil || stat.PPID != os.Getpid() {
			continue
		}
		child, _ := os.FindProcess(p.PID) // never fails on Linux
		if p.PID != spared {
			_ = child.Kill()
		}
		go func() { _, _ = child.Wait() }()
	}
}
