package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

const cleanTable = "iata,latitude,longitude,size\nA,1.5,-2.125,9847\nÉ,89,4,12000\n"

// savedTables returns cleanTable in the formats that programs and people write.
func savedTables() map[string]string {
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(cleanTable) }
	return map[string]string{
		"Macintosh":           with("\n", "\r"),
		"Windows":             with("\n", "\r\n") + "\x1a",
		"German Excel":        with(",", ";", ".", ",", "9847", "9.847", "12000", "12.000"),
		"French Excel":        with(",", ";", ".", ",", "9847", "9\u202f847"),
		"Google Sheets":       with("9847", `"9,847"`, "12000", `"12,000"`),
		"tabs":                with(",", "\t"),
		"sep line":            "sep=:\n" + with(",", ":"),
		"PowerShell":          "#TYPE System.Management.Automation.PSCustomObject\n" + cleanTable,
		"pandas":              with("iata", ",iata", "A,", "0,A,", "É", "1,É", "9847", "9847.0"),
		"R":                   with("latitude", `"latitude..deg."`, "12000", "1.2e+04"),
		"NumPy":               "# " + cleanTable,
		"Markdown":            with(",", " | ", "size\n", "size\n---|---|---|--:\n"),
		"title":               "\"Big\" airports,,,\nSize,2\n,,,\n" + cleanTable,
		"empty rows":          with("\n", "\n,,,\n \n"),
		"final separators":    with("9847", "9847,", "12000", "12000,"),
		"headings":            with("iata", "IATA code", "latitude", "Latitude (°)", "longitude", "longitude_deg", "size", "Sizes"),
		"row of units":        with("size\n", "size\n,[deg],degrees,-\n"),
		"row of no units":     with("size\n", "size\n,-,-,-\n"),
		"spaces":              with(",", "\u00a0, ", "A", ` "A"`),
		"minus":               with("-", "−"),
		"accounting":          with("-2.125", "(2.125)"),
		"kept as text":        with("A", `="A"`, "9847", `"=""9847"""`, "12000", "'12000"),
		"totals":              cleanTable + "Total,,,21847\n",
		"totals out of range": cleanTable + "Sum:,90.5,,\n",
		"joined files":        with("É", "# part 2\n\ufeffiata,latitude,longitude,size\nÉ"),
	}
}

func TestSavedTablesGiveTheCleanRows(t *testing.T) {
	want := []airport{{"A", 1.5, -2.125, 9847, ""}, {"É", 89, 4, 12000, ""}}
	for name, table := range savedTables() {
		t.Run(name, func(t *testing.T) {
			if got := loadParams(t, withTable, map[string]string{"a.csv": table}).Airports; !slices.Equal(got, want) {
				t.Errorf("got %+v", got)
			}
		})
	}
}

type shop struct {
	ID    string  `col:"id" key:"yes"`
	Size  int     `col:"size" default:"1"`
	Reach float64 `col:"reach" unit:"m" optional:"yes"`
	Open  bool    `col:"open" optional:"yes"`
}

func readShops(table string) ([]shop, error) {
	f, err := newField(reflect.StructField{Name: "Shops", Type: reflect.TypeFor[[]shop](), Tag: `table:"yes"`}, "param")
	if err != nil {
		return nil, err
	}
	var r problemList
	rows := newTableReader(f, "shops", "t.csv", strings.NewReader(table), &r).read()
	return rows.Interface().([]shop), r.err()
}

func TestTablesWithOneReading(t *testing.T) {
	for table, want := range map[string]string{
		"id,Reach (km)\nA,2\nB,3 m":          "[{A 1 2000 false} {B 1 3 false}]",
		"Top 1000 of 12 000\nid,size\nAll,2": "[{All 2 0 false}]",
		"id,reachKm\nA,2":                    "[{A 1 2000 false}]",
		"id,reach in feet\nA,1000":           "[{A 1 304.8 false}]",
		"id,reach\n,km\nA,2":                 "[{A 1 2000 false}]",
		"id,reach_km,reach\nA,2,3.125":       "[{A 1 3.125 false}]",
		"id,site\nA,5th Avenue":              "[{A 1 0 false}]",
		"id,size,Open?\nNA,NA,WAHR":          "[{NA 1 0 true}]",
		"id,size\nA,10.000\nB,0.000":         "[{A 10 0 false} {B 0 0 false}]",
		"id,size\nA,5\nTotal,5\n#3,2":        "[{A 5 0 false} {Total 5 0 false} {#3 2 0 false}]",
		"id\na;b\n\" c\"":                    "[{a;b 1 0 false} { c 1 0 false}]",
	} {
		if got, err := readShops(table); err != nil || fmt.Sprint(got) != want {
			t.Errorf("%q: got %v, %v", table, got, err)
		}
	}
}

func TestRefusedTablesNameTheCause(t *testing.T) {
	for table, want := range map[string]string{
		"id,size\nA,10.000":                     `write "10000" or "10"`,
		"id;reach\nA;1,234":                     "thousands or decimals",
		"id;reach\nA;1,5\nB;1.5\nC;1.234":       "thousands or decimals",
		"id,size,x\nA,9,847,":                   "thousands commas",
		"id,size (thousands)\nA,5":              `the unit "thousands"`,
		"id,reach_kg\nA,5":                      `the unit "kg"`,
		"id,reach_yd\nA,5":                      `"reach_yd" may refer to`,
		"id,size %\nA,5":                        `"size %" may refer to`,
		"id,szie\nA,5":                          `"szie" may refer to`,
		"id,ShopSize\nA,5":                      `"ShopSize" may refer to`,
		"id,Size,SIZE\nA,1,2":                   "two columns",
		"id,reach_m\n,km\nA,5":                  "two units",
		"All in km\nid,reach\nA,5":              `contains "km"`,
		"Staff (thousands)\nid,size\nA,5":       `contains "thousands"`,
		",thousands\nid,size\nA,5":              `contains "thousands"`,
		"A,5\nid,size\nZ,7":                     "above the header in line 2",
		"id,size\nA,5\nB,7\nTotal,13":           "totals row",
		"id,size\nA,5\nB,7\nWest Total,12\nC,1": "totals row",
		"id,size\nA,5\n,\nSource: census,":      "note below",
		"Staff ('000)\nid,size\nA,5":            `contains "000"`,
		"Staff x 1000\nid,size\nA,5":            `contains "1000"`,
		"Angaben in Tsd.\nid,size\nA,5":         `contains "Tsd"`,
		"Vols en milliers\nid,size\nA,5":        `contains "milliers"`,
		"id,REACHKM\nA,5":                       `"REACHKM" may refer to`,
		",,reach\nid,size,(km)\nA,1,5":          "one row",
		",size\nid,\nA,5":                       "no column",
		"id,size\nA,1\n# B,3":                   "like a comment",
		"id,size\nA,1\nB,3\nAll,4":              "totals row",
		"id,size,\nA,1,200\nB,5,":               "without a heading",
		"id size\nA 5":                          "separator",
		"id,size\nA,#REF!":                      "error value",
		"id,size\nA,5%":                         "percent",
		"id,reach\nA,01. Mai":                   "date",
		"id\né\ne\u0301":                        "duplicate",
		"PK\x03\x04[Content_Types].xml":         "workbook",
	} {
		if got, err := readShops(table); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, %v; want %s", table, got, err, want)
		}
	}
}

// In every locale, a number is either read correctly or reported as ambiguous.
func TestLocalesAreNeverMisread(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		separator := rapid.SampledFrom([]string{",", ";", "\t"}).Draw(t, "separator")
		locale := rapid.SampledFrom([][2]string{{".", ""}, {".", ","}, {".", "'"}, {",", ""}, {",", "."}, {",", "\u00a0"}}).Draw(t, "locale")
		group := func(n int) string {
			s := fmt.Sprint(n)
			for i := len(s) - 3; i > 0; i -= 3 {
				s = s[:i] + locale[1] + s[i:]
			}
			return s
		}
		table := strings.Join([]string{"id", "size", "reach"}, separator)
		var want []shop
		for i := range rapid.IntRange(1, 4).Draw(t, "rows") {
			size, mm := rapid.IntRange(0, 2e6).Draw(t, "size"), rapid.IntRange(0, 2e6).Draw(t, "mm")
			want = append(want, shop{ID: fmt.Sprint(i), Size: size, Reach: float64(mm) / 1000})
			table += fmt.Sprintf("\n%d%s\"%s\"%s\"%s%s%03d\"", i, separator, group(size), separator, group(mm/1000), locale[0], mm%1000)
		}
		if got, err := readShops(table); err == nil && !slices.Equal(got, want) || err != nil && !strings.Contains(err.Error(), "ambiguous") {
			t.Fatalf("%s\ngot %v, %v", table, got, err)
		}
	})
}

func TestJumbledTablesGiveRowsOrProblems(t *testing.T) {
	pieces := []string{"id", "size", "Reach", "id,size,reach\n", ",", ",", ";", "\t", "\n", "\n", `"`, "=", " ", "(", ")", "km", "1", "000", ".", "-", "#", "Total", "sep=", "\xe9"}
	rapid.Check(t, func(t *rapid.T) {
		table := strings.Join(rapid.SliceOfN(rapid.SampledFrom(pieces), 8, 40).Draw(t, "pieces"), "")
		for _, header := range []string{"", "id,size,\n"} {
			_, err := readShops(header + table)
			if list, _ := err.(Problems); slices.ContainsFunc(list, func(p Problem) bool { return p.Line < 1 || p.Column < 1 }) {
				t.Fatalf("a problem without a place: %v", err)
			}
		}
	})
}

func TestTooLargeATableIsRefused(t *testing.T) {
	dir := writeFiles(t, map[string]string{"s.yaml": withTable, "a.csv": cleanTable})
	if err := os.Truncate(filepath.Join(dir, "a.csv"), maxTable+1); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(filepath.Join(dir, "s.yaml"), Options{Models: testModels()}); err == nil || !strings.Contains(err.Error(), "larger than 256 MiB") {
		t.Errorf("got %v", err)
	}
}

func TestScenarioAsTyped(t *testing.T) {
	const binary = "\xff\xfe\r\n\x00\x1a"
	t.Setenv("HOME", writeFiles(t, map[string]string{"p": binary}))
	p := loadParams(t, "model: tower\rparams:\r\u00a0 plain:\u00a016,384\r  share: 0,25\r  mode: Hourly\r  label: café\r  pattern: ~/p\r", nil)
	if p.Plain != 16384 || p.Share != 0.25 || p.Mode != "hourly" || p.Label != "café" || string(p.Pattern.Data) != binary {
		t.Errorf("got %+v", p)
	}
	for params, want := range map[string]string{
		"plain: 10.000": "ambiguous", "plain: 1, report: [1,000]": "ambiguous", "plain: 1, share: 0,5": "comma", "plain: 1, range: 1:30": "clock time",
	} {
		wantProblems(t, "model: tower\nparams: {"+params+"}\n", nil, nil, "s.yaml:2:..."+want)
	}
}

// A run that was stored with a verbatim reading of its tables keeps its values, and so its hash.
func TestVerbatimBundlesKeepTheirHash(t *testing.T) {
	hash := func(tolerant bool, scenario, table string) [32]byte {
		t.Helper()
		b := &bundleSource{tolerant: tolerant, files: map[string][]byte{"a.csv": []byte(table)}}
		s, err := loadFrom(b, "s.yaml", []byte(scenario), Options{Models: testModels()})
		if err != nil {
			t.Fatal(err)
		}
		return s.Hash
	}
	const header = "iata,latitude,longitude"
	for stored, means := range map[string]string{
		header + ",size,node\nA,1,2,10.000,x\n":  header + ",size\nA,1,2,10\n",
		"\ufeff" + header + ",Size\n A, 1,2,7\n": header + "\n\" A\",1,2\n",
	} {
		if hash(false, strings.Replace(withTable, "1", "1.000", 1), stored) != hash(true, withTable, means) {
			t.Errorf("%q is not read as %q", stored, means)
		}
	}
}

func TestVerbatimTablesMustBePlainCSV(t *testing.T) {
	const header = "iata,latitude,longitude\n"
	for table, want := range map[string]string{
		"":                        `a.csv:1:1: params.airports: cannot be read: the table has no column "iata"`,
		header + "\nA,1\n":        "a.csv:3:1: params.airports: the row has 2 cells but the header has 3",
		header + "A, \"1\",2\n":   "a.csv:2:3: params.airports: misplaced quote",
		header + "\"A\" ,1,2\r\n": "a.csv:2:1: params.airports: misplaced quote",
	} {
		b := &bundleSource{files: map[string][]byte{"a.csv": []byte(table)}}
		_, err := loadFrom(b, "s.yaml", []byte(withTable), Options{Models: testModels()})
		wantError(t, err, want)
	}
}
