package logstore

import (
	"bytes"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"
)

//simnode:race
func TestTheLastEntryCanBeReadWhileOthersAreStored(t *testing.T) {
	l := open(t, newMemDisk())
	defer l.Close()
	var readers sync.WaitGroup
	var done atomic.Bool
	defer readers.Wait()
	defer done.Store(true)
	for range 4 {
		readers.Go(func() {
			for ; !done.Load(); runtime.Gosched() {
				last, _ := l.LastIndex()
				var got raft.Log
				if err := l.GetLog(last, &got); last > 0 && (err != nil || !bytes.Equal(got.Data, entry(last, 10).Data)) {
					t.Errorf("entry %d: got %v and error %v, want %v",
						last, got.Data, err, entry(last, 10).Data)
					return
				}
			}
		})
	}
	for i := range uint64(1000) {
		if err := l.StoreLog(entry(i+1, 10)); err != nil {
			t.Fatal(err)
		}
	}
}
