package cluster

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/tier"
)

// eachSeed runs f in simulated time with a few seeds, or with many in a long test.
func eachSeed(t *testing.T, f func(*testing.T, *rand.Rand)) {
	seeds := uint64(4)
	if long() {
		seeds = 60
	} else if tier.IsReduced() {
		seeds = tier.Pick[uint64](1, 2)
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			inBubble(t, func(t *testing.T) { f(t, rand.New(rand.NewPCG(seed, 27))) })
		})
	}
}

// sizedCluster is a cluster that records each node's last Events.Size.
type sizedCluster struct {
	*testCluster
	sizes map[*testNode]*atomic.Int64
}

func newSizedCluster(t *testing.T, n int) sizedCluster {
	tc := sizedCluster{memCluster(t, 0, nil), map[*testNode]*atomic.Int64{}}
	for i := range n {
		size := new(atomic.Int64)
		k := &testNode{stores: newMemStores(), config: Config{Name: fmt.Sprint("n", i), Cluster: "test", Bind: "mem:0", Dir: t.TempDir(), Expected: n, Version: 1}}
		k.prepare = func(c *Config, w network, s stores) (network, stores) {
			size.Store(0)
			c.Events.Size = func(workers int) { size.Store(int64(workers)) }
			for _, o := range tc.alive() {
				c.Join = append(c.Join, o.addr.String())
			}
			return w, s
		}
		tc.nodes, tc.sizes[k] = append(tc.nodes, k), size
		tc.start(i)
	}
	tc.settles(0)
	return tc
}

// settles waits until all live nodes vote, no others do, and all report the given size.
func (tc sizedCluster) settles(size int) {
	tc.t.Helper()
	eventually(tc.t, fmt.Sprint("size ", size), func() bool {
		return !slices.ContainsFunc(tc.alive(), func(n *testNode) bool {
			m := n.Metrics()
			return m.Voters != len(tc.alive()) || m.Others != 0 || tc.sizes[n].Load() != int64(size)
		})
	})
}

func (tc sizedCluster) restartEach(rnd *rand.Rand, size int) {
	tc.t.Helper()
	for _, n := range tc.alive() {
		if err := n.StepDown(context.Background()); err != nil {
			tc.t.Log(err) // the others hold an election instead
		}
		if err := n.Rest(); err != nil {
			tc.t.Fatal(err)
		}
		n.Cluster = nil
		time.Sleep(time.Duration(rnd.IntN(10_000)) * time.Millisecond)
		for _, o := range tc.alive() {
			if got := tc.sizes[o].Load(); got != int64(size) {
				tc.t.Fatalf("while %s restarts, %s has size %d, not %d", n.config.Name, o.config.Name, got, size)
			}
		}
		tc.start(slices.Index(tc.nodes, n))
		leader(tc.t, tc.alive())
		tc.settles(size)
	}
}

// The leader is among the nodes that go, at times together with another, and the network falters.
func TestClusterShrinksAndGrowsAgain(t *testing.T) {
	for _, c := range []struct{ from, to int }{{3, 1}, {3, 2}, {5, 3}} {
		t.Run(fmt.Sprintf("%d to %d", c.from, c.to), func(t *testing.T) {
			eachSeed(t, func(t *testing.T, rnd *rand.Rand) {
				tc := newSizedCluster(t, c.from)
				defer tc.stop()
				apply(t, tc.nodes[0], "before")
				tc.restartEach(rnd, 0)
				for first := true; len(tc.alive()) > c.to; first = false {
					going := tc.alive()
					rnd.Shuffle(len(going), func(i, j int) { going[i], going[j] = going[j], going[i] })
					if at := slices.Index(going, leader(t, going)); first {
						going[0], going[at] = going[at], going[0]
					}
					tc.remove(rnd, going[:1+rnd.IntN(len(going)-c.to)])
				}
				tc.settles(c.to)
				tc.restartEach(rnd, c.to)
				apply(t, tc.alive()[0], "small")
				for i, n := range tc.nodes {
					if n.Cluster == nil {
						tc.start(i)
					}
				}
				tc.settles(c.from)
				apply(t, tc.nodes[rnd.IntN(c.from)], "grown")
				if list := agree(t, tc.nodes, 3); !slices.Equal(list, []string{"before", "small", "grown"}) {
					t.Errorf("commands: %q", list)
				}
			})
		})
	}
}

// remove removes nodes at the same time, while the way between two random nodes is briefly cut.
func (tc sizedCluster) remove(rnd *rand.Rand, going []*testNode) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var group sync.WaitGroup
	for _, n := range going {
		delay := time.Duration(rnd.IntN(300)) * time.Millisecond
		group.Go(func() {
			time.Sleep(delay)
			if err := n.Shrink(ctx); err != nil {
				tc.t.Errorf("%s: %v", n.config.Name, err)
			}
			if err := n.Leave(ctx); err != nil {
				tc.t.Errorf("%s: %v", n.config.Name, err)
			}
		})
	}
	from, to := fmt.Sprint("n", rnd.IntN(len(tc.nodes))), fmt.Sprint("n", rnd.IntN(len(tc.nodes)))
	time.Sleep(time.Duration(rnd.IntN(400)) * time.Millisecond)
	tc.net.sever(from, to, true)
	time.Sleep(time.Duration(rnd.IntN(1500)) * time.Millisecond)
	tc.net.sever(from, to, false)
	group.Wait()
	for _, n := range going {
		n.Cluster = nil
	}
}

func TestSnapshotKeepsThatTheClusterWasShrunk(t *testing.T) {
	m := &machine{fsm: &listFSM{}, changed: func() {}}
	for _, shrunk := range []bool{false, true} {
		if shrunk {
			m.Apply(&raft.Log{Index: 1, Data: []byte{entryShrunk}})
		}
		s, err := m.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		data := slices.Concat(s.(*snapshot).head, s.(*snapshot).data)
		other := &machine{fsm: &listFSM{}, changed: func() {}, shrunk: !shrunk}
		if err := other.Restore(io.NopCloser(bytes.NewReader(data))); err != nil || other.isShrunk() != shrunk {
			t.Errorf("shrunk is %v, not %v: %v", other.isShrunk(), shrunk, err)
		}
	}
}
