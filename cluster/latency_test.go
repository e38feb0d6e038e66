package cluster

import (
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/cluster/logstore"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

// hardware is the speed of a node's disk and of its outgoing network. It may change while the node
// runs.
type hardware struct {
	fsync, delay, perByte atomic.Int64 // durations
	// breakAfter, if positive, is the number of bytes after which one connection breaks.
	breakAfter atomic.Int64

	mu   sync.Mutex
	free time.Time // when the network will have sent everything queued
}

type pacedDisk struct {
	logstore.Disk
	h *hardware
}

func (d pacedDisk) Open(name string) (logstore.File, error) {
	f, err := d.Disk.Open(name)
	return pacedFile{f, d.h}, err
}

type pacedFile struct {
	logstore.File
	h *hardware
}

func (f pacedFile) Sync() error {
	time.Sleep(time.Duration(f.h.fsync.Load()))
	return nil
}

type pacedNet struct {
	network
	h *hardware
}

func (n pacedNet) Dial(kind byte, name, addr string, timeout time.Duration) (net.Conn, error) {
	conn, err := n.network.Dial(kind, name, addr, timeout)
	if err != nil || kind != kindRaft {
		return conn, err
	}
	return pacedConn{conn, n.h}, nil
}

type pacedConn struct {
	net.Conn
	h *hardware
}

func (c pacedConn) Write(b []byte) (int, error) {
	h, size := c.h, int64(len(b))
	if size > 1000 && h.breakAfter.Load() > 0 && h.breakAfter.Add(-size) <= 0 {
		return 0, errors.Join(io.ErrClosedPipe, c.Close())
	}
	h.mu.Lock()
	queue := max(time.Until(h.free), 0) + time.Duration(size*h.perByte.Load())
	h.free = time.Now().Add(queue)
	h.mu.Unlock()
	time.Sleep(queue + time.Duration(h.delay.Load()))
	return c.Conn.Write(b)
}

// pacedCluster starts a cluster with its logs in files, and waits until all eligible nodes vote.
func pacedCluster(t *testing.T, voters, workers int) (*testCluster, map[*testNode]*hardware) {
	tc := memCluster(t, voters+workers, func(i int, c *Config) {
		if c.Expected, c.kept = voters, 1; i >= voters {
			c.Role = control.Works
		}
	})
	t.Cleanup(tc.stop)
	tc.halt(tc.nodes...)
	speeds := map[*testNode]*hardware{}
	for i, n := range tc.nodes {
		h := &hardware{}
		speeds[n] = h
		n.prepare = func(_ *Config, w network, _ stores) (network, stores) {
			return pacedNet{w, h}, &disk{seam: func(d logstore.Disk) logstore.Disk { return pacedDisk{d, h} }}
		}
		tc.start(i)
	}
	eventually(t, "all voters", func() bool { return leader(t, tc.nodes).Metrics().Voters == voters })
	apply(t, tc.nodes[0], "first")
	agree(t, tc.nodes, 1)
	return tc, speeds
}

// loseDisk restarts a node with an empty data directory.
func (tc *testCluster) loseDisk(n *testNode) {
	tc.halt(n)
	n.config.Dir = tc.t.TempDir()
	tc.start(slices.Index(tc.nodes, n))
}

// steady applies commands of the given size, and fails the test if the leader changes meanwhile.
func steady(t *testing.T, tc *testCluster, commands, size int) *testNode {
	t.Helper()
	led := leader(t, tc.alive())
	term, first := led.leads(), len(led.fsm.list())
	for i := range commands {
		apply(t, led, fmt.Sprint(first+i, strings.Repeat("x", size)))
	}
	if _, err := led.read(time.Minute); err != nil || led.leads() != term {
		t.Fatalf("the leader of term %d did not stay: %v", term, err)
	}
	return led
}

func TestSlowDisksKeepAndElectALeader(t *testing.T) {
	tier.Full(t)
	for _, fsync := range []time.Duration{150 * time.Millisecond, 400 * time.Millisecond, time.Second} {
		t.Run(fsync.String(), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				tc, speeds := pacedCluster(t, 3, 0)
				for _, h := range speeds {
					h.fsync.Store(int64(fsync))
				}
				tc.halt(steady(t, tc, 20, 1))
				time.Sleep(120 * fsync) // votes may be split a few times
				steady(t, tc, 5, 1)
			})
		})
	}
}

func TestTimeoutsFollowNetworkLatency(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc, speeds := pacedCluster(t, 3, 0)
		for _, delay := range []time.Duration{800 * time.Millisecond, 0} {
			for _, h := range speeds {
				h.delay.Store(int64(delay))
			}
			time.Sleep(time.Minute)
			steady(t, tc, 20, 1)
		}
		for _, n := range tc.nodes {
			if rc := n.replica().ReloadableConfig(); rc.HeartbeatTimeout != LAN().Heartbeat || rc.ElectionTimeout != LAN().Heartbeat {
				t.Errorf("timeouts of %s on a healthy line: %+v", n.config.Name, rc)
			}
		}
	})
}

// Neither an extended lease nor responses from non-voters let a leader without a majority serve
// reads.
func TestOnlyVotersConfirmALeader(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc, speeds := pacedCluster(t, 3, 2)
		led := leader(t, tc.nodes)
		speeds[led].delay.Store(int64(300 * time.Millisecond))
		steady(t, tc, 10, 1)
		tc.net.isolate(led.config.Name, []string{"n0", "n1", "n2"}, true)
		if _, err := led.read(3 * time.Second); err == nil || led.leads() != 0 {
			t.Errorf("read: %v; leads in term %d", err, led.leads())
		}
	})
}

func TestLogReplicatesOverASlowNetwork(t *testing.T) {
	const piece = 350_000
	for name, c := range map[string]struct {
		mbit, commands, size int
		snapshot             bool
	}{
		"many entries": {20, 40, piece, false},
		"large entry":  {5, 1, 4 << 20, false},
		"snapshot":     {20, 20, piece, true},
	} {
		t.Run(name, func(t *testing.T) {
			if !c.snapshot {
				tier.Full(t)
			}
			inBubble(t, func(t *testing.T) {
				tc, speeds := pacedCluster(t, 3, 0)
				led := steady(t, tc, c.commands, c.size)
				if c.snapshot {
					if err := led.replica().await(t.Context(), led.replica().Snapshot()); err != nil {
						t.Fatal(err)
					}
					steady(t, tc, 4, piece)
				}
				term, all := led.leads(), len(agree(t, tc.nodes, c.commands))
				speeds[led].perByte.Store(int64(8000 / c.mbit))
				// The connection breaks once, shortly before the end.
				speeds[led].breakAfter.Store(int64((all - 2) * c.size))
				tc.loseDisk(tc.nodes[(slices.Index(tc.nodes, led)+1)%3])
				agree(t, tc.nodes, all)
				eventually(t, "three voters", func() bool { return led.Metrics().Voters == 3 })
				if c.size <= maxAppend && steady(t, tc, 5, piece).leads() != term {
					t.Error("the leader changed")
				}
			})
		})
	}
}

//simnode:race
func TestStalledSnapshotIsAborted(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc, _ := pacedCluster(t, 2, 0)
		led := leader(t, tc.nodes)
		other := tc.nodes[1-slices.Index(tc.nodes, led)].config.Name
		r, w := io.Pipe()
		defer w.Close()
		req := &raft.InstallSnapshotRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: 3}, SnapshotVersion: 1, Size: 1 << 30}
		go led.replica().trans.InstallSnapshot(raft.ServerID(other), raft.ServerAddress(other), req, &raft.InstallSnapshotResponse{}, r)
		synctest.Wait()
		apply(t, led, "needs both nodes")
	})
}
