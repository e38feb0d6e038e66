package record

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/sim"
)

//simnode:race
func TestWorkersDoNotChangeTheFiles(t *testing.T) {
	const n = 4000
	var obs []sim.Observation
	for i := range sim.Time(n) {
		row := encode(t, contact{Distance: float64(i) / 7, Call: [8]byte{byte(i % 128), 'x'}})
		obs = append(obs,
			sim.Observation{Time: i, Series: sim.TraceSeries, Entity: sim.EntityID(i * i)},
			sim.Observation{Time: i, Series: contacts, Op: sim.OpRow, Row: row})
	}
	p, dir := program(t, n), t.TempDir()
	want := contents(t, dir, record(t, p, both(dir), n, obs, slices.Repeat([]int{1}, 2*n)...))
	// The rows before a rejected observation are kept, and those after it are not.
	obs = append(obs, sim.Observation{Time: n, Series: wait, Value: math.NaN()})
	obs = append(obs, sim.Observation{Time: n, Series: sim.TraceSeries})
	for _, resumable := range []bool{false, true} {
		o := both(t.TempDir())
		o.Resumable = resumable
		r, err := New(p, o)
		if err != nil {
			t.Fatal(err)
		}
		r.SetWorkers(t.Context(), 3)
		if err := r.Observe(obs); !errors.As(err, new(*ObservationError)) {
			t.Fatalf("got error %v, want an ObservationError", err)
		}
		if err := r.Finish(n); err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(contents(t, o.Dir, r), want) {
			t.Errorf("resumable %v: the files differ from those written row by row", resumable)
		}
	}
}

// numberedRows is an endless rowSource that starts at a number.
type numberedRows int

func (first numberedRows) row(i int, b *rowBuffer) []cell {
	i += int(first)
	b.reset()
	b.add(intCell(int64(i)))
	b.add(cell{bits: uint64(i), null: i%5 == 0})
	b.addText(fmt.Sprint(i % 1000))
	return b.cells
}

func (numberedRows) line(int) []byte { return nil }

func TestParquetByColumnsEqualsTheLibraryByRows(t *testing.T) {
	const calls, each = 7, groupRows/6 + 1
	columns := []column{{"a", integer, false}, {"b", float64s, true}, {"c", text, false}}
	written := func(write func(p *parquetWriter) error) []byte {
		o := output{dir: t.TempDir(), name: "t.parquet", columns: columns}
		if err := o.begin(); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(write(o.rows.(*parquetWriter)), o.finish()); err != nil {
			t.Fatal(err)
		}
		data, err := os.ReadFile(filepath.Join(o.dir, o.name))
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	want := written(func(p *parquetWriter) error {
		rows := make([]parquet.Row, calls*each)
		for i := range rows {
			for k, v := range numberedRows(0).row(i, new(rowBuffer)) {
				rows[i] = append(rows[i], p.value(v, k))
			}
		}
		_, err := p.out.WriteRows(rows)
		return err
	})
	got := written(func(p *parquetWriter) (err error) {
		for i := range calls {
			err = errors.Join(err, p.write(parallel.Team{Workers: 3}, numberedRows(i*each), each))
		}
		return err
	})
	if !bytes.Equal(got, want) {
		t.Errorf("got a file of %d bytes that differs from the wanted one of %d",
			len(got), len(want))
	}
}
