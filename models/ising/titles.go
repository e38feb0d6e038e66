package ising

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "magnetisation", Title: "Magnetisation", Rank: 1,
			Doc: "The mean spin after the warm-up: 1 or -1 if all spins agree."},
		{Result: "flips", Title: "Flips", Rank: 2,
			Doc: "How often a spin has changed its value."},
		{Result: "series.magnetisation.count", Title: "Spins sampled", Rank: 3,
			Doc: "The number of values from which the magnetisation is estimated."},

		{Result: "series.flips", Title: "Flips"},
		{Result: "series.magnetisation", Title: "Sampled spins"},
	}
}
