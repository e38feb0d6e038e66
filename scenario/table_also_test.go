package scenario

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

type sighting struct {
	ID     string  `col:"id" also:"mmsi, icao24, callsign"`
	Name   string  `col:"name" also:"vessel_name,callsign" optional:"yes"`
	Height float64 `col:"altitude" also:"alt,name" unit:"m" optional:"yes"`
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
