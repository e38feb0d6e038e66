package summary

import "github.com/simnode/simnode/sim"

// swarmAgents returns Summary.SwarmAgents. A swarm counts its agents in a gauge of its name, which also
// covers those that are on other nodes or have been merged.
func (r Run) swarmAgents() (total *int64) {
	program := r.Scenario.Program
	for _, table := range program.Declared().Agents {
		for i, series := range program.Series {
			if table == nil || series.Name != table.Name || series.Kind != sim.GaugeSeries {
				continue
			}
			if total == nil {
				total = new(int64)
			}
			*total += int64(r.Recorder.Stats(i).Last)
		}
	}
	return total
}
