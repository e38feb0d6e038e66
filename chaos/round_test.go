package chaos

import (
	"testing"
	"time"

	"github.com/simnode/simnode/lbts"
)

func slowRounds(_ *stream, s *settings) { s.synchronization, s.sliceEvents = lbts.Speculative, 8 }

func TestRoundsOutlastTheirCoordinators(t *testing.T) {
	t.Parallel()
	takeovers := uint64(0)
	for _, w := range (scene{settings: slowRounds, plan: func(r *stream, p *plan) { p.again(r, 20, 3*time.Second, fault{kind: elect}) }}).run(t) {
		takeovers += w.truth.takeovers
	}
	if takeovers == 0 {
		t.Error("no coordinator took over")
	}
}

// In this seed, a member states its floor before a cut at which it gets the earliest event.
func TestTheFloorOfARoundCoversMigrations(t *testing.T) {
	t.Parallel()
	w := scene{settings: slowRounds}.world(86, newReferences())
	w.run()
	if w.wrong != "" {
		t.Errorf("the simulation broke an invariant: %s", w.wrong)
	}
}
