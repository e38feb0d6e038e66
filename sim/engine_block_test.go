package sim

import (
	"bytes"
	"math"
	"reflect"
	"slices"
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

// blockOf returns a block with the rows, which have all else in common.
func blockOf(rows []Input) Input {
	in := rows[0]
	in.SetRows(len(in.Values), func(yield func(EntityID, []InputValue) bool) {
		for i := 0; i < len(rows) && yield(rows[i].Entity, rows[i].Values); i++ {
		}
	})
	return in
}

func edgeRows() (rows []Input) {
	values, ids := edgeValues(), []EntityID{7, 8, 1, 1 << 60, 2, 1<<61 - 1}
	for i := range len(values) - 1 {
		rows = append(rows, Input{Time: 5, Participant: "p", Sequence: 3, Entity: ids[i%len(ids)], Name: "set", Values: values[i : i+2]})
	}
	return rows
}

func TestBlockGivesItsRowsBack(t *testing.T) {
	want := edgeRows()
	block, n := blockOf(want), 0
	for row := range block.Rows {
		if !reflect.DeepEqual(*row, want[n]) {
			t.Errorf("row %d is %+v, want %+v", n, *row, want[n])
		}
		n++
	}
	if n != len(want) {
		t.Errorf("%d rows, want %d", n, len(want))
	}
}

func TestBlockCountsOnceBesideItsRows(t *testing.T) {
	rows := edgeRows()
	block := blockOf(rows)
	edited := slices.Clone(rows)
	edited[3].Entity++
	for name, c := range map[string]struct {
		table []Input
		added int
	}{"its rows": {rows, 0}, "itself": {[]Input{block}, 0}, "an edited row": {edited, 1}, "fewer rows": {rows[:3], 1}} {
		if got := len(NewJournal(slices.Clone(c.table)).With([]Input{block}).Sent()); got != c.added {
			t.Errorf("a table with %s: %d inputs were added, want %d", name, got, c.added)
		}
	}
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
		t.Errorf("-0 is stored as %x", minus.data)
	}
}

func FuzzBlock(f *testing.F) {
	block := blockOf(edgeRows()).Block
	f.Add(block)
	f.Add(block[:len(block)/2])
	f.Add([]byte{2, 2, 2 * textMark, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1})
	f.Fuzz(func(t *testing.T, data []byte) {
		in, size := Input{Block: append([]byte{}, data...)}, 0
		for row := range in.Rows {
			size += 1 + len(row.Values)
		}
		if size > len(data) {
			t.Errorf("%d values from %d bytes", size, len(data))
		}
	})
}
