// Package logstore is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It stores the log, term and vote of one Raft node on disk.
//
// A write that succeeded survives a crash or power failure. Damage is reported as an error and
// never mistaken for an older or shorter log. DESIGN.md lists the guarantees, describes the files,
// and explains why the package does not use bbolt.
//
// # Terms
//
//   - segment: one file of the Raft log
package logstore
