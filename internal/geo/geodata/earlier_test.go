package geodata

import (
	"testing"

	"github.com/simnode/simnode/internal/compat/ruleset"
)

func TestStoredRunsKeepTheirNumbersAndAltitudes(t *testing.T) {
	const pointWithZ = 11
	rules := ruleset.At(ruleset.Original)
	for cell, want := range map[string]string{"3.60e+001": "3.60e+001", "036.50": "036.5"} {
		if got := (dbaseColumn{kind: 'F', rules: rules}).value(cell); got != want {
			t.Errorf("%s gives %s, want %s", cell, got, want)
		}
	}
	for unit, want := range map[string]float64{`"Centimeter",0.01`: 0.3048, `"Decimeter",0.1`: 1} {
		prj := `PROJCS["a",PROJECTION["Transverse_Mercator"]],VERTCS["b",UNIT[` + unit + `]]`
		point := record(pointWithZ, []float64{1, 2, 1, 0})
		f, err := Read([]byte(zipped("a.shp", shp(point), "a.prj", prj)), false, rules)
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Features[0].Points[0].Z; got != want {
			t.Errorf("1 of %s gives %g m, want %g m", unit, got, want)
		}
	}
}
