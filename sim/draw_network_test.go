package sim

import (
	"strings"
	"testing"
)

func TestFaultsOfTheStylesOfEdgesAndFields(t *testing.T) {
	edges := func(placed bool, s EdgeStyle[ship]) func(*Builder) {
		return func(b *Builder) {
			n, _ := DefineNetwork(b, NetworkSpec{Name: "lanes", Edges: []Edge{{From: "a", To: "b"}}})
			ships := DefineKind[ship](b, "ship", "")
			DrawEdges(n, ships, s)
			if id := Add(ships, Vec{}, ship{}); placed {
				n.Place(id, 0)
			}
		}
	}
	field := func(categories ...Category) func(*Builder) {
		return func(b *Builder) {
			b.SetSteps(Second, AllAtOnce)
			DrawField(DefineField(b, "sea", "", Lattice{Width: 2, Height: 2}), categories...)
		}
	}
	for want, setup := range map[string]func(*Builder){
		"from b to a has entity 2, which is not of kind ship": edges(true, EdgeStyle[ship]{Entity: func(a Arc) EntityID { return EntityID(a.From + 1) }}),
		"from a to b has entity 99,":                          edges(true, EdgeStyle[ship]{Entity: func(Arc) EntityID { return 99 }}),
		"its Value has no Name":                               edges(true, EdgeStyle[ship]{Value: func(Arc, *ship) float64 { return 0 }}),
		"no entities are placed":                              edges(false, EdgeStyle[ship]{}),
		`field sea: category "ice" has the colour "white"`:    field(Category{1, "ice", "white"}),
		`category "ice" has the value 0`:                      field(Category{0, "ice", "sky"}),
		"two categories have the value 1":                     field(Category{1, "ice", "sky"}, Category{1, "water", "blue"}),
	} {
		if _, err := program(func(b *Builder) { setup(b); addOneEntity(b) }); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got %v, want only %s", err, want)
		}
	}
}
