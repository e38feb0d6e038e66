package geodata

import (
	"fmt"
	"math"
	"strings"
	"testing"
)

func TestNumbersOfATableArePlain(t *testing.T) {
	for cell, want := range map[string]string{
		"3.60000000000e+001": "36", "-1.25E-002": "-0.0125", "0.00000000000e+000": "0",
		"36,50": "36.5", "+0036": "36", ".5": "0.5", "1200": "1200", "0.100000000000000": "0.1",
		"123456789012345670": "123456789012345670", "1e300": "1e300", "nan": "nan", "n/a": "n/a",
	} {
		if got := (dbaseColumn{kind: 'F'}).value(cell); got != want {
			t.Errorf("%s gives %s, want %s", cell, got, want)
		}
	}
}

func TestADescribedMapIsMeasuredWhereItsFileLies(t *testing.T) {
	const europe = `PROJCS["ETRS_1989_LCC",GEOGCS["GCS_ETRS_1989",DATUM["D_ETRS_1989",
	SPHEROID["GRS_1980",6378137.0,298.257222101]]],PROJECTION["Lambert_Conformal_Conic"],
	PARAMETER["False_Easting",4000000.0],PARAMETER["False_Northing",2800000.0],
	PARAMETER["Central_Meridian",10.0],PARAMETER["Standard_Parallel_1",35.0],
	PARAMETER["Standard_Parallel_2",65.0],PARAMETER["Latitude_Of_Origin",52.0],UNIT["Meter",1.0]]`
	for _, c := range []struct {
		prj           string
		north, length float64
		warning       string
	}{
		{europe, 2700000, 10356, "distorts lengths here"},
		{"EPSG:3034", 2700000, 10356, "distorts lengths here"},
		{europe, 950000, 10000, "[]"}, // near a standard parallel
		{strings.Replace(europe, "Lambert_Conformal", "Equidistant", 1), 2700000, 10000, "may distort"},
	} {
		line := partsRecord(3, []float64{4000000, c.north, 4010000, c.north})
		f := mustRead(t, zipped("a.shp", shp(line), "a.prj", c.prj, "a.dbf", dbf(0, nil, " ")), false)
		a, b := f.Features[0].Lines[0][0], f.Features[0].Lines[0][1]
		length := math.Hypot(a.X-b.X, a.Y-b.Y)
		if math.Abs(length/c.length-1) > 1e-3 || !strings.Contains(fmt.Sprint(f.Warnings), c.warning) {
			t.Errorf("%.20s at %g: %g m, %v, want %g m and the warning %q",
				c.prj, c.north, length, f.Warnings, c.length, c.warning)
		}
	}
}

func TestAltitudesHaveTheUnitOfTheVerticalSystem(t *testing.T) {
	const pointWithZ = 11
	for unit, want := range map[string]float64{
		`"Meter",1.0`: 100, `"Centimeter",0.01`: 1, `"Decimeter",0.1`: 10, `"Foot",0.3048`: 30.48,
	} {
		prj := `PROJCS["a",PROJECTION["Transverse_Mercator"]],VERTCS["b",UNIT[` + unit + `]]`
		point := record(pointWithZ, []float64{1, 2, 100, 0})
		f := mustRead(t, zipped("a.shp", shp(point), "a.prj", prj), false)
		if got := f.Features[0].Points[0].Z; math.Abs(got-want) > 1e-9 {
			t.Errorf("100 of %s give %g m, want %g m", unit, got, want)
		}
	}
}

func TestAZippedGridMayHaveOtherTextsBesideIt(t *testing.T) {
	const grid = "NCOLS 1\nnrows 1\nxllcorner 0\nyllcorner 0\ncellsize 100\n25\n"
	for _, archive := range []string{
		zipped("readme.txt", "ncols is the number of columns", "dem.asc", grid),
		zipped("dem.txt", "Heights in metres", "dem.asc", grid),
		zipped("dem.txt", "\ufeff"+grid, "LICENSE.TXT", "", "key.asc", "-----BEGIN PGP"),
	} {
		if g, err := ReadGrid("dem.zip", []byte(archive), nil, false); err != nil || g.top != 25 {
			t.Errorf("got %v and the error %v, want a height of 25 m", g, err)
		}
	}
	two := zipped("readme.txt", "", "a.asc", grid, "b.txt", grid)
	if _, err := ReadGrid("", []byte(two), nil, false); !strings.Contains(fmt.Sprint(err), "contains 2") {
		t.Errorf("got %v, want an error about two grids", err)
	}
}

func TestPropertiesMatchInBothFormsOfUnicode(t *testing.T) {
	f := Feature{Properties: map[string]string{"name": "Cafe\u0301"}}
	if !f.Has("name", "Caf\u00e9") || f.Has("name", "Cafe") {
		t.Error("a decomposed name must match its composed form, and not the name without the accent")
	}
}
