// Package cluster is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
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
//
// # Terms
//
//   - formation: the random ID that a cluster gets when it is bootstrapped; it distinguishes
//     clusters with the same name
//   - reconciler: the component that keeps Raft's configuration in line with gossip
//   - invitation: a request for a node to join the Raft log
//   - replica: this node's Raft instance
//   - view: the information that the leader has when it plans changes to the configuration
//   - lease: how long a leader may assume that a follower is in contact without a new response
package cluster
