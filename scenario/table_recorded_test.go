package scenario

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

type sighting struct {
	ID     string  `col:"id" also:"mmsi, icao24, callsign"`
	Name   string  `col:"name" also:"vessel_name,callsign" optional:"yes"`
	Height float64 `col:"altitude" also:"alt" unit:"m" optional:"yes"`
}

func TestAColumnTakesTheFirstOfItsFurtherHeadings(t *testing.T) {
	f, err := newField(reflect.StructField{Name: "Rows", Type: reflect.TypeFor[[]sighting](), Tag: `table:"yes"`}, "param")
	if err != nil {
		t.Fatal(err)
	}
	for table, want := range map[string]string{
		"title\nMMSI;VesselName;Alt (km)\n7;Anna;2": "[{7 Anna 2000}]",
		"icao24,mmsi,id\na,b,c":                     "[{c  0}]",
		"callsign,icao24,mmsi\na,b,c":               "[{c a 0}]",
		"callsign\na":                               "[{a a 0}]",
		"id,name\na,b":                              "[{a b 0}]",
		"mmsi,MMSI ,Mmsi\na,b,c":                    "[{a  0}]",
		"MMSI,Mmsi\na,b":                            "two columns have this name",
		"ship,name\na,b":                            "it may also be called mmsi, icao24, callsign",
	} {
		var r problemList
		rows := newTableReader(f, "rows", "t.csv", strings.NewReader(table), &r).read()
		if got := fmt.Sprint(rows, r.err()); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", table, got, want)
		}
	}
	if _, err := newField(reflect.StructField{Name: "A", Type: reflect.TypeFor[int](), Tag: `also:"b"`}, "param"); err == nil {
		t.Error("a parameter has further headings")
	}
}

type mapped struct {
	ID     string  `col:"id" heading:"name"`
	Name   string  `col:"name" required:"yes" optional:"yes"`
	Height float64 `col:"altitude" heading:"baro (km)" unit:"m" optional:"yes"`
}

func TestAGivenHeadingReplacesTheNameOfAColumn(t *testing.T) {
	f, err := newField(reflect.StructField{Name: "Rows", Type: reflect.TypeFor[[]mapped](), Tag: `table:"yes"`}, "param")
	if err != nil {
		t.Fatal(err)
	}
	for table, want := range map[string]string{
		"id,name,altitude,baro\n1,a,2,3\n1,,2,": "[{a a 3000} {  0}]",
		"name,Baro (km)\na,3":                   "[{a a 3000}]",
		"name,baro_m\na,3":                      "two units, m and km",
		"name,altitude\na,3":                    `no column "baro (km)"`,
		"id,baro\na,3":                          `rows.name: the table has no column "name"`,
	} {
		var r problemList
		rows := newTableReader(f, "rows", "t.csv", strings.NewReader(table), &r).read()
		if got := fmt.Sprint(rows, r.err()); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", table, got, want)
		}
	}
}

type stamped struct {
	At sim.Duration `col:"time" time:"stamp"`
}

func TestTimeStampsMayBeUnixTimesAndLieBeforeTheStart(t *testing.T) {
	f, err := newField(reflect.StructField{Name: "Rows", Type: reflect.TypeFor[[]stamped](), Tag: `table:"yes"`}, "param")
	if err != nil {
		t.Fatal(err)
	}
	var r problemList
	reader := newTableReader(f, "rows", "t.csv", strings.NewReader("time\n2020-06-29T23:59:58Z\n1593475201.25\n1593475199500\n\"1593475202,5\"\n1593475203000.0\n"), &r)
	reader.calendar = &calendar{start: time.Date(2020, 6, 30, 0, 0, 0, 0, time.UTC), known: true, given: true, zoned: true}
	want := []stamped{{-2 * sim.Second}, {1250 * sim.Millisecond}, {-500 * sim.Millisecond}, {2500 * sim.Millisecond}, {3 * sim.Second}}
	if got := reader.read().Interface(); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(r, problemList{}) {
		t.Errorf("got %v, %+v", got, r)
	}
}
