package scenario

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// readerOf returns a reader of a table of Node.Table.
func readerOf(t *testing.T, row reflect.Type, name string, data []byte) *tableReader {
	t.Helper()
	f, err := newField(reflect.StructField{Name: "Rows", Type: reflect.SliceOf(row), Tag: `table:"yes"`}, "param")
	if err != nil {
		t.Fatal(err)
	}
	r := newTableReader(f, "rows", name, memoryFile{bytes.NewReader(data)}, &problemList{})
	r.listsMissing = true
	return r
}

// compareSharing reads a file as each type in turn, often enough for its rows to be split. It
// compares the tables with what the rules make of a file that is not shared, and reports whether
// the rows were split.
func compareSharing(t *testing.T, about, name string, data []byte, types ...reflect.Type) (isSplit bool) {
	t.Helper()
	shared := &sharedFile{data: data}
	for i := range readingsBeforeSplit + 2*len(types) {
		row := types[i%len(types)]
		rules := readerOf(t, row, name, data)
		want := outcomeOf(rules.result(rules.read()))
		for _, file := range []*sharedFile{nil, shared} {
			r := readerOf(t, row, name, data)
			r.shared = file
			table := r.readTable()
			read := &paramTable{table.Rows, *r.log.problems, table.file, *r.calendar, r.spellings}
			if got := outcomeOf(read); got != want {
				t.Fatalf("%s\nreading %d as %v, shared: %t: got\n%s\nwant\n%s", about, i, row, file != nil, got, want)
			}
		}
	}
	return shared.split != nil
}

func TestTablesOfASetupEqualTheRulesWhetherOrNotTheyShareAFile(t *testing.T) {
	type fewColumns struct {
		Wait  sim.Duration `col:"wait" unit:"h" declared:"yes" optional:"yes"`
		Share float64      `col:"share" infinite:"yes" optional:"yes"`
	}
	types := []reflect.Type{reflect.TypeFor[censusRow](), reflect.TypeFor[fewColumns]()}
	outcomes := map[bool]int{}
	for seed, end := tier.Seeds(40); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 3))
		table := randomCensus(r)
		about := fmt.Sprintf("seed %d: %q", seed, table)
		outcomes[compareSharing(t, "CSV, "+about, "t", censusAsCSV(r, table), types...)]++
		outcomes[compareSharing(t, "Parquet, "+about, "t", censusAsParquet(t, r, table), types...)]++
	}
	if len(outcomes) != 2 {
		t.Error("want files whose rows are split, and files whose rows are not")
	}
	compareSharing(t, "a workbook", "t.xlsx", []byte(workbooks(t)["openpyxl.xlsx"]), reflect.TypeFor[airport]())
}

func TestJoiningTimesLeavesTheSharedRowsAsTheyAre(t *testing.T) {
	type joined struct {
		At sim.Duration `col:"time" time:"stamp"`
	}
	type asText struct {
		Time string `col:"time"`
	}
	const text = "date,time,a,b,c,d,e,f\n2025-03-03,06:00,1,2,3,4,5,6\n2025-03-04,07:30,1,2,3,4,5,6\n"
	if !compareSharing(t, text, "t", []byte(text), reflect.TypeFor[joined](), reflect.TypeFor[asText]()) {
		t.Error("the rows are not split")
	}
}

func TestSharedFilesAreReadOnceAndThenLetGo(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("s.yaml", "model: harbour\nend: 1 s\ntugs: tugs.csv")
	write("tugs.csv", "a,b\n1,2\n")
	var values []float64
	model := sim.Define(sim.Model{Name: "harbour", Version: 1}, func(b *sim.Builder, p *askingParams) error {
		sim.Add(sim.DefineKind[int](b, "tug", ""), sim.Vec{}, 0)
		ShareFiles(p.doc, func() {
			for _, tag := range []reflect.StructTag{`col:"a"`, `col:"b"`} {
				row := reflect.StructOf([]reflect.StructField{{Name: "X", Type: reflect.TypeFor[float64](), Tag: tag}})
				if table, ok := p.doc.Section("tugs").Table(row); ok {
					values = append(values, table.Rows.Index(0).Field(0).Float())
				}
				write("tugs.csv", "a,b\n3,4\n")
			}
		})
		if p.doc.sharedFile("tugs.csv") != nil {
			t.Error("the document still holds the file")
		}
		return nil
	})
	if _, err := Load(filepath.Join(dir, "s.yaml"), Options{Models: []sim.Model{model}}); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(values); got != "[1 2]" {
		t.Errorf("the columns hold %s, want [1 2]", got)
	}
}

func TestWholeTicksEqualExactArithmetic(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 4))
	outcomes := map[bool]int{}
	for _, unit := range []string{"ms", "s", "min", "h", "d"} {
		tag := reflect.StructTag(fmt.Sprintf(`param:"wait" unit:%q max:%q`, unit, oneOf(r, "100000 d", "3 d")))
		f, err := newField(reflect.StructField{Name: "Wait", Type: reflect.TypeFor[sim.Duration](), Tag: tag}, "param")
		if err != nil {
			t.Fatal(err)
		}
		for range 1000 {
			text := strconv.FormatFloat(r.Float64()*float64(r.Int64N(1<<r.IntN(50)+1)), 'f', r.IntN(12), 64)
			got, ok := f.wholeTicks(text)
			if outcomes[ok]++; !ok {
				continue
			}
			exact, _ := f.measure.Parse(text, true)
			x, _ := exact.Float64()
			if want, fault := f.measure.Ticks(exact, text); fault != nil || f.excludes(x) || got != want {
				t.Fatalf("%s %s is %d ticks, want %d (%v) within the range", text, unit, got, want, fault)
			}
		}
	}
	if len(outcomes) != 2 {
		t.Error("want numbers that need fractions, and numbers that do not")
	}
}
