package record

import (
	"encoding/binary"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

func noError(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// numberedTable has a table with one column of type T.
func numberedTable[T any](full bool) *sim.Program {
	columns := []sim.Column{{Name: "n", Type: reflect.TypeFor[T]()}}
	table := &sim.SeriesInfo{Name: "t", Kind: sim.TableSeries, Columns: columns, Full: full}
	return &sim.Program{End: sim.Time(sim.Second), Series: []*sim.SeriesInfo{table}}
}

// countingRows returns rows of size bytes that have their number as time, entity and value.
func countingRows(from, to, size int) (obs []sim.Observation) {
	for i := from; i < to; i++ {
		row := binary.LittleEndian.AppendUint64(nil, uint64(i))[:size]
		obs = append(obs, sim.Observation{Time: sim.Time(i), Entity: sim.EntityID(i), Op: sim.OpRow, Row: row})
	}
	return obs
}

func wantNumberedRows(t *testing.T, r *Recorder, want int) {
	t.Helper()
	n := 0
	r.Rows(0, func(at sim.Time, entity sim.EntityID, row []byte) bool {
		if int(at) != n || int(entity) != n || int(binary.LittleEndian.Uint64(row)) != n {
			t.Fatalf("row %d is %v of entity %d at %d", n, row, entity, at)
		}
		n++
		return true
	})
	if n != want || len(r.series[0].kept.times) > keptRows {
		t.Errorf("%d rows, of which %d are in memory; want %d", n, len(r.series[0].kept.times), want)
	}
}

func TestAFullTableKeepsAllRowsThroughAResumeThatWidensIt(t *testing.T) {
	tier.Full(t)
	const all = keptRows + 9000
	for _, levels := range [][2]Level{{Off, Off}, {Off, Summary}, {Summary, Summary}} {
		for _, cut := range []int{keptRows - 1, keptRows + 5000} {
			o := Options{Level: levels[0], Dir: t.TempDir(), Resumable: true}
			r, err := New(numberedTable[uint32](true), o)
			noError(t, err)
			noError(t, r.Observe(countingRows(0, cut, 4)))
			o.Level = levels[1]
			for _, rows := range [][2]int{{cut, cut + 9}, {cut + 9, all}} {
				state, err := r.Save()
				noError(t, err, r.Close())
				r, err = Resume(numberedTable[uint64](true), o, state)
				noError(t, err)
				noError(t, r.Observe(countingRows(rows[0], rows[1], 8)))
			}
			noError(t, r.Finish(all))
			wantNumberedRows(t, r, all)
			files, _ := os.ReadDir(o.Dir)
			if len(files) > 0 && strings.HasPrefix(files[0].Name(), ".rows") {
				t.Errorf("%s is left behind", files[0].Name())
			}
		}
	}
}

func TestAForkHasTheRowsOfAnUnforkedRun(t *testing.T) {
	const cut, all = keptRows + 10, 2*keptRows + 20
	for full, want := range map[bool]int{false: keptRows, true: all} {
		past, err := New(numberedTable[uint32](full), Options{Resumable: true})
		noError(t, err)
		noError(t, past.Observe(countingRows(0, cut, 4)))
		state, err := past.Save()
		noError(t, err)
		fork, err := Fork(numberedTable[uint64](full), state)
		noError(t, err)
		noError(t, fork.Observe(countingRows(cut, all, 8)), fork.Finish(all))
		fork.PrependRows(0, past)
		wantNumberedRows(t, fork, want)
	}
}
