package platforms

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "platforms", Title: "Platforms at the end",
			Doc: "The number of platforms of a template that exist when the run ends."},
		{Result: "strength", Title: "Strength at the end",
			Doc: "The sum of the strengths of a side's platforms. By default, each counts as 1."},
		{Result: "declined_inputs", Title: "Declined commands",
			Doc: "The commands from outside that a part could not carry out."},
	}
}
