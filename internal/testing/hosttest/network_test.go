//go:build linux

package hosttest

import (
	"fmt"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// TestHostsAgree runs a job on three hosts without faults. The nodes use TLS, and find each other
// through a name that resolves to all of them.
func TestHostsAgree(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	h := newHosts(t, nodeSpecs(0, 0, 3))
	// Remove all other join addresses.
	for _, m := range h.list {
		p := h.nodes[m.name]
		for i := 0; i+1 < len(p.args); i++ {
			if p.args[i] == "--join" && p.args[i+1] != allHostsName {
				p.args = append(p.args[:i], p.args[i+2:]...)
			}
		}
	}
	h.runWithFault(phold(1000, "20 s"), nil)
}

// TestJobSurvivesPacketLoss drops 1% of the incoming packets of every host.
func TestJobSurvivesPacketLoss(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	h := newHosts(t, nodeSpecs(0, 0, 3))
	for i := range h.list {
		h.filter(i, "numgen random mod 100 == 0 drop")
	}
	h.runWithFault(phold(1000, "30 s"), nil)
}

// TestJobSurvivesDelayAndLoss runs several models on a network with a delay of 5 ms and 1% packet
// loss, and compares them with runs in one process. The long test uses one to eight hosts, with and
// without delay and loss.
func TestJobSurvivesDelayAndLoss(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	type row struct {
		nodes int
		delay time.Duration
		loss  float64
	}
	table := []row{{3, 5 * time.Millisecond, 0.01}}
	if tier.IsLong() {
		table = nil
		for _, n := range []int{1, 2, 3, 4, 8} {
			table = append(table, row{n, 0, 0}, row{n, 5 * time.Millisecond, 0.01})
		}
	}
	for _, r := range table {
		t.Run(fmt.Sprintf("%d nodes, %v", r.nodes, r.delay), func(t *testing.T) {
			h := newSlowHosts(t, nodeSpecs(0, 0, r.nodes), r.delay, r.loss)
			h.start()
			for _, s := range smallScenarios(t) {
				want := h.alone(s.file, s.args...)
				began := time.Now()
				h.same(h.submit(s.file, s.args...), want)
				t.Logf("%s: %v", s.name, time.Since(began).Round(time.Millisecond))
				h.job(func(j *jobStatus) bool { return len(j.Members) == r.nodes && j.Recoveries == 0 })
			}
			carried, lost := h.netSwitch.carried.Load(), h.netSwitch.lost.Load()
			t.Logf("%d frames carried, %d lost", carried, lost)
			if r.nodes > 1 && (carried == 0 || (lost == 0) == (r.loss > 0)) {
				t.Error("the links were not what they were to be")
			}
		})
	}
}

// TestJobSurvivesLowBandwidth runs a job on a network with low bandwidth, whose queues fill up.
func TestJobSurvivesLowBandwidth(t *testing.T) {
	long(t, "5 s")
	h := newHosts(t, nodeSpecs(0, 0, 3))
	t.Log(h.shape())
	h.runWithFault(phold(1000, "20 s"), nil)
}

// TestJobSurvivesAFlappingHost repeatedly disconnects a member's host, each time too briefly for it
// to count as lost.
func TestJobSurvivesAFlappingHost(t *testing.T) {
	long(t, "30 s")
	h := newHosts(t, nodeSpecs(0, 0, 3))
	h.useAPIsOf("b0", "b2")
	h.runWithFault(pacedPhold(1000, 20*time.Second), func() {
		for range 6 {
			h.disconnect(1)
			time.Sleep(1500 * time.Millisecond)
			h.reconnect(1)
			time.Sleep(1500 * time.Millisecond)
		}
	})
}

// TestTakeoverFromALeaderInTheMinority cuts the leader and one more of five voters off from the
// network. One of the other three takes the job over.
func TestTakeoverFromALeaderInTheMinority(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	h := newHosts(t, nodeSpecs(5, 2, 0))
	h.useAPIsOf("w0", "w1")
	h.runWithFault(pacedPhold(1000, 5*time.Second), func() {
		leader := h.leader("")
		other := "c0"
		if leader == other {
			other = "c1"
		}
		h.disconnect(h.host(leader))
		h.disconnect(h.host(other))
		if next := h.leader(leader); next == other {
			t.Errorf("%s leads and is cut off", other)
		}
		h.waitAdvance()
		h.reconnect(h.host(leader))
		h.reconnect(h.host(other))
	})
}

// TestTakeoverAfterAOneWayPartition drops all packets to the leader, but none from it. Another node
// becomes the leader, the run continues, and there is no election storm.
func TestTakeoverAfterAOneWayPartition(t *testing.T) {
	long(t, "10 s")
	h := newHosts(t, nodeSpecs(3, 2, 0))
	h.useAPIsOf("w0", "w1")
	h.runWithFault(pacedPhold(1000, 5*time.Second), func() {
		leader := h.leader("")
		before := h.term()
		h.filter(h.host(leader), "iifname eth0 drop")
		h.leader(leader)
		h.waitAdvance()
		time.Sleep(2 * time.Second)
		if after := h.term(); after > before+10 {
			t.Errorf("an election storm: from term %d to term %d", before, after)
		}
		h.unfilter(h.host(leader))
	})
}

// term returns the leader's term.
func (c *cluster) term() uint64 {
	c.t.Helper()
	return c.until("a term", func(s *status) bool { return s.Leader != "" }).Term
}

// TestJobSurvivesAPartitionBetweenTwoMembers partitions two members from each other in both
// directions, while both still reach all other nodes. After the partition heals, the job ends with
// the right results.
func TestJobSurvivesAPartitionBetweenTwoMembers(t *testing.T) {
	long(t, "10 s")
	h := newHosts(t, nodeSpecs(1, 3, 0))
	h.useAPIsOf("c0", "w2")
	h.runWithFault(pacedPhold(1000, 5*time.Second), func() {
		w0, w1 := h.host("w0"), h.host("w1")
		h.filter(w0, "ip saddr "+h.address[w1]+" drop")
		h.filter(w1, "ip saddr "+h.address[w0]+" drop")
		time.Sleep(4 * time.Second)
		h.unfilter(w0)
		h.unfilter(w1)
	})
}

// TestJobEndsBehindALastingFirewallRule gives a member's host a rule against one other node, and
// never removes it.
func TestJobEndsBehindALastingFirewallRule(t *testing.T) {
	long(t, "30 s")
	for name, c := range map[string]struct{ from, rule string }{
		"member dropped":      {"w1", "drop"},
		"member refused":      {"w1", "meta l4proto tcp reject with tcp reset"},
		"coordinator dropped": {"c0", "drop"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHosts(t, nodeSpecs(1, 3, 0))
			h.useAPIsOf("c0", "w2")
			h.runWithFault(pacedPhold(100, 5*time.Second), func() {
				h.filter(h.host("w0"), "ip saddr "+h.address[h.host(c.from)]+" "+c.rule)
			})
		})
	}
}

// TestRecoveryAfterAHostIsLost permanently disconnects a member's host. The others recover the job
// from its last checkpoint.
func TestRecoveryAfterAHostIsLost(t *testing.T) {
	long(t, "30 s")
	h := newHosts(t, nodeSpecs(0, 0, 3))
	h.useAPIsOf("b0", "b2")
	file := h.scenario(pacedPhold(400, 8*time.Second))
	want := h.alone(file)
	h.start()
	job := h.submit(file, frequentCheckpoints()...)
	h.saved(0.2)
	h.disconnect(1)
	h.same(job, want)
}
