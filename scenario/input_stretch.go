package scenario

import (
	"slices"

	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/sim"
)

// A row with the input stretch, no entity and a factor changes the stretch of the whole run.

const stretchField = "factor"

// stretchInput describes those rows, or is nil if nothing in the program may stretch.
func stretchInput(p *sim.Program) *sim.InputInfo {
	if p.Declared().Stretch.Most() == 1 {
		return nil
	}
	factor := sim.InputField{Name: stretchField, Type: sim.WholeInput, Min: new(1.0), Max: new(float64(stretch.Most))}
	return &sim.InputInfo{Name: stretch.Input, Fields: []sim.InputField{factor}}
}

// tableInputs lists the inputs that a table may hold: those of the program, and then the stretch.
type tableInputs struct {
	all []*sim.InputInfo
	// stretch is nil if nothing may stretch.
	stretch *sim.InputInfo
}

func tableInputsOf(p *sim.Program) tableInputs {
	known := tableInputs{all: p.Inputs, stretch: stretchInput(p)}
	if known.stretch != nil {
		known.all = append(slices.Clip(known.all), known.stretch)
	}
	return known
}

// find returns the input with a name. Its error suggests another.
func (k tableInputs) find(p *sim.Program, name string) (*sim.InputInfo, error) {
	if k.stretch != nil && name == stretch.Input {
		return k.stretch, nil
	}
	return p.Input(name)
}

func nothingStretches(p *sim.Program) *fault {
	return faultf("remove the row, or declare what may stretch: see simnode docs docs/reference/stretch.md",
		"the row changes the stretch, but nothing in this scenario of model %s may stretch", p.Model.Name)
}

// checkNoReceiver reports an entity in a row that changes the stretch.
func (t *inputTable) checkNoReceiver(row []cell) {
	if text := t.entity.in(row).Text; text != "" {
		t.refuse(t.entity, row, faultf("leave the cell empty", "the stretch is one value for the whole run, and cannot be set for %s",
			quote(text)))
	}
}
