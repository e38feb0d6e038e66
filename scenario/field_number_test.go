package scenario

import (
	"math"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// TestBareCellsRoundLikeExactOnes checks that the fast path for cells gives the same float as exact
// arithmetic.
func TestBareCellsRoundLikeExactOnes(t *testing.T) {
	f := field{kind: floatField, typ: reflect.TypeFor[float64](), measure: quantity.NewMeasure("m")}
	rapid.Check(t, func(t *rapid.T) {
		number := rapid.StringMatching(`-?[0-9]{1,20}(\.[0-9]{0,25})?(e-?[0-9]{1,2})?`).Draw(t, "number")
		quick, f1 := f.parse(number, true)
		slow, f2 := f.parse(number+" m", true)
		if f1 != nil || f2 != nil || quick.Float() != slow.Float() {
			t.Fatalf("%s: got %v (flaw %v) by the fast path, want %v (flaw %v)",
				number, quick, f1, slow, f2)
		}
	})
}

func TestDurationsRoundTrip(t *testing.T) {
	f := field{kind: durationField, typ: reflect.TypeFor[sim.Duration](), measure: quantity.NewMeasure("s")}
	rapid.Check(t, func(t *rapid.T) {
		d := sim.Duration(rapid.Int64Range(0, math.MaxInt64-1).Draw(t, "d"))
		v, fault := f.parse(d.String(), false)
		if fault != nil || v.Interface() != d {
			t.Fatalf("want %v, got %v and flaw %v", d, v, fault)
		}
	})
}

// FuzzField checks that any text yields a value in range or a fault of bounded length, for every
// kind of field.
func FuzzField(f *testing.F) {
	for _, s := range []string{"250 km", "1h30m", "1e400 m", "-5", "3 1/h", "0.5", "NaN", ".", "1e-400 s", "5 m", "1 rad", "9999999999 d", "١ km"} {
		f.Add(s)
	}
	fields, err := paramFields(towerModel())
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, field := range fields {
			if field.kind > durationField {
				continue
			}
			for _, bare := range []bool{false, true} {
				v, fault := field.parse(text, bare)
				switch {
				case fault != nil && (fault.Text == "" || len(fault.Text)+len(fault.Help) > 1000):
					t.Errorf("%s: got flaw %q, want a text of 1 to 1000 bytes", field.name, fault)
				case fault == nil && field.kind == floatField && (math.IsNaN(v.Float()) || math.IsInf(v.Float(), 0)):
					t.Errorf("%s: %q gives %v, want a finite number", field.name, text, v)
				case fault == nil && field.kind == durationField && v.Int() < 0:
					t.Errorf("%s: %q gives %v, want no negative duration", field.name, text, v)
				}
			}
		}
	})
}
