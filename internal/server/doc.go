// Package server runs a node of a cluster. It wires together membership, consensus and links
// (package cluster), the protocol (control), the engine (node), recording (record, summary) and the
// API (api).
//
// # Guarantees
//
//   - One goroutine, the loop, owns the protocol's state machines. It never blocks on a disk, the
//     network, a model or a user. Slow work runs on other goroutines, and its completion reaches
//     the loop as an input.
//   - No timer or sleep lies between an event and the grant that it allows. The loop takes all
//     waiting inputs at once.
//   - Any misbehaviour of a model, in its setup, handlers, states or results, fails the job and not
//     the node.
//   - Memory is bounded. If a disk or another node is too slow, the run slows down.
//   - A job gives the same summary, files and failure as a run in one process.
//   - Names received over the network are never used as paths. Directories are named by validated
//     job IDs and bundles by validated hashes, and only result files that a job's result lists
//     can be opened.
//   - Shutdown has a fixed order; see [Node.Shutdown].
package server
