package platforms

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "platforms", Title: "Platforms at the end",
			Doc: "The number of platforms of a template that exist when the run ends."},
		{Result: "strength", Title: "Strength at the end",
			Doc: "The sum of the strengths of a side's platforms. By default, each counts as 1."},
		{Result: "declined_inputs", Title: "Declined commands",
			Doc: "The commands from outside that a part could not carry out."},

		// Roads have these only with iterations. A scenario that titled them would warn without.
		{Result: "*.first_trip_time", Title: "Mean trip time in the first iteration",
			Doc: "The time of a completed trip before drivers have learnt where the jams are."},
		{Result: "*.abandoned", Title: "Trips cut off in earlier iterations",
			Doc: "The trips of all iterations but the last that did not arrive within the period."},
		{Result: "series.*.time_by_iteration", Title: "Trip time in every iteration"},
		{Result: "series.*.gap_by_iteration", Title: "Share of time that drivers could save"},
		{Result: "series.*.saving", Title: "Time to be saved on the fastest route"},
	}
}
