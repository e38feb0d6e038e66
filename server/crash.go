package server

import (
	"os"
	"slices"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/run/crash"
	"github.com/simnode/simnode/internal/team"
	"github.com/simnode/simnode/server/internal/oom"
)

const (
	// announceEvery is the interval at which a node looks for news for its monitor.
	announceEvery = 250 * time.Millisecond
	// maxAnnounced limits the nodes that a monitor asks.
	maxAnnounced = 16
)

// watchCrashes reports the crash of the node's previous process, and starts a monitor for this one
// if Config.Monitor is set. It must run before the node takes a job, and before watchMemory.
func (n *Node) watchCrashes() {
	c := &n.config
	if c.Control.Disposable {
		return
	}
	file := oom.CrashFile(n.memoryNote())
	trace, _ := os.ReadFile(file)
	if report := crash.Explain(trace, c.Name); report != nil {
		n.log.Error("a job has ended the previous process of this node", "job", report.Job, "cause", report.Cause)
		// The log refuses the report if the monitor has made it already.
		n.group.Go(func() { _ = n.commitCommand(n.ctx, control.Command{Team: &team.Command{Crash: report}}) })
	}
	if c.Monitor == nil {
		return
	}
	orders := crash.Orders{Cluster: c.Cluster, Node: c.Name, Protocol: Protocol, Files: []string{file}}
	orders.Address, orders.API = n.Address(), n.API()
	orders.CA = c.certFiles.ca
	orders.Cert = c.certFiles.cert
	orders.Key = c.certFiles.key
	if c.Monitor.TerminationLog != "" {
		orders.Files = append(orders.Files, c.Monitor.TerminationLog)
	}
	monitor, err := crash.Start(orders)
	if err != nil {
		n.log.Warn("the node has no monitor: a job that ends its process will not show the cause", "error", err)
		return
	}
	c.KeepCrashOutput = false // the monitor keeps it
	n.group.Go(func() { n.announcePeers(monitor) })
}

// announcePeers keeps the monitor's list of nodes up to date, and ends it when the node stops. A
// node that has just joined may get a job at once, so a change of the state is a reason to look.
func (n *Node) announcePeers(monitor *crash.Output) {
	defer monitor.Close()
	var known []crash.Peer
	for n.ctx.Err() == nil {
		_, updated := n.machine.watch()
		if peers := n.possibleLeaders(); !slices.Equal(peers, known) {
			known = peers
			monitor.Announce(peers)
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
