package server

import (
	"cmp"
	"os"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/internal/oom"
)

const (
	// announceEvery is the interval at which a node looks for news for its monitor.
	announceEvery = 250 * time.Millisecond
	// maxAnnounced limits the nodes that a monitor asks.
	maxAnnounced = 16
	// predecessorWait is how long a node with a monitor waits for the lock of its data directory.
	predecessorWait = 3 * time.Second
)

// watchCrashes reports the crash of the node's previous process, and tells any monitor about this
// one. It must run before the node takes a job, and before watchMemory.
func (n *Node) watchCrashes() {
	c := &n.config
	if c.Control.Disposable {
		return
	}
	file := oom.CrashFile(n.memoryNote())
	trace, _ := os.ReadFile(file)
	report := crash.Explain(trace, c.Name, nil)
	if n.monitor != nil {
		report = cmp.Or(n.monitor.Earlier.Crash, report)
		n.startMonitoring(file)
	}
	if report != nil {
		n.log.Error("a job has ended the previous process of this node", "job", report.Job, "cause", report.Cause)
		// The log refuses the report if the monitor has made it already.
		n.group.Go(func() { _ = n.commitCommand(n.ctx, control.Command{Team: &team.Command{Crash: report}}) })
	}
}

func (n *Node) startMonitoring(traceFile string) {
	c := &n.config
	orders := crash.Orders{
		Cluster: c.Cluster, Node: c.Name, Protocol: Protocol, Address: n.Address(), API: n.API(), Tokens: c.link,
		CA: c.certFiles.ca, Cert: c.certFiles.cert, Key: c.certFiles.key, GossipKey: c.GossipKey,
		TraceFile: traceFile, TerminationLog: c.Monitor.TerminationLog,
	}
	if err := n.monitor.Start(orders); err != nil {
		n.log.Warn("a job that crashes this node will not show the cause", "error", err)
	}
	c.KeepCrashOutput = false // the monitor keeps it
	n.group.Go(n.announcePeers)
}

// lockData locks the data directory. When a monitor is killed, its node takes a moment longer to end,
// and the operator may have started the next one meanwhile.
func (n *Node) lockData() (isMine bool, err error) {
	limit := time.Now().Add(predecessorWait)
	for {
		isMine, err = n.held.TryLock()
		if isMine || err != nil || n.monitor == nil || time.Now().After(limit) {
			return isMine, err
		}
		time.Sleep(pollInterval)
	}
}

// announcePeers keeps the monitor's list of nodes up to date. A node that has just joined may get a
// job at once, so a change of the state is a reason to look.
func (n *Node) announcePeers() {
	var known []crash.Peer
	for n.ctx.Err() == nil {
		_, updated := n.machine.watch()
		if peers := n.possibleLeaders(); !slices.Equal(peers, known) {
			known = peers
			n.monitor.Announce(peers)
		}
		if len(known) > 0 {
			updated = nil
		}
		wait.Within(n.ctx, announceEvery, updated)
	}
}

// possibleLeaders returns the other live nodes that may coordinate, the leader first.
func (n *Node) possibleLeaders() (peers []crash.Peer) {
	leader, _ := n.cluster.Leader()
	for _, node := range n.cluster.Nodes() {
		peer := crash.Peer{Name: node.Name, Address: node.Addr}
		switch {
		case node.Name == n.config.Name || node.Role == control.Works || !node.Alive:
		case node.Name == leader:
			peers = slices.Insert(peers, 0, peer)
		default:
			peers = append(peers, peer)
		}
	}
	return peers[:min(len(peers), maxAnnounced)]
}
