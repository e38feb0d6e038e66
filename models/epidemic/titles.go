package epidemic

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "final_size", Title: "Infected in all", Unit: "people", Rank: 1,
			Better: sim.LowerIsBetter,
			Doc:    "All who are no longer susceptible at the end."},
		{Result: "attack_rate", Title: "Share infected", Rank: 2, Better: sim.LowerIsBetter,
			Doc: "The attack rate: those people as a share of the population."},
		{Result: "peak", Title: "Infectious at the peak", Unit: "people", Rank: 3,
			Better: sim.LowerIsBetter,
			Doc:    "The most people who were infectious at once."},
		{Result: "towns_reached", Title: "Towns reached", Rank: 4, Better: sim.LowerIsBetter,
			Doc: "The towns that have had a case."},
		{Result: "no_spread", Title: "No spread", Rank: 5, Better: sim.HigherIsBetter,
			Doc: "Whether the first cases infected nobody."},
		{Result: "ended", Title: "Epidemic over", Rank: 6,
			Doc: "Whether nobody is exposed or infectious at the end."},
		{Result: "people", Title: "Population", Unit: "people",
			Doc: "The people of all towns at the end, including those who are travelling."},
		{Result: "journeys", Title: "Journeys",
			Doc: "The journeys of infectious people between towns. No others are simulated."},

		{Result: "series.infectious", Title: "Infectious people", Better: sim.LowerIsBetter},
		{Result: "series.exposed", Title: "Exposed people", Better: sim.LowerIsBetter},
		{Result: "series.infections", Title: "New cases", Better: sim.LowerIsBetter},
		{Result: "series.towns_reached", Title: "Towns reached", Better: sim.LowerIsBetter},
		{Result: "series.travelling", Title: "Infectious travellers"},
		{Result: "series.journeys", Title: "Journeys of infectious people"},
	}
}
