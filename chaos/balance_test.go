package chaos

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

// balanced sets a scene's number of regions, number of working nodes and load balancing policy.
func balanced(regions, nodes int, policy string) func(*stream, *settings) {
	return func(r *stream, s *settings) {
		frequentCheckpoints(r, s)
		s.roles, s.workers, s.rates = s.roles[:sceneLeaders], s.workers[:sceneLeaders], s.rates[:sceneLeaders]
		for range nodes {
			s.roles, s.workers, s.rates = append(s.roles, control.Works), append(s.workers, 1), append(s.rates, 1)
		}
		s.jobs[0].regions, s.jobs[0].nodes, s.jobs[0].balance = regions, nodes, policy
	}
}

func (w *world) balances() uint64 { return w.truth.balances }

// world.checkTransition compares each run with the fault-free run in a single region.
func TestOneDigestWithEveryPolicy(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	if testing.Short() {
		t.Skip("slow with the race detector")
	}
	refs := newReferences()
	for _, policy := range []string{"off", "auto", "every=cut"} {
		maps, seed := uint64(0), uint64(0)
		run := func(seed uint64, regions, nodes int) {
			w := scene{settings: balanced(regions, nodes, policy)}.world(seed, refs)
			if w.run(); w.wrong != "" {
				t.Errorf("%s, %d regions, %d nodes: %s", policy, regions, nodes, w.wrong)
			}
			maps += w.balances()
		}
		for _, regions := range []int{1, 2, 4, 8, 16} {
			for _, nodes := range []int{1, 3, 4} {
				seed++
				// A sample of every fourth layout still has each number of nodes.
				if seed%4 == 1 || tier.IsSlow() {
					run(seed, regions, nodes)
				}
			}
		}
		// Few programs have enough events for auto to tell an imbalance from chance. These two do.
		if policy == "auto" || tier.IsSlow() {
			run(11, 16, 8)
			run(39, 16, 8)
		}
		if t.Logf("%s: %d maps", policy, maps); (maps == 0) != (policy == "off") {
			t.Fail()
		}
	}
}

func TestNodesLostWhileBalancing(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	list := scene{rare: true, settings: balanced(8, 3, "every=300ms"), plan: func(r *stream, p *plan) {
		shots(plainNode, inMigrating, inCut, inMigrating)(r, p)
		p.again(r, 20, 5*time.Second, fault{kind: elect})
	}}.run(t)
	some(t, list, "maps", (*world).balances)
	some(t, list, "kills while entities move", func(w *world) uint64 { return w.truth.sources + w.truth.targets })
	some(t, list, "takeovers in a cut", func(w *world) uint64 { return w.truth.midCut })
}
