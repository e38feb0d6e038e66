package nodeloop

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/protocol/control"
)

// A taken buffer is large enough and is not shared, whatever has been recycled in the meantime.
func TestFramesMemory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var f Frames
		held := map[int][]byte{}
		for i := range rapid.IntRange(1, 200).Draw(t, "steps") {
			if k := rapid.IntRange(0, i).Draw(t, "which"); held[k] != nil {
				for _, b := range held[k] {
					if b != byte(k) {
						t.Fatalf("frame %d was written to by another one", k)
					}
				}
				f.Give(held[k][min(rapid.IntRange(0, 60).Draw(t, "head"), len(held[k])):])
				delete(held, k)
			}
			n := rapid.OneOf(rapid.IntRange(0, 5000), rapid.IntRange(0, 3<<20)).Draw(t, "size")
			b := f.Take(n)
			if len(b) != 0 || cap(b) < n {
				t.Fatalf("%d bytes with room for %d, %d wanted", len(b), cap(b), n)
			}
			b = b[:n]
			for j := range b {
				b[j] = byte(i)
			}
			held[i] = b
		}
	})
}

// A steady flow of frames needs no new memory.
func TestFramesAreRecycled(t *testing.T) {
	var f Frames
	f.Give(f.Take(13_000)[:13_000])
	if n := testing.AllocsPerRun(15, func() { f.Give(f.Take(12_500)[:12_500][45:]) }); n > 0 {
		t.Errorf("%v allocations for each frame", n)
	}
}

// Sent recycles only event frames, because only those have a single receiver.
func TestFramesKeepsBatchesOnly(t *testing.T) {
	var f Frames
	for _, m := range []control.Message{&control.Batch{Data: make([]byte, 9000)}, &control.Observed{Data: make([]byte, 9000)}, &control.Parcel{Data: make([]byte, 9000)}} {
		before := f.count()
		f.Sent(control.Payload(KindControl, m))
		_, batch := m.(*control.Batch)
		if got := f.count() > before; got != batch {
			t.Errorf("%T: kept %v", m, got)
		}
	}
	f.Sent(nil)
	f.Sent([]byte{KindControl})
}

func (f *Frames) count() (n int) {
	for _, kept := range f.free {
		n += len(kept)
	}
	return n
}
