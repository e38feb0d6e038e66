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
