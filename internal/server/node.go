package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/server/internal/settings"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
)

// Protocol is the version of the protocol between nodes. Nodes with another version are refused.
const Protocol = 26

// Node is a node of a cluster. Its methods may be called from any goroutine.
type Node struct {
	config   Config
	log      *slog.Logger
	logLines *logBuffer
	store    store
	held     *filelock.Lock
	// monitor is nil unless Config.Monitor is set.
	monitor *crash.Link
	// tableCopies serializes the changes to tablesDir.
	tableCopies sync.Mutex
	bundleFiles bundleFiles

	ctx    context.Context
	cancel context.CancelFunc
	// group tracks the goroutines that end with ctx.
	group sync.WaitGroup

	machine        *machine
	exec           *executor
	loop           *loop
	peers          *calls.Peers
	progressSource *progressSource
	commandQueue   commandQueue
	nodes          knownNodes
	storeFailures  storeFailures
	frames         nodeloop.Frames
	refused        refusals
	drain          *drain
	sweeper        *sweeps.Driver
	sweepWorkers   *sweeps.Workers
	lastPlan       lastPlan
	history        *history
	views          views
	gates          gates
	ended          endedJobs
	// unwatch stops watchDisk.
	unwatch func()
	// windingDown is set once the node has been asked to stop.
	windingDown atomic.Bool
	stuckReport stuckReport

	cluster *cluster.Cluster
	api     *api.Server
	apiAt   net.Addr
	metrics *prometheus.Registry
}

// Start starts a node and returns once it is listening. The node runs until Shutdown; ctx bounds
// only the start.
func Start(ctx context.Context, c Config) (*Node, error) {
	if err := c.useUserToken(); err != nil {
		return nil, err
	}
	c.followParent()
	n := &Node{config: c, logLines: newLogBuffer(), store: store{dir: c.Dir}, drain: newDrain()}
	n.bundleFiles.dir = filepath.Join(c.Dir, bundlesDir)
	n.log = slog.New(&bufferHandler{logLines: n.logLines, level: c.Level, also: c.Log})
	for _, warning := range c.warnings {
		n.log.Warn(warning.Error())
	}
	if c.Monitor != nil {
		n.monitor = c.Monitor.Link
	}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	if err := n.open(); err != nil {
		n.cancel()
		return nil, err
	}
	if err := n.startComponents(ctx); err != nil {
		return nil, errors.Join(err, n.stopComponents(ctx))
	}
	return n, nil
}

// open creates and locks the data directory.
func (n *Node) open() error {
	if saved.HoldsRun(n.config.Dir) {
		return fmt.Errorf("directory %s contains a run created by run --data: give the node its own directory with --data",
			n.config.Dir)
	}
	if err := cmp.Or(refuseOtherFormat(n.config.Dir), refuseUsersFolders(n.config.Dir)); err != nil {
		return err
	}
	for _, dir := range []string{n.config.Dir, filepath.Join(n.config.Dir, "jobs"), filepath.Join(n.config.Dir, logDir)} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("the data directory cannot be created: %w; %w", err, otherDataDir())
		}
	}
	n.held = filelock.New(filepath.Join(n.config.Dir, ".lock"))
	mine, err := n.lockData()
	if err != nil {
		return fmt.Errorf("the data directory cannot be locked: %w", err)
	}
	if !mine {
		return fmt.Errorf("another node is using the data directory %s: give each node its own with --data", n.config.Dir)
	}
	if n.held.IsLocal() {
		n.log.Warn("the data directory has no file locks: make sure that no other node uses it",
			"dir", n.config.Dir)
	}
	// A killed process may have left fetched data behind.
	if err := os.RemoveAll(filepath.Join(n.config.Dir, fetchedDir)); err != nil {
		n.log.Warn("cannot remove data fetched from the archive", "error", err)
	}
	return nil
}

// startComponents wires and starts the node's components from the inside out: the state, the loop,
// the links and Raft log, and finally the API.
func (n *Node) startComponents(ctx context.Context) error {
	boot := rand.Text()
	late := &lateLinks{ready: make(chan struct{}), ctx: n.ctx}
	n.wireComponents(boot, late)

	listener, err := net.Listen("tcp", n.config.API)
	if err != nil {
		return fmt.Errorf("the API cannot listen: %w; %w", err, otherAddress("api"))
	}
	n.apiAt = listener.Addr()
	if n.cluster, err = cluster.Start(ctx, n.clusterConfig(boot)); err != nil {
		if listen, ok := errors.AsType[*net.OpError](err); ok && listen.Op == "listen" {
			err = fmt.Errorf("cannot listen for cluster traffic: %w; %w", err, otherAddress("bind"))
		}
		return errors.Join(err, listener.Close())
	}
	late.links = n.cluster
	n.loop.links = &jobLinks{links: n.cluster, node: n}
	n.exec.unacknowledged = n.cluster.Backlog
	close(late.ready)

	n.startServing(listener)
	return nil
}

// wireComponents creates the components that must exist before the first message arrives.
func (n *Node) wireComponents(boot string, late *lateLinks) {
	c := &n.config
	n.commandQueue.more = make(chan struct{}, 1)
	n.peers = calls.NewPeers(n.ctx, c.Name, late.Send, n.log)
	n.views.node = n
	n.gates.node = n
	n.exec = &executor{executorHost: executorHost{
		models:    c.Models,
		frames:    &n.frames,
		lastFault: c.lastFault,
		monitor:   n.monitor,
		self:      c.Name,
		workers:   c.Workers,
		capacity:  max(c.Capacity, 0),
		workersAt: n.nodes.workers,
		store:     n.store,
		log:       n.log,
		input:     func(in control.Input) { n.loop.put(in) },
		wake:      func() { n.loop.wake() },
		deliver:   n.peers.Deliver,
		room:      func(ctx context.Context, to string) error { return n.loop.room(ctx, to) },
		full:      func() bool { return n.loop.full() },
		archive:   newLazyArchive(c.Archive, c.ArchiveTiming),
		runName: func(job string) string {
			if id := n.machine.state.Load().ID; id != "" {
				return fmt.Sprintf("%s-%s-%s", c.Cluster, id, job)
			}
			return "" // the cluster is new and has no ID yet
		},
		disk:          c.disk,
		brief:         c.brief,
		pagingFile:    c.openPagingFile,
		unpacker:      n.unpacker(),
		spare:         n.config.spare,
		job:           func(id string) *control.Job { return n.machine.state.Load().Job(id) },
		commitCommand: n.commitCommand,
		noteAttempt:   n.noteAttempt,
		readLog:       n.readLog,
		peers:         n.peers,
	}}
	n.exec.storage = n.newStorage()
	n.exec.takesClosing = n.exec.archive != nil && c.Control.Closing
	if c.Failed == nil {
		c.Failed = failed(c.Name)
	}
	c.OrderFor = cmp.Or(c.OrderFor, 30*time.Second)
	c.Control.ExpectedNodes = cmp.Or(c.Control.ExpectedNodes, c.JobNodes)
	c.Control.Disposable = c.Control.Disposable || c.disposable != nil
	n.exec.disposable = c.Control.Disposable
	c.Control.LostAfter = cmp.Or(c.Control.LostAfter, lostAfter)
	n.loop = newLoop(c.Name, boot, c.Control, n.exec, n.log)
	n.loop.propose = n.commandQueue.put
	n.machine = newMachine(func(s *control.State) {
		n.exec.followPhase(s)
		n.exec.journals.update(s)
		n.loop.put(control.Applied{State: s})
		n.gates.follow()
	})
	n.exec.bundle = n.bundle
	n.exec.copies = newCopies(n)
	n.exec.results = newResultCopies(n)
	host := n.sweepHost()
	n.sweeper = sweeps.NewDriver(n.ctx, host)
	n.sweepWorkers = sweeps.NewWorkers(n.ctx, host)
	n.progressSource = newProgressSource(n)
	n.history = startHistory(n)
	n.serveCalls()
}

// startServing starts the goroutines of a node that has joined its cluster, and then the API.
func (n *Node) startServing(listener net.Listener) {
	c := &n.config
	n.watchCrashes()
	n.group.Go(func() { n.loop.run(n.ctx) })
	if c.Spin && runtime.GOMAXPROCS(0) == 1 {
		n.group.Go(n.loop.spin)
	}
	n.group.Go(n.propose)
	n.group.Go(n.tidy)
	n.group.Go(n.expireEnded)
	n.group.Go(n.tendBundles)
	n.group.Go(n.exec.copies.tend)
	n.group.Go(n.exec.results.tend)
	n.group.Go(n.watchModels)
	n.group.Go(n.watchMemory)
	n.group.Go(n.sweeper.Run)
	n.group.Go(n.sweepWorkers.RemoveLeftovers)
	if isRemoved(c.Dir) {
		n.group.Go(n.resumeRemoval)
	}
	n.unwatch = n.watchDisk()
	n.metrics = prometheus.NewRegistry()
	n.metrics.MustRegister(&collector{n})
	c.Probes.show(n)
	n.api = api.New(n.apiConfig())
	n.group.Go(func() {
		if err := n.api.Serve(listener); err != nil {
			n.log.Error("API server stopped", "error", err)
		}
	})
	n.log.Info("node started", "node", c.Name, "cluster", c.Cluster, "role", c.Role, "address", n.Address(), "api", n.API(), "version", c.Version)
	n.explainAccess()
	if !c.isLocal() {
		n.log.Info("summaries identify this program by its build", "build", version.Build())
	}
}

// lostAfter is how long, by default, a member that gossip reports as dead may be silent before it
// counts as lost. It is short because package cluster reports a node as dead only after a timeout
// of its own, or when it knows that the node's process has ended.
const lostAfter = 300 * time.Millisecond

// lateLinks stands in for the links while the cluster starts.
type lateLinks struct {
	ready chan struct{}
	ctx   context.Context
	links links
}

// Send blocks until ready is closed or ctx is done.
func (l *lateLinks) Send(to string, payload []byte) error {
	if !wait.For(l.ctx, l.ready) {
		return context.Canceled
	}
	return l.links.Send(to, payload)
}

func (n *Node) clusterConfig(boot string) cluster.Config {
	c := &n.config
	advertised := cmp.Or(c.APIAdvertise, n.API())
	out := cluster.Config{
		Name: c.Name, Cluster: c.Cluster, Boot: boot, Bind: c.Bind, Advertise: c.Advertise, API: advertised, Join: c.Join,
		Dir: filepath.Join(c.Dir, logDir), Role: c.Role, Workers: c.Workers, Capacity: c.Capacity, Labels: c.Labels, Expected: c.Expected, GossipKey: c.GossipKey,
		Program: ownProgram(), CommitUpgrade: upgradeOnce(c.Dir),
		Version: Protocol, Release: c.Version, Log: n.log, FSM: n.machine, Timing: c.Timing, Failed: c.Failed, Disposable: c.disposable,
		Volatile: c.isLocal(), // the parent keeps the journal and the checkpoints
		Events: cluster.Events{
			Lead:     n.lead,
			Follow:   n.follow,
			Members:  n.members,
			Size:     n.shrunk,
			Received: n.received,
			Replaced: func(peer, boot string) {
				n.log.Info("a node's process was replaced", "node", peer)
				n.peers.CancelFrom(peer)
			},
		},
	}
	out.Link.Memory, out.Link.MaxMessage = &n.frames, c.maxMessage
	if !c.isLocal() { // the nodes of a local run share one machine, which their parent watches
		out.Faults = n.ownFaults
	}
	if c.Compress {
		out.Link.CompressAbove = compressAbove
	}
	if c.Certs != nil {
		out.TLS = c.Certs.Config()
	}
	if out.Timing == (cluster.Timing{}) && settings.OnLoopback(c.Bind) {
		out.Timing = cluster.Loopback()
	}
	return out
}

// apiConfig returns the configuration of the API.
func (n *Node) apiConfig() api.Config {
	c := &n.config
	out := api.Config{
		Backend: backend{n}, Cluster: backend{n}, Metrics: n.metrics, Log: n.log,
		Access: api.Access{Tokens: c.Tokens, Certificates: c.Certs != nil, UserToken: c.userToken, Link: c.link},
	}
	if c.Certs != nil {
		out.TLS = c.Certs.Config()
		out.TLS.ClientAuth = tls.VerifyClientCertIfGiven
	}
	if c.userToken == "" && c.Tokens == nil && c.Certs == nil {
		n.log.Warn("the API will refuse all requests: it listens on a non-loopback address without tokens or certificates; set --tokens")
	}
	return out
}

// lead is called when this node becomes the leader.
func (n *Node) lead(term uint64) {
	if setting := n.keepEnded(n.machine.state.Load()); setting != nil { // before any job can end
		n.commandQueue.put(control.Command{Key: rand.Text(), Team: setting})
	}
	n.loop.put(control.Lead{Term: term})
	n.sweeper.BeginTerm()
	n.views.lead(true)
	n.gates.lead(true)
	n.log.Info("this node is the coordinator", "term", term)
	if s := n.machine.state.Load(); s.Cluster != n.config.Cluster || s.ID == "" {
		id := strings.ToLower(rand.Text()[:8])
		n.commandQueue.put(control.Command{Key: "found/" + n.config.Cluster + "/" + id, Found: &control.Found{Cluster: n.config.Cluster, ID: id}})
	}
}

func (n *Node) follow() {
	n.loop.put(control.Follow{})
	n.sweeper.EndTerm()
	n.views.lead(false)
	n.gates.lead(false)
}

func (n *Node) members(nodes []control.Node) {
	n.nodes.set(nodes)
	n.loop.put(control.Members{Nodes: nodes})
}

func (n *Node) shrunk(workers int) {
	n.nodes.size.Store(int64(workers))
	n.loop.put(control.Shrunk{Workers: workers})
}

// received handles a payload from a link. A payload that cannot be handled is counted and dropped.
func (n *Node) received(from, boot string, payload []byte) {
	if err := n.receive(from, boot, payload); err != nil && n.refused.count() {
		n.log.Warn("message refused", "from", from, "error", err)
	}
}

func (n *Node) receive(from, boot string, payload []byte) error {
	p, err := nodeloop.Decode(from, boot, payload)
	if err != nil {
		return err
	}
	switch p.Kind {
	case nodeloop.KindControl:
		if _, final := p.Input.(control.Heard).Message.(*control.Final); final {
			n.exec.awaitRecorder()
		}
		n.loop.receive(p.Input, len(p.Data))
	case nodeloop.KindQuestion, nodeloop.KindAnswer:
		return n.peers.Receive(from, p.Kind, p.Data)
	case nodeloop.KindCopy:
		k := n.exec.replicaStore.Load()
		if k == nil {
			return errors.New("received a checkpoint copy, but no job with checkpoints is running here")
		}
		return k.Hear(from, p.Data)
	}
	return nil
}

// propose appends the queued commands to the Raft log, one at a time, until the node stops. A
// command that fails is logged and dropped.
func (n *Node) propose() {
	for {
		cmd, ok := n.commandQueue.next(n.ctx)
		if !ok {
			return
		}
		cmd.At = time.Now().UnixMilli()
		if cmd.End != nil {
			cmd.End = n.withOutcome(n.keepReached(n.withMemoryNote(cmd.End)))
		}
		ctx, cancel := context.WithTimeout(n.ctx, proposeTimeout)
		answer, err := n.apply(ctx, cmd)
		cancel()
		switch {
		case err != nil:
			n.log.Debug("cannot append a decision to the log", "key", cmd.Key, "error", err)
		case answer.Error != "" && cmd.Found != nil:
			n.log.Error("this node does not belong to this cluster", "error", answer.Error)
		case answer.Error != "":
			n.log.Debug("stale decision ignored", "key", cmd.Key, "answer", answer.Error)
		case cmd.Start != nil:
			n.cluster.Announce() // the members set the job up only once they know of the commit
		case cmd.Move != nil && cmd.Move.To == control.Running: // proposed with the first grants
			n.log.Info("job running", "job", cmd.Move.Job)
		}
	}
}

// commitCommand appends a command to the Raft log. It returns an error if that fails or the command
// is rejected.
func (n *Node) commitCommand(ctx context.Context, cmd control.Command) error {
	cmd.Key, cmd.At = rand.Text(), time.Now().UnixMilli()
	answer, err := n.apply(ctx, cmd)
	if err == nil && answer.Error != "" {
		err = errors.New(answer.Error)
	}
	return err
}

// proposeTimeout is the timeout for appending a queued command, or a request for a checkpoint, to
// the Raft log. If a command of the coordinator times out, the coordinator decides again.
const proposeTimeout = 5 * time.Second

// Name returns the name of the node.
func (n *Node) Name() string { return n.config.Name }

// Address returns the address at which other nodes reach this one.
func (n *Node) Address() string { return n.cluster.Addr() }

// API returns the address on which the API listens.
func (n *Node) API() string { return n.apiAt.String() }

// StepDown transfers leadership to another node, if this node is the leader.
func (n *Node) StepDown(ctx context.Context) error { return n.cluster.StepDown(ctx) }

// Shutdown stops the node gracefully. Within Config.Grace, it takes a final checkpoint of the
// running jobs and hands its regions over if other nodes can take them. It then closes the API,
// resigns from the job, transfers leadership and stops everything as Close does. Steps that are
// unfinished when ctx is done are abandoned.
//
// A node that only works leaves the cluster. One that may coordinate stays in the cluster's
// configuration for its return, unless it was drained.
func (n *Node) Shutdown(ctx context.Context) error {
	n.log.Info("the node is shutting down", "node", n.config.Name)
	if n.endDrain() {
		// The API closes last, so that simnode drain returns only when the node has left.
		return errors.Join(n.cluster.Leave(ctx), n.api.Shutdown(ctx), n.stopComponents(ctx))
	}
	n.noteStop(stopNote("node %s was asked to stop", n.config.Name))
	n.windDown(ctx, false)
	err := n.api.Shutdown(ctx)
	n.resign(ctx, fmt.Sprintf("node %s is shutting down", n.config.Name))
	if n.config.Role == control.Works {
		err = errors.Join(err, n.cluster.Leave(ctx))
	} else {
		if handed := n.cluster.StepDown(ctx); handed != nil {
			n.log.Warn("cannot transfer leadership", "error", handed)
		}
		err = errors.Join(err, n.cluster.Rest())
	}
	return errors.Join(err, n.stopComponents(ctx))
}

// resignTimeout is how long a node waits for the others to learn of its resignation.
const resignTimeout = time.Second

// resign tells the coordinator why this node can no longer work for its job, so that the
// others recover at once and not after a timeout. It waits up to resignTimeout until this node is
// no longer a member.
func (n *Node) resign(ctx context.Context, why string) {
	ctx, cancel := context.WithTimeout(ctx, resignTimeout)
	defer cancel()
	n.machine.await(ctx, func(state *control.State) bool {
		job := state.JobOn(n.config.Name)
		member := job != nil && !job.Spec.Sweep
		if member {
			n.exec.resign(why)
		}
		return !member
	})
}

// Close stops the node at once, as a crash would, except that it waits for running handlers that
// are not known to be stuck.
func (n *Node) Close() error {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = n.api.Shutdown(ctx)
	return n.stopComponents(context.Background())
}

// CloseWithin closes a node whose state is no longer needed. It waits at most d for a handler or a
// disk.
func (n *Node) CloseWithin(d time.Duration) {
	closed := wait.Go(func() { _ = n.Close() }) // nothing depends on the error
	wait.Within(context.Background(), d, closed)
}

// stopComponents stops the components that startComponents has started, in reverse order. The start
// may have failed midway.
func (n *Node) stopComponents(ctx context.Context) error {
	var errs []error
	n.config.Probes.show(nil)
	n.cancel()
	n.endDrain()
	if n.unwatch != nil {
		n.unwatch()
	}
	if n.cluster != nil {
		errs = append(errs, n.cluster.Stop())
	}
	done := wait.Go(func() {
		n.group.Wait()
		n.views.wait()
		n.gates.wait()
		n.peers.Wait()
		n.sweepWorkers.Wait()
	})
	if wait.For(ctx, done) {
		errs = append(errs, n.exec.stop(ctx)) // the loop, which owned the executor, has ended
	} else {
		errs = append(errs, ctx.Err())
	}
	return errors.Join(append(errs, n.exec.archive.close(), n.held.Close())...)
}

// refusals counts refused messages, and limits their logging to once a second.
type refusals struct {
	mu     sync.Mutex
	n      uint64
	logged time.Time
}

func (r *refusals) count() (log bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.n++
	if log = time.Since(r.logged) > time.Second; log {
		r.logged = time.Now()
	}
	return log
}

func (r *refusals) total() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.n
}
