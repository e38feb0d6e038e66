// Package chaos simulates whole clusters deterministically in one goroutine, injects faults, and
// compares the outcome with that of a fault-free run.
//
// A seed determines the cluster, the model, the faults and all delays, so every failure can be
// reproduced. The protocol and engine under test are the production code; only sockets, clocks,
// disks, the replicated log and gossip are modelled. DESIGN.md describes what a seed draws and
// which invariants are checked.
//
// This package is part of the engine. Its API is kept compatible, but is not recommended for use
// outside simnode.
package chaos
