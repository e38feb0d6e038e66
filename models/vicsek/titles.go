package vicsek

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "order", Title: "Alignment at the end", Rank: 1,
			Doc: "The length of the mean heading: 1 if all birds fly the same way."},
		{Result: "in_sight", Title: "Neighbours at the end", Unit: "birds", Rank: 2,
			Doc: "The birds that the average bird sees."},
		{Result: "series.birds.last", Title: "Birds", Rank: 3, Doc: "The size of the swarm."},

		{Result: "series.birds", Title: "Birds"},
		{Result: "series.neighbours", Title: "Neighbours, summed over all birds",
			Doc: "Divided by the number of birds, this is what the average bird sees."},
	}
}
