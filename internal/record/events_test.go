package record

import (
	"errors"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestDetailsOfEvents(t *testing.T) {
	p, dir := program(t, 10), t.TempDir()
	p.TraceDetails = true
	var obs []sim.Observation
	for _, row := range []string{"", `{"A":1,"B":2}`, "\n=1+1", "-1\none\ntwo"} {
		obs = append(obs, sim.Observation{Series: sim.TraceSeries, Row: []byte(row)})
	}
	record(t, p, both(dir), 10, obs)
	check := func(rows [][]string, formula string) {
		t.Helper()
		var got [][]string
		for _, row := range rows {
			got = append(got, row[7:])
		}
		if want := [][]string{{"payload", "log"}, {"", ""}, {`{"A":1,"B":2}`, ""}, {"", formula}, {"-1", "one\ntwo"}}; !reflect.DeepEqual(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	check(readCSV(t, filepath.Join(dir, "events.csv")), "'=1+1")
	check(readParquet(t, filepath.Join(dir, "events.parquet")), "=1+1")
}

func TestDetailsCannotChangeOnceEventsAreRecorded(t *testing.T) {
	for _, level := range []Level{Statistical, Raw} {
		for _, before := range []bool{false, true} {
			p, o := program(t, 10), Options{Level: level, Dir: t.TempDir(), Resumable: true, Rebin: true}
			p.TraceDetails = before
			r, err := New(p, o)
			if err != nil {
				t.Fatal(err)
			}
			state, err := r.Save()
			if err := errors.Join(err, r.Close()); err != nil {
				t.Fatal(err)
			}
			o.Level, p.TraceDetails = Raw, !before
			err = CheckResume(p, o, state)
			if _, refused := errors.AsType[*ChangeError](err); refused != (level == Raw) || !refused && err != nil {
				t.Errorf("from level %v with details %v: %v", level, before, err)
			}
		}
	}
}

func TestWallTimesOfEvents(t *testing.T) {
	p, dir := program(t, 10), t.TempDir()
	p.TraceDetails, p.Profile = true, true
	o := both(dir)
	o.Resumable = true // so that the rows reach Parquet through the spool
	record(t, p, o, 10, []sim.Observation{
		{Series: sim.TraceSeries},
		{Series: sim.TraceSeries, Value: 70},
		{Series: sim.TraceSeries, Value: 5e9, Row: []byte("1\nhello")},
	})
	want := [][]string{{"payload", "log", "wall_ns"}, {"", "", "0"}, {"", "", "70"}, {"1", "hello", "5000000000"}}
	fromCSV := readCSV(t, filepath.Join(dir, "events.csv"))
	fromParquet := readParquet(t, filepath.Join(dir, "events.parquet"))
	for _, rows := range [][][]string{fromCSV, fromParquet} {
		var got [][]string
		for _, row := range rows {
			got = append(got, row[7:])
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestProfileCannotChangeOnceEventsAreRecorded(t *testing.T) {
	for _, level := range []Level{Statistical, Raw} {
		for _, before := range []bool{false, true} {
			p, o := program(t, 10), Options{Level: level, Dir: t.TempDir(), Resumable: true, Rebin: true}
			p.Profile = before
			r, err := New(p, o)
			if err != nil {
				t.Fatal(err)
			}
			state, err := r.Save()
			if err := errors.Join(err, r.Close(), CheckResume(p, o, state)); err != nil {
				t.Fatal(err)
			}
			p.Profile = !before
			err = CheckResume(p, o, state)
			if _, refused := errors.AsType[*ChangeError](err); refused != (level == Raw) || !refused && err != nil {
				t.Errorf("at level %v with profile %v: %v", level, before, err)
			}
		}
	}
}
