package scenario

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/sim"
)

type partRow struct {
	Code string  `parquet:"iata"`
	Lat  float64 `parquet:"latitude"`
}

const withParts = "model: tower\nparams: {plain: 1, airports: a}\n"

// airportParts returns the files of a directory that equals airportsAsOne.
func airportParts(t testing.TB) map[string]string {
	type reordered struct {
		Lon  float64 `parquet:"longitude"`
		Lat  int32   `parquet:"latitude"`
		Code string  `parquet:"iata"`
	}
	type other struct{ X int }
	return map[string]string{
		"s.yaml":                withParts,
		"a/_SUCCESS":            "",
		"a/_metadata":           "PAR1",
		"a/.part-0.parquet.crc": "crc",
		"a/part-without-rows":   string(parquetOf(t, []other{})),

		"a/longitude=9/note=a%2Fb%20%22c%22/part-10.parquet":      string(parquetOf(t, []partRow{{"C", 3}})),
		"a/longitude=9/note=a%2Fb%20%22c%22/part-2.parquet":       string(parquetOf(t, []partRow{{"A", 1}, {"B", 2.125}})),
		"a/longitude=10/note=__HIVE_DEFAULT_PARTITION__/000000_0": string(parquetOf(t, []reordered{{10, 4, "D"}})),
	}
}

const airportsAsOne = `iata,latitude,longitude,note
A,1,9,"a/b ""c"""
B,2.125,9,"a/b ""c"""
C,3,9,"a/b ""c"""
D,4,10,
`

func contentOfDirectory(t testing.TB, dir string) []byte {
	t.Helper()
	file, f := openDirectory(dir)
	if f != nil {
		t.Fatal(f)
	}
	data, err := io.ReadAll(file)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestDirectoryOfPartsEqualsOneFileAlsoInBundlesAndTheCopyAsRun(t *testing.T) {
	dir := writeFiles(t, airportParts(t))
	path, o := filepath.Join(dir, "s.yaml"), Options{Models: testModels()}
	if rows, _ := sameAsSlice[airport](t, "parts", contentOfDirectory(t, dir+"/a")); len(rows) != 4 {
		t.Errorf("streamed %v", rows)
	}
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
	want := mustLoad(t, withParts, map[string]string{"a": airportsAsOne})
	for i, s := range []*Scenario{direct, bundled, again} {
		if s.Hash != want.Hash || len(s.Warnings) != len(want.Warnings) {
			t.Errorf("scenario %d differs from that with CSV: %q", i, s.Warnings)
		}
	}
}

// Stored runs name a large directory by this hash.
func TestDirectoryOfPartsKeepsItsBytes(t *testing.T) {
	dir := writeFiles(t, map[string]string{"k=é/" + strings.Repeat("x", 120): "PAR1\x15", "k=1/a": "PAR1\x15a"})
	if got := stored.Hash(contentOfDirectory(t, dir)); got != "0a23cabb815c9b63e2e332bf89c7731ea71c869e46c3682eb9d9590d1d342455" {
		t.Errorf("got %s", got)
	}
}

func TestProblemsOfADirectoryNameThePartAndItsRow(t *testing.T) {
	type wider struct {
		Code string  `parquet:"iata"`
		Lat  float64 `parquet:"latitude"`
		Size int     `parquet:"size"`
	}
	type narrower struct {
		Code string `parquet:"iata"`
	}
	const part, atTable = "a/longitude=11/note=y/z.parquet", "s.yaml:2:30: params.airports: "
	good := string(parquetOf(t, []partRow{{"E", 1}}))
	for _, c := range []struct{ name, content, want string }{
		{part, string(parquetOf(t, []partRow{{"E", 1}, {"F", 91}})), `z.parquet:2:2: params.airports.latitude: "91" is out of range`},
		{part, string(parquetOf(t, []partRow{{"C", 1}})), `z.parquet:1:1: ...row 1 of longitude=9/...part-10.parquet and row 1 of longitude=11/`},
		{part, string(parquetOf(t, []wider{{}})), `a: ...part-2.parquet" lacks the column "size", which "longitude=11/note=y/z.parquet" has`},
		{part, string(parquetOf(t, []narrower{{}})), `a: ...z.parquet" lacks the column "latitude"`},
		{"a/z.parquet", good, `a: ..."z.parquet" lacks the column "longitude"`},
		{part, good[:len(good)-1], `a: ...in the part "longitude=11/note=y/z.parquet", the Parquet file is truncated`},
		{"a/z.csv", "iata\n", atTable + `..."z.csv" in it is not a Parquet file...joined`},
		{"a/old/z.parquet", good, atTable + `..."old" is no partition`},
		{"a/_delta_log/0.json", "{}", atTable + "...Delta Lake"},
		{"a/longitude=9/_temporary/0", "", atTable + "...has not finished"},
	} {
		files := airportParts(t)
		files[c.name] = c.content
		wantProblems(t, withParts, files, nil, c.want)
	}
	wantProblems(t, withParts, map[string]string{"a/_SUCCESS": ""}, nil, atTable+"...without Parquet files")
	wantProblems(t, "model: tower\nparams: {plain: 1, pattern: p}\n", map[string]string{"p/0": good}, nil,
		`s.yaml:2:29: params.pattern: "p" is a directory`)
}

func TestPartitionThatIsNamedKeepsItsColumn(t *testing.T) {
	want := mustLoad(t, withParts, map[string]string{"a": strings.TrimSuffix(airportsAsOne, "D,4,10,\n")})
	if got := mustLoad(t, withParts, airportParts(t), "params.airports=a/longitude=9"); got.Hash != want.Hash {
		t.Error("the partition has other rows")
	}
}

func TestNamingOnePartGetsAWarning(t *testing.T) {
	lat := 1.0
	table := string(parquetOf(t, []writtenAirport{{"", "A", &lat, 1}}))
	for name, dir := range map[string]string{
		"a.parquet/x": "a.parquet", "a/k=1/j=2/simnode.parquet": "a", "out/part-00000-c000.snappy.parquet": "out",
		"part.0.parquet": ".", "parts.parquet": "", "data/data_2024.parquet": "", "b.parquet/": "", "k=1/b.parquet/": "",
	} {
		file := name
		if strings.HasSuffix(name, "/") {
			file += "part-0.parquet"
		}
		warnings := mustLoad(t, withParts, map[string]string{file: table}, "params.airports="+name).Warnings
		want := fmt.Sprintf("specify the directory %q", dir)
		if (dir == "" && len(warnings) > 0) || (dir != "" && !strings.Contains(strings.Join(warnings, ""), want)) {
			t.Errorf("%s: got %q", name, warnings)
		}
	}
}

func TestLargeDirectoryIsStreamedFromItsParts(t *testing.T) {
	type written struct {
		ID    string `parquet:"id"`
		Notes string `parquet:"_notes"`
	}
	type params struct {
		Rows sim.Rows[shop] `param:"rows"`
	}
	var ids []string
	model := sim.Define(sim.Model{Name: "parts"}, func(b *sim.Builder, p *params) error {
		ids = nil
		for _, row := range p.Rows.All() {
			ids = append(ids, row.ID)
		}
		sim.Add(sim.DefineKind[sim.None](b, "thing", ""), sim.Vec{}, sim.None{})
		return nil
	})
	files := map[string]string{}
	for _, id := range strings.Fields("a b c d e") {
		row := written{id, strings.Repeat("x", largeTable/5+1)}
		files["t/"+id] = string(parquetOf(t, []written{row}, parquet.SkipPageBounds("_notes"), parquet.SkipPageStatistics("_notes")))
	}
	names := slices.Sorted(maps.Keys(files))
	files["s.yaml"] = "model: parts\nend: 1 s\nparams: {rows: t}\n"
	dir := writeFiles(t, files)
	path, o := filepath.Join(dir, "s.yaml"), Options{Models: []sim.Model{model}, Tables: InPlace}
	bundle := mustPack(t, path, o)
	_, a := mustLoadAsRun(t, path, o)
	copied, _ := writeAsRun(t, a)
	if _, err := LoadBundle(bundle.Data, o); err != nil || len(LargeTables(bundle.Data)) != 1 || strings.Join(ids, "") != "abcde" {
		t.Fatalf("got %v, %v", ids, err)
	}
	if err := os.Remove(filepath.Join(dir, names[2])); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadBundle(bundle.Data, o); !strings.Contains(fmt.Sprint(err), "has changed") {
		t.Errorf("without a part: %v", err)
	}
	if mustLoadAsRun(t, copied, o); strings.Join(ids, "") != "abcde" {
		t.Errorf("the copy has %v", ids)
	}
}
