package platform

import (
	"errors"
	"slices"
	"sync"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// NewModel completes the description of a model whose scenarios can use the given parts and
// services. Of two with one name, the later counts. For the built-in ones and some of your own,
// call Model of package models/platforms.
func NewModel(m sim.Model, parts ...Part) sim.Model {
	var catalogue []Part
	for _, part := range parts {
		catalogue = append(slices.DeleteFunc(catalogue,
			func(o Part) bool { return o.Name == part.Name && o.service == part.service }), part)
	}
	return sim.DefineWith(m, params{catalogue: catalogue}, setup)
}

// params is the scenario.Reader of the model.
type params struct {
	catalogue []Part
	doc       *scenario.Document
}

func (*params) Sections() []string { return slices.Clone(sectionNames()) }

// sectionNames describes the keys only once, because each scenario asks for them many times.
var sectionNames = sync.OnceValue(func() []string { return keyNames(sectionKeys()) })

func (*params) AddedSections() []string {
	return []string{"tables", "functions", "ranges", "streams"}
}

func (p *params) Read(doc *scenario.Document) { p.doc = doc }

// SetupFunctions adds the parts to sim.Model.SetupFunctions.
func (p *params) SetupFunctions() (functions []any) {
	for _, part := range p.catalogue {
		functions = append(functions, part.defined)
	}
	return functions
}

// errReported ends a setup whose problems are in the document.
var errReported = errors.New("the scenario has problems")

func setup(b *sim.Builder, p *params) error {
	if p.doc == nil {
		return errors.New("platforms come from a scenario file: load one with package scenario")
	}
	_, err := newCompiler(b, p.doc, p.catalogue).compile()
	return err
}
