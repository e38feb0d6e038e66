package node

import (
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/sim"
)

// This file chooses the swarms of which regions take snapshots for tracks, and gathers the snapshots
// for the report at the end.

// chooseSnapshots finds the tracked swarms, and the last phase of a step in which each acts.
func (w *world) chooseSnapshots() {
	phases := w.prog.Steps.Phases
	for kind, table := range w.declared.Agents {
		if table == nil || w.tracks == nil || !w.tracks.Kinds[kind] {
			continue
		}
		last := len(phases) - 1
		for last > 0 && phases[last].Kinds&(1<<kind) == 0 {
			last--
		}
		w.trackedSwarms = append(w.trackedSwarms, trackedSwarm{uint16(kind), last})
	}
}

type trackedSwarm struct {
	kind      uint16
	lastPhase int
}

// pictureCollectors holds, by kind, a collector for the picture of a swarm, or nil.
type pictureCollectors []*crowd.Collector

func newPictureCollectors(p *sim.Program) pictureCollectors {
	d := p.Declared()
	list := make(pictureCollectors, len(d.Agents))
	for kind, table := range d.Agents {
		if table != nil {
			list[kind] = crowd.ForPicture(p, &d, uint16(kind))
		}
	}
	return list
}

func (list pictureCollectors) snapshots() []*crowd.Snapshot {
	snapshots := make([]*crowd.Snapshot, len(list))
	for kind, c := range list {
		if c != nil {
			snapshots[kind] = c.Snapshot()
		}
	}
	return snapshots
}

// finalAgents collects the agents of the local regions, which must not be running.
func (w *world) finalAgents() pictureCollectors {
	list := newPictureCollectors(w.prog)
	for kind, c := range list {
		for _, r := range w.local() {
			if c != nil {
				r.swarms.collect(uint16(kind), c)
			}
		}
	}
	return list
}

// appendFinalAgents appends the parts of a member's snapshots, if the run will have a report.
func (w *world) appendFinalAgents(dst []byte) []byte {
	start, parts := len(dst), uint32(0)
	dst = le.AppendUint32(dst, 0)
	if !w.hasReport {
		return dst
	}
	for kind, c := range w.finalAgents() {
		if c == nil {
			continue
		}
		for part := range c.Parts {
			dst = appendBytes(le.AppendUint16(dst, uint16(kind)), part)
			parts++
		}
	}
	le.PutUint32(dst[start:], parts)
	return dst
}

// readFinalAgents is the reverse of appendFinalAgents.
func (a *Assembly) readFinalAgents(d *reader) {
	const leastPartSize = 2 + 4
	for range d.count(leastPartSize) {
		kind, part := d.kind(len(a.prog.Kinds)), d.blob()
		if d.Err() != nil {
			return
		}
		if a.agents == nil {
			a.agents = newPictureCollectors(a.prog)
		}
		if c := a.agents[kind]; c == nil || c.Merge(part) != nil {
			d.fail("the final agents of kind %d are damaged", kind)
		}
	}
}
