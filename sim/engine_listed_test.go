package sim

import (
	"bytes"
	"math"
	"reflect"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

func edgeValues() []InputValue {
	values := []InputValue{{}, {Text: "a"}, {Text: "zwölf"}, {Whole: 1}, {Whole: math.MinInt64}, {Whole: math.MaxInt64}}
	for _, x := range []float64{1, 2, 3, 61, 0.5, 1 << 53, 1<<53 + 2, 1 << 63, math.MaxFloat64, math.SmallestNonzeroFloat64} {
		values = append(values, InputValue{Number: x}, InputValue{Number: -x})
	}
	return values
}

// payloadKeeper is an Engine that can only make a payload.
type payloadKeeper struct {
	Engine
	data []byte
}

func (k *payloadKeeper) NewPayload(_ *Body, size int) []byte {
	k.data = make([]byte, size)
	return k.data
}

// Digests and checkpoints depend on the bytes.
func TestListedPayloadIsThatOfTheCodec(t *testing.T) {
	c, err := codec.New(reflect.TypeFor[[]InputValue]())
	if err != nil {
		t.Fatal(err)
	}
	for _, values := range [][]InputValue{nil, edgeValues()} {
		var k payloadKeeper
		putListed(&k, nil, values)
		if want := c.Append(nil, unsafe.Pointer(&values)); !bytes.Equal(k.data, want) {
			t.Errorf("payload %x, want %x", k.data, want)
		}
		if got := readListed(k.data); !reflect.DeepEqual(got, values) {
			t.Errorf("read %v, want %v", got, values)
		}
	}
	var minus, plus payloadKeeper
	putListed(&minus, nil, []InputValue{{Number: math.Copysign(0, -1)}})
	if putListed(&plus, nil, []InputValue{{}}); !bytes.Equal(minus.data, plus.data) {
		t.Errorf("-0 is stored as %x, want %x", minus.data, plus.data)
	}
}
