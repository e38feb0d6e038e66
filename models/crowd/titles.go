package crowd

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "order", Title: "Mean alignment", Rank: 1,
			Doc: "The length of the mean heading in the surveys: 1 if all walk the same way."},
		{Result: "final_order", Title: "Alignment at the end", Rank: 2,
			Doc: "The length of the mean heading of all people at the end."},
		{Result: "neighbours", Title: "Mean neighbours", Unit: "people", Rank: 3,
			Doc: "The neighbours of a surveyed person."},
		{Result: "people", Title: "People",
			Doc: "The size of the crowd, in groups or not."},
		{Result: "in_groups", Title: "People in groups",
			Doc: "The people who belong to a group, and steer to stay with it."},

		{Result: "series.order", Title: "Alignment"},
		{Result: "series.neighbours", Title: "Neighbours of a person"},
	}
}
