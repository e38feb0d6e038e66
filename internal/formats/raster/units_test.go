package raster_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/geo/geodata"
)

func TestHeightsAreConvertedFromTheirUnitOrGetAWarning(t *testing.T) {
	const surveyFoot = 1200.0 / 3937
	for unit, want := range map[string]float64{
		"centimetre": 0.01, "Centimeters": 0.01, "mm": 0.001, "dm": 0.1, "km": 1000, "Meter": 1,
		"m a.s.l.": 1, "metres above sea level": 1, "international foot": 0.3048, "inches": 0.0254,
		"Foot_US": surveyFoot, "US survey foot": surveyFoot, "ftUS": surveyFoot, "fathom": 1.8288,
		"furlong": 0, "m/s": 0,
	} {
		metadata := `<Item name="UNITTYPE" sample="0" role="unittype">` + unit + `</Item>`
		fields := image(1, 1, 32632, 5e5, 5e6, 10, 10).with(tags{42112: metadata})
		file := tiff(fields, encode([]float64{1}))
		g, err := geodata.ReadGrid("", file, nil, false)
		if err != nil {
			t.Fatal(err)
		}
		_, cells, _ := read("", file)
		warned := strings.Contains(fmt.Sprint(g.Warnings), "is unknown")
		if warned != (want == 0) || !warned && cells[0] != want {
			t.Errorf("1 %s is %g m, with %v; want %g m, or a warning for 0",
				unit, cells[0], g.Warnings, want)
		}
	}
}

func TestLongitudesCountFromThePrimeMeridian(t *testing.T) {
	const paris, inDoubles = 2.33722917, 34736
	for _, c := range []struct {
		keys []uint16
		east float64
	}{
		{[]uint16{2050, 0, 1, 6326, 2051, 0, 1, 8903}, paris},
		{[]uint16{2050, 0, 1, 6326, 2061, inDoubles, 1, 0}, 3},
		{[]uint16{2051, 0, 1, 8903, 2057, inDoubles, 1, 1, 2059, inDoubles, 1, 2}, paris},
		{[]uint16{2050, 0, 1, 6326, 2051, 0, 1, 8901}, 0},
		{[]uint16{2050, 0, 1, 6326, 2051, 0, 1, 1234}, math.NaN()},
	} {
		keys := []uint16{1, 1, 0, uint16(2 + len(c.keys)/4), 1024, 0, 1, 2, 2048, 0, 1, 32767}
		fields := image(1, 1, 0, 10, 40, 0.01, 0.01).with(tags{
			34735:     append(keys, c.keys...),
			inDoubles: []float64{3, 6378137, 298.257223563},
		})
		g, err := geodata.ReadGrid("", tiff(fields, encode([]float64{1})), nil, true)
		if (err != nil) != math.IsNaN(c.east) {
			t.Errorf("%v: got the error %v, want one only for an unknown meridian", c.keys, err)
		} else if err == nil {
			if lon, _ := g.Conversion.Forward(10, 40); math.Abs(lon-10-c.east) > 1e-9 {
				t.Errorf("%v: the longitude 10 becomes %v, want %v", c.keys, lon, 10+c.east)
			}
		}
	}
}

func TestTheRemedyForAnUnknownUnitHasABlankThatMustBeFilledIn(t *testing.T) {
	for unit, isRefused := range map[string]bool{"furlong": false, "UNIT": true} {
		metadata := `<Item name="UNITTYPE" sample="0" role="unittype">` + unit + `</Item>`
		fields := image(1, 1, 32632, 5e5, 5e6, 10, 10).with(tags{42112: metadata})
		g, err := geodata.ReadGrid("", tiff(fields, encode([]float64{1})), nil, false)
		if err != nil {
			t.Fatal(err)
		}
		if w := g.Warnings[0]; !strings.Contains(w.Help, "-units UNIT") || (isRefused && !w.Refuses) {
			t.Errorf("%s: got %+v", unit, *w)
		}
	}
}
