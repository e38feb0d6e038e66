package wildfire

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "burnt_share", Title: "Share of the forest burnt", Rank: 1,
			Better: sim.LowerIsBetter,
			Doc:    "The trees that have caught fire, as a share of all trees."},
		{Result: "burnt", Title: "Burnt", Unit: "trees", Rank: 2, Better: sim.LowerIsBetter,
			Doc: "The trees that have burnt or are still burning."},
		{Result: "crossed", Title: "Fire crossed the forest (1 = yes)", Rank: 3,
			Better: sim.LowerIsBetter,
			Doc:    "1 if the fire has reached the last column of cells, and otherwise 0."},
		{Result: "trees", Title: "Forest at the start", Unit: "trees",
			Doc: "The cells that held a tree before the fire."},

		{Result: "series.lit", Title: "Trees that catch fire", Better: sim.LowerIsBetter},
	}
}
