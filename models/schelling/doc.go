// Package schelling is Schelling's model of segregation, on a grid with one person per cell.
package schelling

import "github.com/simnode/simnode/sim"

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "schelling",
		Summary: "people of two groups move until enough of their neighbours are like them",
		Doc: "In each step of one second, a person counts the neighbours of the same group. " +
			"With too few, the person moves to an empty cell chosen at random from the whole town.",
		Source: "T. Schelling, Dynamic models of segregation, Journal of Mathematical Sociology 1, 1971. " +
			"The rules and the default sizes follow JuliaDynamics/ABMFrameworksComparison.",
		Check: "The number of happy people agrees with the hypergeometric distribution in the first step, " +
			"and with a simple loop-based implementation in later steps.",
		Titles:  resultTitles(),
		Version: 1,
	}, setup)
}
