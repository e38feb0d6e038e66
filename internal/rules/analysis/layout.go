package analysis

import (
	"math"
	"strconv"

	"github.com/simnode/simnode/sim"
)

// Side is a side with its colour on the map.
type Side struct {
	// Value numbers the sides from 1.
	Value  float64 `json:"value"`
	Name   string  `json:"name"`
	Colour string  `json:"colour"`
}

// Section is a section of the scenario that holds shapes.
type Section string

// The sections that hold shapes.
const (
	Places Section = "places"
	Areas  Section = "areas"
	Routes Section = "routes"
)

// Shape is a place, area or route.
type Shape struct {
	Section  Section `json:"section"`
	Name     string  `json:"name"`
	Included bool    `json:"included"`
	// Figures is empty if the shape has a problem.
	Figures []Drawing `json:"figures"`
	// Handles are the positions as they are written: a place, the points of a list, a centre, or
	// the south-west and north-east corners.
	Handles [][2]float64 `json:"handles"`
}

// Drawing is a shape in the form of the live view's figures.
type Drawing struct {
	Shape sim.FigureShape `json:"shape"`
	Layer Section         `json:"layer"`
	Name  string          `json:"name"`
	// Points holds x and y in turn, as each hole does.
	Points []float64   `json:"points"`
	Holes  [][]float64 `json:"holes"`
}

// Platforms has a column for each property of the platforms at the start.
type Platforms struct {
	// Total may exceed the length of the columns, which then hold a sample.
	Total int `json:"total"`
	// ID is "0" for an entry whose template is unknown.
	ID []string `json:"id"`
	// Entry is an index into the scenario's list of platforms.
	Entry []int `json:"entry"`
	// Template is an index into the templates, or -1.
	Template []int `json:"template"`
	// Side is an index into the sides, or -1.
	Side []int     `json:"side"`
	Name []string  `json:"name"`
	X    []float64 `json:"x"`
	Y    []float64 `json:"y"`
	Z    []float64 `json:"z"`
}

func noPlatforms() Platforms {
	return Platforms{
		ID:       []string{},
		Entry:    []int{},
		Template: []int{},
		Side:     []int{},
		Name:     []string{},
		X:        []float64{},
		Y:        []float64{},
		Z:        []float64{},
	}
}

// Platform is one row of Platforms.
type Platform struct {
	ID, Entry, Template, Side int
	Name                      string
	At                        sim.Vec
}

// Add appends a row, unless its position is NaN or infinite, which JSON cannot hold.
func (all *Platforms) Add(p Platform) {
	if sum := p.At.X + p.At.Y + p.At.Z; math.IsNaN(sum) || math.IsInf(sum, 0) {
		return
	}
	all.ID = append(all.ID, strconv.Itoa(p.ID))
	all.Entry = append(all.Entry, p.Entry)
	all.Template = append(all.Template, p.Template)
	all.Side = append(all.Side, p.Side)
	all.Name = append(all.Name, p.Name)
	all.X = append(all.X, p.At.X)
	all.Y = append(all.Y, p.At.Y)
	all.Z = append(all.Z, p.At.Z)
}
