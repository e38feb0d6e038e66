// Package cluster is part of the engine, and is not meant for use outside simnode.
// Its API is kept compatible.
//
// It joins processes into a cluster. It provides membership (gossip, with memberlist),
// a leader and a replicated log (Raft), and links between nodes.
//
// A node calls [Start], submits commands with [Cluster.Apply], and learns of changes through
// [Events]. A command may be applied twice, so commands must be idempotent.
//
// A formation is the random ID that a cluster receives when it is bootstrapped. It distinguishes
// clusters that have the same name. DESIGN.md lists the guarantees, and describes how a cluster is
// bootstrapped, how it grows, and where it departs from the defaults of the libraries.
package cluster
