package epidemic

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "final_size", Title: "Infected in all", Unit: "people", Rank: 1,
			Doc: "All who are no longer susceptible at the end."},
		{Result: "attack_rate", Title: "Share infected", Rank: 2,
			Doc: "The attack rate: those people as a share of the population."},
		{Result: "peak", Title: "Infectious at the peak", Unit: "people", Rank: 3,
			Doc: "The most people who were infectious at once."},
		{Result: "towns_reached", Title: "Towns reached", Rank: 4,
			Doc: "The towns that have had a case."},
		{Result: "no_spread", Title: "No spread", Rank: 5,
			Doc: "Whether the first cases infected nobody."},
		{Result: "ended", Title: "Epidemic over", Rank: 6,
			Doc: "Whether nobody is exposed or infectious at the end."},
		{Result: "people", Title: "Population", Unit: "people"},
		{Result: "journeys", Title: "Journeys"},
	}
}
