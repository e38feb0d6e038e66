package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// workbooks returns the files that testdata/workbook/make.py has written.
func workbooks(t testing.TB) map[string]string {
	files := map[string]string{}
	for _, name := range []string{"openpyxl", "libreoffice", "xlsxwriter", "1904"} {
		files[name+".xlsx"] = string(bytesOf(t, "testdata", "workbook", name+".xlsx"))
	}
	return files
}

func withAirports(table string) string {
	return "model: tower\nparams: {plain: 1, airports: " + table + "}\n"
}

func cleanAirports() []airport {
	return []airport{{"A", 1.5, -2.125, 9847, ""}, {"É", 89, 4, 12000, ""}}
}

// bindSheet is bindFrom for the workbooks in testdata.
func bindSheet[T any](t *testing.T, name string) (rows T, _ *binder) {
	t.Helper()
	return bindFrom[T](t, diskSource{filepath.Join("testdata", "workbook", "s.yaml")}, name)
}

// bindFrom reads a table into a slice or a sim.Rows.
func bindFrom[T any](t *testing.T, files source, name string) (rows T, _ *binder) {
	t.Helper()
	f, err := newField(reflect.StructField{Name: "Rows", Type: reflect.TypeFor[T](), Tag: `table:"yes"`}, "param")
	if err != nil {
		t.Fatal(err)
	}
	b := &binder{files: files}
	b.tables = map[string]*tableFile{}
	b.bindTable(f, "rows", &node{Text: name}, reflect.ValueOf(&rows).Elem())
	return rows, b
}

func TestTypedCellsGiveTheCleanRows(t *testing.T) {
	type row struct {
		Name  string       `col:"name"`
		At    sim.Duration `col:"at" time:"point"`
		Opens sim.Duration `col:"opens"`
		Takes sim.Duration `col:"takes"`
		Share float64      `col:"share" max:"1"`
		Load  float64      `col:"load" max:"1"`
		Reach float64      `col:"reach" unit:"m"`
		Open  bool         `col:"open"`
	}
	want := []row{
		{"007", 6 * sim.Hour, 8 * sim.Hour, 30 * sim.Hour, 0.07, 0.125, 1234, true},
		{"1.234", sim.Day, 63015 * sim.Second, 90 * sim.Second, 0.29, 0.4, 500, false},
		{"two\nlines", 60 * sim.Hour, 555 * sim.Minute, 2 * sim.Hour, 0.5, 0.05, 1500, true},
	}
	for _, name := range []string{"openpyxl.xlsx#Typed", "libreoffice.xlsx#typed", "1904.xlsx"} {
		got, b := bindSheet[[]row](t, name)
		if !slices.Equal(got, want) || formatDate(b.calendar.start) != "2024-03-01 00:00:00" {
			t.Errorf("%s: got %v from %v, %v", name, got, b.calendar.start, b.err())
		}
		wantLines(t, name, warningLines(b.warnings), "#Typed!B1: rows.at: dates are read as")
		streamed, b := bindSheet[sim.Rows[row]](t, name)
		got = nil
		for _, r := range streamed.All() {
			got = append(got, r)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s, streamed: got %v, %v", name, got, b.err())
		}
	}
}

func TestSheetsAndRangesGiveTheCleanRows(t *testing.T) {
	files := workbooks(t)
	files["real.xlsx#1"] = cleanTable
	files["text.xlsx"] = cleanTable
	files["no#1.XLSM"] = files["openpyxl.xlsx"]
	for _, table := range []string{
		"openpyxl.xlsx#My airports", "libreoffice.xlsx#My airports", "openpyxl.xlsx#'My airports'!$B$3:$E$5",
		"openpyxl.xlsx#Two!A1:D3", "libreoffice.xlsx#Two!A:D", "libreoffice.xlsx#Formulas",
		"libreoffice.xlsx#Filtered", "real.xlsx#1", "text.xlsx", "no#1.XLSM#Filtered",
	} {
		if got := loadParams(t, withAirports(table), files).Airports; !slices.Equal(got, cleanAirports()) {
			t.Errorf("%s: got %v", table, got)
		}
	}
	got := loadParams(t, withAirports("text.xlsx"), files, "params.airports=libreoffice.xlsx#Others").Airports
	if fmt.Sprint(got) != "[{Z 1 2 3 }]" {
		t.Errorf("the Excel table has %v", got)
	}
}

func TestMessagesNameSheetAndCell(t *testing.T) {
	files := workbooks(t)
	for _, book := range []string{"openpyxl.xlsx", "libreoffice.xlsx"} {
		wantProblems(t, withAirports(book+"#Faults"), files, nil,
			book+"#Faults!D3: params.airports.latitude: the cell has the error value #DIV/0!",
			book+"#Faults!C4: params.airports.iata: the cell has the error value #N/A",
			book+`#Faults!D5: params.airports.latitude: "91" is out of range`,
			book+`#Faults!F6: params.airports.size: "1,234" is ambiguous...store it as a number`,
			book+"#Faults!G8: params.airports.note: the cell is merged with others, in G7:G8",
			book+`#Faults!E9: params.airports.longitude: ..."2024-05-01"...dates are read only as times`)
	}
	for table, want := range map[string]string{
		"openpyxl.xlsx#Formulas!A:C": "openpyxl.xlsx#Formulas!B2: ...the formula has no stored value",
		"xlsxwriter.xlsx":            "xlsxwriter.xlsx#Formulas!B2: ...the formula has no stored value",
		"openpyxl.xlsx":              `openpyxl.xlsx: ...several sheets with data: "Typed", "My airports"...openpyxl.xlsx#Typed`,
		"openpyxl.xlsx#Fualts":       `openpyxl.xlsx#Fualts: ...no sheet "Fualts"; did you mean "Faults"?`,
		"opnepyxl.xlsx#Faults":       `s.yaml:2:...did you mean "openpyxl.xlsx"?`,
	} {
		wantProblems(t, withAirports(table), files, nil, want)
	}
	wantProblems(t, withAirports("openpyxl.xlsx#My airports"), files, []string{"params.fault=row"},
		"openpyxl.xlsx#My airports!B5: params.airports: too close")
	wantProblems(t, withAirports("openpyxl.xlsx#Filtered"), files, nil,
		"openpyxl.xlsx#Filtered!A3: params.airports: this row is hidden")
	_, b := bindSheet[[]struct {
		Takes sim.Duration `col:"takes"`
	}](t, "openpyxl.xlsx#Minutes")
	wantError(t, b.err(), "#Minutes!B2: rows.takes: the heading says minutes")
	files["a.csv"] = cleanTable
	wantProblems(t, withAirports("a.csv#Sheet"), files, nil, "s.yaml:2:...there is no file")
}

func TestSheetsOfOneWorkbookAreToldApartAndTravelAsOneFile(t *testing.T) {
	files := workbooks(t)
	files["s.yaml"] = withAirports("libreoffice.xlsx#Two!A:D, pattern: libreoffice.xlsx#Points")
	dir := writeFiles(t, files)
	path := filepath.Join(dir, "s.yaml")
	o := Options{Models: testModels(), Cache: new(TableCache)}
	first, asRun := mustLoadAsRun(t, path, o)
	for _, set := range []string{"params.airports=libreoffice.xlsx#Two!F:I", "params.pattern=libreoffice.xlsx#Two"} {
		other := o
		other.Set = []string{set}
		if s, _ := mustLoadAsRun(t, path, other); s.Hash == first.Hash {
			t.Errorf("%s leaves the hash as it is", set)
		}
	}
	bundle := mustPack(t, path, o)
	copied, text := writeAsRun(t, asRun)
	if err := os.RemoveAll(dir); err != nil || strings.Count(text, "copy:") != 1 {
		t.Fatal(err, text)
	}
	again, _ := mustLoadAsRun(t, copied, o)
	packed, err := LoadBundle(bundle.Data, o)
	if err != nil || packed.Hash != first.Hash || again.Hash != first.Hash {
		t.Errorf("the copies differ from the scenario: %v", err)
	}
}

func TestInputsAndPointsComeFromSheets(t *testing.T) {
	files := &bundleSource{tolerant: true, files: map[string][]byte{
		"b.xlsx": []byte(workbooks(t)["libreoffice.xlsx"]),
	}}
	s, err := loadFrom(files, "s.yaml", []byte(fleet), fleetOptions(SetInputs("b.xlsx#Inputs")))
	if err != nil {
		t.Fatal(err)
	}
	if want := mustLoadFleet(t, "time,entity,input,speed\n90 s,anna,steer,2.5 m/s\n"); s.Hash != want.Hash {
		t.Error("the inputs differ from those in CSV")
	}
	text := plainParam + "sweep: {table: b.xlsx#Points}\nmappings: {sweep.table: {values: {share: {0.125: 12.5%}}}}\n"
	sweep, err := openTemplate(files, "s.yaml", []byte(text), Options{Models: testModels()})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for point := range sweep.first.points {
		for _, level := range sweep.first.levels(point) {
			got = append(got, level.Text)
		}
	}
	if fmt.Sprint(got) != "[2 0.1 5 0.125]" {
		t.Errorf("the points are %v", got)
	}
}

func TestAPercentageThatHasLostItsFormatIsNamed(t *testing.T) {
	type row struct {
		Share float64 `col:"share"`
	}
	got, b := bindSheet[[]row](t, "percents.xlsx")
	if !slices.Equal(got, []row{{0.8}, {0.008}, {0.8}}) {
		t.Errorf("got %v", got)
	}
	wantLines(t, "percents", warningLines(b.warnings), `Shares!A3: .*0.8 is no percentage, unlike 80%`)
}
