package server

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/protocol/control"
)

// knownNodes holds the cluster's nodes, as gossip last reported them.
type knownNodes struct {
	mu    sync.Mutex
	nodes []control.Node
	// size is the number of worker nodes of a cluster that has been shrunk, and otherwise 0.
	size atomic.Int64
}

// jobNodes returns the number of worker nodes that the cluster is expected to have.
func (n *Node) jobNodes() int {
	return min(n.config.JobNodes, cmp.Or(int(n.nodes.size.Load()), n.config.JobNodes))
}

func (r *knownNodes) set(nodes []control.Node) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.nodes = nodes
}

// all returns the nodes, which the caller must not change.
func (r *knownNodes) all() []control.Node {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.nodes
}

func (r *knownNodes) workers(name string) int {
	for _, n := range r.all() {
		if n.Name == name {
			return max(n.Workers, 1)
		}
	}
	return 1
}

// names returns the names of all known nodes.
func (r *knownNodes) names() (list []string) {
	for _, n := range r.all() {
		list = append(list, n.Name)
	}
	return list
}

// isAlive reports whether the named node is alive and not leaving.
func (r *knownNodes) isAlive(name string) bool {
	return slices.ContainsFunc(r.all(), func(n control.Node) bool { return n.Name == name && n.Alive && !n.Leaving })
}

// working counts the nodes that could work for a job.
func (r *knownNodes) working() int { return countWorking(r.all()) }

func countWorking(nodes []control.Node) (n int) {
	for _, node := range nodes {
		if node.Able() && !node.Draining {
			n++
		}
	}
	return n
}

// except returns all nodes but the named one.
func (r *knownNodes) except(name string) []control.Node {
	return slices.DeleteFunc(slices.Clone(r.all()), func(n control.Node) bool { return n.Name == name })
}
