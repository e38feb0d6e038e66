package tablediff

import (
	"bytes"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
)

func file[T any](t *testing.T, rows []T, options ...parquet.WriterOption) *io.SectionReader {
	var data bytes.Buffer
	if err := parquet.Write(&data, rows, options...); err != nil {
		t.Fatal(err)
	}
	return io.NewSectionReader(bytes.NewReader(data.Bytes()), 0, int64(data.Len()))
}

func TestOnlyValuesCount(t *testing.T) {
	type row struct {
		X float64
		N int32
	}
	type otherForm struct {
		New string
		N   int64
		X   float64
	}
	random := rand.New(rand.NewPCG(1, 2))
	for trial := range 20 {
		was := make([]row, 1+random.IntN(20))
		now := make([]otherForm, len(was))
		for i := range was {
			was[i] = row{[]float64{random.Float64(), math.NaN()}[random.IntN(2)], random.Int32()}
			now[i] = otherForm{"new", int64(was[i].N), was[i].X}
		}
		want := 1 + random.IntN(len(was))
		switch trial % 4 {
		case 0:
			want = 0
		case 1:
			now[want-1].X = math.Nextafter(max(was[want-1].X, 0), 2)
			if math.IsNaN(now[want-1].X) {
				now[want-1].X = 0
			}
		case 2:
			now = now[:want-1]
		case 3:
			now = append(slices.Clip(now), otherForm{})
			want = len(now)
		}
		d, err := Parquet(file(t, was), file(t, now, parquet.Compression(&parquet.Snappy), parquet.MaxRowsPerRowGroup(7)))
		if err != nil || (d == nil) != (want == 0) || (d != nil && d.Row != want) {
			t.Errorf("trial %d: got %+v (%v), want row %d", trial, d, err, want)
		}
	}
}

func TestCSVAndDamage(t *testing.T) {
	text := func(s string) *io.SectionReader { return io.NewSectionReader(strings.NewReader(s), 0, int64(len(s))) }
	d, err := CSV(text("a,b\n1,2\n3,4\n"), text("b,c,a\n2,0,1\n,0,3\n"))
	if want := (Difference{2, "b", "4", "null"}); err != nil || d == nil || *d != want {
		t.Errorf("got %+v (%v), want %+v", d, err, want)
	}
	if _, err := Parquet(text("PAR1"), text("PAR1")); err == nil {
		t.Error("damaged files agree")
	}
}
