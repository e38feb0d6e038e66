// Package saved reads and writes saved runs. A run in one process, a run on local nodes and a cluster job all store the
// same things through it, so each can resume what another has saved.
//
// A saved run is its Settings, its packed scenario, its checkpoints, and the recorded files up to the lengths that a
// checkpoint names. It lives in a run directory (Dir), an archive (Copier, Restore) or an exported file (Dir.Export,
// Import). The nodes of a standing cluster keep their parts in package replica.
//
// WritePart is the only writer of a checkpoint's content; Regions and Recording are its only readers. Where a checkpoint
// goes into a run directory, it passes through a Writer, which local nodes reach over a socket (Serve, Remote).
package saved
