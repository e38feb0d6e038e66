package scenario

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/simnode/simnode/sim"
)

// ParseInputValue reads the value of a field of an input of p. A number without a unit is in the
// field's, and an entity is a name or an ID. The range of the value is not checked.
func ParseInputValue(p *sim.Program, of *sim.InputField, text string) (sim.InputValue, error) {
	if of.Type == sim.TextInput {
		return sim.InputValue{Text: text}, nil
	}
	if text = strings.TrimSpace(text); of.Type == sim.EntityInput {
		if text == "0" {
			return sim.InputValue{}, nil
		}
		id, err := p.EntityNamed(text)
		return sim.InputValue{Whole: int64(id)}, err
	}
	v, fault := inputField(of).parse(text, true)
	switch {
	case fault != nil && fault.help != "":
		return sim.InputValue{}, fmt.Errorf("%s: %s", fault.text, fault.help)
	case fault != nil:
		return sim.InputValue{}, errors.New(fault.text)
	case v.CanFloat():
		return sim.InputValue{Number: v.Float()}, nil
	case v.CanInt():
		return sim.InputValue{Whole: v.Int()}, nil
	case v.Bool():
		return sim.InputValue{Whole: 1}, nil
	}
	return sim.InputValue{}, nil
}

// inputField returns the field that reads numbers, booleans and durations of an input.
func inputField(of *sim.InputField) *field {
	f := &field{name: of.Name, kind: floatField, typ: reflect.TypeFor[float64](), measure: newMeasure(of.Unit)}
	switch of.Type {
	case sim.WholeInput:
		f.kind, f.typ = intField, reflect.TypeFor[int64]()
	case sim.BoolInput:
		f.kind, f.typ = boolField, reflect.TypeFor[bool]()
	case sim.DurationInput:
		f.kind, f.typ, f.measure = durationField, reflect.TypeFor[sim.Duration](), newMeasure("s")
	}
	return f
}
