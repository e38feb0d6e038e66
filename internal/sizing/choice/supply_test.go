package choice

import (
	"testing"
	"time"
)

func TestARunInOneRegionLosesTheWorkersThatHaveNoProcessor(t *testing.T) {
	p := windowsOf(10, time.Microsecond)
	p.Regions = 1
	p.Movable = true
	p.Rest = 100
	for processors, want := range map[float64]int{1: 1, 2.9: 3, 3.9: 4} {
		s := Supply{Most: 4, Allowed: 4}
		for range leastReadings {
			s.Note(processors)
		}
		s.Review(p)
		if s.Allowed != want {
			t.Errorf("%g free processors allow %d workers, want %d", processors, s.Allowed, want)
		}
	}
}
