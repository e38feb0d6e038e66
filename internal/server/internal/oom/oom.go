// Package oom detects that a job does not fit into a node's memory: either while the memory fills
// up, through a footprint.Watcher, or afterwards, from a note that the dead process has left.
package oom

import (
	"time"

	"github.com/simnode/simnode/internal/sizing/footprint"
)

// Guard follows the memory of one node. It is not safe for concurrent use.
type Guard struct {
	system *footprint.System
	path   string
	// note is what the file at path holds.
	note note
	last footprint.Sample
	// watcher is that of the job in the note.
	watcher *footprint.Watcher
	// keepsCrash is set after KeepCrashOutput.
	keepsCrash bool
}

// Check takes a sample while a job is running, and returns the error of the job's watcher.
func (g *Guard) Check(job string) error {
	s := g.system.Read()
	g.record(job, s)
	return g.watcher.Check(s)
}

// Pause returns the time until the next Check.
func (g *Guard) Pause() time.Duration { return g.last.Pause() }
