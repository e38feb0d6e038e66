package control

import (
	"testing"
	"time"

	"github.com/simnode/simnode/lbts"
)

func TestTheSlowestLinkDecidesWhetherAJobSpeculates(t *testing.T) {
	for trip, want := range map[time.Duration]bool{100 * time.Microsecond: false, 20 * time.Millisecond: true} {
		g := newBenchCluster(t, 2, 1, false)
		r := g.c.conductors[0].run
		r.sync.chooser.MaySpeculate = true
		for k := range time.Duration(linkProbes) {
			g.now += trip + k%3*20*time.Millisecond // a busy member is late
			g.hear(1, &Pong{Header: g.c.conductors[0].header()})
		}
		// A hundred lookaheads hold 2,000 events each.
		for m := range 2 {
			report := &Report{Header: g.c.conductors[0].header(), Regions: []lbts.Report{{Region: m, Next: 101 * benchGap}}}
			report.Events = 100_000
			g.hear(m, report)
		}
		if r.sync.speculative != want || r.sync.before.Events == 0 {
			t.Errorf("round trip of %v: got %+v, want a review that leaves speculative %t", trip, r.sync, want)
		}
	}
}
