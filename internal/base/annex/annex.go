// Package annex takes a model's base map, the scales and histories of its networks, and its further
// files to the packages that draw and write them, so that sim needs no exported name for the
// engine. The type parameters stand for the types of the same names in sim, which imports this
// package.
package annex

import "io"

// Annex is what a model has declared. Only setup may change it.
type Annex[Figure, Network, Final, EdgeHistory any] struct {
	// Base holds the figures of the base map.
	Base []Figure
	// Credits name the sources of the base map, each once.
	Credits []string
	// Max holds each network's EdgeStyle.Max.
	Max map[*Network]float64
	// Histories holds the functions that Network.MapHistory was given.
	Histories map[*Network]func(*Final) EdgeHistory
	Files     []File[Final]
}

// File is a further output file of a model.
type File[Final any] struct {
	Name  string
	Write func(*Final, io.Writer) error
}

// Holder is embedded in sim.Program, and adds no exported name to it.
type Holder[A any] struct{ held A }

func (h *Holder[A]) annex() *A { return &h.held }

// Of returns the Annex of a *sim.Program.
func Of[A any](program interface{ annex() *A }) *A { return program.annex() }
