package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/watchdog"
)

// A hung disk returns no error: a write blocks, and neither a signal nor the exit of the process
// interrupts it. With Badger it is worse. A thread that waits for a page of a memory-mapped file
// cannot be stopped for garbage collection, so all other goroutines soon block too. Before it gives
// the database more to write, the store therefore makes a small change with an ordinary system
// call, which blocks only its caller.

// probesPerTimeout sets the pause between WatchDisk's probes: its limit divided by this number.
const probesPerTimeout = 8

// hungError reports that the disk that holds Dir is unresponsive.
type hungError struct {
	Dir string
	// After is the timeout that expired.
	After time.Duration
}

func (e *hungError) Error() string {
	return fmt.Sprintf("the disk holding %s is unresponsive: no write completed within %v; check the disk and its connection", e.Dir, e.After)
}

// WatchDisk probes the disk that holds dir, which need not exist yet. If a probe takes longer than
// limit, it calls hung with a *hungError, at most once and on a separate goroutine. Time during
// which the process was suspended does not count. end stops the watch without waiting, because a
// probe may be blocked on the disk.
func WatchDisk(dir string, disk Disk, limit time.Duration, hung func(error)) (end func()) {
	ended := make(chan struct{})
	late := sync.OnceFunc(func() {
		if !wait.IsClosed(ended) {
			hung(&hungError{dir, limit})
		}
	})
	go func() {
		for {
			answered := watchdog.Watch(limit, late)
			disk.probe(dir)
			answered()
			if wait.Within(context.Background(), limit/probesPerTimeout, ended) {
				return
			}
		}
	}()
	return sync.OnceFunc(func() { close(ended) })
}

// probe touches and syncs dir, or its nearest existing ancestor. It ignores errors, which real
// writes will report.
func (d *Disk) probe(dir string) {
	for errors.Is(touch(dir), fs.ErrNotExist) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	f, err := os.Open(dir)
	if err != nil {
		return
	}
	defer f.Close()
	_ = d.sync(f)
}

// touch updates the access time of dir. It blocks while the disk accepts no writes.
func touch(dir string) error { return os.Chtimes(dir, time.Now(), time.Time{}) }
