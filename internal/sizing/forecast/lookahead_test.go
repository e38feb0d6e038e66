package forecast

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

// Of the answers of an imagined model, every other one truly moves, by far more than its noise.
func TestShiftsAreToldFromChance(t *testing.T) {
	const plans, answers, seeds = 2000, 6, 5
	random := rand.New(rand.NewPCG(1, 2))
	wrong, missed := 0, 0
	for range plans {
		isWrong := false
		for answer := range answers {
			truth := float64(answer%2) * 10
			before, after := make([]float64, seeds), make([]float64, seeds)
			for i := range before {
				before[i] = 1000 + 50*random.NormFloat64() // what both runs of a seed share
				after[i] = before[i] + truth + random.NormFloat64()
			}
			s := ShiftOf(before, after, answers)
			isWrong = isWrong || math.Abs(s.By-truth) > s.Margin || (truth == 0 && s.IsReal)
			if truth > 0 && !s.IsReal {
				missed++
			}
		}
		if isWrong {
			wrong++
		}
	}
	if share := float64(wrong) / plans; share < 0.03 || share > 0.065 || missed > 0 {
		t.Errorf("%.3f of the plans are wrong, want 0.05; %d shifts are missed", share, missed)
	}
}

func TestOnlyLookaheadsThatHoldWorkAreHopeful(t *testing.T) {
	for rate, want := range map[uint64]sim.Duration{100_000: 10 * sim.Millisecond, 1000: sim.Second, 1: 0} {
		s := Sample{End: second(86400), Periods: []Period{period(0, 1000, rate)}}
		if got := append(s.HopefulLookaheads(16), 0)[0]; got != want {
			t.Errorf("%d events a second: the first is %v, want %v", rate, got, want)
		}
	}
}

func TestOverheadComparesTheSameStretch(t *testing.T) {
	without := Sample{Periods: []Period{period(0, 100, 1000), period(100, 200, 9000)}}
	with := Sample{Periods: []Period{period(0, 50, 1500)}}
	for factor, want := range map[float64]float64{1: 1.5, 0.8: 1.2, 3: 1.5, 0.1: 1} {
		with.Periods[0].Handlers = time.Duration(factor * float64(75*time.Millisecond))
		if got := without.Overhead(&with); !near(got, want, 1e-6) {
			t.Errorf("on a machine that takes %v times as long: got %v, want %v", factor, got, want)
		}
	}
}
