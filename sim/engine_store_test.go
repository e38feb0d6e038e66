package sim

import (
	"reflect"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

func TestDigestShortEqualsTheDigestOfTheEncoding(t *testing.T) {
	for size := range 70 {
		c, err := codec.New(reflect.ArrayOf(size, reflect.TypeFor[byte]()))
		if err != nil {
			t.Fatal(err)
		}
		r, state := NewRand(1, EntityID(size)), make([]byte, 80)
		for i := range state {
			state[i] = byte(r.Uint64())
		}
		s := (&KindInfo{codec: c, size: uintptr(size)}).NewStore()
		s.pages = []unsafe.Pointer{unsafe.Pointer(&state[0])}
		for _, r.mirror = range []int8{0, -1} {
			got, ok := s.DigestShort(7, &r, 0)
			if want := DigestBytes(7, s.Append(r.AppendState(nil), 0)); ok != (size < 60) || ok && got != want {
				t.Errorf("%d bytes, mirror %d: got %x (%t), want %x", size, r.mirror, got, ok, want)
			}
		}
	}
}
