package control

import (
	"testing"

	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/sim"
)

func TestAnAccountCountsPhasesAsPartsOfTheirStep(t *testing.T) {
	r := &run{job: &Job{Epoch: 1}, members: make([]member, 1)}
	r.shape.Clock = stepclock.Clock{Step: sim.Second, First: 1, End: 17, Phases: 4, Weight: 1}
	var a account
	for phases, now := range []sim.Time{1, 5, 9, 13, sim.Time(sim.Second) + 1, sim.Time(sim.Second) + 5} {
		r.members[0].status.Events = 1000 * uint64(phases)
		a.count(r, now)
		if got := a.counts; got.Seconds != float64(phases)/4 || got.Windows != uint64(phases) {
			t.Errorf("after %d phases: %+v", phases, got)
		}
	}
}
