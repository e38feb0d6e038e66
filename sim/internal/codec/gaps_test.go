package codec_test

import (
	"bytes"
	"reflect"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

type seat struct{ Guest int64 }

func (s *seat) IsGapInState() bool { return s.Guest == 0 }

func TestASliceIsEncodedWithoutItsGaps(t *testing.T) {
	seats := []seat{{0}, {7}, {0}, {0}, {9}, {0}}
	guests := []int64{7, 9}
	withGaps, _ := codec.New(reflect.TypeOf(seats))
	plain, _ := codec.New(reflect.TypeOf(guests))
	got := withGaps.Append([]byte("before"), unsafe.Pointer(&seats))
	if want := plain.Append([]byte("before"), unsafe.Pointer(&guests)); !bytes.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}
