package cluster

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/simnode/simnode/cluster/transport"
	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/team"
)

// maxVoters is the maximum number of Raft voters.
const maxVoters = 5

// maxCommand is the maximum size of a command, in bytes.
const maxCommand = 8 << 20

// Config configures a node.
type Config struct {
	// Name is the node's name, which is unique in the cluster and stable across restarts. It has at
	// most 64 letters, digits, '.', '-' and '_'. Required.
	Name string
	// Cluster is the cluster's name, in the same format as Name. Nodes of other clusters are
	// refused. Required.
	Cluster string
	// Boot is the boot ID: 1 to 64 bytes of random text, different for each process. Required.
	Boot string
	// Bind is the host:port to listen on, for both TCP and UDP. Port 0 picks a port that is free
	// for both. Required.
	Bind string
	// Advertise is the host:port at which other nodes reach this node, if it differs from Bind. An
	// empty or zero port means the port of Bind.
	Advertise string
	// API is the address of the node's API, at most 200 bytes, which is announced in gossip. A
	// wildcard host such as 0.0.0.0 is replaced by the advertised host.
	API string
	// Join lists nodes of the cluster as host:port, or as host if the port is the same as this
	// node's. Each address that a host resolves to is tried repeatedly while no live node is known
	// there.
	Join []string
	// Dir is the directory for the log, votes and snapshots. No other node may use it. Required.
	Dir string
	// Role determines whether the node may vote and lead. The default is control.Both.
	Role control.Role
	// Workers is the number of regions that the node can run at once. It is announced in gossip.
	Workers int
	// Capacity is the relative speed of one of the node's workers; see control.Node. It is
	// announced in gossip.
	Capacity float64
	// Labels holds the node's labels, separated by commas; see control.Node. They are announced in
	// gossip.
	Labels string
	// Program identifies the node's program in up to 16 bytes; see control.Node. It is announced in
	// gossip.
	Program team.Program
	// Expected is how many nodes whose Role lets them coordinate must be present before a cluster
	// is bootstrapped. The default is 1. It must be the same on all nodes, and more than half the
	// eventual number of such nodes; otherwise two clusters may be bootstrapped.
	Expected int
	// Disposable is nil unless the cluster may be bootstrapped with fewer nodes than Expected.
	Disposable *Disposable
	// Volatile is set if Dir is never used again once this machine has restarted. Writes to the log
	// then do not wait for the disk. They still outlast the process.
	Volatile bool
	// GossipKey encrypts gossip. It has 16, 24 or 32 bytes and is the same on all nodes. If it is
	// nil, gossip is not encrypted.
	GossipKey []byte
	// TLS secures connections between nodes; see package certs. If it is nil, they use plain TCP.
	TLS *tls.Config
	// Version is the protocol version. Nodes with another version are refused.
	Version int
	// CommitUpgrade, if not nil, is called before an entry or a snapshot is stored in Dir, and
	// nothing is stored unless it succeeds. After it, an earlier release may refuse Dir.
	CommitUpgrade UpgradeCommit
	// Release is the program's release, for display. Its first 64 bytes are announced in gossip.
	Release string
	// Timing holds timeouts and intervals. Zero fields default to those of LAN.
	Timing Timing
	// Link configures the links. Zero fields take their defaults.
	Link link.Config
	// Log receives messages for the operator. Required.
	Log *slog.Logger
	// FSM is the state machine to which commands are applied. Required.
	FSM FSM
	// Events holds optional callbacks.
	Events Events
	// Failed is called once if the node can no longer write its log, because the disk hangs or has
	// failed in a way that leaves its content unknown. It must end the process; the other nodes
	// continue without it. The default prints the error and exits with status 1.
	Failed func(error)
	// Faults is polled for the faults that the node's owner finds. They are announced with those of
	// the log and the links. If Faults is nil, the node does not check its health.
	Faults func() control.Faults

	// snapshotAfter is the number of new log entries after which Raft takes a snapshot, and kept is
	// the number of entries retained behind a snapshot. If too few are retained, a returning leader
	// can be sent snapshots in a loop. Tests lower both.
	snapshotAfter, kept uint64
}

// FSM is the replicated state machine. Its methods are called by one goroutine at a time.
type FSM interface {
	// Apply applies a command and returns the response for the caller of Cluster.Apply. The result
	// must depend only on the commands so far.
	Apply(index uint64, command []byte) (answer []byte)
	// Snapshot returns the state as bytes.
	Snapshot() ([]byte, error)
	// Restore replaces the state with one that Snapshot returned. A nil slice means the initial
	// state.
	Restore(data []byte) error
}

// Events holds a node's callbacks. Any of them may be nil.
//
// Lead, Follow, Members and Size are called sequentially by one goroutine. They may block, and call
// any method except Leave and Stop. Received and Replaced are called in order for each peer, and
// concurrently for different peers; while Received blocks, nothing more is received from that peer.
// Stop waits for running callbacks, so no callback may wait for anything that happens after Stop.
type Events struct {
	// Lead is called when this node has become the leader and has applied all committed commands.
	Lead func(term uint64)
	// Follow is called when the leadership that Lead announced ends.
	Follow func()
	// Members is called with the known nodes, including this one, sorted by name. Changes in quick
	// succession are coalesced into one call. Nodes of another cluster are listed as not alive.
	Members func([]control.Node)
	// Size is called just before Members, once any node has called Cluster.Shrink. It gets the
	// number of members that can run regions, at least 1, including those that are down but may
	// return.
	Size func(workers int)
	// Received is called with each message that a node, possibly this one, has sent with Send.
	Received func(from, boot string, payload []byte)
	// Replaced is called when further messages from a peer come from a new process, or from one
	// that has forgotten this node. Messages may have been lost.
	Replaced func(peer, boot string)
}

// Timing holds the configurable timeouts and intervals. They affect when something happens, never
// what is decided.
type Timing struct {
	// Heartbeat is how long a follower waits for its leader before it starts an election, and also
	// the timeout of an election. It is a minimum that grows with measured disk and network
	// latency.
	//
	// Lease is how long a leader remains leader without contact with a majority. It too is a
	// minimum, which grows with the round-trip time of heartbeats.
	//
	// Commit is the maximum delay until followers learn of a commit.
	Heartbeat, Lease, Commit time.Duration
	// Probe is the interval between gossip's probes, and ProbeTimeout is the timeout of one probe.
	// Gossip is the interval between gossip packets. PushPull is the interval between full state
	// exchanges with another node.
	Probe, ProbeTimeout, Gossip, PushPull time.Duration
	// Rejoin is the interval between attempts to reach the Join addresses that have no live node.
	Rejoin time.Duration
	// Settle is how long the set of nodes must be unchanged before a cluster is bootstrapped.
	Settle time.Duration
	// Reconcile is the interval at which the reconciler runs. A change in gossip also triggers it.
	Reconcile time.Duration
	// GoneAfter is how long gossip must consider a node dead before the leader may remove it from
	// the Raft configuration.
	GoneAfter time.Duration
	// WriteLimit is how long a write to the log may take before the node fails.
	WriteLimit time.Duration
	// Request is the timeout of a request to another node.
	Request time.Duration
}

// LAN returns the timing for nodes on a local network.
func LAN() Timing {
	return Timing{
		Heartbeat: 500 * time.Millisecond, Lease: 500 * time.Millisecond, Commit: 50 * time.Millisecond,
		Probe: 250 * time.Millisecond, ProbeTimeout: 100 * time.Millisecond, Gossip: 50 * time.Millisecond, PushPull: 5 * time.Second,
		Rejoin: 5 * time.Second, Settle: time.Second, Reconcile: 250 * time.Millisecond,
		GoneAfter: time.Minute, WriteLimit: 5 * time.Second, Request: 2 * time.Second,
	}
}

// Loopback returns the timing for nodes on one machine.
func Loopback() Timing {
	t := LAN()
	t.Heartbeat, t.Lease = 300*time.Millisecond, 300*time.Millisecond
	t.Rejoin = time.Second
	t.Settle = 50 * time.Millisecond
	t.Reconcile = 100 * time.Millisecond
	return t
}

var nameShape = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9._-]{0,62}[A-Za-z0-9])?$`)

// check fills in defaults and returns the validation errors, joined into one.
func (c *Config) check() error {
	c.Expected = cmp.Or(c.Expected, 1)
	c.Role = cmp.Or(c.Role, control.Both)
	c.Timing = c.Timing.or(LAN())
	c.snapshotAfter, c.kept = cmp.Or(c.snapshotAfter, 4096), cmp.Or(c.kept, 10240)
	if c.Failed == nil {
		c.Failed = func(err error) {
			fmt.Fprintf(os.Stderr, "simnode: node %s is exiting: %v\n", c.Name, err)
			os.Exit(1)
		}
	}
	var errs []error
	bad := func(wrong bool, format string, args ...any) {
		if wrong {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	bad(!nameShape.MatchString(c.Name),
		"node name %q: use at most 64 letters, digits, '.', '-' and '_', starting and ending with a letter or digit", c.Name)
	bad(!nameShape.MatchString(c.Cluster),
		"cluster name %q: use at most 64 letters, digits, '.', '-' and '_', starting and ending with a letter or digit", c.Cluster)
	bad(len(c.Boot) == 0 || len(c.Boot) > maxBoot, "boot ID has %d bytes; expected 1 to %d", len(c.Boot), maxBoot)
	bad(len(c.API) > maxAPI, "API address has %d bytes; expected at most %d", len(c.API), maxAPI)
	bad(c.Role != control.Both && c.Role != control.Coordinates && c.Role != control.Works, "role %q: expected %q, %q or %q",
		c.Role, control.Both, control.Coordinates, control.Works)
	bad(c.Workers < 0 || c.Workers > 1<<20, "invalid number of workers: %d", c.Workers)
	bad(!control.ValidCapacity(c.Capacity), "capacity %g is out of range", c.Capacity)
	errs = append(errs, label.CheckList(c.Labels))
	bad(c.Expected < 1, "%d expected nodes; must be at least 1", c.Expected)
	bad(c.Version < 0 || c.Version > 1<<30, "invalid protocol version %d", c.Version)
	n := len(c.GossipKey)
	bad(n != 0 && n != 16 && n != 24 && n != 32, "gossip key has %d bytes; expected 16, 24 or 32", n)
	bad(c.Dir == "", "no data directory specified")
	bad(c.FSM == nil || c.Log == nil, "FSM and Log are required")
	for _, j := range c.Join {
		bad(strings.TrimSpace(j) == "", "empty join address")
	}
	if _, _, err := net.SplitHostPort(c.Bind); err != nil {
		errs = append(errs, fmt.Errorf("bind address %q: %w", c.Bind, err))
	}
	t := c.Timing
	bad(t.Lease > t.Heartbeat, "the lease (%v) must not be longer than the heartbeat timeout (%v)", t.Lease, t.Heartbeat)
	return errors.Join(errs...)
}

// or returns t with its unset fields taken from d.
func (t Timing) or(d Timing) Timing {
	for _, f := range []struct {
		v *time.Duration
		d time.Duration
	}{
		{&t.Heartbeat, d.Heartbeat}, {&t.Lease, min(d.Lease, cmp.Or(t.Heartbeat, d.Lease))}, {&t.Commit, d.Commit},
		{&t.Probe, d.Probe}, {&t.ProbeTimeout, d.ProbeTimeout}, {&t.Gossip, d.Gossip}, {&t.PushPull, d.PushPull},
		{&t.Rejoin, d.Rejoin}, {&t.Settle, d.Settle}, {&t.Reconcile, d.Reconcile},
		{&t.GoneAfter, d.GoneAfter}, {&t.WriteLimit, d.WriteLimit}, {&t.Request, d.Request},
	} {
		if *f.v <= 0 {
			*f.v = f.d
		}
	}
	return t
}

// mesh returns the settings of the links.
func (c *Config) mesh() transport.MeshOptions { return transport.MeshOptions{Link: c.Link} }

// mayVote reports whether a node with role r may vote and lead.
func mayVote(r control.Role) bool { return r != control.Works }
