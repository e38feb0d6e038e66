package scenario

import (
	"bytes"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

type censusRow struct {
	Name  string       `col:"name" key:"yes" optional:"yes"`
	ID    int64        `col:"id" key:"yes" optional:"yes"`
	X     float64      `col:"x" unit:"m" optional:"yes"`
	Y     float64      `col:"y" unit:"m" default:"1 km" min:"-1000"`
	Age   uint8        `col:"age" optional:"yes" max:"250" zero:"no age"`
	Work  int16        `col:"work" default:"-1"`
	Share float64      `col:"share" optional:"yes"`
	Role  string       `col:"role" enum:"pupil,worker" default:"pupil"`
	Ill   bool         `col:"ill" optional:"yes"`
	Wait  sim.Duration `col:"wait" optional:"yes"`
	Shift sim.Duration `col:"shift" unit:"h" optional:"yes" max:"2000 h"`

	WorkCell sim.Presence `of:"work"`
	RoleCell sim.Presence `of:"role"`
}

// outcomeOf prints all that the rest of the package can learn from a table.
func outcomeOf(table *paramTable) string {
	h := newHasher()
	h.value(table.value)
	text := fmt.Sprintln(table.problems, *table.file, table.calendar, table.spellings, h.short())
	for _, row := range rowsIn(table.value) {
		text += fmt.Sprintf("%#v\n", row)
	}
	return text
}

// sumOfRows returns the hash that stored runs have for a streamed table.
func sumOfRows(f *field, table reflect.Value) [32]byte {
	h := newHasher()
	for _, c := range f.columns {
		h.text(c.name)
	}
	for _, row := range rowsIn(table) {
		for _, v := range f.cellsOf(row)[:len(f.columns)] {
			h.value(v)
		}
		for _, c := range f.columns {
			if c.presence != nil && addsToValue(row.FieldByIndex(c.presence.path), row.FieldByIndex(c.path)) {
				h.text(c.name)
				h.value(row.FieldByIndex(c.presence.path))
			}
		}
	}
	return h.sum()
}

// compareReaders checks a quickReader against the rules, and reports whether it has read the table.
func compareReaders[T any](t *testing.T, about string, data []byte) (read bool) {
	t.Helper()
	for _, typ := range []reflect.Type{reflect.TypeFor[[]T](), reflect.TypeFor[sim.Rows[T]]()} {
		f, err := newField(reflect.StructField{Name: "Rows", Type: typ, Tag: `table:"yes"`}, "param")
		if err != nil {
			t.Fatal(err)
		}
		r := &tableRequest{field: f, path: "rows", shown: "t", content: inMemory(data), data: data}
		if !f.streamed {
			r.spellings = spellings{}
		}
		quick := r.parseQuickly()
		if quick == nil {
			return false
		}
		want := outcomeOf(r.parseByRules())
		if got := outcomeOf(quick); got != want {
			t.Fatalf("%s\nas %v: got\n%s\nwant\n%s", about, typ, got, want)
		}
		if s := streamOf(quick.value); s != nil {
			if s.sum != sumOfRows(f, quick.value) {
				t.Fatalf("%s\nthe hash is not that of the rows", about)
			}
			s.spool.discard()
			if got := outcomeOf(quick); got != want {
				t.Fatalf("%s\nwithout a spool: got\n%s\nwant\n%s", about, got, want)
			}
		}
	}
	return true
}

func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func usualCell(r *rand.Rand, heading string, row int) string {
	switch heading {
	case "name":
		return fmt.Sprint("p", row)
	case "id":
		return fmt.Sprint(row + 1)
	case "role":
		return oneOf(r, "pupil", "worker")
	case "ill":
		return oneOf(r, "True", "false", "0", "1", "yes", "no", "Y")
	case "age", "work", "7":
		return fmt.Sprint(r.IntN(9))
	}
	x := r.Float64() * math.Pow10(r.IntN(7))
	return strconv.FormatFloat(x, 'f', oneOf(r, 3, 3, 3, 0, 1, 9, 13, -1), 64)
}

func oddCell(r *rand.Rand) string {
	const cells = "||NA|0|-0|-0.0|-7|1|2.0|2.000|1.234|-1.234|1,234|1,5|1.234,5|1,234.5|1.234.567|" +
		"007|5.|.5|+5|1e3|1.234e-9|1e25|251|256|40000|-1001|5%|2 km|1.234 km|(5)|1:30|NaN|Inf|-|---|" +
		"9007199254740993|9223372036854775808|1.0000000000000000001|Total|sum|All|all towns|p1|# a|" +
		" 3|Worker|K\u00f6ln|Ko\u0308ln|a\"b|=\"3\"|a\r\nb|\xff|2024-01-31"
	return oneOf(r, strings.Split(cells, "|")...)
}

// randomCensus returns a header and rows, of which a few are odd.
func randomCensus(r *rand.Rand) [][]string {
	header := []string{"name", "id", "x", oneOf(r, "y", "y (m)", "y (km)"), "age", "work", "share",
		"role", "ill", oneOf(r, "wait", "wait (s)"), oneOf(r, "shift", "shift (h)", "shift (min)"),
		oneOf(r, "other", "7", "")}
	r.Shuffle(len(header), reflect.Swapper(header))
	header = header[:1+r.IntN(len(header))]
	table := [][]string{header}
	sums := make([]float64, len(header))
	for n := range r.IntN(9) {
		row := make([]string, len(header))
		for i, heading := range header {
			row[i] = usualCell(r, heading, n)
			if r.IntN(4*len(header)) == 0 {
				row[i] = oddCell(r)
			}
			x, _ := strconv.ParseFloat(row[i], 64)
			sums[i] += x
		}
		table = append(table, row)
		if r.IntN(8) > 0 {
			continue
		}
		totals := []string{oneOf(r, "Total", "all towns", "")}
		for _, sum := range sums[1:] {
			totals = append(totals, strings.TrimPrefix(fmt.Sprint(sum), "0"))
		}
		filler := slices.Repeat([]string{oneOf(r, "", "---")}, len(header))
		table = append(table, oneOf(r, header, totals, totals, filler))
	}
	return table
}

func censusAsCSV(r *rand.Rand, table [][]string) (data []byte) {
	separator := oneOf(r, ",", ",", ",", ";", "\t")
	for _, row := range table {
		row = slices.Clone(row)
		for i, text := range row {
			if strings.ContainsAny(text, separator+"\n") || r.IntN(30) == 0 {
				row[i] = `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
			}
		}
		data = fmt.Appendln(data, strings.Join(row, separator))
	}
	return data
}

// storedCell returns a cell as a value of a Parquet type, if it can be one.
func storedCell(text string, typ parquet.Type) (parquet.Value, error) {
	switch typ.Kind() {
	case parquet.Int64:
		n, err := strconv.ParseInt(text, 10, 64)
		return parquet.ValueOf(n), err
	case parquet.Double:
		x, err := strconv.ParseFloat(text, 64)
		return parquet.ValueOf(x), err
	case parquet.Float:
		x, err := strconv.ParseFloat(text, 32)
		return parquet.ValueOf(float32(x)), err
	}
	return parquet.ValueOf(text), nil
}

func censusAsParquet(t *testing.T, r *rand.Rand, table [][]string) []byte {
	group := parquet.Group{}
	rows := make([]parquet.Row, len(table)-1)
	for k, heading := range slices.Sorted(slices.Values(table[0])) { // as a group orders them
		i := slices.Index(table[0], heading)
		typ := oneOf(r, parquet.Int64Type, parquet.DoubleType, parquet.DoubleType, parquet.FloatType)
		for _, row := range table[1:] {
			if _, err := storedCell(row[i], typ); err != nil && row[i] != "" {
				typ = parquet.ByteArrayType
			}
		}
		group[heading] = parquet.Optional(parquet.Leaf(typ))
		for n, row := range table[1:] {
			value := parquet.NullValue().Level(0, 0, k)
			if v, err := storedCell(row[i], typ); err == nil {
				value = v.Level(0, 1, k)
			}
			rows[n] = append(rows[n], value)
		}
	}
	var data bytes.Buffer
	w := parquet.NewWriter(&data, parquet.NewSchema("census", group),
		parquet.MaxRowsPerRowGroup(5), parquet.PageBufferSize(256))
	if _, err := w.WriteRows(rows); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return data.Bytes()
}

func TestQuickReaderEqualsTheRulesOnRandomTables(t *testing.T) {
	outcomes := map[string]int{}
	for seed, end := tier.Seeds(400); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 2))
		table := randomCensus(r)
		about := fmt.Sprintf("seed %d: %q", seed, table)
		read := compareReaders[censusRow](t, "CSV, "+about, censusAsCSV(r, table))
		outcomes[fmt.Sprint("CSV ", read)]++
		read = compareReaders[censusRow](t, "Parquet, "+about, censusAsParquet(t, r, table))
		outcomes[fmt.Sprint("Parquet ", read)]++
	}
	t.Log(outcomes)
	if len(outcomes) != 4 {
		t.Error("want tables of each format that are read quickly, and tables that are not")
	}
}

func TestQuickReaderEqualsTheRulesOnTheFilesOfOtherPrograms(t *testing.T) {
	tier.Full(t)
	tables := savedTables()
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		compareReaders[airport](t, name, []byte(tables[name]))
	}
	for _, path := range parquetSamples(t) {
		if !compareReaders[everyType](t, path, bytesOf(t, path)) {
			t.Errorf("%s is not read quickly", path)
		}
	}
}
