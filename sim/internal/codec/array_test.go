package codec_test

import (
	"reflect"
	"testing"

	"github.com/simnode/simnode/sim/internal/codec"
)

// runs returns the number of fields that a codec has compiled.
func runs(c *codec.Codec) int { return reflect.ValueOf(*c).FieldByName("fields").Len() }

func TestLongArraysCompileToOneField(t *testing.T) {
	type flat struct{ A, B, C int64 }
	for _, typ := range []reflect.Type{
		reflect.TypeFor[[1 << 30]byte](), reflect.TypeFor[[1 << 14][1 << 14]flat](),
		reflect.TypeFor[struct {
			A uint64
			B [1 << 28]flat
		}](),
	} {
		c, err := codec.New(typ)
		if err != nil || runs(c) != 1 || uintptr(c.FixedSize) != typ.Size() {
			t.Errorf("%v: %d runs, %d bytes, %v, want one run of %d bytes",
				typ, runs(c), c.FixedSize, err, typ.Size())
		}
	}
	for _, typ := range []reflect.Type{reflect.TypeFor[[1 << 40]struct{}](), reflect.TypeFor[[1 << 40]struct{ _ uint8 }]()} {
		if c, err := codec.New(typ); err != nil || runs(c) != 0 || c.FixedSize != 0 {
			t.Errorf("%v: %d runs, %d bytes, %v, want no runs and no bytes",
				typ, runs(c), c.FixedSize, err)
		}
	}
}
