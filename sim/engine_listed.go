package sim

import (
	"encoding/binary"
	"math"

	"github.com/simnode/simnode/internal/base/wire"
)

// listedValueSize is the size in a payload of an InputValue without its text.
const listedValueSize = 24

// putListed stores the payload of an input from DefineInputOf. It writes what the codec would, but
// without reflection, which would cost more than all the rest of the event. See also fill.
func putListed(e Engine, body *Body, values []InputValue) {
	size := 8 + listedValueSize*len(values)
	for i := range values {
		size += len(values[i].Text)
	}
	b := binary.LittleEndian.AppendUint64(e.NewPayload(body, size)[:0], uint64(len(values)))
	for i := range values {
		v := &values[i]
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(v.Number+0)) // turns -0 into 0
		b = binary.LittleEndian.AppendUint64(b, uint64(v.Whole))
		b = binary.LittleEndian.AppendUint64(b, uint64(len(v.Text)))
		b = append(b, v.Text...)
	}
}

// readListed is the reverse of putListed.
func readListed(payload []byte) (values []InputValue) {
	r := wire.NewReader(payload)
	if n := r.Uint64(); n > 0 {
		values = make([]InputValue, min(n, uint64(r.Len())))
	}
	for i := range values {
		v := &values[i]
		v.Number = math.Float64frombits(r.Uint64())
		v.Whole = int64(r.Uint64())
		if n := r.Uint64(); n > 0 {
			v.Text = string(r.Bytes(int(n)))
		}
	}
	if r.Err() != nil {
		panic(breach("the payload is damaged: %v", r.Err()))
	}
	return values
}
