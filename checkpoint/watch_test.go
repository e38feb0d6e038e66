package checkpoint

import (
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// TestHungDiskIsDetected makes the disk hang, for an existing and for a missing directory.
//
//simnode:race
func TestHungDiskIsDetected(t *testing.T) {
	for _, dir := range []string{t.TempDir(), filepath.Join(t.TempDir(), "not", "yet")} {
		synctest.Test(t, func(t *testing.T) {
			const limit = time.Minute
			began, released := time.Now(), make(chan struct{})
			var hangs atomic.Bool
			told := make(chan error, 2)
			end := WatchDisk(dir, Disk{Sync: func(*os.File) error {
				if hangs.Load() {
					<-released
				}
				return nil
			}}, limit, func(err error) { told <- err })
			time.Sleep(time.Hour)
			synctest.Wait()
			if len(told) > 0 {
				t.Fatalf("after %v: %v", time.Since(began), <-told)
			}
			hangs.Store(true)
			time.Sleep(limit - 1)
			synctest.Wait()
			if len(told) > 0 {
				t.Fatalf("before the limit: %v", <-told)
			}
			time.Sleep(limit)
			synctest.Wait()
			if len(told) != 1 {
				t.Fatalf("told %d times", len(told))
			}
			err := <-told
			if e := as[*hungError](err); e == nil || e.After != limit || !strings.Contains(e.Error(), dir) {
				t.Fatalf("told is %v", err)
			}
			close(released)
			hangs.Store(false)
			time.Sleep(time.Hour)
			end()
			end()
			time.Sleep(time.Hour)
			if len(told) > 0 {
				t.Errorf("told again: %v", <-told)
			}
		})
	}
}

// Ending the watch of a hung disk does not block, and suppresses the callback.
func TestWatchOfAHangingDiskEnds(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		released := make(chan struct{})
		end := WatchDisk(dir, Disk{Sync: func(*os.File) error { <-released; return nil }}, time.Minute, func(err error) { t.Error(err) })
		time.Sleep(time.Second)
		end()
		time.Sleep(time.Hour)
		close(released)
	})
}
