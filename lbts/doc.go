// Package lbts is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It computes how far each region may run: it takes reports and returns grants.
//
// A region's LBTS (lower bound on time stamp) is the earliest time of any event that can still be
// sent to it. A region with a grant runs every event strictly before that bound. The package
// guarantees:
//
//   - Safety: once the batches that a grant needs have arrived, no event before its bound can still
//     arrive.
//   - Liveness: while events remain, delivering and reporting the batches in flight lets some
//     region advance. No region waits for one that cannot reach it. Bounds derive from event times,
//     not from earlier bounds, so there is no time creep.
//   - Monotonicity: a bound never decreases. A report that contradicts earlier grants is refused
//     with an error and changes nothing.
//   - Purity: there are no clocks, sockets, goroutines or randomness, so equal calls give equal
//     results.
//
// DESIGN.md gives the method, its proof, and the rules that callers must follow.
//
// A Solver is not safe for concurrent use. Its methods allocate only in Reopen, Resume, Absent and
// Describe, for errors, and while the channels in use and the lists of waiting regions grow.
package lbts
