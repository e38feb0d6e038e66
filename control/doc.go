// Package control is part of the engine, and is not meant for use outside simnode.
// Its API is kept compatible, but a name whose type comes from internal/ is no promise.
//
// It implements the cluster protocol: the coordinator, the agent on each node, and the
// state that the Raft log replicates.
//
// [Coordinator] and [Agent] are state machines that take messages and ticks as inputs and return
// messages as outputs. [State] changes only by the commands of the log. The package uses no
// goroutines, clocks, randomness, sockets or map iteration order, so equal inputs give equal
// outputs and package chaos can replay any failure from its seed. Wall times are durations since
// the machine was created, and are never compared between nodes.
//
// DESIGN.md describes the guarantees and the message flow.
package control
