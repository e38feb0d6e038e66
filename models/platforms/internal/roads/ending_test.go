package roads

import (
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestATripIsCountedByTheFirstCheckThatAnEventCouldReach(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		e := endingAt(sim.Time(sim.Minute) + sim.Time(r.Int64N(3))*sim.Time(r.Int64N(int64(sim.Hour))))
		firstCheck := e.planned - sim.Time(notice)
		ended := firstCheck.Add(e.step.Mul(r.Int64N(5)-1)) - sim.Time(Reaction) + sim.Time(r.Int64N(3)-1)
		if r.IntN(2) == 0 || ended < 0 {
			ended = sim.Time(r.Int64N(3 * int64(e.planned)))
		}
		check := firstCheck
		for check < ended.Add(Reaction) {
			check = check.Add(e.step)
		}
		if told := e.lastCall(ended); told < ended || told.Add(Reaction) != check {
			t.Fatalf("a trip that ends at %v is told at %v, for the check at %v", ended, told, check)
		}
	}
}
