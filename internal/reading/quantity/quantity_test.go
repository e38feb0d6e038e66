package quantity

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/sim"
)

func TestUnits(t *testing.T) {
	for _, c := range []struct {
		text, unit string
		want       float64
	}{
		{"250 km", "m", 250000}, {"1 NM", "m", 1852}, {"1 nmi", "m", 1852}, {"1 mi", "m", 1609.344}, {"1000ft", "m", 304.8},
		{"1 cm", "m", 0.01}, {"1 mm", "m", 0.001}, {"-3 m", "m", -3}, {"0.1 km", "m", 100}, {"2 NM", "km", 3.704},
		{"450 kt", "m/s", 231.5}, {"36 km/h", "m/s", 10}, {"1 mph", "m/s", 0.44704}, {"6000 ft/min", "m/s", 30.48},
		{"180 deg", "deg", 180}, {"3.141592653589793 rad", "deg", 180}, {"1 deg", "rad", math.Pi / 180}, {"90°", "deg", 90},
		{"1 t", "kg", 1000}, {"1 g", "kg", 0.001}, {"1 kW", "W", 1000}, {"2.5 MW", "W", 2.5e6},
		{"1 kHz", "Hz", 1000}, {"60 1/min", "1/s", 1}, {"3600 1/h", "Hz", 1}, {"86400 1/d", "1/s", 1},
		{"80 ms", "s", 0.08}, {"1h30m", "s", 5400}, {"1 m", "s", 60}, {"2 h", "min", 120}, {"+1e3 s", "s", 1000},
		{"2,5 km", "m", 2500}, {"1_000 m", "m", 1000}, {"2\u00a0s", "s", 2}, {"1,5 s", "s", 1.5}, {"3 600 s", "s", 3600}, {"3.600 s", "s", 3.6},
		{"−1.234,5", "", -1234.5}, {"1’234.5", "", 1234.5}, {"12,34,567", "", 1234567}, {"0,125", "", 0.125}, {"1,234E+03", "", 1234}, {"１２", "", 12},
		{"7 seats", "seats", 7}, {"1.5", "", 1.5}, {"-1e-3", "", -0.001},
	} {
		r, f := NewMeasure(c.unit).Parse(c.text, false)
		if f != nil {
			t.Errorf("%s as %s: %v", c.text, c.unit, f)
			continue
		}
		if got, _ := r.Float64(); got != c.want {
			t.Errorf("%s as %s: got %v, want %v", c.text, c.unit, got, c.want)
		}
	}
}

func TestUnitFaults(t *testing.T) {
	for _, c := range []struct{ text, unit, want string }{
		{"250", "m", `"250" has no unit; expected a length such as "250 km"`},
		{"250 kg", "m", `"250 kg" is a mass, not a length`},
		{"250 ms", "m", `"250 ms" is a duration, not a length`},
		{"250 Km", "m", `unknown unit "Km" in "250 Km"; did you mean "km"?`},
		{"2,500 km", "m", `the comma may separate thousands or decimals; write "2500 km" or "2.5 km"`},
		{"2,5,0 km", "m", `unknown unit ",5,0 km"`},
		{"250", "s", `"250" has no unit; expected a duration such as "80 ms"`},
		{"250 km", "s", `"250 km" is a length, not a duration`},
		{"-1 s", "s", `"-1 s" is negative`},
		{"5 parsecs", "s", `unknown unit "parsecs"`},
		{"5 km", "", `"5 km" is a length; expected a plain number`},
		{"5 x", "", `"5 x" is not a number`},
		{"5 km", "seats", `"5 km" is a length; expected a number of seats`},
		{"5", "seats", `"5" has no unit; expected a number of seats, such as "5 seats"`},
		{"5 chairs", "seats", `unknown unit "chairs"`},
		{"", "m", `"" is not a number`}, {"km", "m", `"km" is not a number`}, {".", "m", `"." is not a number`}, {"- 5 m", "m", "is not a number"},
		{"NaN m", "m", "is not a number"}, {"0x10 m", "m", `unknown unit "x10 m"`}, {"1_00 m", "m", "unknown unit"},
		{strings.Repeat("9", 65) + " m", "m", "is too long"}, {"1e401 m", "m", "too large or too small"}, {"1e99999999999999999999 m", "m", "too large or too small"},
		{"1e300 h", "s", "292 years"},
	} {
		_, f := NewMeasure(c.unit).Parse(c.text, false)
		if f == nil || !strings.Contains(f.Text+"; "+f.Help, c.want) {
			t.Errorf("%s as %s: got %v, want %s", c.text, c.unit, f, c.want)
		}
	}
}

func TestEveryUnitIsKnownToItsDimension(t *testing.T) {
	for u := range AllUnits {
		if r, ok := new(big.Rat).SetString(u.Factor); !ok || r.Sign() <= 0 {
			t.Errorf("unit %s: factor %q", u.Name, u.Factor)
		}
		if _, err := NewMeasure(u.Name).Parse("1 "+u.Name, false); err != nil {
			t.Errorf("unit %s: %v", u.Name, err)
		}
	}
	for _, q := range units.Quantities() {
		if _, err := NewMeasure(q.Units[0].Name).Parse(q.Example, false); err != nil {
			t.Errorf("%s: the example %q: %v", q.Name, q.Example, err)
		}
	}
}

// TestConversionIsExact checks that a conversion rounds the exact product once, for any unit.
func TestConversionIsExact(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		whole := rapid.Int64Range(-1e15, 1e15).Draw(t, "whole")
		fraction := rapid.StringMatching(`[0-9]{1,10}`).Draw(t, "fraction")
		u := rapid.SampledFrom(slices.Collect(AllUnits)).Draw(t, "unit")
		if u.Dimension == Duration {
			return
		}
		number := fmt.Sprintf("%d.%s", whole, fraction)
		r, f := NewMeasure(newMeasureBase(u.Dimension)).Parse(number+" "+u.Name, false)
		if f != nil {
			t.Fatal(f)
		}
		a, _ := new(big.Rat).SetString(number)
		b, _ := new(big.Rat).SetString(u.Factor)
		if r.Cmp(a.Mul(a, b)) != 0 {
			t.Fatalf("%s %s: got %v", number, u.Name, r)
		}
	})
}

// newMeasureBase names the base unit of a dimension.
func newMeasureBase(d Dimension) string {
	for u := range AllUnits {
		if u.Dimension == d && u.Factor == "1" {
			return u.Name
		}
	}
	return ""
}

func TestClockTimes(t *testing.T) {
	for text, want := range map[string]string{
		"1:30:00": "1h30m", "01:30": "1h30m", "1:30 min": "1m30s", "100:00:00.5": "4d4h0.5s", "08:09": "8h9m",
		"12:15 AM": "15m", "12:15 pm": "12h15m", "8:30 p.m.": "20h30m", "2 days 01:00:00": "2d1h",
		"PT1H30M": "1h30m", "P1DT0.5S": "1d0.5s",
		"1:60": "", "13:00 pm": "", "P1M": "", "PT": "", "1:30:00 min": "", "9999999999:00": "",
	} {
		d, f := ParseDuration(text)
		if wanted, _ := sim.ParseDuration(want); d != wanted || (f != nil) != (want == "") {
			t.Errorf("%s: got %v, %v; want %s", text, d, f, want)
		}
	}
}

// FuzzParse checks that any text yields a value or a flaw of bounded length, in any dimension.
func FuzzParse(f *testing.F) {
	for _, s := range []string{"250 km", "1h30m", "1e400 m", "-5", "3 1/h", "1.234,5", "1e-400 s", "8:30 pm", `34°36'18"S`, "5 %"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, name := range []string{"", "seats", "m", "min", "deg", "1/s"} {
			x, problem := NewMeasure(name).Parse(text, len(text)%2 == 0)
			if (x == nil) == (problem == nil) || problem != nil && (problem.Text == "" || len(problem.String()) > 1000) {
				t.Errorf("%q in %q: %v, %v", text, name, x, problem)
			}
		}
	})
}
