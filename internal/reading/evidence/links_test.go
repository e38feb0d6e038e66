package evidence

import (
	"slices"
	"testing"
)

func TestAFewLimitsInMilesPutTheUnitOfSpeedsInDoubt(t *testing.T) {
	speeds := slices.Repeat([]float64{59}, 100)
	if got := SpeedUnitBeside(1, speeds); got.Name != "km/h" {
		t.Errorf("got %v, want km/h beside metres", got)
	}
	if got := SpeedUnitBeside(1, append(speeds, 25, 25, 35, 45)); got != (Unit{}) {
		t.Errorf("got %v, want no unit", got)
	}
}

func TestAFewWindingRoadsAreNotTakenForKilometresReadAsMiles(t *testing.T) {
	for stated, want := range map[float64]bool{1609: true, 1630: true, 1700: false, 1300: false} {
		if _, _, got := slices.Repeat(Spans{{stated, 1000}}, 4).Mistaken(); got != want {
			t.Errorf("%g m for 1,000 m: got %t", stated, got)
		}
	}
}
