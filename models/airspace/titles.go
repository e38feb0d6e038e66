package airspace

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "flights", Title: "Flights", Rank: 1,
			Doc: "The flights that have departed during the run."},
		{Result: "mean_airborne", Title: "Mean traffic in the air", Unit: "aircraft", Rank: 2,
			Doc: "The number of aircraft in the air, averaged over time."},
		{Result: "max_airborne", Title: "Peak traffic in the air", Unit: "aircraft", Rank: 3,
			Doc: "The most aircraft that were in the air at once."},
		{Result: "mean_flight_time_s", Title: "Mean flight time", Unit: "s", Rank: 4,
			Doc: "The time from departure to arrival."},
		{Result: "conflicts", Title: "Conflicts", Rank: 5,
			Doc: "How often two aircraft came closer than their separation allows."},
		{Result: "detections_total", Title: "Radar detections", Rank: 6,
			Doc: "The detections of all radars together."},
		{Result: "detections", Title: "Detections by radar",
			Doc: "The aircraft that the radar at an airport has seen, counted once in each scan."},
		{Result: "arrivals", Title: "Arrivals",
			Doc: "The flights that have landed, including those that began the run in the air."},
		{Result: "airborne_at_start", Title: "In the air at the start", Unit: "aircraft",
			Doc: "The aircraft that are already on their way when the run begins."},
		{Result: "airborne_at_end", Title: "In the air at the end", Unit: "aircraft",
			Doc: "The aircraft that have not yet landed when the run ends."},
		{Result: "flights_expected", Title: "Expected flights",
			Doc: "The departures of an average run, computed from the tables."},
		{Result: "mean_airborne_expected", Title: "Expected traffic in the air", Unit: "aircraft",
			Doc: "The mean traffic in the air of an average run, computed from the tables."},
		{Result: "mean_flight_time_expected_s", Title: "Expected flight time", Unit: "s",
			Doc: "The flight time of the routes, averaged by how often each is flown."},
		{Result: "routes", Title: "Routes",
			Doc: "The pairs of an origin and a destination that have flights."},
		{Result: "airports", Title: "Airports",
			Doc: "The airports at which a route begins or ends."},
		{Result: "airports_left_out", Title: "Airports left out",
			Doc: "The airports without flights whose code is missing, too long or repeated."},

		{Result: "series.airborne", Title: "Aircraft in the air"},
		{Result: "series.departures", Title: "Departures"},
		{Result: "series.arrivals", Title: "Arrivals"},
		{Result: "series.flight_time", Title: "Flight time"},
		{Result: "series.flights", Title: "Flights recorded"},
		{Result: "series.conflicts", Title: "Conflicts"},
		{Result: "series.detected", Title: "Radar detections"},
		{Result: "series.detections", Title: "Detections recorded"},
	}
}
