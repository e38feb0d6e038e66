// Package logstore stores the log, term and vote of one Raft node on disk.
//
// A write that succeeded survives a crash or power failure. Damage is reported as an error and
// never mistaken for an older or shorter log. DESIGN.md lists the guarantees, describes the files,
// and explains why the package does not use bbolt.
//
// This package is part of the engine. Its API is kept compatible, but is not recommended for use
// outside simnode.
package logstore
