package wording

import (
	"math"
	"testing"
	"time"
)

func TestOnlyTheLastNanosecondIsRounded(t *testing.T) {
	const end = 48 * time.Hour
	for at, want := range map[time.Duration]time.Duration{
		end - 1: end, end: end, end - 2: end - 2, end + 1: end + 1,
		time.Millisecond - 1: time.Millisecond, 0: 0, -1: -1, math.MaxInt64: math.MaxInt64,
	} {
		if got := SpokenTime(at); got != want {
			t.Errorf("%v: got %v, want %v", at, got, want)
		}
	}
}
