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
		{Result: "detections", Title: "Detections by radar"},
		{Result: "arrivals", Title: "Arrivals"},
		{Result: "airborne_at_start", Title: "In the air at the start", Unit: "aircraft"},
		{Result: "airborne_at_end", Title: "In the air at the end", Unit: "aircraft"},
		{Result: "flights_expected", Title: "Expected flights"},
		{Result: "mean_airborne_expected", Title: "Expected traffic in the air", Unit: "aircraft"},
		{Result: "mean_flight_time_expected_s", Title: "Expected flight time", Unit: "s"},
		{Result: "routes", Title: "Routes"},
		{Result: "airports", Title: "Airports"},
		{Result: "airports_left_out", Title: "Airports left out"},
	}
}
