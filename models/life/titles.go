package life

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "population", Title: "Alive at the end", Unit: "cells", Rank: 1,
			Doc: "The population of the last generation."},
		{Result: "generation", Title: "Generations", Rank: 2,
			Doc: "The generation that the run has reached."},
		{Result: "births", Title: "Births", Rank: 3,
			Doc: "How often a cell has come to life."},
		{Result: "deaths", Title: "Deaths", Rank: 4,
			Doc: "How often a cell has died."},
		{Result: "population_at", Title: "Alive in generation", Unit: "cells",
			Doc: "The live cells in a generation that the parameter report lists."},
		{Result: "rule", Title: "Rule",
			Doc: "The numbers of live neighbours with which a cell is born (B) and survives (S)."},
		{Result: "width", Title: "Width", Unit: "cells",
			Doc: "The number of columns of the grid."},
		{Result: "height", Title: "Height", Unit: "cells",
			Doc: "The number of rows of the grid."},

		{Result: "series.population", Title: "Live cells"},
		{Result: "series.births", Title: "Births"},
		{Result: "series.deaths", Title: "Deaths"},
	}
}
