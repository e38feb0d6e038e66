package forecast

import (
	"math"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
)

// Rough returns the time of work of which only the totals are known, as they are of a running job.
// It assumes an even load on a plane, where a tenth of the events cross a border between nodes.
func Rough(w choice.Work, nodes, workers int, c choice.Costs) Time {
	return rough(w, Division{RemoteEvents: 0.1, Adjoining: 8, IsLocal: true}, nodes, workers, c)
}

func rough(w choice.Work, d Division, nodes, workers int, c choice.Costs) Time {
	l := Layout{Nodes: nodes, Workers: workers, Regions: choice.RegionsPerWorker * nodes * workers}
	p := Period{Handlers: w.Busy, Events: w.Events, Windows: float64(max(w.Windows, 1))}
	p.Divisions = map[Layout]Division{l: d}
	return p.time(l, c)
}

// Finished describes a run on nodes.
type Finished struct {
	// Work is that of all nodes together.
	Work choice.Work
	// Workers is the number on each node.
	Nodes, Workers int
	// IsLocal is set if a node waits only for its neighbours.
	IsLocal bool
	// Waited is the time for which even the busiest node has waited.
	Waited time.Duration
}

// payingGain is the least speedup for which further nodes pay.
const payingGain = 1.2

// advisedGain is the least speedup over one process for which fewer nodes are advised. The work that
// nodes measure includes their copies of each other's entities, so one process has less.
const advisedGain = 2

// PayingNodes returns the least of f.Nodes, half as many and so on that is nearly as fast as the best
// of them, or 1 if those fewer nodes gain little over one process. It takes the waits from the costs,
// but shortens them all if the run has waited less, as it does where events run ahead.
func (f Finished) PayingNodes(c choice.Costs) int {
	d := Division{Adjoining: 8, IsLocal: f.IsLocal}
	seen := min(f.Waited.Seconds()/rough(f.Work, d, f.Nodes, f.Workers, c).Waiting, 1)
	best := math.Inf(1)
	paying, ofPaying := f.Nodes, 0.0
	for nodes := f.Nodes; nodes >= 1; nodes /= 2 {
		t := rough(f.Work, d, nodes, f.Workers, c)
		if nodes > 1 {
			t.Waiting *= seen
		}
		if best = min(best, t.Total()); t.Total() <= payingGain*best {
			paying = nodes
			ofPaying = t.Total()
		}
	}
	if paying < f.Nodes && advisedGain*ofPaying > rough(f.Work, d, 1, f.Workers, c).Total() {
		return 1
	}
	return paying
}
