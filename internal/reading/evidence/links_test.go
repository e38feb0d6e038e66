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
