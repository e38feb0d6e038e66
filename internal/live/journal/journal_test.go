package journal

import (
	"encoding/base64"
	"math"
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func edgeValues() []sim.InputValue {
	values := []sim.InputValue{{}, {Text: "a"}, {Text: "zwölf"}, {Whole: 1}, {Whole: math.MinInt64}, {Whole: math.MaxInt64}}
	for _, x := range []float64{1, 2, 3, 61, 0.5, 1 << 53, 1<<53 + 2, 1 << 63, math.MaxFloat64, math.SmallestNonzeroFloat64} {
		values = append(values, sim.InputValue{Number: x}, sim.InputValue{Number: -x})
	}
	return values
}

// blockOf returns a block with the rows, which have all else in common.
func blockOf(rows []sim.Input) sim.Input {
	in := rows[0]
	SetRows(&in, len(in.Values), func(yield func(sim.EntityID, []sim.InputValue) bool) {
		for i := 0; i < len(rows) && yield(rows[i].Entity, rows[i].Values); i++ {
		}
	})
	return in
}

func edgeRows() (rows []sim.Input) {
	values := edgeValues()
	ids := []sim.EntityID{7, 8, 1, 1 << 60, 2, 1<<61 - 1}
	for i := range len(values) - 1 {
		rows = append(rows, sim.Input{Time: 5, Participant: "p", Sequence: 3, Entity: ids[i%len(ids)], Name: "set", Values: values[i : i+2]})
	}
	return rows
}

func TestBlockGivesItsRowsBack(t *testing.T) {
	want := edgeRows()
	block, n := blockOf(want), 0
	for row := range Rows(&block) {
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
		table []sim.Input
		added int
	}{"its rows": {rows, 0}, "itself": {[]sim.Input{block}, 0}, "an edited row": {edited, 1}, "fewer rows": {rows[:3], 1}} {
		if got := len(sim.NewJournal(slices.Clone(c.table)).With([]sim.Input{block}).Sent()); got != c.added {
			t.Errorf("a table with %s: %d inputs were added, want %d", name, got, c.added)
		}
	}
}

func FuzzBlock(f *testing.F) {
	data, _ := base64.StdEncoding.DecodeString(blockOf(edgeRows()).Values[0].Text)
	f.Add(data)
	f.Add(data[:len(data)/2])
	f.Add([]byte{2, 2, 4, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1}) // an endless text
	f.Fuzz(func(t *testing.T, data []byte) {
		size := 0
		for row := range Rows(&sim.Input{Values: []sim.InputValue{{Text: base64.StdEncoding.EncodeToString(data)}}}) {
			size += 1 + len(row.Values)
		}
		if size > len(data) {
			t.Errorf("got %d values from %d bytes, want at most one per byte", size, len(data))
		}
	})
}
