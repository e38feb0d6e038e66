package roads

import (
	"math"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// goodFit is the GEH below which planners accept a simulated flow.
const goodFit = 5

// Count is the number of vehicles that were counted at a section of the real roads.
type Count struct {
	Section
	// Row is the count's row in its table, from 1.
	Row      int
	Name     string
	Vehicles float64
	// Hours is the time that Vehicles stands for.
	Hours float64
}

// Counts compares the traffic with counts.
type Counts struct {
	Traffic *Traffic
	List    []Count
}

// Compare returns the simulated vehicles and the GEH of each count.
func (c *Counts) Compare(f *sim.Final) (simulated []Flow, distances []float64) {
	sections := make([]Section, len(c.List))
	for i, count := range c.List {
		sections[i] = count.Section
	}
	simulated = c.Traffic.Flows(f, sections...)
	for i, count := range c.List {
		distances = append(distances, count.geh(simulated[i].Vehicles, count.Vehicles))
	}
	return simulated, distances
}

// warnOfUneven warns if a count stands for a street whose traffic varies along it.
func (c *Counts) warnOfUneven(f *sim.Final, simulated []Flow) {
	for i, flow := range simulated {
		if count := &c.List[i]; count.geh(flow.Vehicles, flow.Least) >= goodFit {
			f.Warn(warning.DoubtfulCounts, c.Traffic.Name,
				"%s: the count in row %d is compared with the busiest part of its street, but "+
					"other parts carry much less: specify a position or a link for this and any similar counts",
				c.Traffic.Name, count.Row)
			return
		}
	}
}

// geh returns Geoffrey E. Havers's measure of the distance between two numbers of vehicles, which
// is defined for the vehicles in an hour.
func (c *Count) geh(simulated, counted float64) float64 {
	if simulated == counted {
		return 0
	}
	return math.Abs(simulated-counted) * math.Sqrt(2/(simulated+counted)/c.Hours)
}

// Results lists the measures of the fit.
func (c *Counts) Results() []Result {
	meanOf := func(name string, value func(geh float64) float64) Result {
		return Result{Name: name, Of: func(f *sim.Final) float64 {
			f.WholeRun(c.Traffic.Name + "." + name)
			simulated, distances := c.Compare(f)
			c.warnOfUneven(f, simulated)
			if len(distances) == 0 {
				return math.NaN()
			}
			sum := 0.0
			for _, d := range distances {
				sum += value(d)
			}
			return sum / float64(len(distances))
		}}
	}
	return []Result{
		meanOf("geh", func(geh float64) float64 { return geh }),
		meanOf("geh_below_5", func(geh float64) float64 {
			if geh < goodFit {
				return 1
			}
			return 0
		}),
	}
}
