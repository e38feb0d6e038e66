package scenario

import "testing"

func TestOwnParamHasTheTypeOfItsValue(t *testing.T) {
	for text, want := range map[string]string{
		"3": "float64 ", "5%": "float64 ", "2 km": "float64 m", "5 m": "float64 m", "1h30m": "float64 s", "12 kt": "float64 m/s",
		"5 W": "float64 W", "40 N": "float64 deg", "74 deg": "float64 deg", "2 kWh": "float64 J", "3 m/s2": "float64 m/s2",
		"True": "bool ", "red": "string ", "": "string ", "uniform(1 s, 2 s)": "string ", "2 * params.n": "string ",
		"a.CSV.gz": "sim.File ", "2020.csv": "sim.File ", "lib/a.yml": "sim.File ",
	} {
		if f := declaredParam(0, "p", text); f.Type.String()+" "+f.Tag.Get("unit") != want {
			t.Errorf("%q is %v %s, not %s", text, f.Type, f.Tag.Get("unit"), want)
		}
	}
}
