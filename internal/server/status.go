package server

import (
	"context"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/partition"
)

// Progress implements api.Backend.
func (b backend) Progress(id string) (api.Progress, bool) {
	ctx, cancel := context.WithTimeout(b.ctx, time.Second)
	defer cancel()
	job := b.machine.state.Load().Job(id)
	if job == nil {
		return api.Progress{}, false
	}
	if job.Phase.Ended() {
		return b.ended.describe(job).progress, true
	}
	p := b.progressOf(ctx, job)
	if len(job.Owner) > 0 {
		p.Load = describeLoad(job, b.readLoad(ctx, job))
	}
	if job.Gate != nil && job.Active() {
		if now, _ := b.progressSource.progress(ctx, id); now != nil {
			p.Federation = now.Federation
		}
	}
	return p, true
}

// loadReading is the load of a job as its coordinator sees it, or as the job ended.
type loadReading struct {
	Map       []byte          `json:"map,omitempty"`
	Version   uint64          `json:"version,omitempty"`
	Regions   []regionReading `json:"regions"`
	Imbalance float64         `json:"imbalance,omitempty"`
	Pause     time.Duration   `json:"pause,omitempty"`
}

// regionReading is a loadbalance.Load with the keys under which it is stored.
type regionReading struct {
	Busy     float64 `json:"busy"`
	Events   float64 `json:"events"`
	Entities int     `json:"entities"`
	Ghosts   int     `json:"ghosts,omitempty"`
}

func newLoadReading(m *partition.Map) *loadReading {
	if m == nil {
		return &loadReading{}
	}
	encoded, _ := m.MarshalBinary() // never fails
	return &loadReading{Map: encoded, Version: m.Version()}
}

func currentLoad(s control.LoadStatus) *loadReading {
	l := newLoadReading(s.Map)
	l.Imbalance, l.Pause = s.Imbalance, s.Pause
	for _, r := range s.Regions {
		l.Regions = append(l.Regions, regionReading(r))
	}
	return l
}

// finalLoad is the last map of a run with the average load of each region.
func finalLoad(out *node.Outcome) *loadReading {
	l, wall := newLoadReading(out.Balanced.Map), max(out.Elapsed, time.Millisecond).Seconds()
	for _, r := range out.Regions {
		l.Regions = append(l.Regions, regionReading{Busy: min(r.Busy.Seconds()/wall, 1), Events: float64(r.Events) / wall, Entities: r.Entities})
	}
	return l
}

// readLoad returns the load of a job that has not ended, or nil if that is unknown.
func (b backend) readLoad(ctx context.Context, job *control.Job) *loadReading {
	if job.Away || job.Phase == control.Suspended {
		return nil
	}
	if p, _ := b.progressSource.progress(ctx, job.ID); p != nil {
		return p.Load
	}
	return nil
}

// describeLoad combines a job's replicated state with a load reading, which may be nil or from
// another epoch.
func describeLoad(job *control.Job, reading *loadReading) *api.Load {
	l := &api.Load{Map: job.Map(), Regions: make([]api.RegionLoad, len(job.Owner))}
	for i, owner := range job.Owner {
		l.Regions[i].Node = job.Members[owner]
	}
	if c := job.Balance; c != nil {
		l.Last = &api.MapChange{Number: c.Number, At: c.At, Moved: c.Moved, Before: c.Before, After: c.After}
	}
	if reading == nil || len(reading.Regions) != len(job.Owner) {
		return l
	}
	l.Measured = true
	l.Map = reading.Map
	l.Imbalance = reading.Imbalance
	for i, r := range reading.Regions {
		l.Regions[i].Load = loadbalance.Load(r)
	}
	if l.Last != nil && reading.Version > l.Last.Number { // the new map has been adopted
		l.Last.Pause = reading.Pause
	}
	return l
}
