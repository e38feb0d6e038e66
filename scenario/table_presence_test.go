package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

type plainPump struct {
	Name string  `col:"name"`
	Rate float64 `col:"rate" default:"0"`
}

type pump struct {
	Name     string       `col:"name"`
	Rate     float64      `col:"rate" default:"0"`
	RateCell sim.Presence `of:"rate"`
}

type reviewedPump struct {
	Name     string       `col:"name"`
	Rate     float64      `col:"rate" default:"0"`
	RateCell sim.Presence `of:"rate" hash:"no"`
}

// readPumps reads the rows below a header as a parameter of type T.
func readPumps[T any](t *testing.T, rows string) *paramTable {
	t.Helper()
	param := reflect.StructField{Name: "Pumps", Type: reflect.TypeFor[T](), Tag: `table:"yes"`}
	f, err := newField(param, "param")
	if err != nil {
		t.Fatal(err)
	}
	data := []byte("name,rate\n" + rows)
	r := &tableRequest{field: f, path: "pumps", shown: "t.csv", content: inMemory(data), data: data}
	table := r.parse()
	if err := table.problems.err(); err != nil {
		t.Fatal(err)
	}
	if got, want := outcomeOf(table), outcomeOf(r.parseByRules()); got != want {
		t.Errorf("the quick reader gives\n%s\nand the rules\n%s", got, want)
	}
	return table
}

func hashOfPumps[T any](t *testing.T, rows string) string {
	h := newHasher()
	h.value(readPumps[T](t, rows).value)
	return h.short()
}

const mixedPumps = "a,2\nb,0\nc,\nd,n/a\ne,?\nf,NULL\n"

func TestAPresenceTellsEmptyUnknownAndZeroApart(t *testing.T) {
	want := []pump{{"a", 2, sim.CellGiven}, {"b", 0, sim.CellGiven}, {"c", 0, sim.CellEmpty},
		{"d", 0, sim.CellUnknown}, {"e", 0, sim.CellUnknown}, {"f", 0, sim.CellUnknown}}
	tables := []*paramTable{readPumps[[]pump](t, mixedPumps), readPumps[sim.Rows[pump]](t, mixedPumps)}
	for _, table := range tables {
		var got []pump
		for _, row := range rowsIn(table.value) {
			got = append(got, row.Interface().(pump))
		}
		if !slices.Equal(got, want) || len(table.problems.warnings) > 0 {
			t.Errorf("got %v with the warnings %v, want %v", got, table.problems.warnings, want)
		}
	}
}

func TestCellsThatAModelTakesForEmptyGetAWarning(t *testing.T) {
	type limitedPump struct {
		Name string  `col:"name"`
		Rate float64 `col:"rate" default:"0" zero:"no limit"`
	}
	const unknown = `t.csv:5:3: pumps.rate: "n/a" is an unknown value, but is read like an empty ` +
		"cell (and 2 more like it)"
	const zero = `t.csv:3:3: pumps.rate: "0" is read like an empty cell, which means no limit (and 1 more`
	for table, want := range map[*paramTable]string{
		readPumps[[]plainPump](t, mixedPumps):                unknown,
		readPumps[sim.Rows[plainPump]](t, mixedPumps):        unknown,
		readPumps[[]reviewedPump](t, mixedPumps):             unknown,
		readPumps[[]limitedPump](t, "a,\nb,0\nc,0.0\nd,7\n"): zero,
	} {
		if got := table.problems.warnings; len(got) != 1 || !strings.Contains(got[0].String(), want) {
			t.Errorf("%v: got %v, want %s", table.value.Type(), got, want)
		}
	}
}

func TestAPresenceChangesTheHashOnlyForZerosAndUnknownCells(t *testing.T) {
	for kind, hash := range map[string][2]func(*testing.T, string) string{
		"slice":  {hashOfPumps[[]plainPump], hashOfPumps[[]pump]},
		"stream": {hashOfPumps[sim.Rows[plainPump]], hashOfPumps[sim.Rows[pump]]},
	} {
		without, with := hash[0], hash[1]
		if without(t, "a,2\nb,\n") != with(t, "a,2\nb,\n") {
			t.Errorf("%s: a table without such cells has another hash", kind)
		}
		all := map[string]bool{with(t, "a,\n"): true, with(t, "a,0\n"): true, with(t, "a,NA\n"): true}
		if len(all) != 3 {
			t.Errorf("%s: empty, zero and unknown have %d hashes", kind, len(all))
		}
	}
	if hashOfPumps[[]reviewedPump](t, mixedPumps) != hashOfPumps[[]plainPump](t, mixedPumps) {
		t.Error(`a sim.Presence with hash:"no" changes the hash`)
	}
}

func TestAPresenceMustNameAnOptionalColumn(t *testing.T) {
	type misspelt struct {
		Rate float64      `col:"rate" default:"0"`
		Cell sim.Presence `of:"rat"`
	}
	type required struct {
		Rate float64      `col:"rate"`
		Cell sim.Presence `of:"rate"`
	}
	for row, want := range map[reflect.Type]string{
		reflect.TypeFor[misspelt](): `did you mean "rate"`,
		reflect.TypeFor[required](): "give it a default",
	} {
		if got := fmt.Sprint(new(field).setColumns(row)); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
