package scenario

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/sim"
)

// sameAsSlice checks that a table gives the same rows, lines, problems and warnings when streamed.
func sameAsSlice[T comparable](t testing.TB, name string, data []byte) (rows []T, problems int) {
	t.Helper()
	var values [2]reflect.Value
	var binders [2]*binder
	for i, typ := range []reflect.Type{reflect.TypeFor[[]T](), reflect.TypeFor[sim.Rows[T]]()} {
		f, err := newField(reflect.StructField{Name: "Rows", Type: typ, Tag: `table:"yes" step:"1 h"`}, "param")
		if err != nil {
			t.Fatal(err)
		}
		values[i] = reflect.New(typ).Elem()
		binders[i] = &binder{files: &bundleSource{tolerant: true, files: map[string][]byte{"t": data}},
			paramSet: paramSet{tables: map[string]*tableFile{}}}
		binders[i].bindTable(f, "rows", &node{Text: "t"}, values[i])
	}
	slice, stream := binders[0], binders[1]
	if !reflect.DeepEqual(stream.problemList, slice.problemList) || stream.calendar != slice.calendar {
		t.Fatalf("%s: streamed: %v\nas a slice: %v", name, stream.problemList, slice.problemList)
	}
	if slice.count > 0 {
		return nil, slice.count
	}
	streamed := values[1].Interface().(sim.Rows[T])
	for _, row := range streamed.All() {
		rows = append(rows, row)
	}
	if !slices.Equal(rows, values[0].Interface().([]T)) || streamed.Len() != len(rows) || !reflect.DeepEqual(stream.tables, slice.tables) {
		t.Fatalf("%s: streamed: %.300s\nas a slice: %.300s", name, fmt.Sprint(rows), fmt.Sprint(values[0]))
	}
	return rows, 0
}

func TestStreamedTablesReadAsSlicesDo(t *testing.T) {
	rng, rounds, refused := rand.New(rand.NewPCG(1, 2)), 20, 0
	if tier.IsReduced() {
		rounds = 2
	}
	tables := savedTables()
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		table := tables[name]
		if rows, _ := sameAsSlice[airport](t, name, []byte(table)); len(rows) != 2 {
			t.Errorf("%s: %v", name, rows)
		}
		for range rounds {
			at, bits := rng.IntN(len(table)), []string{"\"", "\n", ",", ".", "A", "x", "\nA,1,2,3\n", "\n\n", "\xe9"}
			changed := table[:at] + bits[rng.IntN(len(bits))] + table[at+rng.IntN(2):]
			_, problems := sameAsSlice[airport](t, changed, []byte(changed))
			refused += min(problems, 1)
		}
	}
	if refused == 0 {
		t.Error("no table was refused")
	}
	for _, path := range parquetSamples(t) {
		data := bytesOf(t, path)
		sameAsSlice[everyType](t, path, data)
		sameAsSlice[everyType](t, path, data[:len(data)/2])
	}
}

// longTable returns a table of more than largeTable bytes that costs little to parse.
func longTable(last string) string {
	var b strings.Builder
	b.WriteString("id,reach (m),_notes\r\n")
	for i := 0; b.Len() <= largeTable; i++ {
		fmt.Fprintf(&b, "s%d,1.250,\"%s\r\n\"\"é\"\r\n", i, strings.Repeat("x", 3000+i))
	}
	return b.String() + last
}

func TestRowsAcrossThePiecesOfAStream(t *testing.T) {
	if rows, _ := sameAsSlice[shop](t, "marks", []byte(longTable("z,\"0,5\",\r\n"))); rows[0].Reach != 1250 {
		t.Errorf("the last row did not settle the decimal mark: %v", rows[0])
	}
	if tier.IsReduced() {
		return
	}
	for _, last := range []string{"s7,1,\n", "z,far,\n", "z,1,\"" + strings.Repeat("open\n", csvtext.MaxRow/4)} {
		if _, problems := sameAsSlice[shop](t, last[:5], []byte(longTable(last))); problems != 1 {
			t.Errorf("%.5s: %d problems", last, problems)
		}
	}
	type written struct {
		ID    string `parquet:"id"`
		Notes string `parquet:"_notes"`
	}
	var rows []written
	for i := range 1000 {
		rows = append(rows, written{fmt.Sprint("s", i), strings.Repeat("x", 3000+i)})
	}
	data := parquetOf(t, rows, parquet.MaxRowsPerRowGroup(300), parquet.PageBufferSize(20_000), parquet.DataPageStatistics(true))
	if got, _ := sameAsSlice[shop](t, "Parquet", data); len(got) != len(rows) {
		t.Errorf("%d rows", len(got))
	}
}

type mallParams struct {
	Shops sim.Rows[shop] `param:"shops" table:"yes" default:""`
	Rent  int            `param:"rent" default:"1" needs:"shops.id=s3,shops>4"`
	Sales sim.Rows[struct {
		At sim.Duration `col:"at" time:"point"`
	}] `param:"sales" default:""`
}

// mall returns the options for a model that has an entity for each row, and calls see before each.
func mall(see func(i int, s shop) error) Options {
	return Options{Models: []sim.Model{sim.Define(sim.Model{Name: "mall"}, func(b *sim.Builder, p *mallParams) error {
		k := sim.DefineKind[towerState](b, "shop", "")
		for i, s := range p.Shops.All() {
			if err := see(i, s); err != nil {
				return err
			}
			sim.Add(k, sim.Vec{}, towerState{})
		}
		return nil
	})}}
}

func anyShop(int, shop) error { return nil }

func mallFiles(t *testing.T, table string) (scenario, file string) {
	dir := writeFiles(t, map[string]string{"s.yaml": "model: mall\nend: 1 s\nparams: {shops: t.csv, rent: 2}\n", "t.csv": table})
	return filepath.Join(dir, "s.yaml"), filepath.Join(dir, "t.csv")
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("want %q, got %v", part, err)
		}
	}
}

func TestStreamedTableInAScenario(t *testing.T) {
	load := func(table string, see func(int, shop) error) (*Scenario, error) {
		path, _ := mallFiles(t, table)
		return Load(path, mall(see))
	}
	_, err := load("id,size\na,1\nb,x\n", func(int, shop) error { t.Error("setup has begun"); return nil })
	wantError(t, err, "t.csv:3:3")
	_, err = load("id\na\n\nb\n", func(i int, _ shop) error {
		return map[int]error{1: &sim.ParamError{Path: "params.shops", Row: 2, Reason: "closed"}}[i]
	})
	wantError(t, err, "t.csv:4:1", "closed")
	dir := writeFiles(t, map[string]string{"s.yaml": "model: mall\nend: 1 s\nparams: {shops: a, sales: b}", "a": "id\na", "b": "at\n0 s\n3 s\n2 s"})
	if s, err := Load(filepath.Join(dir, "s.yaml"), mall(anyShop)); err != nil || !strings.Contains(fmt.Sprint(s.Warnings), "b:3:1: params.sales.at: 3s is not before the end") {
		t.Errorf("%v, %+v", err, s)
	}
	hashes := map[[32]byte]bool{}
	for table, warnings := range map[string]int{
		"id,reach\ns3,1 km\na,0\nb,0\nc,0\nd,0": 0, "Reach (m);ID\n1000;s3\n0;a\n0;b\n0;c\n0;d": 0,
		"id,reach\ns4,1 km\na,0\nb,0\nc,0\nd,0": 1, "id,reach\ns3,1 km": 1,
	} {
		s, err := load(table, anyShop)
		if err != nil || len(s.Warnings) != warnings {
			t.Fatalf("%q: %v, %+v", table, err, s)
		}
		hashes[s.Hash] = true
	}
	if len(hashes) != 3 {
		t.Errorf("%d hashes for three different tables", len(hashes))
	}
}

// longNames returns a table whose rows do not fit into the memory of a spool.
func longNames() (table string, names []string) {
	const size = 4000
	for i := range 5 * spoolInMemory / 4 / size {
		names = append(names, fmt.Sprint("s", i, strings.Repeat("0", size), "s"))
	}
	names = append(names, "z")
	return "id\n" + strings.Join(names, "\n") + "\n", names
}

func TestNoRowOfAChangedFileReachesTheModel(t *testing.T) {
	tier.Full(t)
	table, names := longNames()
	path, file := mallFiles(t, "")
	load := func(changed string) (seen []string, err error) {
		if err := os.WriteFile(file, []byte(table), 0o644); err != nil {
			t.Fatal(err)
		}
		_, err = Load(path, mall(func(i int, s shop) error {
			seen = append(seen, s.ID)
			if i == 0 {
				return os.WriteFile(file, []byte(changed), 0o644)
			}
			return nil
		}))
		return seen, err
	}
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	if seen, err := load(""); err != nil || !slices.Equal(seen, names) {
		t.Errorf("with a spool: %d of %d rows; %v", len(seen), len(names), err)
	}
	if err := os.Remove(temporary); err != nil {
		t.Fatalf("the spool has left a file: %v", err)
	}
	if seen, err := load(table); err != nil || !slices.Equal(seen, names) {
		t.Errorf("without a spool: %d of %d rows; %v", len(seen), len(names), err)
	}
	shorter := strings.TrimSuffix(table, "z\n")
	for _, changed := range []string{shorter + "y\n", shorter} {
		seen, err := load(changed)
		if slices.Contains(seen, "y") {
			t.Error("the changed row was read")
		}
		wantError(t, err, file+": params.shops: the file has changed")
	}
}

func TestBundlesAndOutputsNameLargeTables(t *testing.T) {
	path, file := mallFiles(t, longTable(""))
	o := mall(anyShop)
	b := mustPack(t, path, o)
	if large := LargeTables(b.Data); len(large) != 1 || len(b.Data) > 1000 {
		t.Fatalf("%d bytes name %v", len(b.Data), large)
	}
	_, err := LoadBundle(b.Data, o)
	wantError(t, err, `the large table "t.csv" cannot be read`)
	o.Tables = InPlace
	asRun, err := BundleAsRun(b.Data, o)
	out := t.TempDir()
	if err == nil {
		_, err = asRun.Write(out)
	}
	if err := errors.Join(err, os.WriteFile(file, []byte(strings.ToUpper(longTable(""))), 0o644)); err != nil {
		t.Fatal(err)
	}
	_, err = LoadBundle(b.Data, o)
	wantError(t, err, "the file has changed")
	_, err = asRun.Write(out)
	wantError(t, err, "cannot be copied", "the file has changed")
	again := mustPack(t, filepath.Join(out, asrun.Scenario), o)
	if s, err := LoadBundle(again.Data, o); err != nil || s.Hash != b.Scenario.Hash || len(LargeTables(again.Data)) != 1 {
		t.Errorf("from the output directory: %v", err)
	}
}

func TestStreamedTableIsNotHeld(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("writes 40 MB")
	}
	path, file := mallFiles(t, "")
	f, err := os.Create(file)
	for i := 0; i < 4000 && err == nil; i++ {
		_, err = io.WriteString(f, map[bool]string{true: "id,_notes\n"}[i == 0]+fmt.Sprint("s", i, ",", strings.Repeat("x", 10_000), "\n"))
	}
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	live := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before, held := live(), int64(0)
	_, err = Pack(path, mall(func(i int, _ shop) error {
		if i == 3500 {
			held = live() - before
		}
		return nil
	}))
	if err != nil || held == 0 || held > 15e6 {
		t.Errorf("%d bytes are held; %v", held, err)
	}
}

func FuzzStreamedTable(f *testing.F) {
	for _, table := range savedTables() {
		f.Add([]byte(table))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if !strings.HasPrefix(string(data), "\x1f\x8b") { // Damage is found at another point.
			sameAsSlice[airport](t, "table", data)
		}
	})
}

func BenchmarkStreamedTable(b *testing.B) {
	const rows = 100_000
	var table strings.Builder
	table.WriteString("id,size,reach (m),open\n")
	for i := range rows {
		fmt.Fprintf(&table, "shop%d,%d,%d.25,yes\n", i, i%90, i)
	}
	dir := writeFiles(b, map[string]string{"s.yaml": "model: mall\nend: 1 s\nparams: {shops: t.csv}", "t.csv": table.String()})
	for b.Loop() {
		if _, err := Load(filepath.Join(dir, "s.yaml"), mall(anyShop)); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/rows, "ns/row")
}
