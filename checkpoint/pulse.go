package checkpoint

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/simnode/simnode/watchdog"
)

// A disk that hangs gives no error. Whoever writes to it waits, and neither a signal nor the end of the process wakes them.
// With the database it is worse: it writes into files that are mapped into memory, and a thread that waits for a page of
// such a file cannot be stopped for the garbage collector, so that every other one soon waits for it. So the store makes a
// small change by an ordinary call, which may wait alone, before it gives the database more to write.

// looks is how often within the limit it is looked whether a disk answers.
const looks = 8

// HungError says that the disk of a folder does not answer.
type HungError struct {
	Dir string
	// After is how long it was waited for.
	After time.Duration
}

func (e *HungError) Error() string {
	return fmt.Sprintf("the disk holding %s is unresponsive: no write completed within %v; check the disk and its connection", e.Dir, e.After)
}

// WatchDisk calls hung with a *HungError, once and on a goroutine of its own, when the disk that holds a folder takes no
// change for so long; the folder need not be there yet. Time for which the process was stopped does not count. The function
// that it returns ends the watch and does not wait, since a disk that hangs holds up whoever looks at it.
func WatchDisk(dir string, disk Disk, limit time.Duration, hung func(error)) (end func()) {
	ended := make(chan struct{})
	late := sync.OnceFunc(func() {
		select {
		case <-ended:
		default:
			hung(&HungError{dir, limit})
		}
	})
	go func() {
		for {
			answered := watchdog.Watch(limit, late)
			disk.change(dir)
			answered()
			select {
			case <-ended:
				return
			case <-time.After(limit / looks):
			}
		}
	}()
	return sync.OnceFunc(func() { close(ended) })
}

// change makes the smallest change to a folder, or to the one above if it is not there, and makes it durable. What fails is
// for others to tell.
func (d *Disk) change(dir string) {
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

// touch notes on the disk that a folder was looked at. It waits for as long as the disk takes no changes.
func touch(dir string) error { return os.Chtimes(dir, time.Now(), time.Time{}) }
