package record

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// harbour is an edition of a model with tables of whole numbers, and counters by label.
type harbour struct {
	// series holds names. That of a table is followed by those of its columns.
	series      [][]string
	kind, event string
	edits       func(b *sim.Builder)
}

func (h harbour) program(t *testing.T) *sim.Program {
	m := sim.Define(sim.Model{Name: "harbour"}, func(b *sim.Builder, _ *struct{}) error {
		for _, names := range h.series {
			var columns []sim.Column
			for _, name := range names[1:] {
				columns = append(columns, sim.Column{Name: name, Type: reflect.TypeFor[int64]()})
			}
			if columns == nil {
				sim.DefineLabeledCounter(b, names[0], "", "", []string{"x"})
			} else {
				sim.DefineColumnTable(b, names[0], "", columns)
			}
		}
		sim.DefineEvent[sim.None](b, h.event, sim.Planned)
		sim.Add(sim.DefineKind[sim.None](b, h.kind, ""), sim.Vec{}, sim.None{})
		if h.edits != nil {
			h.edits(b)
		}
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, 100)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// observe gives series i the value at + i, and adds 100 for each further column.
func (h harbour) observe(at sim.Time) []sim.Observation {
	obs := []sim.Observation{{Time: at, Series: sim.TraceSeries, Entity: 1}}
	for i, names := range h.series {
		o := sim.Observation{Time: at, Entity: 1, Op: sim.OpRow, Series: uint16(i)}
		o.Row = byLabel(0, 0, 0, sim.OpAdd, float64(int(at)+i)).Row
		if len(names) > 1 {
			o.Row = nil
			for c := range names[1:] {
				o.Row = binary.LittleEndian.AppendUint64(o.Row, uint64(int(at)+i+100*c))
			}
		}
		obs = append(obs, o)
	}
	return obs
}

func TestRenamesKeepThePastAndApplyOnce(t *testing.T) {
	edits := func(b *sim.Builder) {
		b.Renamed("series in", "spare")
		b.Renamed("series out", "in")
		b.Renamed("series spare", "out")
		b.Renamed("table stays", "visits")
		b.Renamed("column days of table stays", "nights")
		b.Dropped("column cost of table visits")
		b.Dropped("table bills")
		b.Dropped("series lost")
		b.Renamed("kind ship", "boat")
	}
	edited := [][]string{{"out"}, {"in"}, {"visits", "nights"}}
	editions := []harbour{
		{[][]string{{"in"}, {"out"}, {"stays", "cost", "days"}, {"bills", "sum"}, {"lost"}}, "ship", "dock", nil},
		{edited, "boat", "moor", edits},
		{edited, "boat", "moor", edits},
		// The declarations may go, and a dropped name may come back.
		{append(edited, []string{"lost"}, []string{"bills", "sum"}), "boat", "moor", nil},
	}
	o := Options{Level: Raw, CSV: true, Parquet: true, Dir: t.TempDir(), Resumable: true, Rebin: true}
	r, err := New(editions[0].program(t), o)
	for i, h := range editions {
		at := sim.Time(10 * (i + 1))
		if err == nil {
			err = r.Observe(h.observe(at))
		}
		if err != nil {
			t.Fatalf("edition %d: %v", i, err)
		}
		if i+1 < len(editions) {
			state, saved := r.Save()
			if err := errors.Join(saved, r.Close()); err != nil {
				t.Fatal(err)
			}
			r, err = Resume(editions[i+1].program(t), o, state)
		}
	}
	var events []string
	if _, err := r.Save(); err != nil {
		t.Fatal(err)
	}
	err = r.spool.read(r.series, func(o *sim.Observation) (bool, error) {
		if o.Series == sim.TraceSeries {
			events = append(events, r.kindName(o.Kind)+" "+r.eventName(uint16(o.Seq)))
		}
		return true, nil
	})
	if got, want := strings.Join(events, ", "), "boat dock, boat moor, boat moor, boat moor"; got != want {
		t.Errorf("events.parquet has %s, want %s: %v", got, want, err)
	}
	if err := r.Finish(100); err != nil {
		t.Fatal(err)
	}
	for series, want := range map[int]float64{0: 10 + 20 + 30 + 40, 1: 11 + 21 + 31 + 41, 3: 43} {
		if got := r.Stats(series).Sum; got != want {
			t.Errorf("series %d has the sum %g, want %g", series, got, want)
		}
	}
	for name, want := range map[string]string{
		"visits.csv": "time_s,time_ns,entity,nights\n" +
			"1e-08,10,1,112\n2e-08,20,1,22\n3e-08,30,1,32\n4e-08,40,1,42\n",
		"bills.csv": "time_s,time_ns,entity,sum\n4e-08,40,1,44\n",
		"stays.csv": "",
	} {
		if got, _ := os.ReadFile(filepath.Join(o.Dir, name)); string(got) != want {
			t.Errorf("%s is\n%s\nwant\n%s", name, got, want)
		}
	}
}
