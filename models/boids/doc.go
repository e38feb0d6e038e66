// Package boids is a flock of birds that steer by their neighbours, in steps.
package boids

import "github.com/simnode/simnode/sim"

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "boids",
		Summary: "birds that steer towards their neighbours, match their headings and keep their distance",
		Doc: "In each step of one second, a bird adds to its heading the mean vector to the birds in sight, " +
			"the mean vector away from those " +
			"that are too close, and their mean heading, each with a weight. Then it flies one metre, on a torus.",
		Source: "C. Reynolds, Flocks, herds and schools: a distributed behavioral model, SIGGRAPH 1987. " +
			"The rules and the default sizes follow JuliaDynamics/ABMFrameworksComparison.",
		Check:   "With either activation, every heading matches a simple loop-based implementation.",
		Titles:  resultTitles(),
		Version: 1,
	}, setup)
}
