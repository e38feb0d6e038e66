// Package checkpoint is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It stores the checkpoints of a run in a directory, so that the run can resume
// after a process or disk failure.
//
// A checkpoint consists of parts, one per process, and a manifest that names them. A part holds
// opaque chunks, grouped by region. To write a checkpoint:
//
//	w, err := s.Write(n, 0, chain, estimate) // chain: the checkpoints this one builds on
//	err = w.Put(region, kind, data)          // as often as needed
//	err = w.Describe(RegionPart{Region: region, Base: base, ...})
//	part, err := w.Close()                   // durable
//	err = s.Commit(&Manifest{Number: n, Parts: []PartRef{part.Ref()}, ...})
//
// A program that opens a Store must call Probing at the start of main. DESIGN.md describes the
// guarantees, the use of Badger and the layout of the directory.
//
// # Terms
//
//   - head: the file that lists the checkpoints which the database must contain
//   - stream: increments or an export, written as a series of records
//   - probe: a child process that opens a store which was not closed cleanly
//   - repair: opening, verifying and closing such a store
//   - reserve: disk space that is kept free
//   - trial: allocating and freeing the room that a write will need, which shows whether a quota
//     allows it
//   - ballast: a file that is deleted to make room on a full disk
package checkpoint
