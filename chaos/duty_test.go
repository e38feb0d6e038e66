package chaos

import (
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// A large job starts with both duties on its first member. A recovery leaves the recording with
// its files, and an election moves the coordinator away from the small region.
func TestALargeJobSurvivesTheLossOfEitherDutyInEachArrangement(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	large := scene{
		settings: func(r *stream, s *settings) {
			allNodesWork(r, s)
			s.drawDuty(r)
		},
		plan: func(r *stream, p *plan) {
			shots(coordinatorNode, inRunning, inCut)(r, p)
			shots(recorderNode, inRunning, inWriting)(r, p)
			p.again(r, 1, 5*time.Second, fault{kind: elect})
		},
	}
	missing := []duties{
		{isFirst: true, coordinates: true, records: true},
		{isFirst: true, coordinates: true},
		{isFirst: true, records: true},
		{coordinates: true},
		{records: true},
	}
	refs := newReferences()
	for seed := uint64(0); seed < 60 && len(missing) > 0; seed++ {
		w := large.world(seed, refs)
		if w.run(); w.wrong != "" {
			t.Fatalf("seed %d: %s", seed, w.wrong)
		}
		missing = slices.DeleteFunc(missing, func(d duties) bool { return slices.Contains(w.truth.dutiesKilled, d) })
	}
	if len(missing) > 0 {
		t.Errorf("no seed has killed a member with the duties %+v", missing)
	}
}

func TestTheDefaultSeedsKillTheLeaderOfALargeJobWhileItRecords(t *testing.T) {
	t.Parallel()
	refs := newReferences()
	for seed := uint64(dutyShare - 1); seed < 60*dutyShare; seed += dutyShare {
		s := drawSettings(seed)
		w := newWorld(seed, s, drawPlan(seed, s), nil, refs)
		if w.run(); w.wrong != "" {
			t.Fatalf("seed %d: %s", seed, w.wrong)
		}
		if slices.Contains(w.truth.dutiesKilled, duties{isFirst: true, coordinates: true, records: true}) {
			return
		}
	}
	t.Error("no seed has")
}
