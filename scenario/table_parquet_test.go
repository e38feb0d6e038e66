package scenario

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// everyType declares the columns of testdata/parquet/table.csv, except the nested one.
type everyType struct {
	ID      string       `col:"id" key:"yes"`
	Note    string       `col:"note" optional:"yes"`
	Open    bool         `col:"open" default:"true"`
	Small   int8         `col:"small" default:"7"`
	Big     int64        `col:"big" optional:"yes"`
	Count   uint32       `col:"count" optional:"yes"`
	Serial  uint64       `col:"serial" optional:"yes"`
	Reach   float64      `col:"reach" unit:"m" optional:"yes"`
	Single  float64      `col:"single" optional:"yes"`
	Price   float64      `col:"price" optional:"yes"`
	Wide    float64      `col:"wide" optional:"yes"`
	Day     sim.Duration `col:"day" time:"stamp" optional:"yes"`
	Local   sim.Duration `col:"local" time:"stamp" optional:"yes"`
	Instant sim.Duration `col:"instant" time:"stamp" optional:"yes"`
	Clock   sim.Duration `col:"clock" optional:"yes"`
	UID     string       `col:"uid" optional:"yes"`
	Nothing int          `col:"nothing" default:"3"`
	Blank   int          `col:"blank" default:"4"`
	Last    int          `col:"last" optional:"yes"`
}

func rowsOf[T any](t testing.TB, data []byte) ([]T, *problemList) {
	t.Helper()
	f, err := newField(reflect.StructField{Name: "Rows", Type: reflect.TypeFor[[]T](), Tag: `table:"yes"`}, "param")
	if err != nil {
		t.Fatal(err)
	}
	var r problemList
	return newTableReader(f, "rows", "t.data", bytes.NewReader(data), &r).read().Interface().([]T), &r
}

func parquetOf[T any](t testing.TB, rows []T, options ...parquet.WriterOption) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := parquet.Write(&b, rows, options...); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func bytesOf(t testing.TB, path ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// parquetSamples returns the paths of the files that testdata/parquet/make.py has written.
func parquetSamples(t testing.TB) []string {
	paths, _ := filepath.Glob("testdata/parquet/*.parquet")
	if len(paths) != 6 {
		t.Fatalf("found %v", paths)
	}
	return paths
}

func warningTexts(r *problemList) (texts []string) {
	for _, w := range r.warnings {
		texts = append(texts, w.Field+w.Text+w.Help)
	}
	return texts
}

func TestParquetTablesOfOtherProgramsEqualTheirCSV(t *testing.T) {
	want, plain := rowsOf[everyType](t, bytesOf(t, "testdata/parquet/table.csv"))
	if len(want) != 70 || !strings.Contains(fmt.Sprint(plain.warnings), `"tags" is not used`) {
		t.Fatalf("%d rows, %+v", len(want), plain)
	}
	for _, path := range parquetSamples(t) {
		got, r := rowsOf[everyType](t, bytesOf(t, path))
		if len(got) != len(want) || !reflect.DeepEqual(warningTexts(r), warningTexts(plain)) {
			t.Errorf("%s: %d rows, %+v", path, len(got), r)
			continue
		}
		for i := range want {
			if got[i] != want[i] {
				t.Errorf("%s: got %+v\nwant %+v", path, got[i], want[i])
				break
			}
		}
	}
}

func TestParquetTableKeepsEveryBitOfItsNumbers(t *testing.T) {
	type row struct {
		X     float64 `col:"x" parquet:"x"`
		Split float64 `col:"split" unit:"m" parquet:"split,split"`
		N     int64   `col:"n" parquet:"n,delta"`
		Few   int32   `col:"few" parquet:"few,dict"`
		Name  string  `col:"name" parquet:"name,delta"`
		On    bool    `col:"on" parquet:"on,dict"`
	}
	rng := rand.New(rand.NewPCG(1, 2))
	want := []row{{X: math.MaxFloat64, Split: math.SmallestNonzeroFloat64, N: math.MinInt64}, {X: 1.234, Split: 1e21, N: math.MaxInt64}}
	for len(want) < 1500 {
		if x := math.Float64frombits(rng.Uint64()); x-x == 0 {
			want = append(want, row{x, rng.NormFloat64(), int64(rng.Uint64()) >> rng.IntN(64), rng.Int32N(300), fmt.Sprint("n", len(want)), x > 0})
		}
	}
	for version := 1; version <= 2; version++ {
		got, r := rowsOf[row](t, parquetOf(t, want, parquet.MaxRowsPerRowGroup(700), parquet.PageBufferSize(3000),
			parquet.DataPageVersion(version), parquet.Compression(&parquet.Gzip)))
		if !reflect.DeepEqual(got, want) {
			t.Errorf("pages of version %d: %d rows, %v", version, len(got), r.err())
		}
	}
}

func TestParquetTableNumbersAreNotTakenForThousands(t *testing.T) {
	type written struct {
		A float64 `parquet:"a"`
		B string  `parquet:"b"`
	}
	type row struct {
		A float64 `col:"a"`
		B float64 `col:"b"`
	}
	if got, r := rowsOf[row](t, parquetOf(t, []written{{1.234, "1,5"}})); fmt.Sprint(got) != "[{1.234 1.5}]" {
		t.Errorf("got %v, %v", got, r.err())
	}
}

type writtenAirport struct {
	Note string   `parquet:"note"`
	Code string   `parquet:"iata"`
	Lat  *float64 `parquet:"latitude"`
	Lon  float32  `parquet:"longitude"`
}

func TestParquetTableProblemsNameTheRowAndColumn(t *testing.T) {
	good, far, nan := 1.0, 90.5, math.NaN()
	table := parquetOf(t, []writtenAirport{{"two\nlines", "A", &good, 1}, {"x\ny", "B", &far, 1}, {"", "A", nil, 1}, {"", "C", &nan, 1}},
		parquet.MaxRowsPerRowGroup(2))
	wantProblems(t, withTable, map[string]string{"a.csv": string(table)}, nil,
		`a.csv:2:3: params.airports.latitude: "90.5" is out of range`,
		`a.csv:3:2: params.airports.iata: duplicate "A": rows 1 and 3`,
		`a.csv:3:3: params.airports.latitude: the cell is empty`,
		`a.csv:4:3: params.airports.latitude: "NaN" is not`)
	table = parquetOf(t, []writtenAirport{{strings.Repeat("x", csvtext.MaxRow), "A", &good, 1}})
	wantProblems(t, withTable, map[string]string{"a.csv": string(table)}, nil, "a.csv: params.airports: row 1 is longer than 1 MiB")
}

func TestParquetTableRefusesANestedColumnThatIsUsed(t *testing.T) {
	type row struct {
		Tags string `col:"tags" optional:"yes"`
	}
	_, r := rowsOf[row](t, bytesOf(t, parquetSamples(t)[0]))
	if got := fmt.Sprint(r.err()); !strings.HasPrefix(got, `t.data: rows.tags: the column "tags" is nested`) {
		t.Errorf("got %s", got)
	}
}

func TestParquetTableWithoutRowsGetsAWarning(t *testing.T) {
	if _, r := rowsOf[airport](t, parquetOf(t, []writtenAirport{})); r.count > 0 || !strings.Contains(fmt.Sprint(r.warnings), "no rows") {
		t.Errorf("got %+v", r)
	}
}

func TestTableOfTextMayStartLikeParquet(t *testing.T) {
	if got, err := readShops("PAR1,id\n1,PAR1"); len(got) != 1 {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestParquetTableSurvivesBundlesAndTheCopyAsRun(t *testing.T) {
	lat := math.Float64frombits(0x400d0a0d0a1a00ff) // Its bytes would not survive as text.
	table := parquetOf(t, []writtenAirport{{"Zoë", "A", &lat, 0.1}})
	dir := writeFiles(t, map[string]string{"s.yaml": strings.Replace(withTable, "a.csv", "a.parquet", 1), "a.parquet": string(table)})
	path, o := filepath.Join(dir, "s.yaml"), Options{Models: testModels()}
	direct, a := mustLoadAsRun(t, path, o)
	bundle := mustPack(t, path, o)
	copied, _ := writeAsRun(t, a)
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	bundled, err := LoadBundle(bundle.Data, o)
	if err != nil {
		t.Fatal(err)
	}
	again, _ := mustLoadAsRun(t, copied, o)
	want := mustLoad(t, withTable, map[string]string{"a.csv": fmt.Sprintf("note,iata,latitude,longitude\nZoë,A,%v,0.1\n", lat)})
	for i, s := range []*Scenario{direct, bundled, again} {
		if s.Hash != want.Hash {
			t.Errorf("scenario %d has another hash than with CSV", i)
		}
	}
}

func TestParquetTableOfTheRecorderEqualsItsCSV(t *testing.T) {
	type contact struct {
		Seen     bool    `col:"seen"`
		Mode     uint16  `col:"mode"`
		Distance float64 `col:"distance" unit:"m"`
		Snr      float32 `col:"snr"`
		Call     [8]byte `col:"call"`
	}
	type row struct {
		Time     int64   `col:"time_ns"`
		Seen     bool    `col:"seen"`
		Mode     uint16  `col:"mode"`
		Distance float64 `col:"distance" unit:"m"`
		Snr      float64 `col:"snr"`
		Call     string  `col:"call"`
	}
	m := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		sim.DefineTable[contact](b, "contacts", "")
		sim.Add(sim.DefineKind[sim.None](b, "radar", ""), sim.Vec{}, sim.None{})
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, 1e9)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	recorder, err := record.New(p, record.Options{Level: record.Raw, CSV: true, Parquet: true, Dir: dir, Bins: 7})
	if err != nil {
		t.Fatal(err)
	}
	observations := make([]sim.Observation, 600)
	for i := range observations {
		data, _ := binary.Append(nil, binary.LittleEndian, contact{i%3 == 0, uint16(i), float64(i) / 7, float32(i) / 7, [8]byte{'A', ',', 'a' + byte(i%20)}})
		observations[i] = sim.Observation{Time: sim.Time(i * i), Key: sim.MakeKey(sim.Interaction, 1), Seq: uint64(i) << 16, Entity: 1, Op: sim.OpRow, Row: data}
	}
	if err := errors.Join(recorder.Observe(observations), recorder.Finish(1e9)); err != nil {
		t.Fatal(err)
	}
	want, _ := rowsOf[row](t, bytesOf(t, dir, "contacts.csv"))
	if got, r := rowsOf[row](t, bytesOf(t, dir, "contacts.parquet")); len(got) != len(observations) || !reflect.DeepEqual(got, want) {
		t.Errorf("%d rows, and %d from CSV; %v", len(got), len(want), r.err())
	}
}

func TestParquetTableThatIsCutShortIsRefused(t *testing.T) {
	data := bytesOf(t, parquetSamples(t)[0])
	for n := 5; n < len(data); n += 1 + n/20 {
		if _, r := rowsOf[shop](t, data[:n]); !strings.HasPrefix(fmt.Sprint(r.err()), "t.data: rows: the Parquet file is truncated") {
			t.Fatalf("%d bytes: %v", n, r.err())
		}
	}
}

// Parquet has no checksum of the whole, so damage to a value may go unnoticed, as it does in CSV.
func TestDamagedParquetTablesNeitherPanicNorExhaustMemory(t *testing.T) {
	type row struct {
		ID string `col:"id"`
	}
	rounds, refused := 200, 0
	if tier.IsReduced() {
		rounds = 30
	}
	rng := rand.New(rand.NewPCG(3, 4))
	for _, path := range parquetSamples(t) {
		whole := bytesOf(t, path)
		for round := range rounds {
			data := bytes.Clone(whole)
			for range 1 + rng.IntN(4) {
				damage := [][]byte{{byte(rng.Uint32())}, {0}, {0xfe, 0xff, 0xff, 0xff, 0x07}, make([]byte, 40)}
				copy(data[5+rng.IntN(len(data)-5):], damage[rng.IntN(len(damage))])
			}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			_, r := rowsOf[row](t, data)
			runtime.ReadMemStats(&after)
			if used := after.TotalAlloc - before.TotalAlloc; used > 2*maxTable {
				t.Fatalf("%s, round %d: %d bytes were allocated", path, round, used)
			}
			if err := r.err(); err != nil {
				if refused++; !strings.HasPrefix(err.Error(), "t.data:") {
					t.Fatalf("%s, round %d: %v", path, round, err)
				}
			}
		}
	}
	if refused < rounds {
		t.Errorf("only %d files were refused", refused)
	}
}

func FuzzParquetTable(f *testing.F) {
	for _, path := range parquetSamples(f) {
		f.Add(bytesOf(f, path))
	}
	f.Add(bytesOf(f, frames, "pyarrow.parquet"))
	f.Add(bytesOf(f, frames, "intervals.parquet"))
	f.Add(contentOfDirectory(f, filepath.Join(writeFiles(f, airportParts(f)), "a")))
	f.Fuzz(func(t *testing.T, data []byte) {
		if rows, r := rowsOf[everyType](t, data); len(rows) == 0 && r.count == 0 && len(r.warnings) == 0 {
			t.Error("there are no rows, and nothing says why")
		}
	})
}
