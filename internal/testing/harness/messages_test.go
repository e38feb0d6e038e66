package harness_test

import (
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/sim"
)

// However large the job, a member talks to few others, and the coordinator is not on the path of a
// lookahead.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestNoNodeTalksToAll(t *testing.T) {
	const work, lookaheads = 2 * time.Millisecond, 24 // the span holds a cut
	// An inner member has 8 neighbours, and one of a tree at most 9 more partners.
	const mostPartners = 8 + 9
	nodes := tier.Sizes(32, 32, 64)
	loads := []load{
		{sends: local, births: 0.01},
		{sends: undeclared},
		{sends: expected, births: 0.01},
		{isSwarm: true, hasTotal: true},
	}
	for _, l := range loads[:tier.Sizes(1, 2, len(loads))] {
		l.work, l.lookaheads = work, lookaheads
		t.Run(l.String(), func(t *testing.T) {
			r := l.run(t, nodes, harness.Network())
			if each := float64(r.Coordinator.Messages) / lookaheads / float64(nodes); each > 1 {
				t.Errorf("the coordinator handles %.1f messages for each member and lookahead, want at most 1", each)
			}
			for member, frames := range r.Frames {
				isRare := func(n int) bool { return n < lookaheads/2 }
				if partners := len(slices.DeleteFunc(frames, isRare)); partners > mostPartners {
					t.Errorf("member %d often sends frames to %d others, want at most %d", member, partners, mostPartners)
				}
				if parcels := r.Members[member].Parcels; l.sends == local && parcels > 8 {
					t.Errorf("member %d sends %d parcels at a cut, want none beyond its neighbours", member, parcels)
				}
			}
		})
	}
}

// Each cost that harness.Whole adds takes time, and none changes the result.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestEachCostLowersTheSpeedup(t *testing.T) {
	l := load{work: 200 * time.Microsecond, sends: local, lookaheads: 30}
	plain := l.run(t, 4, harness.Network())
	for name, add := range map[string]func(c *harness.Costs){
		"protocol":    func(c *harness.Costs) { c.Protocol = 50 * time.Microsecond },
		"frames":      func(c *harness.Costs) { c.FrameByte = 100 },
		"recording":   func(c *harness.Costs) { c.RecordedByte = 2000 },
		"checkpoints": func(c *harness.Costs) { c.CheckpointEvery, c.Save = 10*sim.Second, 20*time.Microsecond },
		"cuts":        func(c *harness.Costs) { c.Cut = 5 * time.Millisecond },
	} {
		costs := harness.Network()
		add(&costs)
		r := l.run(t, 4, costs)
		if r.Speedup > 0.95*plain.Speedup || r.Digest != plain.Digest || (r.Checkpoints > 0) != (name == "checkpoints") {
			t.Errorf("with %s: speedup %.2f, digest %x, %d checkpoints; without: speedup %.2f, digest %x",
				name, r.Speedup, r.Digest, r.Checkpoints, plain.Speedup, plain.Digest)
		}
	}
}

// The first grants are one tick wide, and each widening is a round of messages with all members.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestALargeJobStartsWithFewMessages(t *testing.T) {
	const nodes, most = 32, 24
	l := load{work: 200 * time.Microsecond, sends: local, lookaheads: 1}
	r := harness.Run(t, harness.Job{
		Nodes: nodes, Workers: 1, Balance: "off", Costs: harness.Network(), To: seconds(20), Grain: l.work / 110,
		Program: func(member int, pay harness.Pay) *sim.Program { return l.program(t, nodes, member, pay) },
	})
	if each := r.Coordinator.Messages / nodes; each > most {
		t.Errorf("the coordinator handles %d messages for each member in the first 20 lookaheads, want at most %d", each, most)
	}
}
