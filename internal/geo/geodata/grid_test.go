package geodata

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

const hill = `ncols 3
nrows 2
xllcorner 100
yllcorner 200
cellsize 10
NODATA_value -1
1 2 -1
4 8 6.5
`

func mustGrid(t testing.TB, text string, earth bool) *Grid {
	t.Helper()
	g, err := ReadGrid("", []byte(text), nil, earth)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func TestHeightsAreBilinearBetweenTheCentres(t *testing.T) {
	g, err := ReadGrid("", []byte(hill), nil, false)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []sim.Vec{
		{X: 105, Y: 215, Z: 1}, {X: 125, Y: 205, Z: 6.5}, {X: 110, Y: 205, Z: 6}, {X: 110, Y: 210, Z: 3.75},
		{X: 100, Y: 200, Z: 4}, {X: 110, Y: 220, Z: 1.5}, // the edge
		{X: 125, Y: 215}, {X: 99, Y: 205}, {X: math.NaN()}, // the sea, and outside
	} {
		if got := g.Height(want); got != want.Z {
			t.Errorf("%v: got %v", want, got)
		}
	}
	if len(g.Warnings) > 0 || g.Voids.Sea != 1 {
		t.Errorf("got %v and %+v, want a cell of sea without a warning", g.Warnings, g.Voids)
	}
}

func TestAllFormsOfAGridReadTheSame(t *testing.T) {
	want := mustGrid(t, hill, false)
	want.Warnings = nil
	for _, text := range []string{
		"  NROWS\t2\nDY 10\nDX 10\nYLLCENTER 205\nXLLCenter 105\nNCOLS 3\n1 2\n-9999 4\n\n8\n6.5",
		"ncols 3\nnrows 2\nxllcorner 100,0\nyllcorner 200\ncellsize 10\nnodata_value nan\n1 2 -nan 4 8 6,5",
		"ncols 3\nnrows 2\nxllcorner 1e2\nyllcorner 200\ncellsize 10\nnodata_value -3.4028234663852886e+38\n1 2 -3.402823e+38 4 8 6.5",
	} {
		got := mustGrid(t, text, false)
		got.Warnings = nil
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v", text, got)
		}
	}
}

func badGrids() map[string]string {
	with := func(old, text string) string { return strings.Replace(hill, old, text, 1) }
	return map[string]string{
		"II*\x00":                                    "TIFF",
		with("nrows 2", "nrows two"):                 `line 2: nrows is "two"`,
		with("nrows 2", "nrows 3"):                   "line 8: the file ends after 6 of 3 by 3 values",
		with("nrows 2", "nrows 2e7"):                 "3 by 20000000 cells, more than 40000000",
		with("ncols 3\nnrows 2", "ncols 2\nnrows 3"): "2 lines of 3 values, but the header has ncols 2 and nrows 3; swap them",
		with("cellsize 10", "cellsize 1e-10"):        "out of range",
		with("xllcorner 100", "xllcorner 1e13"):      "out of range",
		with("6.5", "-31000"):                        `line 8: "-31000" is not a valid height; expected metres; if it marks missing data, declare it as NODATA_value`,
		with("6.5", "inf"):                           "is not a finite number",
	}
}

func TestBadGridsAreRefusedWithTheirPlace(t *testing.T) {
	for text, want := range badGrids() {
		if _, err := ReadGrid("", []byte(text), nil, false); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
	if _, err := ReadGrid("", []byte(hill), nil, true); err == nil || !strings.Contains(err.Error(), "looks projected") {
		t.Errorf("metres on the earth: %v", err)
	}
	if g := mustGrid(t, "ncols 1 nrows 1 xllcorner 8 yllcorner 47 cellsize 0.001 5", false); !strings.Contains(fmt.Sprint(g.Warnings), "look like degrees") {
		t.Errorf("degrees on a plane: %v", g.Warnings)
	}
}

func FuzzReadGrid(f *testing.F) {
	f.Add([]byte(hill), false, 105.0, 215.0, 1e300, 0.0)
	f.Add([]byte("ncols 2 nrows 1 xllcorner -180 yllcorner -90 cellsize 180 5 6"), true, 180.0, 89.9, 0.0, 89.9)
	for text := range badGrids() {
		f.Add([]byte(text), false, 0.0, 0.0, 1.0, 1.0)
	}
	f.Fuzz(func(t *testing.T, data []byte, earth bool, x1, y1, x2, y2 float64) {
		g, err := ReadGrid("", data, nil, earth)
		if err != nil {
			return
		}
		a, b := sim.Vec{X: x1, Y: y1, Z: 3}, sim.Vec{X: x2, Y: y2, Z: 7}
		if z := g.Height(a); !(z >= g.bottom-graze && z <= g.top+graze) {
			t.Fatalf("the height %v is not from %v to %v", z, g.bottom, g.top)
		}
		if g.Visible(a, b, 1) != g.Visible(b, a, 1) {
			t.Fatal("the directions differ")
		}
	})
}
