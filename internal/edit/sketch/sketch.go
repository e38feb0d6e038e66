// Package sketch takes what the editor shows from the setup of a scenario, which may have problems.
package sketch

import "github.com/simnode/simnode/sim"

// Sketch is the annex of scenario.Options. Each scenario.Document has a copy as its own.
type Sketch struct {
	// Opening is given the path of each file that the scenario names.
	Opening func(path string)
	// Start, unless nil, asks for a program that runs despite problems. Only the platforms with
	// these IDs start in it.
	Start []string

	// Program is what the setup has made of the scenario so far.
	Program *sim.Program
	IsSweep bool
	// Lists, Total and Bounded go into the keys of their names in web/src/edit/answers.ts.
	Lists   map[string][]any
	Total   int
	Bounded bool
}

// Add appends a value to one of the Lists.
func (s *Sketch) Add(list string, value any) { s.Lists[list] = append(s.Lists[list], value) }
