package cluster

import "github.com/hashicorp/raft"

// Raft bounds its log by the number of entries, and those with inputs of participants are so large
// that the log would take gigabytes. So a snapshot is also taken after a number of bytes.

// snapshotBytes is the size of the entries after which a snapshot is taken. The log keeps half as
// many entries as had that size, for followers that lag.
const snapshotBytes = 128 << 20

// growth measures the entries that a replica has applied. Only Raft's goroutine for the FSM counts.
type growth struct {
	bytes, entries uint64
	// due receives the number of entries whenever they have reached snapshotBytes.
	due chan uint64
}

// Apply implements raft.FSM.
func (t configTracker) Apply(l *raft.Log) any {
	g := &t.rep.growth
	if g.bytes, g.entries = g.bytes+uint64(len(l.Data)), g.entries+1; g.bytes >= snapshotBytes {
		select {
		case g.due <- g.entries:
		default: // a snapshot is due already
		}
		g.bytes, g.entries = 0, 0
	}
	return t.stoppable.Apply(l)
}

// shortenLog takes the snapshots that are due by size, until the replica stops.
func (c *Cluster) shortenLog(rep *replica) {
	keep := func(entries uint64) {
		rep.reload.Lock()
		defer rep.reload.Unlock()
		rc := rep.ReloadableConfig()
		rc.TrailingLogs = entries
		_ = rep.ReloadConfig(rc) // any number is valid
	}
	for {
		select {
		case <-rep.done:
			return
		case entries := <-rep.growth.due:
			keep(min(entries/2, c.c.kept))
			_ = rep.await(c.ctx, rep.Snapshot()) // Raft logs a failure, and the next one catches up
			keep(c.c.kept)
		}
	}
}
