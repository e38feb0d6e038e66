package record

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// snapshots merges the regions' shares of the snapshots of swarms. The spool gets one move for each
// swarm and time, and so does not depend on the regions.
type snapshots struct {
	declared declared.Program
	// open holds, by kind, the snapshot for the time spool.heldAt, or nil.
	open []*crowd.Collector
}

// spoolMove spools a move of an entity, or notes a part of a snapshot.
func (r *Recorder) spoolMove(o *sim.Observation) error {
	part, isPart := tracks.AgentsOf(o)
	if !isPart {
		return r.spool.add(o)
	}
	if r.snapshots == nil {
		r.snapshots = &snapshots{declared: r.prog.Declared(), open: make([]*crowd.Collector, len(r.prog.Kinds))}
	}
	s := r.snapshots
	if int(o.Kind) >= len(s.open) || s.declared.Agents[o.Kind] == nil {
		return r.reject(o, "it has agents, but its kind holds none")
	}
	if err := r.spool.releaseBefore(o.Time); err != nil {
		return err
	}
	if s.open[o.Kind] == nil {
		s.open[o.Kind] = crowd.ForTracks(r.prog, &s.declared, o.Kind)
	}
	r.spool.release, r.spool.heldAt = r.spoolSnapshots, o.Time
	return s.open[o.Kind].Merge(part)
}

// spoolSnapshots spools the open snapshots, all of whose parts must have arrived.
func (r *Recorder) spoolSnapshots() error {
	s := r.snapshots
	for kind, c := range s.open {
		if c == nil {
			continue
		}
		s.open[kind] = nil
		o := sim.Observation{Series: sim.TraceSeries, Op: sim.OpMove, Time: r.spool.heldAt, Kind: uint16(kind)}
		o.Row = c.Snapshot().Append(tracks.AppendAgents(nil, nil))
		if err := r.spool.add(&o); err != nil {
			return err
		}
	}
	return nil
}

// chosenAgents returns what follows the name of a swarm in the list of tracked kinds: nothing if
// all of its agents are chosen, and otherwise their kinds.
func chosenAgents(d *declared.Program, kind int) string {
	var names []string
	for i := range 64 {
		if d.Agents[kind] != nil && d.Tracked.Kinds[kind]>>i&1 != 0 {
			names = append(names, d.Agents[kind].Kinds[i])
		}
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return fmt.Sprintf(" (%s)", strings.Join(names, " and "))
}
