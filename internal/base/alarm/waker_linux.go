package alarm

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// waker ends the sleep of an idle Go runtime. On Linux, the runtime sleeps in epoll for whole
// milliseconds, so its timers are up to a millisecond late. A timer descriptor among those that it
// polls wakes it on time, and it then runs its own timers. Nobody has to read the descriptor.
//
// Errors are ignored, since the alarm rings without its waker too.
type waker struct {
	// file keeps fd among the polled descriptors. It is nil until the first call of set.
	file *os.File
	fd   int
}

func (w *waker) set(d time.Duration) {
	if w.file == nil {
		fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
		if err != nil {
			return
		}
		w.fd = fd
		w.file = os.NewFile(uintptr(fd), "alarm")
	}
	_ = unix.TimerfdSettime(w.fd, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(d))}, nil)
}

func (w *waker) close() {
	if w.file != nil {
		_ = w.file.Close()
		w.file = nil
	}
}
