package geodata

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/sim"
)

// record encodes int as 32 bits, and []float64 as it is.
func record(values ...any) (b []byte) {
	for _, v := range values {
		if n, ok := v.(int); ok {
			v = int32(n)
		}
		b, _ = binary.Append(b, binary.LittleEndian, v)
	}
	return b
}

func partsRecord(code int, parts ...[]float64) []byte {
	values, points := []any{}, 0
	for _, part := range parts {
		values = append(values, points)
		points += len(part) / 2
	}
	return record(slices.Concat([]any{code, [4]float64{}, len(parts), points}, values,
		[]any{slices.Concat(parts...)})...)
}

func shp(records ...[]byte) string {
	b := append([]byte(shapeMagic), make([]byte, shapeHeader-4)...)
	for i, r := range records {
		b = append(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, uint32(i+1)),
			uint32(len(r)/2)),
			r...)
	}
	binary.BigEndian.PutUint32(b[24:], uint32(len(b)/2))
	return string(b)
}

// dbf has columns of 8 bytes, each given as its type and name. A row begins with its mark.
func dbf(driver byte, columns []string, rows ...string) string {
	b := record(3, len(rows), uint16(33+32*len(columns)), uint16(1+8*len(columns)), [17]byte{},
		driver, [2]byte{})
	for _, c := range columns {
		entry := make([]byte, 32)
		copy(entry, c[1:])
		entry[11], entry[16] = c[0], 8
		b = append(b, entry...)
	}
	b = append(b, '\r')
	for _, row := range rows {
		b = append(b, row+strings.Repeat(" ", 1+8*len(columns)-len(row))...)
	}
	return string(b)
}

func zipped(namesAndContents ...string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for pair := range slices.Chunk(namesAndContents, 2) {
		w, _ := z.Create(pair[0])
		w.Write([]byte(pair[1]))
	}
	z.Close()
	return b.String()
}

func clockwiseSquare(x, half float64) []float64 {
	return []float64{x - half, -half, x - half, half, x + half, half, x + half, -half, x - half, -half}
}

func counterSquare(x, half float64) []float64 {
	return []float64{x - half, -half, x + half, -half, x + half, half, x - half, half, x - half, -half}
}

func shapes() map[string][]byte {
	line := []float64{1, 2, 3, 4}
	return map[string][]byte{
		"[{1 2 0}] [] 0":           record(21, []float64{1, 2, 9}),
		"[{1 2 3}] [] 0":           record(11, []float64{1, 2, 3}),
		"[{5 2 0}] [] 0":           record(11, []float64{5, 2, math.NaN(), 0}),
		"[{1 2 7} {3 4 8}] [] 0":   record(18, [4]float64{}, 2, line, []float64{7, 8, 7, 8}),
		"[] [[{1 2 0} {3 4 0}]] 0": partsRecord(3, line, nil, line[:2]),
		"[] [[{1 2 5} {3 4 6}]] 0": append(partsRecord(13, line),
			record([]float64{0, 0, 5, 6})...),
		"[] [] 1":                           partsRecord(25, clockwiseSquare(0, 1)),
		"[] [] 3" /* a fan of triangles */ : record(31, [4]float64{}, 1, 5, 0, 1, []float64{0, 0, 2, 0, 2, 1, 1, 2, 0, 2}, [7]float64{}),
	}
}

func TestEveryTypeOfShapeIsRead(t *testing.T) {
	for want, r := range shapes() {
		f := mustRead(t, shp(record(0), r), false).Features[0]
		plain := func(list []sim.Vec) (s [][3]float64) {
			for _, p := range list {
				s = append(s, [3]float64{p.X, p.Y, p.Z})
			}
			return s
		}
		var lines [][][3]float64
		for _, l := range f.Lines {
			lines = append(lines, plain(l))
		}
		if got := fmt.Sprint(plain(f.Points), lines, len(f.Polygons)); got != strings.NewReplacer("{", "[", "}", "]").Replace(want) || f.Number != 2 {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestHolesFindTheirOutlinesInAnyOrderAndEitherDirection(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 50 {
		outline, hole := clockwiseSquare, counterSquare
		if i%2 == 1 {
			outline, hole = hole, outline
		}
		rings := [][]float64{outline(0, 16), hole(0, 8), outline(0, 4), hole(0, 2), outline(40, 3), hole(12,
			1), hole(-40, 5)}
		r.Shuffle(len(rings), func(i, j int) { rings[i], rings[j] = rings[j], rings[i] })
		var got []string
		for _, p := range mustRead(t, shp(partsRecord(5, rings...)), false).Features[0].Polygons {
			var halves []float64
			for _, ring := range p {
				halves = append(halves, -ring[0].Y)
			}
			got = append(got, fmt.Sprint(halves))
		}
		slices.Sort(got)
		if fmt.Sprint(got) != "[[16 8 1] [3] [4 2] [5]]" {
			t.Fatalf("got the polygons %v, want [[16 8 1] [3] [4 2] [5]]", got)
		}
	}
}

func TestCellsAreReadAsGeoJSONHasThem(t *testing.T) {
	at := record(1, []float64{1, 2})
	table := dbf(0, []string{"CNAME", "Nlanes", "Fspeed", "Loneway", "Dbuilt", "Mnotes"},
		"*gone", " Main          20  50.000T       19990102",
		" \x00\x00\x00\x00\x00\x00\x00\x00******** 1.50e10?       00000000")
	f := mustRead(t, zipped("d/A.SHP", shp(at, at, at), "__MACOSX/d/._A.SHP", "", "d/a.Dbf", table), false)
	if got := fmt.Sprintln(f.Features[0].String(), f.Features[0].Properties, f.Features[1].Properties, len(f.Features), f.Warnings); !strings.HasPrefix(got,
		`feature 2 ("Main") map[built:1999-01-02 lanes:20 name:Main oneway:true speed:50] map[speed:15000000000] 2 [the column "notes"`) {
		t.Errorf("got %s, want Main with five properties, one more feature, and a warning about notes", got)
	}
}

func TestCodePagesAreHonoured(t *testing.T) {
	for _, c := range []struct {
		cpg        string
		driver     byte
		text, want string
		refused    bool
	}{
		{"UTF-8\r\n", 0x57, "Zü\xc3", "Zü", false}, {"", 0x57, "Zü", "Zü", false}, {"", 0x57, "Z\xfc", "Zü", false},
		{"", 0xc9, "\xdf", "Я", false}, {"ANSI 1251", 0x57, "\xdf", "Я", false}, {"88592", 0, "\xa3", "Ł", false},
		{"ISO-8859-15", 0, "\xa4", "€", false}, {"KOI8-R", 0, "\xf1", "Я", false}, {"OEM 850", 0, "\x81", "ü", false},
		{"", 0, "Z\xfc", "Zü", true}, {"SJIS", 0, "\x93\xfa", "“ú", true}, {"932", 0, "plain", "plain", false},
	} {
		f := mustRead(t, zipped("a.shp", shp(record(1, []float64{1, 2})), "a.cpg", c.cpg, "a.dbf",
			dbf(c.driver, []string{"Cname"}, " "+c.text)), false)
		if f.Features[0].Name != c.want || (len(f.Warnings) > 0 && f.Warnings[0].Refuses) != c.refused {
			t.Errorf("%+v: got %q, %v, want %q, with a refusal: %v",
				c, f.Features[0].Name, f.Warnings, c.want, c.refused)
		}
	}
}

func badShapefiles() map[string]string {
	good := shp(record(1, []float64{1, 2}))
	var bomb bytes.Buffer
	z := zip.NewWriter(&bomb)
	z.CreateRaw(&zip.FileHeader{Name: "a.shp", Method: zip.Deflate, UncompressedSize64: 1 << 40})
	z.Close()
	return map[string]string{
		good[:110]:                          "truncated or damaged at feature 1",
		good[:50]:                           "does not start with a Shapefile header",
		shp():                               "no points, lines or polygons",
		shp(record(7)):                      "feature 1: its shape is damaged",
		shp(record(8, [4]float64{}, 1<<30)): "feature 1: its shape is damaged",
		shp(record(3, [4]float64{}, 1, 1, 2, [2]float64{})): "feature 1: its shape is damaged",
		shp(record(1, []float64{math.Inf(1), 2})):           "out of range",
		shp(record(1, []float64{120000, 480000})): "look projected; convert it, " +
			"for example with: ogr2ogr -s_srs",
		zipped("a.shp", good, "b.shp", good): `contains 2 .shp files, such as "a.shp" and "b.shp"`,
		zipped("a.csv", ""):                  "without a .shp file",
		bomb.String():                        "larger than 256 MiB",
		zipped("a.shp", good, "a.dbf", dbf(0, []string{"Ca"})):            "has 0 rows, but the .shp file has 1 features",
		zipped("a.shp", good, "a.dbf", dbf(0, []string{"Ca"}, " x")[:70]): "the .dbf file is truncated",
		zipped("a.shp", good, "a.prj", "ESRI:54009"):                      "is unknown; convert it, for example with: ogr2ogr -t_srs EPSG:4326",
	}
}

func TestBadShapefilesAreRefusedWithTheCause(t *testing.T) {
	for data, want := range badShapefiles() {
		if _, err := Read([]byte(data), true); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestMillionsOfEmptyRingsAreRefusedAtOnce(t *testing.T) {
	const rings = maxRingSteps/partSteps + 1
	data := shp(append(record(5, [4]float64{}, rings, 0), make([]byte, 4*rings)...))
	if _, err := Read([]byte(data), false); err == nil ||
		!strings.Contains(err.Error(), "too many lines, rings and holes") {
		t.Error(err)
	}
}

func TestFilesEndInMetresOnAPlane(t *testing.T) {
	const feet = `LOCAL_CS["site",UNIT["Foot",0.3048]]`
	for _, c := range []struct {
		prj     string
		line    []float64
		length  float64
		warning string
	}{
		{"EPSG:3857", []float64{1200000, 8399738, 1202000, 8399738}, 1002, "UTM zone 32N"},
		{"EPSG:4326", []float64{179.995, -17, -179.995, -17}, 1066, "UTM zone 1S"},
		{"EPSG:4326", []float64{0, 0, 40, 0}, 4543000, "lengths at the edge of the file are off by "},
		{"EPSG:2263", []float64{980000, 200000, 990000, 200000}, 3048, "multiplied by 0.30480061"},
		{feet, []float64{0, 0, 10000, 0}, 3048, "multiplied by 0.3048 "},
		{"EPSG:3035", []float64{4321000, 3210000, 4322000, 3210000}, 1000, "[]"},
	} {
		f := mustRead(t, zipped("a.shp", shp(partsRecord(3, c.line)), "a.prj", c.prj, "a.dbf",
			dbf(0, nil, " ")), false)
		a, b := f.Features[0].Lines[0][0], f.Features[0].Lines[0][1]
		if length := math.Hypot(a.X-b.X, a.Y-b.Y); math.Abs(length/c.length-1) > 1e-3 ||
			!strings.Contains(fmt.Sprint(f.Warnings), c.warning) {
			t.Errorf("%s: %g m, %v, want %g m and the warning %q",
				c.prj, length, f.Warnings, c.length, c.warning)
		}
	}
}

func FuzzShapefile(f *testing.F) {
	for _, r := range shapes() {
		f.Add([]byte(shp(r, partsRecord(5, clockwiseSquare(0, 2), counterSquare(0, 1)))),
			[]byte(shp()), true)
	}
	f.Fuzz(func(t *testing.T, shapes, index []byte, earth bool) {
		file, err := Read(sidefiles.Pack("a.shp", shapes, func(name string) []byte {
			return map[string][]byte{"a.shx": index}[name]
		}), earth)
		if err != nil {
			return
		}
		for p := range file.positions {
			if text, _ := Misplaced(p, earth); text != "" {
				t.Fatalf("got the position %v, want one in the space: %s", p, text)
			}
		}
	})
}

func FuzzDBase(f *testing.F) {
	f.Add([]byte(dbf(0x57, []string{"Cname", "Nn", "Ll", "Dd"},
		" Z\xfcrich      1.50T       20200101", "*")),
		"1251")
	f.Fuzz(func(t *testing.T, table []byte, cpg string) {
		rows, _ := new(File).readDBase(table, cpg, 2)
		if text := fmt.Sprint(rows); strings.ToValidUTF8(text, "") != text {
			t.Fatalf("got the rows %q, want valid UTF-8", text)
		}
	})
}

// farthest returns how far, in metres, a position of a is at most from the nearest one of b.
func farthest(a, b *Feature) (most float64) {
	for p := range a.positions {
		least := math.Inf(1)
		for q := range b.positions {
			east, north := (p.X-q.X)*math.Cos(p.Y*math.Pi/180), p.Y-q.Y
			least = min(least, 111_320*math.Hypot(east, north)+math.Abs(p.Z-q.Z))
		}
		most = max(most, least)
	}
	return most
}

func TestPeerShapefilesAreReadAsByGDAL(t *testing.T) {
	first, end := tier.Seeds(120)
	dir := t.TempDir()
	if out, err := exec.Command(tier.Peer(t, "python"), "testdata/shapefiles.py", dir, fmt.Sprint(first), fmt.Sprint(end)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	content := func(name string) []byte {
		data, _ := os.ReadFile(filepath.Join(dir, name))
		return data
	}
	form := func(f *Feature) string {
		rings := []int{}
		for _, p := range f.Polygons {
			rings = append(rings, len(p))
		}
		slices.Sort(rings)
		return fmt.Sprint(len(f.Points), len(f.Lines), rings, f.HasAltitude)
	}
	worst := 0.0
	for seed := first; seed < end; seed++ {
		want := mustRead(t, string(content(fmt.Sprint(seed, ".json"))), true)
		name := fmt.Sprint(seed, ".shp")
		for _, data := range [][]byte{append(content(name+".zip"), sidefiles.Pack(name, content(name), content)...), content(fmt.Sprint(seed, ".own.json"))} {
			got := mustRead(t, string(data), true)
			if len(got.Features) != len(want.Features) {
				t.Fatalf("seed %d: %d features, want %d", seed, len(got.Features), len(want.Features))
			}
			for i := range want.Features {
				g, w := &got.Features[i], &want.Features[i]
				w.Properties["share"], g.Properties["share"] = strings.TrimSuffix(w.Properties["share"],
					".0"), strings.TrimSuffix(g.Properties["share"], ".0")
				off := max(farthest(g, w), farthest(w, g))
				limit := 0.01
				if w.HasAltitude { // GDAL shifts a datum at the altitude, and not at sea level.
					limit = 0.05
				} else {
					worst = max(worst, off)
				}
				if !(off < limit) || form(g) != form(w) || !maps.Equal(g.Properties, w.Properties) {
					t.Errorf("seed %d in %s: %g m off; got %s %v, want %s %v",
						seed, got.system.Name, off, form(g), g.Properties, form(w), w.Properties)
					break
				}
			}
		}
	}
	t.Logf("%d Shapefiles, at worst %.2g m off without altitudes", end-first, worst)
}
