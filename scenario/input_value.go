package scenario

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// ParseInputValue reads the value of a field of an input of p. A number without a unit is in the
// field's, and an entity is a name or an ID. The range of the value is not checked.
func ParseInputValue(p *sim.Program, of *sim.InputField, text string) (sim.InputValue, error) {
	if of.Type == sim.TextInput {
		return sim.InputValue{Text: text}, nil
	}
	text = strings.TrimSpace(text)
	if of.Type == sim.EntityInput {
		if text == "0" {
			return sim.InputValue{}, nil
		}
		id, err := p.EntityNamed(text)
		return sim.InputValue{Whole: int64(id)}, err
	}
	v, fault := inputField(of).parse(text, true)
	switch {
	case fault != nil && fault.Help != "":
		return sim.InputValue{}, fmt.Errorf("%s: %s", fault.Text, fault.Help)
	case fault != nil:
		return sim.InputValue{}, errors.New(fault.Text)
	}
	return inputValue(v), nil
}

// inputValue converts a number, a duration or a boolean.
func inputValue(v reflect.Value) sim.InputValue {
	switch {
	case v.CanFloat():
		return sim.InputValue{Number: v.Float()}
	case v.CanInt():
		return sim.InputValue{Whole: v.Int()}
	case v.Bool():
		return sim.InputValue{Whole: 1}
	}
	return sim.InputValue{}
}

// inputField returns the field that reads a field of an input, in the notations of a parameter.
// Entities are text to it.
func inputField(of *sim.InputField) *field {
	f := &field{name: of.Name, doc: of.Doc, kind: floatField, typ: reflect.TypeFor[float64](), measure: quantity.NewMeasure(of.Unit)}
	switch of.Type {
	case sim.WholeInput:
		f.kind, f.typ = intField, reflect.TypeFor[int64]()
	case sim.BoolInput:
		f.kind = boolField
		f.typ = reflect.TypeFor[bool]()
		f.measure = quantity.NewMeasure("")
	case sim.DurationInput:
		f.kind = durationField
		f.typ = reflect.TypeFor[sim.Duration]()
		f.measure = quantity.NewMeasure("s")
	case sim.TextInput, sim.EntityInput:
		f.kind = textField
		f.typ = reflect.TypeFor[string]()
		f.measure = quantity.NewMeasure("")
	}
	f.setNotation()
	if f.measure.Percent == quantity.PerhapsFraction && of.Max != nil && *of.Max <= 1 {
		f.measure.Percent = quantity.AsFraction
	}
	return f
}
