// Package block packs the rows of many inputs into one text, using a few bytes per value. A block
// is an input that has no entity and has such a text as its only value; see internal/live/journal.
//
// The text is in base64, so that it survives JSON. It holds the number of fields, then the rows. A
// row is its entity's ID minus the previous row's ID, followed by the values. The number of fields
// and the ID differences are signed varints. Each value starts with a signed varint too, which is
// either one of the marks below or an integral Number itself. To avoid the marks, firstNumber is
// added to such a Number unless it is negative.
package block

import (
	"encoding/base64"
	"encoding/binary"
	"math"

	"github.com/simnode/simnode/internal/base/wire"
)

const (
	numberMark = iota // 8 bytes follow
	wholeMark         // a signed varint follows
	textMark          // the length and the bytes follow
	firstNumber
)

// Value has the fields of sim.InputValue, so that each converts to the other.
type Value struct {
	Number float64
	Whole  int64
	Text   string
}

// Writer packs rows.
type Writer struct {
	data []byte
	last uint64
}

// NewWriter returns a Writer for rows with the given number of fields.
func NewWriter(fields int) *Writer { return &Writer{data: binary.AppendVarint(nil, int64(fields))} }

// Row begins the row of an entity, whose values must follow.
func (w *Writer) Row(id uint64) {
	w.data = binary.AppendVarint(w.data, int64(id-w.last))
	w.last = id
}

// Value adds a value to the row.
func (w *Writer) Value(v Value) {
	b, x := w.data, v.Number
	switch {
	case v.Text != "":
		b = binary.AppendVarint(b, textMark)
		b = binary.AppendUvarint(b, uint64(len(v.Text)))
		w.data = append(b, v.Text...)
	case v.Whole != 0:
		b = binary.AppendVarint(b, wholeMark)
		w.data = binary.AppendVarint(b, v.Whole)
	case math.Abs(x) > 1<<53 || x != math.Trunc(x):
		b = binary.AppendVarint(b, numberMark)
		w.data = binary.LittleEndian.AppendUint64(b, math.Float64bits(x))
	case x < 0:
		w.data = binary.AppendVarint(b, int64(x))
	default:
		w.data = binary.AppendVarint(b, int64(x)+firstNumber)
	}
}

// Text returns the rows so far.
func (w *Writer) Text() string { return base64.StdEncoding.EncodeToString(w.data) }

// Rows yields the rows of a text, and stops early if the text is damaged. The slice of values is
// reused for each row.
func Rows(text string, yield func(id uint64, values []Value) bool) {
	data, _ := base64.StdEncoding.DecodeString(text) // it returns what precedes the damage
	r := wire.NewReader(data)
	fields := r.Varint()
	if fields < 0 || fields > int64(r.Len()) {
		return
	}
	var id uint64
	values := make([]Value, fields)
	for r.Len() > 0 {
		id += uint64(r.Varint())
		for i := range values {
			values[i] = readValue(&r)
		}
		if r.Err() != nil || !yield(id, values) {
			return
		}
	}
}

func readValue(r *wire.Reader) Value {
	switch n := r.Varint(); {
	case n >= firstNumber:
		return Value{Number: float64(n - firstNumber)}
	case n == numberMark:
		return Value{Number: math.Float64frombits(r.Uint64())}
	case n == wholeMark:
		return Value{Whole: r.Varint()}
	case n == textMark:
		return Value{Text: string(r.Bytes(int(r.Uvarint())))}
	default:
		return Value{Number: float64(n)}
	}
}
