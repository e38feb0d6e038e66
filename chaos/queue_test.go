package chaos

import (
	"os"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestJobsThatTakeTurnsGiveTheirOwnResults(t *testing.T) {
	t.Parallel()
	o := Options{Seeds: 24, Again: 12, Queue: true}
	switch {
	case os.Getenv("SIMNODE_LONG_TESTS") != "":
		o.Seeds = 1000
	case tier.IsReduced():
		o.Seeds = tier.Pick[uint64](1, 4)
	}
	r := Campaign(t.Context(), o)
	check(t, r)
	turns := r.Counts.Queue
	t.Logf("%d seeds in %v: %+v, %+v", r.Seeds, r.Elapsed, turns, r.Counts.Shares)
	for _, n := range r.Counts.Shares.All() {
		if *n == 0 && !tier.IsReduced() {
			t.Errorf("the seeds do not bring about all of %+v", r.Counts.Shares)
		}
	}
	if min(turns.Passed, turns.Outranked, turns.LeftPaused, turns.OutOfTime) == 0 && !tier.IsReduced() {
		t.Errorf("the seeds do not bring about all of %+v", turns)
	}
}

func TestCorpusWithQueue(t *testing.T) {
	runCorpus(t, "testdata/corpus-queue.txt", Options{Queue: true})
}
