package boids

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "series.neighbours.last", Title: "Neighbours in the last step", Rank: 1,
			Doc: "The birds in sight, summed over all birds. The sum grows as flocks form."},
		{Result: "series.neighbours.min", Title: "Fewest neighbours in a step", Rank: 2,
			Doc: "The same sum when the birds were most scattered."},
		{Result: "series.neighbours.mean", Title: "Mean neighbours in a step", Rank: 3,
			Doc: "The same sum, averaged over the steps."},

		{Result: "series.neighbours", Title: "Neighbours, summed over all birds"},
	}
}
