// Package control implements the cluster protocol: the coordinator, the agent on each node, and the
// state that the Raft log replicates.
//
// [Coordinator] and [Agent] are state machines that take messages and ticks as inputs and return
// messages as outputs. [State] changes only by the commands of the log. The package uses no
// goroutines, clocks, randomness, sockets or map iteration order, so equal inputs give equal
// outputs and package chaos can replay any failure from its seed. Wall times are durations since
// the machine was created, and are never compared between nodes.
//
// DESIGN.md describes the guarantees and the message flow.
//
// # Terms
//
//   - executor: the component that runs a member's regions for its agent
//   - stage: an agent's current activity
//   - frozen member: a member that has stopped for a new coordinator
//   - settled member: a frozen member that has also received all frames in flight, and has reported
//   - agenda: the actions that members perform at a cut, besides migration
//   - asides: the status information that accompanies a member's reports
//   - shape: the properties of a program that the coordinator needs, such as its lookahead and map
//   - backlog: output that is waiting for a disk or link; a member with too much backlog gets no
//     grants
//   - draining node: a node that is handing over its regions
//   - unhealthy node: a live node with a fault of its disk, log, links or certificates
//   - set aside: to take its nodes from a job that cannot continue, and keep its checkpoints
//   - suspended job: a job that has stopped on all nodes at a final checkpoint, but can be resumed
//   - active job: a job that has nodes
//   - away: a job is away if it had nodes and has released them
//   - conductor: the coordinator's state for one job
//   - deferred job: a job that cannot start, and lets other jobs go first
package control
