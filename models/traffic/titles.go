package traffic

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "speed_km_h", Title: "Mean speed", Unit: "km/h", Rank: 1,
			Better: sim.HigherIsBetter,
			Doc:    "The speed of all vehicles, including those that stand."},
		{Result: "flow", Title: "Flow", Unit: "vehicles a second", Rank: 2,
			Better: sim.HigherIsBetter,
			Doc:    "The vehicles that pass the average point of a lane."},
		{Result: "density", Title: "Density", Unit: "vehicles a cell", Rank: 3,
			Doc: "The share of the road that vehicles occupy."},
		{Result: "trip_s", Title: "Mean trip time", Unit: "s", Rank: 4, Better: sim.LowerIsBetter,
			Doc: "The duration of the trips that have ended."},
		{Result: "trips", Title: "Trips", Rank: 5, Better: sim.HigherIsBetter,
			Doc: "The trips that have ended since the warm-up."},
		{Result: "speed", Title: "Mean speed in cells", Unit: "cells a step",
			Better: sim.HigherIsBetter,
			Doc:    "The mean speed in the model's own units: cells of 7.5 m, and steps of 1 s."},
		{Result: "vehicles", Title: "Vehicles",
			Doc: "The vehicles on the roads. Their number stays the same during a run."},
		{Result: "cells", Title: "Length of all lanes", Unit: "cells",
			Doc: "A cell is 7.5 m of one lane, and has room for one vehicle."},
		{Result: "unreachable", Title: "Unreachable destinations", Better: sim.LowerIsBetter,
			Doc: "How often a driver gave up a destination because no road leads there."},

		{Result: "series.moved", Title: "Cells moved"},
		{Result: "series.unreachable", Title: "Unreachable destinations",
			Better: sim.LowerIsBetter},
		{Result: "series.trip", Title: "Trip time", Better: sim.LowerIsBetter},
	}
}
