package csvtext

import (
	"encoding/csv"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// standardRows reads a text with encoding/csv, set up for a dialect. It returns nil for an error.
func standardRows(text string, separator byte, d Dialect) [][]string {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = rune(separator)
	r.FieldsPerRecord = -1
	r.TrimLeadingSpace = d != Strict && separator != '\t'
	r.LazyQuotes = d == Lax
	rows, err := r.ReadAll()
	if d == Inches && errors.Is(err, csv.ErrBareQuote) {
		return standardRows(text, separator, Lax)
	}
	return rows
}

func scannedRows(text string, separator byte, d Dialect) (rows [][]string) {
	for s := NewScanner(text, separator, d); ; {
		row, err := s.Next(nil)
		if err != nil {
			return nil
		} else if row == nil {
			return rows
		}
		var texts []string
		for _, c := range row {
			texts = append(texts, c.Text)
		}
		rows = append(rows, texts)
	}
}

func compareWithStandard(t *testing.T, text string, separators string) {
	for _, separator := range []byte(separators) {
		for _, d := range []Dialect{Strict, Lax, Inches} {
			if d == Inches && strings.Contains(text, "\n") {
				continue // encoding/csv cannot change its rules from row to row.
			}
			want := standardRows(text, separator, d)
			if got := scannedRows(text, separator, d); !reflect.DeepEqual(got, want) {
				t.Fatalf("%q in dialect %d with %q: got %q, want %q", text, d, separator, got, want)
			}
			if got := Split(text, separator, d); (got != nil) != (len(want) == 1) || got != nil && !reflect.DeepEqual(got, want[0]) {
				t.Fatalf("%q in dialect %d with %q: split into %q, but the rows are %q", text, d, separator, got, want)
			}
		}
	}
}

func TestPlainDialectsReadAllShortTextsAsTheStandardLibraryDoes(t *testing.T) {
	var extend func(text string)
	extend = func(text string) {
		compareWithStandard(t, text, ",")
		if len(text) < 6 {
			for _, c := range "a\", \n\r" {
				extend(text + string(c))
			}
		}
	}
	extend("")
}

func FuzzPlainDialects(f *testing.F) {
	for _, text := range []string{`12","a"b,"c`, `"a"b,12"`, " \"a\"\t \"b\"\"c\"", "\u00a0\"a;b\";=\"007\"|\xff", "a,\"b\r\nc\"\r\n\r\n,\r"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { compareWithStandard(t, text, Separators) })
}

func TestOnlySpreadsheetsHaveSpacesAroundQuotesAndALongestRow(t *testing.T) {
	if got := fmt.Sprintf("%q", scannedRows(" a , \"b \" ,=\"007\"\n,,\n\"\"", ',', Spreadsheet)); got != `[["a" "b " "007"] [""]]` {
		t.Errorf("got %s, want [[\"a\" \"b \" \"007\"] [\"\"]]", got)
	}
	long := strings.Repeat("x", MaxRow+1)
	if Split(long, ',', Spreadsheet) != nil || Split(long, ',', Strict) == nil {
		t.Error("MaxRow must limit the dialect Spreadsheet alone")
	}
}
