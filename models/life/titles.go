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
		{Result: "population_at", Title: "Alive in generation", Unit: "cells"},
		{Result: "rule", Title: "Rule"},
		{Result: "width", Title: "Width", Unit: "cells"},
		{Result: "height", Title: "Height", Unit: "cells"},
	}
}
