package node_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestRegionsFollowTheFreeProcessors(t *testing.T) {
	// Each simulated second takes 10 ms of the bubble's time.
	setup := tickers(2000, always, func(c *sim.Context, s *[1]uint64) {
		if drawOne(c, s); c.Self() == 1 {
			time.Sleep(10 * time.Millisecond)
		}
	})
	var first *node.Outcome
	for _, c := range []struct {
		name                         string
		busyFor                      time.Duration
		regions, changes, processors int
	}{
		{"a short burst", 150 * time.Millisecond, 4, 0, 0},
		{"busy throughout", time.Hour, 1, 1, 1},
		{"busy at first", 450 * time.Millisecond, 4, 2, 0},
	} {
		if !tier.IsFull() && c.changes != 1 {
			continue
		}
		synctest.Test(t, func(t *testing.T) {
			o, start := choosing(), time.Now()
			o.FreeProcessors = func() (float64, bool) {
				if time.Since(start) < c.busyFor {
					return 1.3, true
				}
				return 1.95, true
			}
			out := mustRun(t, loadProgram(t, 150*sim.Second, setup), o)
			if ch := out.Choice; len(out.Regions) != c.regions || ch.Changes != c.changes || ch.Processors != c.processors {
				t.Errorf("got %d regions and %+v, want %+v", len(out.Regions), *ch, c)
			}
			if first == nil {
				first = out
			}
			compareOutcomes(t, c.name, out, first)
		})
	}
}

func TestASmallSparseModelStaysInOneRegion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := choosing()
		o.Sync = lbts.Auto
		out := mustRun(t, loadProgram(t, sim.Hour, allowing(tickers(10, never, drawOne))), o)
		if len(out.Regions) != 1 || out.Choice.Changes > 0 || out.Speculation.Rounds > 0 {
			t.Errorf("got %d regions, %+v and %+v, want one throughout", len(out.Regions), *out.Choice, out.Speculation)
		}
	})
}
