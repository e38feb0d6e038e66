// Package sketch takes what the editor shows from the setup of a scenario, which may have problems.
// A Sketch is the annex of scenario.Options, and each scenario.Document has a copy as its own.
package sketch

import "github.com/simnode/simnode/sim"

// MaxPlatforms is about the number of platforms above which a Layout has a sample.
const MaxPlatforms = 100_000

// Sketch asks a load for more than a scenario or its problems.
type Sketch struct {
	// Opening, unless nil, is given the path of each file that the scenario names.
	Opening func(path string)
	// Start, unless nil, asks for a program that runs despite problems, instead of a Layout. Only
	// these platforms start in it and, if Bare is set, they have no rules.
	Start []sim.EntityID
	Bare  bool

	// Program is what the setup has made of the scenario so far.
	Program *sim.Program
	Layout
}

// Layout is a part of the answer to "survey". web/src/edit/answers.ts describes its fields.
type Layout struct {
	Bounded   bool           `json:"bounded"`
	Templates []Template     `json:"templates"`
	Sides     []sim.Category `json:"sides"`
	Shapes    []Shape        `json:"shapes"`
	Platforms Platforms      `json:"platforms"`
}

// Empty returns a layout whose JSON has no null.
func Empty() Layout {
	return Layout{false, []Template{}, []sim.Category{}, []Shape{}, Platforms{0, []string{}, []int{}, []int{}, []int{}, []string{}, []float64{}, []float64{}, []float64{}}}
}

// Template is a template as it is written. Only an included one has a File and a Value.
type Template struct {
	Name     string `json:"name"`
	Doc      string `json:"doc"`
	Side     string `json:"side"`
	Included bool   `json:"included"`
	File     string `json:"file,omitempty"`
	Value    any    `json:"value,omitempty"`
}

// Shape is a place, area or route.
type Shape struct {
	Section  string       `json:"section"`
	Name     string       `json:"name"`
	Included bool         `json:"included"`
	Figures  []Figure     `json:"figures"`
	Handles  [][2]float64 `json:"handles"`
}

// Figure has the JSON of a view.Figure: Points and each of Holes hold x and y in turn.
type Figure struct {
	sim.Figure
	Points []float64   `json:"points"`
	Holes  [][]float64 `json:"holes,omitempty"`
}

// Platforms has a column for each property of the platforms at the start.
type Platforms struct {
	Total    int       `json:"total"`
	ID       []string  `json:"id"`
	Entry    []int     `json:"entry"`
	Template []int     `json:"template"`
	Side     []int     `json:"side"`
	Name     []string  `json:"name"`
	X        []float64 `json:"x"`
	Y        []float64 `json:"y"`
	Z        []float64 `json:"z"`
}
