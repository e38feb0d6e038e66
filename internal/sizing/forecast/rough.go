package forecast

import "github.com/simnode/simnode/internal/sizing/choice"

// Rough returns the time of work of which only the totals are known, as they are of a running job.
// It assumes an even load on a plane, where a tenth of the events cross a border between nodes.
func Rough(w choice.Work, nodes, workers int, c choice.Costs) Time {
	l := Layout{Nodes: nodes, Workers: workers, Regions: choice.RegionsPerWorker * nodes * workers}
	p := Period{Handlers: w.Busy, Events: w.Events, Windows: float64(max(w.Windows, 1))}
	p.Divisions = map[Layout]Division{l: {RemoteEvents: 0.1, Adjoining: 8, IsLocal: true}}
	return p.time(l, c, false)
}
