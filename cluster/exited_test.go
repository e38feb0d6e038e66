package cluster

import (
	"testing"
	"testing/synctest"
	"time"
)

// alive reports whether the last call of Events.Members listed a node as alive, and whether it
// listed the node at all.
func (e *events) alive(name string) (alive, known bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, n := range e.members {
		if n.Name == name {
			return n.Alive, true
		}
	}
	return false, false
}

// An exited process is detected because its machine refuses connections. Gossip alone would detect
// it at its next probe, which never comes in this test.
//
//simnode:race
func TestExitedProcessIsDetectedWithoutGossip(t *testing.T) {
	t.Parallel()
	nodes := realCluster(t, 3, func(_ int, c *Config, _ *realNode) { c.Timing.Probe = time.Hour })
	leadsReal(t, nodes)
	eventually(t, "links", func() bool {
		for _, n := range nodes {
			for _, o := range nodes {
				if n != o && n.net.Boot(o.config.Name) == "" {
					return false
				}
			}
		}
		return true
	})
	gone := nodes[2]
	gone.halt(t)
	for _, n := range nodes[:2] {
		eventually(t, "the end of a process to be told", func() bool {
			alive, known := n.events.alive("n2")
			return known && !alive
		})
	}
	gone.start(t)
	for _, n := range nodes[:2] {
		eventually(t, "its successor to be told", func() bool {
			alive, _ := n.events.alive("n2")
			return alive
		})
	}
}

// A node that is still heard from is alive even if its machine refuses connections, as happens
// behind a firewall.
func TestRefusingNodeThatIsHeardIsAlive(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc := memCluster(t, 3, nil)
		defer tc.stop()
		led := leader(t, tc.alive())
		other := "n0"
		if led.config.Name == other {
			other = "n1"
		}
		led.gossip.processExited(other)
		synctest.Wait()
		if alive, known := led.events.alive(other); alive || !known {
			t.Fatalf("alive %v, known %v", alive, known)
		}
		led.gossip.markHeard(other) // a message that was already in flight
		synctest.Wait()
		if alive, _ := led.events.alive(other); alive {
			t.Fatal("a message that was on its way wakes the dead")
		}
		time.Sleep(30 * time.Second)
		if alive, _ := led.events.alive(other); !alive {
			t.Fatal("it lives, and is not told to")
		}
	})
}

// A death that gossip declares is reported after a delay, so that a busy node can return first.
func TestDeathIsReportedAfterAGracePeriod(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc := memCluster(t, 3, nil)
		defer tc.stop()
		led := leader(t, tc.alive())
		lost := tc.nodes[0]
		if lost == led {
			lost = tc.nodes[1]
		}
		name := lost.config.Name
		if err := lost.Stop(); err != nil {
			t.Fatal(err)
		}
		lost.Cluster = nil
		eventually(t, "gossip to take it for dead", func() bool { return !led.gossip.peer(name).alive })
		synctest.Wait()
		if alive, _ := led.events.alive(name); !alive {
			t.Fatal("others are told at once")
		}
		time.Sleep(deathGrace)
		synctest.Wait()
		if alive, _ := led.events.alive(name); alive {
			t.Fatal("others are not told")
		}
	})
}

// Neither gossip nor the link reports a death twice, so a revived node would stay alive for ever.
func TestLateMessageDoesNotReviveANodeThatGossipHasLost(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc := memCluster(t, 3, nil)
		defer tc.stop()
		leader(t, tc.alive())
		observer := tc.nodes[0]
		tc.halt(tc.nodes[2])
		observer.gossip.processExited("n2")
		eventually(t, "gossip to take it for dead", func() bool { return observer.gossip.peer("n2").silent })
		time.Sleep(2 * stragglerWindow)
		observer.gossip.markHeard("n2") // a message that has waited for room in the inbox
		time.Sleep(30 * time.Second)
		if alive, _ := observer.events.alive("n2"); alive {
			t.Fatal("the node counts as alive")
		}
	})
}

// The table lags behind the queue while the peers' addresses are written to a busy disk.
func TestExitDoesNotUndoAQueuedAnnouncement(t *testing.T) {
	g := &gossip{peers: map[string]*peer{}}
	g.enqueue(peerEvent{name: "b", meta: meta{boot: "b-1"}, alive: true})
	g.take()
	g.enqueue(peerEvent{name: "b", meta: meta{boot: "b-1", leaving: true}})
	g.processExited("b")
	g.take()
	if p := g.peer("b"); p.alive || !p.meta.leaving {
		t.Errorf("alive %v, leaving %v; want a node that has left", p.alive, p.meta.leaving)
	}
}
