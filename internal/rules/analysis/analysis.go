// Package analysis holds what the compiler of a scenario tells the editor: problems, names and
// their uses, inherited values, and the layout on the map. scenario.Analyse makes an analysis, also
// of a scenario that has problems.
//
// The JSON keys are an interface, and web/src/edit/answers.ts is generated from these types.
package analysis

import "github.com/simnode/simnode/sim"

// Request says what is wanted of an analysis.
type Request struct {
	// Text, unless nil, is read in place of the scenario's file.
	Text []byte
	// WithReferences asks for Analysis.References.
	WithReferences bool
	// Opening, unless nil, is called before each file that the scenario names is read.
	Opening func(path string)
	// Start, unless nil, asks for a program that runs despite problems. Only the platforms with
	// these IDs start in that program.
	Start []string
}

// Analysis is what the compiler has found out about a scenario.
type Analysis struct {
	Request Request
	Outline
	// References holds the declarations and uses of all names.
	References []Reference
	// Defaults holds the settings that take their value from a name.
	Defaults []Default
	// Program holds as much of the program as the setup could build. It is never nil in a finished
	// analysis.
	Program *sim.Program
	// IsSweep is set if the scenario has the section sweep.
	IsSweep bool
}

// Outline is the part of an analysis that the editor shows.
type Outline struct {
	// Problems holds the errors or, if there are none, the warnings.
	Problems []Problem `json:"problems"`
	// Bounded is set if the scenario states the bounds of its space.
	Bounded   bool       `json:"bounded"`
	Templates []Template `json:"templates"`
	Sides     []Side     `json:"sides"`
	Shapes    []Shape    `json:"shapes"`
	Platforms Platforms  `json:"platforms"`
	// Suggestions are in order: the first whose path matches a value applies to that value.
	Suggestions []Suggestion `json:"suggestions"`
	// Choices holds the fields in which parts declare names, such as each state of a machine.
	Choices []string `json:"choices,omitempty"`
}

// New returns an empty analysis, whose lists are not null in JSON.
func New(r Request) *Analysis {
	return &Analysis{Request: r, Outline: Outline{
		Problems:    []Problem{},
		Templates:   []Template{},
		Sides:       []Side{},
		Shapes:      []Shape{},
		Platforms:   noPlatforms(),
		Suggestions: []Suggestion{},
	}}
}

// Errors counts the problems that keep the scenario from running.
func (a *Analysis) Errors() int {
	n := 0
	for _, p := range a.Problems {
		if !p.Warning {
			n++
		}
	}
	return n
}

// Position is a place in a file.
type Position struct {
	// File is empty for the scenario's own file.
	File string `json:"file"`
	// Line counts from 1. It is 0 if the place is not known.
	Line int `json:"line"`
	// Column counts characters from 1.
	Column int `json:"column"`
	// Field is the path of the value as validate prints it, such as "platforms[2].at".
	Field string `json:"field"`
}

// Problem is an error or a warning of validate.
type Problem struct {
	Position
	Text    string `json:"text"`
	Help    string `json:"help"`
	Warning bool   `json:"warning"`
}

// Suggestion lists the names that a value may be.
type Suggestion struct {
	// Path holds the keys that lead to the value, without the indexes of lists. "*" is any key.
	Path  []string `json:"path"`
	Names []string `json:"names"`
	// AsKeys is set if the names are for the keys of a mapping at Path.
	AsKeys bool `json:"as_keys,omitempty"`
}
