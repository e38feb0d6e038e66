// Package chaos is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It simulates whole clusters deterministically in one goroutine, injects faults, and
// compares the outcome with that of a fault-free run.
//
// A seed determines the cluster, the model, the faults and all delays, so every failure can be
// reproduced. The protocol and engine under test are the production code; only sockets, clocks,
// disks, the replicated log and gossip are modelled. DESIGN.md describes what a seed draws and
// which invariants are checked.
//
// # Terms
//
//   - world: one simulated cluster
//   - host: a machine in that cluster
//   - truth: the cluster's actual state, against which invariants are checked
//   - seed: the number that determines a whole simulation
//   - stream: the random numbers of one subsystem
//   - agenda: the simulator's event queue
//   - reference: the outcome of a run without faults
//   - tape: a sink that compares observations with the reference
//   - mutant: a deliberate bug that the checks must find
//   - sniper: a fault that kills a process during a given activity of a job
package chaos
