package asciigrid

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/flaw"
)

const (
	head = "ncols 3\nnrows 2\nxllcorner 100\nyllcorner -20\ncellsize 10\nNODATA_value -1\n"
	hill = head + "1 2.5 -1\n4 5 -6\n"
	// filling is the value that read gives a hole.
	filling = 7
)

func read(text string) (r *Reader, values []float64, f *flaw.Flaw) {
	r = &Reader{MaxBytes: 1 << 20, MaxCells: 1000, MaxValue: 30_000}
	f = r.ReadHeader([]byte(text))
	if f != nil {
		return r, nil, f
	}
	values, f = r.ReadValues(func(c Cell) (float64, *flaw.Flaw) {
		if c.Hole {
			return filling, nil
		}
		return c.Value, nil
	})
	return r, values, f
}

// with returns hill with pairs of old and new text replaced.
func with(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(hill) }

func holes(mark, cell string) string {
	return with("value -1", "value "+mark, "2.5 -1", "2.5 "+cell)
}

func goodGrids() map[string]string {
	return map[string]string{
		"clean":                hill,
		"Windows":              "\ufeff" + with("\n", " \r\n") + "\r\n\x1a",
		"capitals and tabs":    strings.ToUpper(with(" ", "\t")),
		"no-break spaces":      with(" ", "\u00a0"),
		"decimal commas":       with(".", ",", "100", "100,0"),
		"one line":             with("\n", " "),
		"wrapped rows":         "\n" + head + "\n1 25e-1\n-1 4 5\n-6",
		"centres":              with("xllcorner 100", "xllcenter 105", "yllcorner -20", "yllcentre -15"),
		"dx and dy":            with("cellsize 10", "dy 10\ndx 10"),
		"dx alone":             with("cellsize", "dx"),
		"dy beside cellsize":   with("cellsize 10", "cellsize 10\ndy 10"),
		"nodata":               with("NODATA_value", "nodata"),
		"the default mark":     with("NODATA_value -1\n", "", "2.5 -1", "2.5 -9999.0"),
		"nan":                  holes("nan", "NaN"),
		"GDAL's -nan":          holes("-nan", "-nan"),
		"-NaN with other mark": holes("-1", "-NaN"),
		"infinity as the mark": holes("-inf", "-inf"),
		"a rounded mark":       holes("-3.4028234663852886e+38", "-3.402823e+38"),
		"a rounded whole mark": holes("-2147483647", "-2.14748e+09"),
	}
}

func TestAllFormsOfAGridReadTheSame(t *testing.T) {
	for name, text := range goodGrids() {
		r, values, f := read(text)
		if r.X != (Axis{3, 10, 100, 105}) || r.Y != (Axis{2, 10, -20, -15}) || !slices.Equal(values, []float64{4, 5, -6, 1, 2.5, filling}) {
			t.Errorf("%s: got axes %+v and %+v, values %v and flaw %v, "+
				"want {3 10 100 105}, {2 10 -20 -15} and [4 5 -6 1 2.5 %v]",
				name, r.X, r.Y, values, f, filling)
		}
	}
}

func TestAValueNearAnOrdinaryMarkIsData(t *testing.T) {
	if _, values, f := read(holes("-9999", "-9999.01")); f != nil || values[5] != -9999.01 {
		t.Errorf("got %v, %v; want -9999.01 at index 5", values, f)
	}
}

// badGrids maps a text to the line of its flaw and the start of the message.
func badGrids() map[string]string {
	return map[string]string{
		"":                                 "1: the file is not an ASCII grid",
		"1 2 3":                            "1: the file is not an ASCII grid",
		"\x1f\x8b":                         "0: the gzip file is damaged",
		head:                               "6: there are no values",
		with("nrows 2\n", ""):              "0: nrows is missing",
		with("nrows 2", "nrows 2.5"):       "0: nrows is missing or not from 1 to 1000",
		with("nrows 2", "nrows 1e12"):      "0: nrows is missing or not from 1 to 1000",
		with("nrows 2", "nrows two"):       `2: nrows is "two"`,
		with("nrows 2", "nrows 500"):       "0: the grid has 3 by 500 cells, more than 1000",
		with("nrows 2", "nrows 300"):       "0: the file is too short for 3 by 300 values",
		with("nrows 2", "nrows 3"):         "8: the file ends after 6 of 3 by 3 values; correct",
		with("nrows 2", "nrows 1"):         "8: the grid has more than 3 by 1 values; correct",
		with("nrows", "ncols"):             "2: the header specifies ncols twice",
		with("100", "nan"):                 `3: xllcorner is "nan"`,
		with("cellsize", "cellsiz"):        `5: "cellsiz" is neither a number nor a key`,
		with("size 10", "size 10 m"):       `5: "m" is neither a number nor a key`,
		with("cellsize", "dy"):             "0: the header has neither cellsize nor dx",
		with("size 10", "size 0"):          "0: the cell size is 0",
		"dy 20\n" + hill:                   "0: the header specifies both cellsize and dy",
		"xllcenter 1\n" + hill:             "0: the header specifies both xllcorner and xllcenter",
		with(" 5 ", " x "):                 `8: "x" in row 2 from the top, column 2 is not a finite number`,
		with(" 5 ", " inf "):               `8: "inf" in row 2`,
		with(" 5 ", " 0x1p2 "):             `8: "0x1p2" in row 2`,
		with(" 5 ", " 1,234.5 "):           `8: "1,234.5" in row 2`,
		head + "1 2\n4 5 6":                "8: the file ends after 5 of 3 by 2 values; line 7 has 2 values, but ncols is 3",
		head + "1 2 3 0\n4 5 6":            "8: the grid has more than 3 by 2 values; line 7 has 4 values",
		head + "1,2,3\n4,5,6":              `7: "1,2,3" is neither a number nor a key of the header; values are separated by spaces`,
		head + "1 2\n3 4\n\n5 6\n":         "0: there are 3 lines of 2 values, but the header has ncols 3 and nrows 2; swap them",
		with("s 3", "s 2", "ws 2", "ws 3"): "0: there are 2 lines of 3 values, but the header has ncols 2 and nrows 3; swap them",
	}
}

func TestBadGridsAreRefusedWithTheirLineAndCause(t *testing.T) {
	for text, want := range badGrids() {
		if r, _, f := read(text); !strings.HasPrefix(fmt.Sprintf("%d: %v", r.Line, f), want) {
			t.Errorf("%q: got %d: %v, want %s", text, r.Line, f, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, text := range goodGrids() {
		f.Add(text)
	}
	for text := range badGrids() {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		r, values, problem := read(text)
		unusable := func(x float64) bool { return math.IsNaN(x) || math.IsInf(x, 0) }
		if problem == nil && (len(values) == 0 || len(values) != r.X.Cells*r.Y.Cells || slices.ContainsFunc(values, unusable)) {
			t.Errorf("axes %+v by %+v: got %v, want a usable value for each cell", r.X, r.Y, values)
		}
	})
}
