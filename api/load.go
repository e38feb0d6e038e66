package api

import (
	"time"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Load describes how a job's work is spread over its regions.
type Load struct {
	// Map is the encoded partition.Map. It is nil if the model has no space or the map is unknown.
	Map []byte
	// Measured is set if Regions holds measurements and not only owners. The measurements are
	// recent values, or averages once the job has ended.
	Measured bool
	Regions  []RegionLoad
	// Imbalance is the load of the busiest worker relative to the mean. It is 0 unless the job is
	// in progress.
	Imbalance float64
	// Last is the last change of the map, or nil.
	Last *MapChange
}

// RegionLoad is the load of a region and the node that owns it.
type RegionLoad struct {
	Node string
	loadbalance.Load
}

// MapChange is a change of a job's map.
type MapChange struct {
	// Number counts the changes, from 1.
	Number uint64
	// At is the simulated time at which the change was planned.
	At sim.Time
	// Moved, Before and After are estimates; see loadbalance.Change.
	Moved         int
	Before, After float64
	// Pause is how long the run stopped for the change, or 0 if that is unknown.
	Pause time.Duration
}

func toLoad(l *Load) *pb.Load {
	if l == nil {
		return nil
	}
	out := &pb.Load{Map: l.Map, Measured: l.Measured, Imbalance: l.Imbalance}
	for _, r := range l.Regions {
		out.Regions = append(out.Regions, &pb.RegionLoad{Node: r.Node, Busy: r.Busy, EventsPerS: r.Events, Entities: clampCount(r.Entities), Ghosts: clampCount(r.Ghosts)})
	}
	if c := l.Last; c != nil {
		out.LastChange = &pb.MapChange{Number: c.Number, AtNs: int64(c.At), Moved: clampCount(c.Moved), Before: c.Before, After: c.After, PauseNs: int64(c.Pause)}
	}
	return out
}

func fromLoad(l *pb.Load) *Load {
	if l == nil {
		return nil
	}
	out := &Load{Map: l.Map, Measured: l.Measured, Imbalance: l.Imbalance}
	for _, r := range l.Regions {
		out.Regions = append(out.Regions, RegionLoad{r.Node, loadbalance.Load{Busy: r.Busy, Events: r.EventsPerS, Entities: int(r.Entities), Ghosts: int(r.Ghosts)}})
	}
	if c := l.LastChange; c != nil {
		out.Last = &MapChange{c.Number, sim.Time(c.AtNs), int(c.Moved), c.Before, c.After, time.Duration(c.PauseNs)}
	}
	return out
}
