package workbook_test

import (
	"fmt"
	"html"
	"strings"
	"testing"

	"github.com/simnode/simnode/scenario/internal/workbook"
)

// summariesIn returns the cells that sum up their column, in a sheet that has some rows.
func summariesIn(t *testing.T, rows string) string {
	t.Helper()
	sheet, f := workbook.Read("b.xlsx#One", section(book(rows, "").zip()))
	if f != nil {
		t.Fatal(f)
	}
	var names []string
	for row := 1; row < 20; row++ {
		for column := 1; column < 5; column++ {
			if sheet.At(row, column).Origin.IsSummary() {
				names = append(names, fmt.Sprint(workbook.ColumnName(column), row))
			}
		}
	}
	return strings.Join(names, " ")
}

// inColumnB returns rows with formulas from B10 down.
func inColumnB(formulas ...string) (rows string) {
	for i, f := range formulas {
		rows += fmt.Sprintf(`<row r="%d"><c r="B%[1]d"><f>%s</f><v>1</v></c></row>`, 10+i, html.EscapeString(f))
	}
	return rows
}

func TestFormulasThatSumUpTheirColumn(t *testing.T) {
	for _, f := range []string{
		"SUM(B2:B9)", "sum( $B$2:$B$9 )", "+SUM(A2:C9)", "SUM(B11:B40)", "SUM(B4,B9)", "B4+B9", "SUM(B2:B9)/8",
		"SUBTOTAL(9,B9:B9)", "AVERAGE(B2:B9)", "ROUND(MEDIAN(B2:B9),1)", "_xlfn.STDEV.S(B2:B9)", "COUNTA(B2:B9)",
		`SUMIF(A2:A9,"x",B2:B9)`, "SUMPRODUCT(A2:A9,B2:B9)/SUM(A2:A9)", "SUBTOTAL(109,Talks[duration (min)])",
	} {
		if got := summariesIn(t, inColumnB(f)); got != "B10" {
			t.Errorf("=%s is no summary", f)
		}
	}
	for _, f := range []string{
		"A10*60", "B9+1", "B9+A10", "SUM(A$2:A10)", "SUM(A2:A9)", "SUM(C10:D10)", "SUM(B9,A10)", "MAX(B8,B9)+A10",
		"1-SUM(B2:B9)", "2*B9-B8", "AVERAGE(B9,B11)", "SUM(Raw!B2:B9)", "SUM('My data'!$B$2:$B$9)", "MAX(B9,0)",
		"VLOOKUP(5,A2:B9,2)", "SUM(Calls[duration])", "SUM(AB2:AB9)", "SUM(", "SUM(B9:B2)", "SUM(B0:B99999999999)",
	} {
		if got := summariesIn(t, inColumnB(f)); got != "" {
			t.Errorf("=%s is a summary", f)
		}
	}
}

func TestAFormulaThatIsFilledDownIsNoSummary(t *testing.T) {
	shared := func(cells string) string {
		return `<row r="10"><c r="B10"><f t="shared" si="0" ref="` + cells + `">SUM(B2:B9)</f><v>1</v></c>`
	}
	const follower = `<f t="shared" si="0"/><v>1</v></c></row>`
	for _, c := range [][2]string{
		{inColumnB("MAX(B$2:B9)+1", "MAX(B$2:B10)+1", "MAX(B$2:B11)+1"), ""},
		{inColumnB("B8+B9", "B9+B10"), ""},
		{inColumnB("SUM(B2:B9)", "AVERAGE(B2:B10)"), "B10 B11"},
		{inColumnB("SUBTOTAL(9,B6:B9)", "SUBTOTAL(9,B2:B9)"), "B10 B11"},
		{shared("B10:B11") + `</row><row><c r="B11">` + follower, ""},
		{shared("B10:C10") + `<c>` + follower, "B10 C10"},
	} {
		if got := summariesIn(t, c[0]); got != c[1] {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
}
