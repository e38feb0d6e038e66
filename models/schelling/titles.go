package schelling

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "series.happy.last", Title: "Happy in the last step", Unit: "people", Rank: 1,
			Doc: "The people who have enough neighbours of their own group, and stay."},
		{Result: "series.happy.min", Title: "Happy in the worst step", Unit: "people", Rank: 2,
			Doc: "The fewest people who stayed where they were in any step."},
		{Result: "series.happy.count", Title: "Steps", Rank: 3,
			Doc: "In each step, every unhappy person tries to move."},

		{Result: "series.happy", Title: "Happy people"},
	}
}
