package saved

import (
	"bytes"
	"errors"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/simnode/simnode/checkpoint"
)

//simnode:race
func TestRemoteReadsAndRefuses(t *testing.T) {
	d, service := stoppedRun(t)
	if _, err := Join("?"+service.Ticket()[1:], "a"); err == nil {
		t.Error("a wrong secret was taken")
	}
	remote, err := Join(service.Ticket(), "b")
	check(t, err)
	content := func(from PartReader) (all []byte) {
		regions, err := allRegions(from, d.store.Latest())
		check(t, err)
		for _, g := range regions {
			check(t, g.Read(func(number uint64, kind byte, data []byte) error {
				all = append(append(all, byte(number), kind), data...)
				return nil
			}))
		}
		return all
	}
	if got := content(remote); len(got) < 5000 || !bytes.Equal(got, content(d.store)) {
		t.Errorf("%d bytes that are not those of the store", len(got))
	}
	w, err := remote.Write(t.Context(), 1, 0, nil)
	check(t, err)
	for range 20 { // more than the socket buffers hold
		check(t, w.Put(0, 0, make([]byte, 1<<20)))
	}
	if _, err := w.Close(); err == nil || !strings.Contains(err.Error(), checkpoint.ErrUsed.Error()) {
		t.Errorf("writing a number again: %v", err)
	}
	w, err = remote.Write(t.Context(), 2, 0, nil)
	check(t, err)
	check(t, w.Put(0, 0, []byte("half")))
	w.Abort()
	service.Close()
	if _, err := d.store.Part(2, 0); !errors.Is(err, checkpoint.ErrUnknown) {
		t.Errorf("a part that broke off: %v", err)
	}
	if _, err := remote.ClaimRecording(t.Context()); err == nil {
		t.Error("a node without a parent may record")
	}
}

//simnode:race
func TestHungRecorderIsKilledBeforeAnotherWrites(t *testing.T) {
	_, service := stoppedRun(t)
	killed := make(chan string, 1)
	// Only the nodes are in the bubble, where fenceWait takes no real time. On two threads,
	// timers of a bubble that fire at once can crash the race detector.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		var release func()
		for _, name := range []string{"a", "b"} {
			remote, err := Join(service.Ticket(), name)
			check(t, err)
			next, err := remote.ClaimRecording(t.Context())
			check(t, err)
			service.mu.Lock()
			release, service.kill = next, func(node string) { killed <- node; next() }
			service.mu.Unlock()
		}
		if release(); len(killed) != 1 || <-killed != "a" {
			t.Error("two nodes were recording")
		}
	})
}
