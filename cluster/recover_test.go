package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// recoverNode stops a node, recovers the cluster from it, and starts it again.
func (tc *testCluster) recoverNode(i int, dryRun bool) {
	tc.t.Helper()
	n, fsm := tc.nodes[i], &listFSM{}
	tc.halt(n)
	s, err := Recover(n.config.Dir, fsm, dryRun)
	if err != nil || s.Name != n.config.Name || s.Cluster != "test" || !slices.Contains(fsm.list(), "first") {
		tc.t.Fatalf("recovered %+v with %q: %v", s, fsm.list(), err)
	}
	tc.start(i)
}

// Three of five voters lose their disks, twice. The second survivor and a worker rejoin by
// themselves.
func TestLostMajorityIsExplainedAndRecovered(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc, _ := pacedCluster(t, 5, 1)
		for round := range 2 {
			term := leader(t, tc.nodes).leads()
			tc.halt(tc.nodes[2:5]...)
			eventually(t, "the leader to step down", func() bool { return tc.nodes[0].leads()+tc.nodes[1].leads() == 0 })
			for i := 2; i < 5; i++ {
				tc.nodes[i].config.Dir = t.TempDir()
				tc.start(i)
			}
			tc.recoverNode(round, true)
			time.Sleep(30 * time.Second)
			for _, n := range tc.nodes {
				_, err := n.read(time.Second)
				for _, want := range []string{"n2, n3, n4", "lost their", "stop n0 or n1 and run 'simnode recover"} {
					if !strings.Contains(fmt.Sprint(err), want) || !n.log.has(want) {
						t.Fatalf("%s does not say or log %q: %v", n.config.Name, want, err)
					}
				}
			}
			tc.recoverNode(round, false)
			eventually(t, "five voters", func() bool { return leader(t, tc.nodes).Metrics().Voters == 5 })
			apply(t, tc.nodes[5], fmt.Sprint(round))
			agree(t, tc.nodes, 2+round)
			if now := leader(t, tc.nodes).leads(); now <= term {
				t.Errorf("term %d after %d", now, term)
			}
		}
	})
}

// Voters that were only down come back after a recovery, one by one: neither side overwrites the
// other.
func TestMistakenRecoveryDestroysNothing(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc, _ := pacedCluster(t, 3, 0)
		tc.halt(tc.nodes[1:]...)
		eventually(t, "the cause", func() bool { return strings.Contains(tc.nodes[0].WhyNoLeader(), "unreachable: n1, n2") })
		tc.recoverNode(0, false)
		apply(t, tc.nodes[0], "new")
		for i := 1; i < 3; i++ {
			tc.start(i)
			time.Sleep(20 * time.Second)
		}
		apply(t, tc.nodes[1], "old")
		if got := fmt.Sprint(tc.nodes[0].fsm.list(), agree(t, tc.nodes[1:], 2)); got != "[first new] [first old]" {
			t.Error(got)
		}
		if !tc.nodes[0].log.has("from before the recovery") || !tc.nodes[1].log.has("recovered without this node") {
			t.Error("the split was not logged")
		}
	})
}
