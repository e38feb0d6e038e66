package wolfsheep

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "series.sheep.last", Title: "Sheep at the end", Rank: 1,
			Doc: "The sheep that took their turn in the last step."},
		{Result: "series.wolves.last", Title: "Wolves at the end", Rank: 2,
			Doc: "The wolves that took their turn in the last step."},
		{Result: "series.sheep.mean", Title: "Sheep on average", Rank: 3,
			Doc: "The number of sheep, averaged over the steps."},
		{Result: "series.wolves.mean", Title: "Wolves on average", Rank: 4,
			Doc: "The number of wolves, averaged over the steps."},

		{Result: "series.sheep", Title: "Sheep"},
		{Result: "series.wolves", Title: "Wolves"},
	}
}
