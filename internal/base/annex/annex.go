// Package annex takes a model's base map, the scales and histories of its networks, its further
// files, and the names and units in its output to the packages that draw and write them, so that
// sim needs no exported name for the engine. The type parameters stand for the types of the same
// names in sim, which imports this package.
package annex

import (
	"io"
	"reflect"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/forking"
)

// Annex is what a model has declared. Only setup may change it.
type Annex[Figure, Network, Final, EdgeHistory, Field any] struct {
	// Base holds the figures of the base map.
	Base []Figure
	// Credits name the sources of the base map, each once.
	Credits []string
	// Max holds each network's EdgeStyle.Max.
	Max map[*Network]float64
	// Histories holds the functions that Network.MapHistory was given.
	Histories map[*Network]func(*Final) EdgeHistory
	Files     []File[Final]
	// Terrain is nil unless the model has read heights.
	Terrain *Terrain
	// Name, unless nil, returns the name that tables and errors show beside the ID of an entity.
	Name func(id uint64) string
	// Label is like Name, but only for the view.
	Label func(id uint64) string
	// WithNames, unless nil, puts names in place of numbers in the fields that show a value.
	WithNames func(fields []Field, path string, t reflect.Type, v unsafe.Pointer) []Field
	// Show shows payloads instead, by the name of their event, and children by "kind NAME".
	Show map[string]func(unsafe.Pointer) []Field
	// Texts lists, by kind, the attributes that are texts. See TextIndex.
	Texts map[string][]string
	// AllTexts returns the sorted texts that these can be.
	AllTexts func() []string
	// Results is nil unless the scenario decides which results there are.
	Results *Results
	// Fork is also changed by a fork, before the program runs.
	Fork forking.Hooks
}

// TextIndex names the unlisted attribute that is the index of a text attribute in AllTexts.
func TextIndex(attribute string) string { return strings.ToLower(attribute) + " (index)" }

// Results describes the results of a scenario. A path joins the keys of a result with dots.
type Results struct {
	// Own names the results that the user has defined, in the order written.
	Own []string
	// Units holds the units by path, in which AnyLabel stands for every label.
	Units map[string]string
	// Absent holds the results of a label that has not occurred, by such paths.
	Absent map[string]any
}

// ByLabel is the key under which the results of a series hold those of each label, as in
// wait.of.red.mean. AnyLabel takes the place of the label in a path that is about any.
const (
	ByLabel  = "of"
	AnyLabel = "(any)"
)

// Find returns the key under which a map like Results.Units has a result, and whether it has.
func Find[T any](in map[string]T, path string) (key string, found bool) {
	const step = "." + ByLabel + "."
	if _, found = in[path]; found || !strings.Contains(path, step) {
		return path, found
	}
	// A label may contain dots, so only the last word can be the name of a statistic.
	series, _, _ := strings.Cut(path, step)
	if _, found = in[series+step+AnyLabel]; found {
		return series + step + AnyLabel, true
	}
	key = series + step + AnyLabel + path[strings.LastIndex(path, "."):]
	_, found = in[key]
	return key, found
}

// File is a further output file of a model.
type File[Final any] struct {
	Name  string
	Write func(*Final, io.Writer) error
}

// Holder is embedded in sim.Program, and adds no exported name to it.
type Holder[A any] struct{ held A }

func (h *Holder[A]) annex() *A { return &h.held }

// Of returns the Annex of a *sim.Program, or of the *sim.Builder that makes it, and the Roll of a
// *sim.Journal.
// Of a *sim.SeriesInfo, it returns the function that names the keys, and of a figure the function
// of its Volume. Of a *sim.Context, it returns the engine.
func Of[A any](program interface{ annex() *A }) *A { return program.annex() }
