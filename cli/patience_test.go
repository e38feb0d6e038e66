package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// TestFault23HangingDiskIsTold tells of a checkpoint that is being written for long, again and again, and no more
// when it has ended.
func TestFault23HangingDiskIsTold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		lines := make(chan time.Duration, 10)
		end := watchSlow("checkpoint 3 is being written", "", func(string) { lines <- time.Since(began) })
		time.Sleep(slowAfter - 1)
		synctest.Wait()
		if len(lines) > 0 {
			t.Errorf("told at %v", <-lines)
		}
		time.Sleep(5 * slowAfter)
		synctest.Wait()
		end()
		time.Sleep(time.Hour)
		synctest.Wait()
		close(lines)
		var told []time.Duration
		for at := range lines {
			told = append(told, at)
		}
		if want := []time.Duration{slowAfter, 2 * slowAfter, 4 * slowAfter}; !slices.Equal(told, want) {
			t.Errorf("told at %v, want %v", told, want)
		}
	})
}

// What takes long is told once, and what does not is not.
func TestTellOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for took, want := range map[time.Duration]int{longAfter - 1: 0, longAfter + 1: 1, time.Hour: 1} {
			told := 0
			end := tellOnce(longAfter, func() { told++ })
			time.Sleep(took)
			end()
			time.Sleep(time.Hour)
			if told != want {
				t.Errorf("%v: told %d times, not %d", took, told, want)
			}
		}
	})
}

func TestTakeoverIsToldWithItsSize(t *testing.T) {
	dir := folder(t, map[string]string{"a": "12345"})
	if err := os.Mkdir(filepath.Join(dir, "b"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "b", "c"), make([]byte, 2000), 0o600); err != nil {
		t.Fatal(err)
	}
	var said bytes.Buffer
	(&env{program: "simnode", stderr: &said}).tellTakeover("d", dir)
	if want := "simnode: importing the checkpoints left by nodes in d (2.0 kB)\n"; said.String() != want {
		t.Errorf("%q, not %q", &said, want)
	}
}
