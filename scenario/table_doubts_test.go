package scenario

import (
	"archive/zip"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// testBook is a workbook with the one sheet Data.
type testBook struct {
	// rows has a line for each row, with commas between the cells. A cell with a formula is written
	// as its value followed by the formula, as in 5=A1+A2.
	rows string
	// afterSheets and afterRows are further XML in the index and in the sheet.
	afterSheets, afterRows string
	// table holds the attributes of an Excel table.
	table string
	// hiddenRow is the number of a hidden row, or 0.
	hiddenRow int
}

func cellXML(text string) string {
	value, formula, hasFormula := strings.Cut(text, "=")
	if hasFormula {
		return "<c><f>" + html.EscapeString(formula) + "</f><v>" + value + "</v></c>"
	} else if _, err := strconv.ParseFloat(value, 64); err == nil {
		return "<c><v>" + value + "</v></c>"
	}
	return `<c t="inlineStr"><is><t>` + html.EscapeString(value) + "</t></is></c>"
}

func (b testBook) file() string {
	var rows strings.Builder
	for i, line := range strings.Split(b.rows, "\n") {
		fmt.Fprintf(&rows, `<row hidden="%t">`, i+1 == b.hiddenRow)
		for text := range strings.SplitSeq(line, ",") {
			rows.WriteString(cellXML(text))
		}
		rows.WriteString("</row>")
	}
	relation := func(kind, target string) string {
		return fmt.Sprintf(`<Relationships><Relationship Id="1" Type="x/%s" Target=%q/></Relationships>`, kind, target)
	}
	var file strings.Builder
	z := zip.NewWriter(&file)
	for _, part := range [][2]string{
		{"_rels/.rels", relation("officeDocument", "book.xml")},
		{"book.xml", `<workbook><sheets><sheet name="Data" id="1"/></sheets>` + b.afterSheets + "</workbook>"},
		{"_rels/book.xml.rels", relation("worksheet", "sheet.xml")},
		{"sheet.xml", "<worksheet><sheetData>" + rows.String() + "</sheetData>" + b.afterRows + "</worksheet>"},
		{"_rels/sheet.xml.rels", relation("table", "table.xml")},
		{"table.xml", "<table " + b.table + "/>"},
	} {
		w, _ := z.CreateHeader(&zip.FileHeader{Name: part[0]})
		_, _ = io.WriteString(w, part[1])
	}
	_ = z.Close() // A builder takes everything.
	return file.String()
}

type talk struct {
	Duration float64 `col:"duration"`
	Clerk    string  `col:"clerk" optional:"yes"`
	Calls    int     `col:"calls" default:"1"`
}

// doubtsAbout returns the warnings about a table, or else its problems. It also reads the table
// as a stream, which must give the same.
func doubtsAbout[Row any](t *testing.T, name, content string) []string {
	t.Helper()
	file, _, _ := strings.Cut(name, "#")
	files := &bundleSource{tolerant: true, files: map[string][]byte{file: []byte(content)}}
	lines := func(b *binder) []string {
		if b.count > 0 {
			return strings.Split(b.err().Error(), "\n")
		}
		return warningLines(b.warnings)
	}
	_, whole := bindFrom[[]Row](t, files, name)
	_, streamed := bindFrom[sim.Rows[Row]](t, files, name)
	if fmt.Sprint(lines(whole)) != fmt.Sprint(lines(streamed)) {
		t.Errorf("%q gives %q, but streamed %q", content, lines(whole), lines(streamed))
	}
	return lines(whole)
}

func TestNumbersShowARowOfTotals(t *testing.T) {
	const nine = "2 9 7 5 3 10 8 6 4"
	for numbers, want := range map[string][]string{
		nine + " 54":                   {`^t.csv:11:1: rows: "54" may be a total: it is the sum .*\[refused: rows\]$`},
		"54 " + nine:                   {`^t.csv:2:1: .*is the sum of the rows below`},
		"256 128 64 32 16 8 4 2 1 1":   nil,
		nine + " 54 6 10":              {`^t.csv:11:1: .*is the sum`},
		nine + " 54.1":                 {`^t.csv:11:1: .*is the sum`},
		nine + " 4000 4054":            {`^t.csv:12:1: .*is the sum`},
		nine + " 1.5 5.55":             {`^t.csv:12:1: .*is the mean`},
		"4 7 9 20":                     {`^t.csv:5:1: .*is the sum`},
		"2 3 4 9 5 6 7 18 3 4 5 12 39": {`^t.csv:5:1: .*is the sum .*2 more like it`},
		"2 30 4 36 5 6 7 8 26 3 4 5 6 18 1 2 3 15": {`^t.csv:10:1: .*is the sum .*1 more like it`},

		nine:                           nil,
		nine + " 6":                    nil,
		nine + " 60":                   nil,
		"1 2 3":                        nil,
		"1 2 3 4 5 6 7 8 9 10":         nil,
		"1 1 1 3 2 1":                  nil,
		"5 10 15 30 60":                nil,
		"1 1 2 3 5 8 13 21 34 55 89":   nil,
		"1 1 2 4 8 16 32 64 128 256":   nil,
		"1 2 4 8 16 32 64 128 256 512": nil,
		"0 0 0 0 3 0 0 0 0 3":          nil,
		"1e9 1 1 1 1 1 1 1 1e9":        nil,
		strings.Repeat("1.25 ", 12):    nil,
	} {
		table := "duration\n" + strings.Join(strings.Fields(numbers), "\n")
		wantLines(t, numbers, doubtsAbout[talk](t, "t.csv", table), want...)
	}
	for table, want := range map[string][]string{
		"duration,calls\n4,1\n7,1\n9,2\n20,4":                                    {`^t.csv:5:1: .*is the sum`},
		"duration,calls\n4,1\n7,1\n9,1\n20,1":                                    nil,
		"clerk,duration\na,4\nb,7\nc,9\nDesk,20":                                 {`contains the sum`},
		"duration;clerk\n4,5;a\n7,25;\n9;c\n20,75;":                              {`^t.csv:5:1: .*is the sum`},
		"clerk,duration\na,4\nb,7\nSubtotal,11\nc,9\nd,1\nSubtotal,10\nTotal,21": {`^t.csv:4:1: .*totals row`, `^t.csv:7:1: .*totals row`},
		"clerk,duration\na,4\nb,7\nc,9\nTotal,20":                                nil,
		"duration,calls\n4,1\n7,2\n9,3\n20,1\n1,1\n2,2\n3,4":                     nil,
	} {
		wantLines(t, table, doubtsAbout[talk](t, "t.csv", table), want...)
	}
}

func TestALowerRowOfHeadingsThatReadsAsDataGetsAWarning(t *testing.T) {
	type van struct {
		Name string  `col:"name" optional:"yes"`
		Fuel float64 `col:"fuel" default:"60"`
	}
	wantLines(t, "two rows", doubtsAbout[van](t, "t.csv", "name,Tank\n,fuel\na,1\n"),
		`"Tank".*unused-input`, `^t.csv:2:2: .*looks like a heading.*unknown-name`)
	wantLines(t, "data", doubtsAbout[van](t, "t.csv", "name,Cargo\na,fuel\nb,milk\n"), `"Cargo".*unused-input`)
}

func TestAShareOfOneHalfIsNoTotal(t *testing.T) {
	type grade struct {
		Grade string  `col:"grade"`
		Share float64 `col:"share" also:"patients"`
	}
	for table, want := range map[string][]string{
		"share 5% 15% 30% 50%":      nil,
		"share 10% 10% 10% 20% 50%": nil,
		"share 0.1 0.1 0.1 0.2 0.5": nil,
		"share 10 10 10 20 50":      nil,
		"share 2 9 7 5 3 10 8 6 50": nil,
		"share 50 2 9 7 5 3 10 8 6": nil,
		"share 5% 15% 30% 50% 100%": {`contains the sum`},
		"patients 10 10 10 20 50":   {`contains the sum`},
	} {
		cells := strings.Fields(table)
		text := "grade," + cells[0]
		for i, share := range cells[1:] {
			text += "\n" + string(rune('a'+i)) + "," + share
		}
		wantLines(t, table, doubtsAbout[grade](t, "t.csv", text), want...)
	}
}

func TestRandomNumbersAreSeldomTakenForTotals(t *testing.T) {
	const columns = 10_000
	r := rand.New(rand.NewPCG(1, 2))
	alarms := 0
	for range columns {
		var f totalFinder
		for range 9 + r.IntN(50) {
			f.add(float64(1 + int(2*r.ExpFloat64()))) // Small whole numbers coincide most often.
		}
		if f.hasSums() || f.startsWithSum() || f.endsWithSum() {
			alarms++
		}
	}
	if alarms > columns/500 {
		t.Errorf("%d of %d columns seem to have totals", alarms, columns)
	}
}

func TestAFormulaShowsARowOfTotals(t *testing.T) {
	const top = "duration,clerk,_sum\n1,Ada,1=SUM(A$2:A2)\n2=A2+1,Ada,3=SUM(A$2:A3)\n"
	for rows, want := range map[string][]string{
		"3=SUM(A2:A3)":                    nil,
		"3=A2+A3,Both":                    {`^b.xlsx#Data!A4: rows: "3" may be a total: its formula sums up .*refused`},
		"1.5=AVERAGE(A2:A3),Mean\n5,Ben":  {`^b.xlsx#Data!A4: .*its formula`},
		"2=MAX(A2:A3)\n1=MIN(A2:A3)":      {`^b.xlsx#Data!A4: .*1 more like it`},
		"7,2=COUNTA(B2:B3)":               {`^b.xlsx#Data!B4: .*its formula`},
		"3=A3+1,Ada,6=SUM(A$2:A4)":        nil,
		"5,Ada,4=SUM(C2:C3)":              nil,
		"7=10-SUM(A2:A3),Ben\n8=A4+1,Ben": nil,
	} {
		wantLines(t, rows, doubtsAbout[talk](t, "b.xlsx", testBook{rows: top + rows}.file()), want...)
	}
	labelled := testBook{rows: "clerk,duration\nAda,1\nBen,2\nTotal,3=SUM(B2:B3)"}
	wantLines(t, labelled.rows, doubtsAbout[talk](t, "b.xlsx", labelled.file()))
}

func TestCellsNextToANamedRangeAreNamed(t *testing.T) {
	const named = `<definedNames><definedName name="Talks">Data!$B$1:$C$3</definedName></definedNames>`
	const top = ",clerk,duration\n,Ada,1\n,Ben,2\n"
	const below = `^b.xlsx#Data!B4: rows: this row is not read, since it lies below the range "Talks", which is B1:C3`
	for rows, want := range map[string][]string{
		top + ",Cy,5":                             {below + `; extend .*\[refused: rows\]$`},
		top + ",Cy,5\n,Di,6\n\n,Ed,7":             {below + ` \(and 1 more like it\)`},
		top + ",All,3=SUM(C2:C3)\n,Cy,5":          {`^b.xlsx#Data!B5: [^(]*$`},
		",clerk,duration,_x,Calls\n,Ada,1,,2":     {`^b.xlsx#Data!E1: .*this column is not read, since it lies beside`},
		"calls,clerk,duration\n2,Ada,1":           {`^b.xlsx#Data!A1: .*this column is not read`},
		top + "\n,Cy,5":                           nil,
		top + "x,,,y":                             nil,
		top + ",Total,3\n,# checked":              nil,
		",clerk,duration,,calls\n,Ada,1,,2":       nil,
		",clerk,duration,clerk,x\n,Ada,1,Ben,2\n": nil,
	} {
		book := testBook{rows: rows, afterSheets: named}.file()
		wantLines(t, rows, doubtsAbout[talk](t, "b.xlsx#talks", book), want...)
		wantLines(t, rows, doubtsAbout[talk](t, "b.xlsx#Data!B1:C3", book))
	}
	table := testBook{rows: top + ",Both,3", table: `displayName="Talks" ref="B1:C4" totalsRowCount="1"`}
	wantLines(t, "table", doubtsAbout[talk](t, "b.xlsx#Talks", table.file()))
	table.rows += "\n,Cy,5"
	wantLines(t, "table", doubtsAbout[talk](t, "b.xlsx#Talks", table.file()), `!B5: .*below the range "Talks"`)
}

func TestStaleFormulasAreNamedIfTheyAreRead(t *testing.T) {
	const (
		onLoad = `<calcPr fullCalcOnLoad="1"/>`
		read   = "clerk,duration\nAda,1\nBen,2=B2+1\nCy,5=B2*5"
		unread = "clerk,duration,_twice\nAda,1,2=B2*2\nBen,2,4=B3*2\nTotal,3=SUM(B2:B3)"
	)
	stale := []string{`^b.xlsx#Data!B3: rows: the workbook asks to be recalculated.*1 more like it.*\[refused: rows\]$`}
	for book, want := range map[testBook][]string{
		{rows: read, afterSheets: onLoad}:                                       stale,
		{rows: read, afterSheets: `<calcPr calcMode="manual" calcOnSave="0"/>`}: stale,
		{rows: read, afterSheets: `<calcPr calcCompleted="0"/>`}:                stale,
		{rows: read, afterRows: `<sheetCalcPr fullCalcOnLoad="true"/>`}:         stale,
		{rows: read, afterSheets: `<calcPr calcMode="manual"/>`}:                nil,
		{rows: read}:                        nil,
		{rows: unread, afterSheets: onLoad}: nil,
	} {
		wantLines(t, fmt.Sprint(book), doubtsAbout[talk](t, "b.xlsx", book.file()), want...)
	}
}

func TestASheetThatIsPassedAsCSVGetsTheSameWarnings(t *testing.T) {
	book := testBook{
		rows:        ",a,b\na,1=2-1,2\nb,3,4",
		afterSheets: `<definedNames><definedName name="Trips">Data!A1:B2</definedName></definedNames><calcPr fullCalcOnLoad="1"/>`,
	}
	b := &binder{files: diskSource{"s.yaml"}}
	if _, f := b.fileData("matrix", "b.xlsx#Trips", []byte(book.file())); f != nil {
		t.Fatal(f)
	}
	wantLines(t, book.rows, warningLines(b.warnings), `!C1: .*column is not read`, `!B2: .*recalculated`, `!A3: .*row is not read`)
}

func TestAHeaderOfTwoRowsIsRefusedAsSuch(t *testing.T) {
	type line struct {
		Name   string  `col:"name" key:"yes"`
		From   string  `col:"from"`
		Length float64 `col:"length" unit:"km"`
		Device string  `col:"device" optional:"yes"`
	}
	merged := func(rows string, ranges ...string) string {
		b := testBook{rows: rows}
		for _, r := range ranges {
			b.afterRows += `<mergeCell ref="` + r + `"/>`
		}
		return b.file()
	}
	const groups = "name,Bus,length (km),Protection,\n,from,,device,_far\na,b,4,fuse,"
	wantLines(t, "merged", doubtsAbout[line](t, "b.xlsx", merged(groups, "A1:A2", "C1:C2", "D1:E1")),
		`^b.xlsx#Data!A1: rows: the header has more than one row: the heading "name" is merged over A1:A2; unmerge`)
	wantLines(t, "CSV", doubtsAbout[line](t, "t.csv", groups),
		`^t.csv:2:2: rows: the header has two rows: the heading "from" is in line 2, but others are in line 1; put all`)
	wantLines(t, "lower", doubtsAbout[line](t, "t.csv", "name,Bus,Size,Protection\n,from,length (km),device\na,b,4,fuse"),
		`^t.csv:1:1: .*"name" is in line 1, but others are in line 2`)
	const upper = "name,from,length (km),Protection\n,,,device\na,b,4,fuse"
	wantLines(t, "upper", doubtsAbout[line](t, "b.xlsx", merged(upper, "A1:A2", "B1:B2", "C1:C2")),
		`!A2: .*belongs to a header that is merged over A1:A2`, `!C2: .*belongs to a header`)
	const units = "name,from,length\n,,km\na,b,4"
	wantLines(t, "units", doubtsAbout[line](t, "b.xlsx", merged(units, "A1:A2", "B1:B2")))
	wantLines(t, "among units", doubtsAbout[line](t, "t.csv", "name,from,length,Protection\n,,km,device\na,b,4,fuse"),
		`"Protection" is not used`, `^t.csv:2:6: .*"device" is in the row of units.*refused`)
	wantLines(t, "title", doubtsAbout[line](t, "t.csv", "Names\nfrom,length (km)\nb,4"), `has no column "name"`)
}
