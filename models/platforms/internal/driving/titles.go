package driving

import "github.com/simnode/simnode/sim"

// roadTitles has the titles of all results and series that a roads service can have.
func roadTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "trip_time", Title: "Mean trip time", Rank: 1, Better: sim.LowerIsBetter,
			Doc: "The time of a completed trip, from its planned departure."},
		{Result: "trip_time_p90", Title: "90 % of trips take at most", Rank: 2,
			Better: sim.LowerIsBetter,
			Doc:    "One trip in ten takes longer."},
		{Result: "arrived", Title: "Trips completed", Rank: 3, Better: sim.HigherIsBetter,
			Doc: "The trips that have reached their destination."},
		{Result: "trips", Title: "Trips planned", Rank: 4, Doc: "All trips, whether or not they arrive."},
		{Result: "flows", Title: "Vehicles counted", Rank: 5},
		{Result: "geh_below_5", Title: "Share of counts that the model fits", Rank: 6,
			Better: sim.HigherIsBetter,
			Doc:    "The traffic counts with a GEH statistic below 5."},
		{Result: "geh", Title: "Mean GEH of the counts", Better: sim.LowerIsBetter,
			Doc: "The mismatch between simulated and counted traffic."},
		{Result: "trip_time_median", Title: "Median trip time", Better: sim.LowerIsBetter,
			Doc: "Half of the completed trips take longer."},
		{Result: "trip_time_p95", Title: "95 % of trips take at most", Better: sim.LowerIsBetter,
			Doc: "One trip in twenty takes longer."},
		{Result: "distance", Title: "Distance driven", Doc: "The distance of all vehicles together."},
		{Result: "under_way", Title: "Trips still under way",
			Doc: "The trips that are on the roads at the end, or wait to enter them."},
		{Result: "not_started", Title: "Trips not yet started", Doc: "The trips that are due to depart after the end."},
		{Result: "without_route", Title: "Trips without a route", Better: sim.LowerIsBetter,
			Doc: "The trips that could not start, because no route leads to their destination."},
		{Result: "postponed", Title: "Trips postponed", Better: sim.LowerIsBetter,
			Doc: "The trips that wait at their origins for a closure to end."},
		{Result: "gridlocks", Title: "Gridlocks", Better: sim.LowerIsBetter,
			Doc: "How often a ring of full roads blocked itself."},
		{Result: "gap", Title: "Share of time lost to poor routes",
			Doc: "The gap to equilibrium, which is what drivers could save on other routes."},
		{Result: "last_gap", Title: "Share of time lost to poor routes, last iteration",
			Doc: "The gap of the routes in the last iteration, estimated from up to 1,000 trips."},
		{Result: "iterations", Title: "Iterations", Doc: "How often the period was simulated while drivers learnt."},
		{Result: "first_trip_time", Title: "Mean trip time in the first iteration",
			Doc: "The time of a completed trip before drivers have learnt where the jams are."},
		{Result: "abandoned", Title: "Trips cut off in earlier iterations",
			Doc: "The trips of all iterations but the last that did not arrive within the period."},

		{Result: "series.driving", Title: "Vehicles under way"},
		{Result: "series.trip_time", Title: "Trip time", Better: sim.LowerIsBetter},
		{Result: "series.postponed", Title: "Wait for a closure to end", Better: sim.LowerIsBetter},
		{Result: "series.time_by_iteration", Title: "Trip time in every iteration"},
		{Result: "series.gap_by_iteration", Title: "Share of time that drivers could save"},
		{Result: "series.saving", Title: "Time to be saved on the fastest route"},
	}
}
