package codec

import (
	"reflect"
	"testing"
)

func TestLongArraysCompileToOneField(t *testing.T) {
	type flat struct{ A, B, C int64 }
	for _, typ := range []reflect.Type{
		reflect.TypeFor[[1 << 30]byte](), reflect.TypeFor[[1 << 14][1 << 14]flat](),
		reflect.TypeFor[struct {
			A uint64
			B [1 << 28]flat
		}](),
	} {
		c, err := New(typ)
		if err != nil || len(c.fields) != 1 || uintptr(c.FixedSize) != typ.Size() {
			t.Errorf("%v: %d runs, %d bytes, %v, want one run of %d bytes", typ, len(c.fields), c.FixedSize, err, typ.Size())
		}
	}
	for _, typ := range []reflect.Type{reflect.TypeFor[[1 << 40]struct{}](), reflect.TypeFor[[1 << 40]struct{ _ uint8 }]()} {
		if c, err := New(typ); err != nil || len(c.fields) != 0 || c.FixedSize != 0 {
			t.Errorf("%v: %d runs, %d bytes, %v, want no runs and no bytes", typ, len(c.fields), c.FixedSize, err)
		}
	}
}
