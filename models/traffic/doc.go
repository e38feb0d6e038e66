// Package traffic is the Nagel-Schreckenberg automaton on a network of single-lane roads.
//
// Each junction is an entity that holds the lanes which lead to it, so it alone decides who enters
// the lanes which leave it. All that it needs from others is how many cells are free at the start
// of those lanes.
package traffic

import (
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "traffic",
		Summary: "cars that speed up, brake and dawdle on a ring or a network of roads",
		Doc: "Lanes consist of cells of 7.5 m. In each step of one second, all vehicles at once speed up by one cell per step, " +
			"brake for the vehicle ahead, slow down at random, and move. They drive from one destination to the next by the " +
			"route that is fastest on empty roads, and draw lots where lanes merge.",
		Source: "K. Nagel, M. Schreckenberg, A cellular automaton model for freeway traffic, Journal de Physique I 2, 1992.",
		Check: "On a ring, the flow matches the exact solution for a top speed of 1 and for no slowdown, " +
			"and the published maximum of 0.318 for a top speed of 5 and a slowdown of 0.5.",
		Limits:  "All lanes together have at most 100 million cells.",
		Titles:  resultTitles(),
		Version: 1,

		Corrections: compat.Counted("traffic"),
	}, setup)
}
