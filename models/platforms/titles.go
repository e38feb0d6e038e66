package platforms

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "platforms", Title: "Platforms at the end"},
		{Result: "strength", Title: "Strength at the end"},
		{Result: "declined_inputs", Title: "Declined commands",
			Doc: "The commands from outside that a part could not carry out."},
	}
}
