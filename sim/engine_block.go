package sim

import (
	"encoding/binary"
	"iter"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/wire"
)

// A block holds the number of fields, and then the rows. A row has the difference of its entity's
// ID from that of the row before, and its values. All of these begin with a signed varint. That of
// a value is one of the marks below, or else a Number without a fraction, to which firstNumber was
// added unless it is negative.
const (
	numberMark = iota // 8 bytes follow
	wholeMark         // a signed varint follows
	textMark          // the length and the bytes follow
	firstNumber
)

// SetRows makes the input a block. Each row has an entity, and a value for each of so many fields.
func (in *Input) SetRows(fields int, rows iter.Seq2[EntityID, []InputValue]) {
	b, last := binary.AppendVarint(nil, int64(fields)), EntityID(0)
	for id, values := range rows {
		b, last = binary.AppendVarint(b, int64(id-last)), id
		for i := range fields {
			b = appendBlockValue(b, &values[i])
		}
	}
	// A journal keeps its blocks for long, so they have no spare capacity.
	in.Entity, in.Values, in.Block = 0, nil, slices.Clone(b)
}

func appendBlockValue(b []byte, v *InputValue) []byte {
	switch x := v.Number; {
	case v.Text != "":
		return append(binary.AppendUvarint(binary.AppendVarint(b, textMark), uint64(len(v.Text))), v.Text...)
	case v.Whole != 0:
		return binary.AppendVarint(binary.AppendVarint(b, wholeMark), v.Whole)
	case math.Abs(x) > 1<<53 || x != math.Trunc(x):
		return binary.LittleEndian.AppendUint64(binary.AppendVarint(b, numberMark), math.Float64bits(x))
	case x < 0:
		return binary.AppendVarint(b, int64(x))
	default:
		return binary.AppendVarint(b, int64(x)+firstNumber)
	}
}

// Rows yields the inputs that a block stands for, or else the input itself. A row must not be
// changed, and lasts until the next. A block that is damaged ends early.
func (in *Input) Rows(yield func(*Input) bool) {
	if in.Block == nil {
		yield(in)
		return
	}
	r, row := wire.NewReader(in.Block), *in
	fields := r.Varint()
	if fields < 0 || fields > int64(r.Len()) {
		return
	}
	row.Entity, row.Values, row.Block = 0, make([]InputValue, fields), nil
	for r.Len() > 0 {
		row.Entity += EntityID(r.Varint())
		for i := range row.Values {
			row.Values[i] = readBlockValue(&r)
		}
		if r.Err() != nil || !yield(&row) {
			return
		}
	}
}

func readBlockValue(r *wire.Reader) InputValue {
	switch n := r.Varint(); {
	case n >= firstNumber:
		return InputValue{Number: float64(n - firstNumber)}
	case n == numberMark:
		return InputValue{Number: math.Float64frombits(r.Uint64())}
	case n == wholeMark:
		return InputValue{Whole: r.Varint()}
	case n == textMark:
		return InputValue{Text: string(r.Bytes(int(r.Uvarint())))}
	default:
		return InputValue{Number: float64(n)}
	}
}

// startsWith reports whether a list begins with an input, or with the rows of that block, as a
// table has them.
func startsWith(list []Input, in Input) bool {
	if in.Block != nil && len(list) > 0 && sameInput(list[0], in) {
		return true
	}
	for row := range in.Rows {
		if len(list) == 0 || !sameInput(list[0], *row) {
			return false
		}
		list = list[1:]
	}
	return true
}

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
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(v.Number+0))
		b = binary.LittleEndian.AppendUint64(b, uint64(v.Whole))
		b = append(binary.LittleEndian.AppendUint64(b, uint64(len(v.Text))), v.Text...)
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
		v.Number, v.Whole = math.Float64frombits(r.Uint64()), int64(r.Uint64())
		if n := r.Uint64(); n > 0 {
			v.Text = string(r.Bytes(int(n)))
		}
	}
	if r.Err() != nil {
		panic(breach("the payload is damaged: %v", r.Err()))
	}
	return values
}
