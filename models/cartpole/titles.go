package cartpole

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "steps", Title: "Time upright", Unit: "steps", Rank: 1, Better: sim.HigherIsBetter,
			Doc: "The steps until the pole fell or the run ended, averaged over the carts. " +
				"Without a controller, a cart is always pushed left, and its pole soon falls."},
		{Result: "fallen", Title: "Carts that failed", Rank: 2, Better: sim.LowerIsBetter,
			Doc: "The carts whose pole fell, or that left the track."},
		{Result: "series.balance.count", Title: "Observations", Rank: 3,
			Doc: "The states that the carts have reported: at the start, and after each step."},

		{Result: "series.balance", Title: "Observations of the carts"},
	}
}
