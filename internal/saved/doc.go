// Package saved reads and writes saved runs. A run in one process, a run on local nodes and a
// cluster job all store the same data through it, so each can resume what another has saved.
//
// A saved run consists of its Settings, its bundle, its checkpoints, and the recorded files up to
// the lengths that a checkpoint gives. It is kept in a run directory (Dir), an archive (Copier,
// Restore) or an exported file (Dir.Export, Import). The nodes of a standing cluster keep their
// parts with package replica.
//
// WritePart is the only writer of a checkpoint's content; Regions and ReadRecording are its only
// readers. Checkpoints enter a run directory through a Writer, which local nodes reach over a
// socket (Serve, Remote).
//
// # Terms
//
//   - point: the state from which a run resumes; unrelated to the points of a sweep
package saved
