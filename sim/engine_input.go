package sim

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
)

// This file checks inputs, and turns them into events.

// Input is an event from outside.
type Input struct {
	Time Time `json:"time"`
	// Participant and Sequence order the inputs of one time.
	Participant string   `json:"participant,omitempty"`
	Sequence    uint64   `json:"sequence,omitempty"`
	Entity      EntityID `json:"entity"`
	// Name is that of an InputInfo, and Values has a value for each of its fields.
	Name   string       `json:"name"`
	Values []InputValue `json:"values,omitempty"`

	// listed is set if the input comes from the scenario's table.
	listed bool
}

// InputInfo is a declared type of input.
type InputInfo struct {
	Name   string       `json:"name"`
	Doc    string       `json:"doc,omitempty"`
	Fields []InputField `json:"fields"`

	event uint16
	// listed is set if the payload is the list of values. Otherwise places says where each goes.
	listed bool
	places []inputPlace
	check  func([]InputValue) error
}

type inputPlace struct {
	offset uintptr
	kind   reflect.Kind
}

// Input returns the type of input with a name. Its error suggests another.
func (p *Program) Input(name string) (*InputInfo, error) {
	if info := p.findInput(name); info != nil {
		return info, nil
	}
	if len(p.Inputs) == 0 {
		return nil, fmt.Errorf("unknown input %q: model %s accepts no inputs in this scenario", clipped(name), p.Model.Name)
	}
	var names []string
	for _, info := range p.Inputs {
		names = append(names, info.Name)
	}
	return nil, fmt.Errorf("unknown input %q: %s", clipped(name), spelling.Help(name, "inputs", names))
}

func (p *Program) findInput(name string) *InputInfo {
	for _, info := range p.Inputs {
		if info.Name == name {
			return info
		}
	}
	return nil
}

// Takes reports whether entities of a kind handle an input.
func (p *Program) Takes(kind uint16, info *InputInfo) bool {
	handlers := p.Kinds[kind].Handlers
	return int(info.event) < len(handlers) && handlers[info.event] != nil
}

// EntityNamed returns the entity that has a name, or else the ID that the text spells.
func (p *Program) EntityNamed(text string) (EntityID, error) {
	if id, ok := p.Names[text]; ok {
		return id, nil
	}
	if id, err := strconv.ParseUint(text, 10, keyBits); err == nil && id > 0 {
		return EntityID(id), nil
	}
	if id, ok := p.Names[spelling.Key(text)]; ok { // macOS writes an accent as a mark of its own.
		return id, nil
	}
	help := "expected an ID, or a name defined in the scenario"
	if len(p.Names) <= maxSuggested {
		names := slices.Sorted(maps.Keys(p.Names))
		if near := spelling.Nearest(text, names); near != "" {
			help = fmt.Sprintf("did you mean %q?", near)
		}
	}
	return 0, fmt.Errorf("unknown entity %q: %s", clipped(text), help)
}

// maxSuggested is the largest number of names that are searched for a misspelt one.
const maxSuggested = 1000

// Check returns an error if the values do not suit the input. It names the field.
func (info *InputInfo) Check(values []InputValue) (err error) {
	if len(values) != len(info.Fields) {
		return fmt.Errorf("%d values for %d fields", len(values), len(info.Fields))
	}
	for i := range values {
		if err := info.Fields[i].Check(values[i]); err != nil {
			return err
		}
	}
	if info.check == nil {
		return nil
	}
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("the model's check panicked: %v", v)
		}
	}()
	return info.check(values)
}

// Check returns an error if the field cannot have a value.
func (f *InputField) Check(v InputValue) error {
	x := f.magnitude(v)
	switch {
	case v.Text != "" && f.Type != TextInput, v.Number != 0 && f.Type != NumberInput,
		v.Whole != 0 && (f.Type == TextInput || f.Type == NumberInput), f.Type == BoolInput && v.Whole>>1 != 0:
		return fmt.Errorf("%s: wrong type: expected %s", f.Name, f.Type)
	case f.Type == TextInput:
		return f.checkText(v.Text)
	case !finite(x):
		return fmt.Errorf("%s: %g is not a finite number", f.Name, x)
	case f.Type == EntityInput && uint64(v.Whole)>>keyBits != 0:
		return fmt.Errorf("%s: %d is not the ID of an entity", f.Name, v.Whole)
	case f.Type == DurationInput && (v.Whole < 0 || Time(v.Whole) == Never):
		return fmt.Errorf("%s: %s is out of range: expected from 0 to 292 years", f.Name, f.quantity(x))
	case f.Min != nil && x < *f.Min:
		return fmt.Errorf("%s: %s is too small: expected at least %s", f.Name, f.quantity(x), f.quantity(*f.Min))
	case f.Max != nil && x > *f.Max:
		return fmt.Errorf("%s: %s is too large: expected at most %s", f.Name, f.quantity(x), f.quantity(*f.Max))
	}
	return nil
}

func (f *InputField) checkText(text string) error {
	switch {
	case len(text) > MaxInputText:
		return fmt.Errorf("%s: a text of %d bytes is too large: expected at most %d", f.Name, len(text), MaxInputText)
	case !utf8.ValidString(text) || strings.ContainsAny(text, "\x00\r\ufeff"):
		return fmt.Errorf("%s: expected text in UTF-8, without zero bytes, carriage returns and byte order marks", f.Name)
	case len(f.Enum) > 0 && !slices.Contains(f.Enum, text):
		return fmt.Errorf("%s: %q is not allowed: %s", f.Name, clipped(text), spelling.Help(text, "values", f.Enum))
	}
	return nil
}

// magnitude returns the number that Min and Max bound.
func (f *InputField) magnitude(v InputValue) float64 {
	switch f.Type {
	case NumberInput:
		return v.Number
	case DurationInput:
		return Duration(v.Whole).Seconds()
	}
	return float64(v.Whole)
}

func (f *InputField) quantity(x float64) string {
	return strings.TrimSpace(strconv.FormatFloat(x, 'g', -1, 64) + " " + f.Unit)
}

// InputEvent returns the event that an input causes in an entity of a kind, without its receiver.
// rank is its place among the inputs of its time, where each row of a block is one. InputEvent
// reports false if the kind does not take the input.
func (p *Program) InputEvent(m *Message, e Engine, kind uint16, in *Input, rank int) bool {
	info := p.findInput(in.Name)
	if info == nil || !p.Takes(kind, info) || len(in.Values) != len(info.Fields) {
		return false
	}
	*m = Message{Time: in.Time, Key: MakeKey(Interaction, 0), Seq: uint64(rank+1)<<16 | uint64(info.event)}
	switch event := p.Events[info.event]; {
	case info.listed:
		putListed(e, &m.Body, in.Values)
	case event.Variable:
		payload := reflect.New(event.codec.Type).UnsafePointer()
		info.fill(payload, in.Values)
		data := event.codec.Append(nil, payload)
		copy(e.NewPayload(&m.Body, len(data)), data)
	case event.Large():
		info.fill(unsafe.Pointer(unsafe.SliceData(e.NewPayload(&m.Body, event.Size))), in.Values)
	default:
		info.fill(unsafe.Pointer(&m.Body), in.Values)
	}
	return true
}

// fill stores values in a payload that is zero. Adding 0 turns -0 into 0, which not every way of
// storing an input tells apart.
func (info *InputInfo) fill(payload unsafe.Pointer, values []InputValue) {
	if info.listed {
		list := slices.Clone(values)
		for i := range list {
			list[i].Number += 0
		}
		*(*[]InputValue)(payload) = list
		return
	}
	for i, at := range info.places {
		to, v := unsafe.Add(payload, at.offset), &values[i]
		switch at.kind {
		case reflect.String:
			*(*string)(to) = v.Text
		case reflect.Float64:
			*(*float64)(to) = v.Number + 0
		case reflect.Float32:
			*(*float32)(to) = float32(v.Number + 0)
		case reflect.Bool, reflect.Int8, reflect.Uint8:
			*(*uint8)(to) = uint8(v.Whole)
		case reflect.Int16, reflect.Uint16:
			*(*uint16)(to) = uint16(v.Whole)
		case reflect.Int32, reflect.Uint32:
			*(*uint32)(to) = uint32(v.Whole)
		case reflect.Int, reflect.Uint:
			*(*int)(to) = int(v.Whole)
		default:
			*(*int64)(to) = v.Whole
		}
	}
}
