package sim

import (
	"bytes"
	"compress/gzip"
	"reflect"
	"strings"
	"testing"
)

const rasterHead = "ncols 3\nnrows 2\nxllcorner 100\nyllcorner -20\ncellsize 10\nNODATA_value -9999\n"

func TestRasterAsPeopleSaveIt(t *testing.T) {
	const clean = rasterHead + "1 2.5 3\n4 5 -6\n"
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write([]byte(clean))
	_ = z.Close()
	want := &Raster{Lattice{Width: 3, Height: 2, Size: 10, Origin: Vec{X: 100, Y: -20}}, []float64{4, 5, -6, 1, 2.5, 3}}
	for name, text := range map[string]string{
		"clean":          clean,
		"gzip":           packed.String(),
		"Windows":        "\ufeff" + strings.ReplaceAll(clean, "\n", " \r\n") + "\r\n\x1a",
		"UTF-16":         "\xff\xfe" + strings.Join(strings.Split(clean, ""), "\x00") + "\x00",
		"capitals, tabs": strings.ReplaceAll(strings.ToUpper(clean), " ", "\t"),
		"decimal commas": strings.ReplaceAll(clean, ".", ","),
		"wrapped rows":   "\n" + rasterHead + "\n1 25e-1\n3 4 5\n-6",
		"centres":        "nrows 2\nncols 3\nxllcenter 105\nyllcenter -15\ndx 10\ndy 10\n1 2.5 3 4 5 -6",
	} {
		if got, err := ReadRaster(File{Name: "a.asc", Data: []byte(text)}); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	if got := want.AtPosition(Vec{X: 119.9, Y: -10}); got != 2.5 {
		t.Errorf("the value at a position is %v", got)
	}
	got, err := ReadRasterWithHoles(File{Name: "a.asc", Data: []byte(rasterHead + "nan 2.5 3\n4 -9999.0 -6\n")}, 7)
	if err != nil || !reflect.DeepEqual(got.Values, []float64{4, 7, -6, 7, 2.5, 3}) {
		t.Errorf("with holes: %+v, %v", got, err)
	}
}

func TestRasterErrorsNameThePlace(t *testing.T) {
	const values = "1 2 3\n4 5 6\n"
	change := func(from, to string) string { return strings.Replace(rasterHead, from, to, 1) + values }
	for _, c := range [][2]string{
		{strings.Replace(rasterHead, "NODATA_value -9999\n", "", 1) + "1 2 3\n4 -9999 6", "column 2 has no data (-9999)"},
		{strings.Replace(rasterHead, "-9999", "-3.4028234663852886e+38", 1) + "1 2 3\n4 -3.4028235e+38 6", "column 2 has no data"},
		{rasterHead + "1 2 3\n4 -9999 6", "a.asc:8: row 2 from the top, column 2 has no data (-9999), at position 115, -15"},
		{rasterHead + "1 2 3\n4 -nan 6", "a.asc:8: row 2 from the top, column 2 has no data (-nan)"},
		{rasterHead + "-9999 2 3\n4 5 6", "gdal raster fill-nodata FILE"},
		{rasterHead + "1 2 3\n4 1e999 6", `a.asc:8: "1e999" in row 2 from the top, column 2 is not a finite number`},
		{rasterHead + "1 2\n3 4\n5 6", "a.asc: there are 3 lines of 2 values, but the header has ncols 3 and nrows 2; swap them"},
		{change("cellsize 10", "dx 10\ndy 20"), "square cells"},
		{change("nrows", "ncols"), "a.asc:2: the header specifies ncols twice"},
		{change("nrows 2", "nrows 1e12"), "not from 1 to 268435456"},
		{change("nrows 2", "nrows 50000000"), "too short for 3 by 50000000 values"},
		{change("xllcorner 100", "xllcorner 1e300"), "cannot be distinguished"},
	} {
		if _, err := ReadRaster(File{Name: "a.asc", Data: []byte(c[0])}); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%q: %v; want %q", c[0], err, c[1])
		}
	}
}

func FuzzReadRaster(f *testing.F) {
	f.Add([]byte(rasterHead + "1 2.5 3\n4 -9999 -6\n"))
	f.Add([]byte("NCOLS 1\r\nNROWS 1\r\nXLLCENTER 0,5\r\nYLLCENTER 0\r\nDX 1\r\nDY 1\r\nnodata_value nan\r\n7"))
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := ReadRasterWithHoles(File{Name: "a.asc", Data: data}, 0)
		if err != nil {
			return
		}
		last := Cell{r.Width - 1, r.Height - 1}
		if len(r.Values) != r.Width*r.Height || r.CellAt(r.Centre(last)) != last || !finite(r.At(last)) {
			t.Errorf("an unusable raster: %+v", r)
		}
	})
}
