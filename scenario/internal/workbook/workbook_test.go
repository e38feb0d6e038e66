package workbook_test

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"fmt"
	"html"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

const (
	index      = "xl/workbook.xml"
	firstSheet = "xl/worksheets/1.xml"
	shared     = "xl/sharedStrings.xml"
	styles     = "xl/styles.xml"
)

// parts holds the files of a workbook by name.
type parts map[string]string

func relations(kindsAndTargets ...string) string {
	text := "<Relationships>"
	for pair := range slices.Chunk(kindsAndTargets, 2) {
		text += fmt.Sprintf(`<Relationship Id=%q Type="http://x/%s" Target=%[1]q/>`, pair[1], pair[0])
	}
	return text + "</Relationships>"
}

func worksheet(rows string) string {
	return "<worksheet><sheetData>" + rows + "</sheetData></worksheet>"
}

// book returns a workbook whose sheet One has some rows. Its style 1 has the format code.
func book(rows, code string) parts {
	return parts{
		"_rels/.rels": relations("officeDocument", index),
		index: `<workbook><sheets><sheet name="One" r:id="worksheets/1.xml"/>` +
			`<sheet name="It's #2!" r:id="/XL/worksheets/2.xml"/></sheets><definedNames>` +
			`<definedName name="Block">One!$B$2:$C$3</definedName>` +
			`<definedName name="Gone">#REF!</definedName></definedNames></workbook>`,
		"xl/_rels/workbook.xml.rels": relations("worksheet", "worksheets/1.xml",
			"worksheet", "/XL/worksheets/2.xml", "styles", "styles.xml", "sharedStrings", "sharedStrings.xml"),
		firstSheet:                       worksheet(rows),
		"xl/worksheets/2.xml":            worksheet(`<row><c s="1"/></row>`),
		"xl/worksheets/_rels/1.xml.rels": relations("table", "../tables/1.xml"),
		"xl/tables/1.xml":                `<table displayName="Sums" ref="A1:B3" totalsRowCount="1"/>`,
		shared: `<sst><si><r><t>ri</t></r><r><rPr/><t>ch</t></r><rPh><t>sound</t></rPh></si>` +
			`<si><t>a_x000D_&#10;"b" _x005F_x0041_</t></si></sst>`,
		styles: `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="` + html.EscapeString(code) +
			`"/></numFmts><cellXfs><xf/><xf numFmtId="164"/><xf numFmtId="14"/></cellXfs></styleSheet>`,
	}
}

func (p parts) with(name, content string) parts {
	p[name] = content
	return p
}

// zip returns the file. Its parts are not compressed, which is faster.
func (p parts) zip(more ...func(*zip.Writer)) []byte {
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for _, name := range slices.Sorted(maps.Keys(p)) {
		w, _ := z.CreateHeader(&zip.FileHeader{Name: name})
		_, _ = io.WriteString(w, p[name])
	}
	for _, add := range more {
		add(z)
	}
	_ = z.Close() // A buffer takes everything.
	return file.Bytes()
}

func section(data []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))
}

// read returns the text of a table, or its flaw.
func read(choice string, data []byte) string {
	sheet, f := workbook.Read("b.xlsx"+choice, section(data))
	if f != nil {
		return f.String()
	}
	return strings.TrimSuffix(sheet.Text(), "\n")
}

func TestFormatsGiveTheMeaningOfNumbers(t *testing.T) {
	for _, c := range [][3]string{
		{"General", "0.10000000000000001", "0.1"},
		{"General", "1.5E-3", "0.0015"},
		{"General", "-2E+30", "-2e30"},
		{"General", "12345678901234567890", "12345678901234567890"},
		{"General", "NaN", "#NUM!"},
		{"#,##0.0;[Red](#,##0.0)", "-1234.567", "-1234.567"},
		{"0.00E+00", "1200", "1200"},
		{`_-* #,##0.00\ "€"_-;\-* #,##0.00\ "€"_-;_-* "-"??\ "€"_-;_-@_-`, "5", "5"},
		{"00000", "501", "00501"},
		{"0%", "0.07", "7%"},
		{"0.0%", "-0.00012", "-0.012%"},
		{`0"%"`, "7", "7%"},
		{`0.0\ \k\m`, "7", "7 km"},
		{`General" min"`, "7", "7 min"},
		{`0.0,"km"`, "7000", "7000"},
		{`0 "shops"`, "7", "7"},
		{"[$-409]d\\-mmm\\-yy;@", "45352", "2024-03-01"},
		{"DD.MM.YYYY", "45352.25", "2024-03-01 06:00:00"},
		{"mmm", "45352", "2024-03-01"},
		{"m/d/yy h:mm", "45352.999999999", "2024-03-02 00:00:00"},
		{"yyyy-mm-dd", "59", "1900-02-28"},
		{"yyyy-mm-dd", "61", "1900-03-01"},
		{"yyyy-mm-dd", "-1", "########"},
		{"yyyy-mm-dd", "1e300", "########"},
		{"yyyy-mm-dd hh:mm:ss", "0.5", "12:00:00"},
		{"h:mm", "0.33333333218", "08:00:00"},
		{"h:mm", "1", "24:00:00"},
		{"h:mm", "45352.25", "2024-03-01 06:00:00"},
		{"[$-F400]h:mm:ss\\ AM/PM", "0.75", "6:00:00 PM"},
		{"mm:ss.0", "0.00104745370370370", "00:01:30.5"},
		{"[h]:mm", "1.25", "30:00:00"},
		{"[mm]", "-0.125", "-03:00:00"},
		{`d "days" hh:mm`, "2.5", "60:00:00"},
	} {
		data := book(`<row><c s="1"><v>`+c[1]+`</v></c></row>`, c[0]).zip()
		if got := read("", data); got != c[2] {
			t.Errorf("%s as %s: got %s, want %s", c[1], c[0], got, c[2])
		}
	}
}

func cellCases() map[string]string {
	return map[string]string{
		`<c t="s"><v>0</v></c>`:                                 `"rich"`,
		`<c t="s"><v>1</v></c>`:                                 "\"a\n\"\"b\"\" _x0041_\"",
		`<c t="inlineStr"><is><t> a&amp;b </t></is></c>`:        `"a&b"`,
		`<x:c t="b"><x:v>0</x:v></x:c>`:                         "FALSE",
		`<c t="d"><v>2024-03-01T06:00:00</v></c>`:               `"2024-03-01T06:00:00"`,
		`<c s="2"><v>45352</v></c>`:                             "2024-03-01",
		`<c s="99"><v>5</v></c>`:                                "5",
		`<c><f>0.1*3</f><v>0.30000000000000004</v></c>`:         "0.3",
		`<c><v>0.30000000000000004</v></c>`:                     "0.30000000000000004",
		`<c><f>1-1</f><v>0</v></c>`:                             "0",
		`<c><f>A1</f><v/></c>`:                                  "=(no stored value)",
		`<c t="str"><f>""</f><v></v></c><c><v>1</v></c>`:        "1",
		`<c t="e"><f>1/0</f><v>#DIV/0!</v></c>`:                 "#DIV/0!",
		`<c r="B1"><v>1</v></c><c r="XFD1"><v>2</v></c>`:        "1\t2",
		`<c t="s"><v>2</v></c>`:                                 "the cell A1 refers to a text that is missing",
		`<c r="B1"><v>1</v></c><c r="A1"><v>2</v></c>`:          "out of place",
		`<c r="XFE1"><v>1</v></c>`:                              "out of place",
		`<c><v>1</v></c></row><row r="1048577"><c><v>2</v></c>`: "impossible number",
	}
}

func TestCellsOfAllTypes(t *testing.T) {
	for cells, want := range cellCases() {
		got := read("", book("<row>"+cells+"</row>", "").zip())
		if got != want && !(strings.Contains(got, "damaged") && strings.Contains(got, want)) {
			t.Errorf("%s: got %q, want %q", cells, got, want)
		}
	}
}

const nine = `<row><c><v>1</v></c><c><v>2</v></c><c><v>3</v></c></row>` +
	`<row><c><v>4</v></c><c><v>5</v></c><c><v>6</v></c></row>` +
	`<row><c><v>7</v></c><c><v>8</v></c><c><v>9</v></c></row>`

func TestChoices(t *testing.T) {
	data := book(nine, "").zip()
	for choice, want := range map[string]string{
		"":                 "1\t2\t3\n4\t5\t6\n7\t8\t9",
		"#one!b2:b3":       "5\n8",
		"#'One'!C2:C":      "6\n9",
		"#One!3:3":         "7\t8\t9",
		"#A:A":             "1\n4\n7",
		"#block":           "5\t6\n8\t9",
		"#Sums":            "1\t2\n4\t5",
		"#It's #2!":        `the workbook has no data in the sheet "It's #2!"`,
		"#'It''s #2!'!A:B": `the sheet "It's #2!" has no data in A1:B1048576`,
		"#One!C3:A1":       `"C3:A1" is not a range`,
		"#One!A3":          `"A3" is not a range`,
		"#Two!A:B":         `the workbook has no sheet "Two"; its sheets are "One", "It's #2!"`,
		"#Blok":            `the workbook has no sheet "Blok"; did you mean "Block"?`,
		"#Gone":            `the name "Gone" stands for "#REF!"`,
	} {
		got := read(choice, data)
		if isFlaw := strings.Contains(want, " "); got != want && !(isFlaw && strings.HasPrefix(got, want)) {
			t.Errorf("%s: got %q, want %q", choice, got, want)
		}
	}
}

func TestCSVKeepsRowsOnTheirLinesAndNumbersUnambiguous(t *testing.T) {
	data := book(`<row r="2"><c t="s"><v>1</v></c><c><v>1.234</v></c></row>`, "").zip()
	sheet, _ := workbook.Read("b.xlsx", section(data))
	if got := string(sheet.CSV()); got != "\n\"a \"\"b\"\" _x0041_\",1.2340\n" {
		t.Errorf("got %q", got)
	}
}

// padded adds a part with a megabyte of spaces, which claims to have the given size.
func padded(name string, size uint64) func(*zip.Writer) {
	return func(z *zip.Writer) {
		var packed bytes.Buffer
		w, _ := flate.NewWriter(&packed, flate.BestSpeed)
		_, _ = w.Write(bytes.Repeat([]byte(" "), 1<<20))
		_ = w.Close()
		raw, _ := z.CreateRaw(&zip.FileHeader{
			Name: name, Method: zip.Deflate, CompressedSize64: uint64(packed.Len()), UncompressedSize64: size,
		})
		_, _ = raw.Write(packed.Bytes())
	}
}

func TestUnreadableFilesAreRefusedWithTheCause(t *testing.T) {
	good := book(nine, "").zip()
	longText := "<sst><si><t>" + strings.Repeat("x", 100_000) + "</t></si></sst>"
	repeated := "<row>" + strings.Repeat(`<c t="s"><v>0</v></c>`, 3000) + "</row>"
	compound := "\xd0\xcf\x11\xe0"
	for _, c := range []struct {
		data []byte
		want string
	}{
		{book(nine, "").zip(padded(firstSheet, 1<<40)), "unpacks to more than 256 MiB"},
		{book(nine, "").zip(padded(shared, csvtext.MaxTable)), "unpacks to more than 256 MiB"},
		{book(nine, "").zip(padded(styles, 1<<26)), "unpacks to more than 32 MiB"},
		{book(nine, "").zip(padded(firstSheet, 100)), "damaged: zip"},
		{book(repeated, "").with(shared, longText).zip(), "larger than 256 MiB as text"},
		{book("", "").with(firstSheet, "<worksheet><sheetData>"+nine).zip(), "damaged: unexpected EOF"},
		{bytes.Replace(good, []byte("<v>5"), []byte("<v>6"), 1), "damaged: zip: checksum"},
		{good[:len(good)/2], "damaged"},
		{parts{"_rels/.rels": relations("officeDocument", "xl/workbook.bin")}.zip(), ".xlsb"},
		{parts{"mimetype": "", "content.xml": ""}.zip(), ".ods"},
		{parts{"a.csv": ""}.zip(), "not a workbook"},
		{[]byte(compound), "(.xls); save it as"},
		{[]byte(compound + strings.Join(strings.Split("EncryptedPackage", ""), "\x00")), "without a password"},
	} {
		if got := read("", c.data); !strings.Contains(got, c.want) {
			t.Errorf("got %.200q, want %q", got, c.want)
		}
	}
}

// checkSheet checks that the text of any workbook splits into exactly the cells of its sheet.
func checkSheet(t *testing.T, choice string, data []byte) {
	sheet, f := workbook.Read("b.xlsx#"+choice, section(data))
	if f != nil {
		if f.Text == "" || f.Help == "" {
			t.Fatalf("the flaw %q lacks its text or its help", f)
		}
		return
	}
	s := csvtext.Scanner{Text: sheet.Text(), Separator: workbook.Separator, Line: sheet.FirstRow(), ByRow: true}
	for !s.AtEnd() {
		row, err := s.Next(nil)
		if err != nil {
			t.Fatalf("row %d: %v", err.Line, err.Flaw)
		}
		for i, c := range row {
			stored := sheet.At(c.Line, sheet.Column(i))
			isFormulaText := strings.HasPrefix(stored.Text, `="`) // The scanner reads ="007" as 007.
			if c.Text != stored.Text && !isFormulaText {
				t.Fatalf("got %+v for %+v", c, stored)
			}
		}
	}
	sheet.CSV()
	sheet.MergedInto(sheet.Column(0), 0)
}

// FuzzParts changes the XML, which a checksum keeps FuzzFile from reaching.
func FuzzParts(f *testing.F) {
	names := slices.Sorted(maps.Keys(book("", "")))
	const rows = nine + `<row hidden="1"><c s="1"><v>45352.25</v></c><c t="s"><v>1</v></c></row>`
	for i, name := range names {
		f.Add(uint8(i), book(rows, "0%")[name], `[$-409]h:mm AM/PM;0.0,"km"`, []string{"", "Block", "Sums", "One!A2:C"}[i%4])
	}
	for cells := range cellCases() {
		f.Add(uint8(slices.Index(names, firstSheet)), worksheet("<row>"+cells+`</row><mergeCell ref="A1:B2"/>`), "[h]:mm", "")
	}
	f.Fuzz(func(t *testing.T, part uint8, content, code, choice string) {
		checkSheet(t, choice, book(rows, code).with(names[int(part)%len(names)], content).zip())
	})
}

func FuzzFile(f *testing.F) {
	f.Add(book(nine, "0%").zip())
	f.Fuzz(func(t *testing.T, data []byte) { checkSheet(t, "", data) })
}
