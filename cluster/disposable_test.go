package cluster

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"
)

// addDisposable starts a node of a cluster that expects five, and returns the node's permit.
func (tc *testCluster) addDisposable(name string, join ...string) *atomic.Int64 {
	permit := new(atomic.Int64)
	c := Config{Name: name, Cluster: "test", Bind: "mem:0", Dir: tc.t.TempDir(), Expected: 5, Version: 1, Join: join}
	c.Disposable = &Disposable{Permit: func() Permit { return Permit(permit.Load()) }}
	tc.nodes = append(tc.nodes, &testNode{config: c, stores: newMemStores()})
	tc.start(len(tc.nodes) - 1)
	return permit
}

func (tc *testCluster) staysUnformed(why string) {
	tc.t.Helper()
	time.Sleep(30 * time.Second)
	if slices.ContainsFunc(tc.alive(), func(n *testNode) bool { return n.Formation() != 0 }) {
		tc.t.Fatalf("a cluster was bootstrapped %s", why)
	}
}

// usable counts the nodes that this node's Events.Members lists as alive.
func (n *testNode) usable() (count int) {
	n.events.mu.Lock()
	defer n.events.mu.Unlock()
	for _, m := range n.events.members {
		if m.Alive {
			count++
		}
	}
	return count
}

// Any of the nodes may get the permit, and not always the one with the lowest name.
func TestTooFewNodesFormOneClusterThatLateOnesJoin(t *testing.T) {
	eachSeed(t, func(t *testing.T, rnd *rand.Rand) {
		tc := memCluster(t, 0, nil)
		defer tc.stop()
		var permits []*atomic.Int64
		names := rnd.Perm(5)
		for _, i := range names[:1+rnd.IntN(4)] {
			permits = append(permits, tc.addDisposable(fmt.Sprint("n", i)))
		}
		tc.staysUnformed("without a permit")
		for _, permit := range permits[:1+rnd.IntN(len(permits))] {
			permit.Store(int64(WithAny))
			time.Sleep(time.Duration(rnd.IntN(2000)) * time.Millisecond)
		}
		apply(t, tc.nodes[0], "few")
		for _, i := range names[len(permits):] {
			tc.addDisposable(fmt.Sprint("n", i))
		}
		eventually(t, "all to vote and get work", func() bool { led := leader(t, tc.nodes); return led.Metrics().Voters == 5 && led.usable() == 5 })
		agree(t, tc.nodes, 1)
	})
}

func TestAllNodesWaitWhileTheBootstrapIsForbidden(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc := memCluster(t, 0, nil)
		defer tc.stop()
		permit := tc.addDisposable("n0")
		permit.Store(int64(WithNone))
		for i := range 4 {
			tc.addDisposable(fmt.Sprint("n", i+1))
		}
		tc.staysUnformed("although that was forbidden")
		permit.Store(int64(WithAll))
		apply(t, tc.nodes[0], "x")
	})
}

//simnode:race
func TestRivalClustersShareNoNodesUntilOneIsAbandoned(t *testing.T) {
	eachSeed(t, func(t *testing.T, rnd *rand.Rand) {
		tc := memCluster(t, 0, nil)
		defer tc.stop()
		split := 1 + rnd.IntN(4)
		var permits []*atomic.Int64
		for i := range 5 {
			join := "127.0.0.1:1" // nobody is there in the simulated network
			if i != 0 && i != split {
				join = tc.nodes[i-1].addr.String()
			}
			permits = append(permits, tc.addDisposable(fmt.Sprint("n", i), join))
			time.Sleep(time.Second)
		}
		for _, permit := range permits {
			permit.Store(int64(WithAny))
		}
		kept, given := tc.nodes[:split], tc.nodes[split:]
		apply(t, kept[0], "kept")
		apply(t, given[0], "given up")
		agree(t, kept, 1)
		agree(t, given, 1)
		given[0].Seek(kept[0].Addr())
		eventually(t, "gossip to merge", func() bool { return kept[0].Metrics().Alive == 5 && given[0].Metrics().Alive == 5 })
		time.Sleep(10 * time.Second)
		if a, b := kept[0].usable(), given[0].usable(); a != len(kept) || b != len(given) {
			t.Fatalf("groups of %d and %d would give work to %d and %d nodes", len(kept), len(given), a, b)
		}
		abandoned := given[0].Formation()
		for i, n := range given {
			tc.halt(n)
			n.stores, n.config.Join = newMemStores(), []string{kept[0].Addr()}
			n.config.Disposable = &Disposable{Permit: func() Permit { return WithNone }, Abandoned: []uint64{abandoned}}
			tc.start(split + i)
			time.Sleep(time.Duration(rnd.IntN(5000)) * time.Millisecond)
		}
		eventually(t, "all to get work", func() bool { return kept[0].usable() == 5 })
		if list := agree(t, tc.nodes, 1); !slices.Equal(list, []string{"kept"}) {
			t.Errorf("commands: %q", list)
		}
	})
}
