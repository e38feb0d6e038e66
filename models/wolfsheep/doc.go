// Package wolfsheep is a food chain on a grid: wolves eat sheep, which eat grass.
package wolfsheep

import "github.com/simnode/simnode/sim"

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "wolf-sheep",
		Summary: "wolves eat sheep, which eat grass that regrows",
		Doc: "In each step of one second, first the sheep and then the wolves walk to a neighbouring cell, lose energy, " +
			"eat what they find there, and starve or breed.",
		Source: "U. Wilensky, NetLogo Wolf Sheep Predation model, 1997. " +
			"The rules and the default sizes follow JuliaDynamics/ABMFrameworksComparison.",
		Check:   "The mean populations agree with a simple loop-based implementation.",
		Titles:  resultTitles(),
		Version: 1,
	}, setup)
}
