package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

func TestMain(m *testing.M) {
	// Real nodes mostly wait for timeouts, so more tests run at once than there are processors. The
	// command line overrides this.
	if err := flag.Set("test.parallel", "6"); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(tier.WithNodes{M: m})
}

// listFSM is an FSM that holds a list of commands and ignores duplicates.
type listFSM struct {
	mu      sync.Mutex
	List    []string
	applied int
	resets  int
}

func (f *listFSM) Apply(_ uint64, command []byte) []byte {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.applied++
	text := string(command)
	for i, c := range f.List {
		if c == text {
			return fmt.Appendf(nil, "%d", i)
		}
	}
	f.List = append(f.List, text)
	return fmt.Appendf(nil, "%d", len(f.List)-1)
}

func (f *listFSM) Snapshot() ([]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return json.Marshal(f.List)
}

func (f *listFSM) Restore(data []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.List = nil
	if data == nil {
		f.resets++
		return nil
	}
	return json.Unmarshal(data, &f.List)
}

func (f *listFSM) list() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.List)
}

// logged returns a test node's logger. It writes to also, and to stderr if CLUSTER_TEST_LOG is set.
func logged(name string, also io.Writer) *slog.Logger {
	w := io.Discard
	if os.Getenv("CLUSTER_TEST_LOG") != "" {
		w = os.Stderr
	}
	if also != nil {
		w = io.MultiWriter(w, also)
	}
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug})).With("me", name)
}

// text collects log output.
type text struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (t *text) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.b.Write(b)
}

func (t *text) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.b.Reset()
}

// long reports whether tests may take minutes.
func long() bool { return os.Getenv("SIMNODE_LONG_TESTS") != "" }

func (t *text) has(part string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Contains(t.b.String(), part)
}

// events records a node's Events callbacks.
type events struct {
	mu      sync.Mutex
	terms   []uint64
	leading bool
	faults  []string
	members []control.Node
}

func (e *events) hook() Events {
	return Events{
		Lead: func(term uint64) {
			e.mu.Lock()
			defer e.mu.Unlock()
			if e.leading {
				e.faults = append(e.faults, "Lead without Follow")
			}
			if n := len(e.terms); n > 0 && e.terms[n-1] >= term {
				e.faults = append(e.faults, fmt.Sprintf("term %d after %d", term, e.terms[n-1]))
			}
			e.leading, e.terms = true, append(e.terms, term)
		},
		Follow: func() {
			e.mu.Lock()
			defer e.mu.Unlock()
			if !e.leading {
				e.faults = append(e.faults, "Follow without Lead")
			}
			e.leading = false
		},
		Members: func(nodes []control.Node) {
			e.mu.Lock()
			defer e.mu.Unlock()
			e.members = nodes
		},
	}
}

// testNode is a node of a test that can be stopped and started again.
type testNode struct {
	*Cluster
	config Config
	fsm    *listFSM
	events *events
	log    *text
	stores *memStores
	addr   netip.AddrPort
	boots  int
	// prepare, if set, may replace parts of the node at each start.
	prepare func(*Config, network, stores) (network, stores)
}

// testCluster is a cluster in memory.
type testCluster struct {
	t     testing.TB
	net   *memNet
	nodes []*testNode
}

// memCluster starts n in-memory nodes, which find each other through the first three.
func memCluster(t testing.TB, n int, change func(i int, c *Config)) *testCluster {
	tc := &testCluster{t: t, net: newMemNet()}
	for i := range n {
		c := Config{Name: fmt.Sprintf("n%d", i), Cluster: "test", Bind: "mem:0", Dir: t.TempDir(), Expected: min(n, 5), Version: 1, Timing: LAN(), Workers: 2}
		if change != nil {
			change(i, &c)
		}
		tc.nodes = append(tc.nodes, &testNode{config: c, stores: newMemStores()})
		tc.start(i)
	}
	return tc
}

// start starts or restarts node i.
func (tc *testCluster) start(i int) {
	tc.t.Helper()
	n := tc.nodes[i]
	n.boots++
	n.fsm, n.events, n.log = &listFSM{}, &events{}, &text{}
	c := n.config
	c.Boot = fmt.Sprintf("%s-%d", c.Name, n.boots)
	c.FSM, c.Events, c.Log = n.fsm, n.events.hook(), logged(c.Name, n.log)
	if len(c.Join) == 0 {
		for _, o := range tc.nodes[:min(len(tc.nodes), 3)] {
			if o != n && o.addr.IsValid() {
				c.Join = append(c.Join, o.addr.String())
			}
		}
	}
	if err := c.check(); err != nil {
		tc.t.Fatal(err)
	}
	net := tc.net.node(c.Name, c.Boot, n.addr)
	n.addr = net.addr
	w, s := network(net), stores(n.stores)
	if n.prepare != nil {
		w, s = n.prepare(&c, w, s)
	}
	var err error
	if n.Cluster, err = start(c, w, s); err != nil {
		tc.t.Fatalf("start %s: %v", c.Name, err)
	}
}

// halt stops nodes as if they had died.
func (tc *testCluster) halt(nodes ...*testNode) {
	tc.t.Helper()
	for _, n := range nodes {
		if err := n.Stop(); err != nil {
			tc.t.Errorf("stop %s: %v", n.config.Name, err)
		}
		n.check(tc.t)
		n.Cluster = nil
	}
}

func (tc *testCluster) stop() {
	tc.halt(tc.alive()...)
	// Wait for memberlist's probes in progress to end. In a synctest bubble this takes no real
	// time.
	time.Sleep(time.Minute)
}

// check fails the test if the node's callbacks came in an invalid order.
func (n *testNode) check(t testing.TB) {
	t.Helper()
	n.events.mu.Lock()
	defer n.events.mu.Unlock()
	for _, f := range n.events.faults {
		t.Errorf("%s: %s", n.config.Name, f)
	}
}

// eventually polls until a condition holds, and fails the test after a minute.
func eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(60 * time.Second); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if ok() {
			return
		}
	}
	t.Fatalf("waited in vain: %s", what)
}

// alive returns the nodes that are not stopped.
func (tc *testCluster) alive() []*testNode {
	var up []*testNode
	for _, n := range tc.nodes {
		if n.Cluster != nil {
			up = append(up, n)
		}
	}
	return up
}

// leader waits for a leader that all the given nodes follow.
func leader(t testing.TB, nodes []*testNode) (led *testNode) {
	t.Helper()
	eventually(t, "a leader", func() bool {
		led = nil
		for _, n := range nodes {
			if n.leads() != 0 {
				led = n
			}
		}
		return led != nil && !slices.ContainsFunc(nodes, func(n *testNode) bool {
			name, _ := n.Leader()
			return name != led.config.Name
		})
	})
	return led
}

// voters returns the names of the voters, as this node knows them.
func (n *testNode) voters() string {
	var v []string
	for _, i := range n.Nodes() {
		if i.Voter {
			v = append(v, i.Name)
		}
	}
	return strings.Join(v, " ")
}

func apply(t testing.TB, n *testNode, text string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 60*time.Second)
	defer cancel()
	answer, err := n.Apply(ctx, []byte(text))
	if err != nil {
		t.Fatalf("apply %q on %s: %v", text, n.config.Name, err)
	}
	return string(answer)
}

// agree waits until the nodes have the same commands and returns them.
func agree(t testing.TB, nodes []*testNode, least int) []string {
	t.Helper()
	eventually(t, fmt.Sprintf("%d commands everywhere", least), func() bool {
		first := nodes[0].fsm.list()
		return len(first) >= least && !slices.ContainsFunc(nodes, func(n *testNode) bool { return !slices.Equal(n.fsm.list(), first) })
	})
	return nodes[0].fsm.list()
}

// inBubble runs synctest.Test on one thread, so parallel tests must not use it. In Go 1.26 the
// timers of a bubble share one race detector context, which can crash when two threads fire timers
// at once.
func inBubble(t *testing.T, f func(*testing.T)) {
	t.Helper()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, f)
}
