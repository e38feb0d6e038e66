package cluster

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// listed returns a node of the roster, and whether the roster has it.
func (n *testNode) listed(name string) (NodeInfo, bool) {
	roster := n.Roster()
	i := slices.IndexFunc(roster, func(info NodeInfo) bool { return info.Name == name })
	if i < 0 {
		return NodeInfo{}, false
	}
	return roster[i], true
}

// headWithWorkers starts n0, which leads, and the workers n1 and n2.
func headWithWorkers(t *testing.T) *testCluster {
	tc := memCluster(t, 3, func(i int, c *Config) {
		c.Expected = 1
		if i > 0 {
			c.Role = control.Works
		}
	})
	head := leader(t, tc.nodes)
	eventually(t, "both workers", func() bool { return head.Metrics().Others == 2 })
	return tc
}

// outlastTable waits until the Raft configuration and the table of peers have dropped n2.
func (tc *testCluster) outlastTable() {
	time.Sleep(2 * LAN().GoneAfter)
	eventually(tc.t, "n2 to be forgotten", func() bool {
		return len(tc.nodes[0].Nodes()) == 2 && len(tc.nodes[1].Nodes()) == 2
	})
}

func TestLossOfANodeOutlastsTheRestartOfAllOthersInTurn(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc := headWithWorkers(t)
		defer tc.stop()
		killed := time.Now()
		tc.halt(tc.nodes[2])
		tc.outlastTable()
		for _, i := range []int{1, 0} {
			tc.halt(tc.nodes[i])
			tc.start(i)
			eventually(t, fmt.Sprint("node ", i, " to list the loss"), func() bool {
				lost, _ := tc.nodes[i].listed("n2")
				return !lost.Alive && lost.Role == control.Works && lost.Since.Sub(killed) < time.Minute
			})
		}

		tc.start(2)
		for _, n := range tc.nodes {
			eventually(t, "n2 to be back", func() bool {
				back, _ := n.listed("n2")
				return back.Alive && len(n.gossip.absentPeers()) == 0
			})
		}
	})
}

func TestStoppedNodeIsNotTakenForLostAfterARestart(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc := headWithWorkers(t)
		defer tc.stop()
		if err := tc.nodes[2].Rest(); err != nil {
			t.Fatal(err)
		}
		tc.nodes[2].Cluster = nil
		tc.halt(tc.nodes[1])
		tc.start(1)
		eventually(t, "n2 to be listed as stopped", func() bool {
			stopped, _ := tc.nodes[1].listed("n2")
			return stopped.Stopping && !stopped.Alive
		})
		tc.outlastTable()
		for _, n := range tc.alive() {
			if info, isListed := n.listed("n2"); isListed {
				t.Errorf("%s still lists %+v", n.config.Name, info)
			}
		}
	})
}

func TestNodeThatRestartsAloneListsTheMembers(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc := headWithWorkers(t)
		defer tc.stop()
		tc.halt(tc.nodes...)
		tc.start(0)
		if got, _ := tc.nodes[0].listed("n2"); got != (NodeInfo{Name: "n2"}) {
			t.Errorf("n2 is listed as %+v", got)
		}
	})
}

func TestAbsencesExpireAndBadOnesAreIgnored(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		newGossip := func() *gossip {
			return &gossip{c: &Config{Version: 1}, peers: map[string]*peer{}, absent: map[string]*peer{}}
		}
		sender := newGossip()
		m := meta{version: 1, boot: "boot", role: control.Works}
		left := m
		left.leaving = true
		sender.queue = []peerEvent{
			{name: "dead", meta: m},
			{name: "alive", meta: m, alive: true},
			{name: "left", meta: left},
			{name: "bad\nname", meta: m},
			{name: "later", meta: meta{version: 2}},
		}
		sender.take()
		receiver := newGossip()
		receiver.mergeAbsences([]byte(`[{"name": "cut`))
		receiver.mergeAbsences(sender.encodeAbsences())
		if got := receiver.absentPeers(); len(got) != 1 || got["dead"] == nil {
			t.Errorf("the absent nodes are %v", got)
		}
		unaware := newGossip()
		unaware.queue = []peerEvent{{name: "left", meta: m}}
		unaware.take()
		sender.forget("left")
		sender.absentPeers()
		sender.mergeAbsences(unaware.encodeAbsences())
		if sender.absentPeers()["left"].isAbsent() {
			t.Error("a node that has left counts as lost")
		}
		time.Sleep(absenceKept)
		if len(receiver.absentPeers()) > 0 || sender.encodeAbsences() != nil {
			t.Error("an absence has outlasted its time")
		}
	})
}
