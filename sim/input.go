package sim

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/tagcheck"
)

// InputType is the type of a field of an input.
type InputType string

// The types of fields. A number and a text have their own places in an InputValue. All others are
// whole numbers: a boolean is 0 or 1, and a duration is in nanoseconds.
const (
	NumberInput   InputType = "number"
	WholeInput    InputType = "whole number"
	BoolInput     InputType = "bool"
	TextInput     InputType = "text"
	DurationInput InputType = "duration"
	EntityInput   InputType = "entity"
)

// MaxInputText is the maximum length of a text in an input, in bytes.
const MaxInputText = 4096

// InputField describes one value of an input.
type InputField struct {
	Name string    `json:"name"`
	Type InputType `json:"type"`
	Unit string    `json:"unit,omitempty"`
	Doc  string    `json:"doc,omitempty"`
	// Min and Max, unless nil, bound a number, a whole number, or a duration in seconds.
	Min *float64 `json:"min,omitempty"`
	Max *float64 `json:"max,omitempty"`
	// Enum, unless empty, lists the allowed texts.
	Enum []string `json:"enum,omitempty"`
	// Default is nil if the value must be given.
	Default *InputValue `json:"default,omitempty"`
}

// InputValue is the value of one field. Its InputType says which part is used.
type InputValue struct {
	Number float64 `json:"number,omitempty"`
	Whole  int64   `json:"whole,omitempty"`
	Text   string  `json:"text,omitempty"`
}

// DefineInput declares a type of event that may also come from outside: from a table of inputs or
// from a participant. Such an event has the source 0. Its class is Interaction, of which it is the
// first at its time.
//
// P is None, or a struct of booleans, numbers, strings, Duration, Time, EntityID and such structs.
// The tags of a field are
//
//	col:"force"        its name; without it the field name in lower case
//	unit:"m/s"         the unit that the field holds
//	min:"0" max:"1"    the allowed range, in that unit or, for a duration, such as "5 s"
//	enum:"a,b"         the allowed texts
//	default:"0"        the value if none is given; without it the field must be given
//	doc:"..."          what it means
//
// Inputs that break these rules are refused before they reach a handler.
func DefineInput[P any](b *Builder, name, doc string) Event[P] {
	e := DefineEvent[P](b, name, Interaction)
	info := &InputInfo{Name: name, Doc: doc, event: e.id}
	if t := reflect.TypeFor[P](); t.Kind() != reflect.Struct {
		b.faultf("input %s: payload %v: use a struct, or sim.None", name, t)
	} else if err := info.addFields(t, 0, "", ""); err != nil {
		b.faultf("input %s: %w", name, err)
	}
	b.prog.Warnings = append(b.prog.Warnings, tagcheck.Fields(reflect.TypeFor[P]())...)
	b.addInput(info)
	return e
}

// DefineInputOf is DefineInput for fields that are chosen at run time. The payload has a value for
// each.
func DefineInputOf(b *Builder, name, doc string, fields []InputField) Event[[]InputValue] {
	e := DefineEvent[[]InputValue](b, name, Interaction)
	b.addInput(&InputInfo{Name: name, Doc: doc, Fields: slices.Clone(fields), event: e.id, listed: true})
	return e
}

// CheckInput adds a rule for an input: it is refused if check returns an error. A handler that
// fails on an input fails every replay too, so refuse here what the handler cannot take. check must
// depend on its argument alone, and may be called from any goroutine.
func CheckInput[P any](b *Builder, e Event[P], check func(P) error) {
	info := b.inputOf(e.id, "CheckInput")
	earlier := info.check
	info.check = func(values []InputValue) error {
		var payload P
		if earlier != nil {
			if err := earlier(values); err != nil {
				return err
			}
		}
		info.fill(unsafe.Pointer(&payload), values)
		return check(payload)
	}
}

// SetName gives an entity of the scenario a name, by which inputs can address it.
func (b *Builder) SetName(id EntityID, name string) {
	b.mustBeInSetup("SetName")
	p := b.prog
	switch other, taken := p.Names[name]; {
	case id == 0 || int(id) > len(p.EntityKind) || name == "":
		b.faultf("name %q of entity %d: the entity must exist and the name must not be empty", name, id)
	case taken && other != id:
		b.errorf("entities %d and %d are both called %q", other, id, name)
	case p.Names == nil:
		p.Names = map[string]EntityID{name: id}
	default:
		p.Names[name] = id
	}
}

// InputColumns returns the columns that a table of inputs has besides the fields.
func InputColumns() []string { return []string{"time", "entity", "input", "participant", "sequence"} }

func (b *Builder) addInput(info *InputInfo) {
	taken := InputColumns()
	for i := range info.Fields {
		f := &info.Fields[i]
		if f.Name == "" || slices.ContainsFunc(taken, func(name string) bool { return strings.EqualFold(name, f.Name) }) {
			b.faultf("input %s: a field is called %q: names must be unique and must not be any of %s",
				info.Name, f.Name, strings.Join(InputColumns(), ", "))
		}
		taken = append(taken, f.Name)
		if f.Default == nil {
			continue
		}
		if err := f.Check(*f.Default); err != nil {
			b.faultf("input %s: the default of %w", info.Name, err)
		}
	}
	b.prog.Inputs = append(b.prog.Inputs, info)
}

// inputOf returns the input that an event stands for. After a fault, it returns one that is unused.
func (b *Builder) inputOf(event uint16, function string) *InputInfo {
	for _, info := range b.prog.Inputs {
		if info.event == event {
			return info
		}
	}
	b.faultf("%s: event %s is not an input: declare it with DefineInput", function, b.prog.EventName(event))
	return new(InputInfo)
}

// addFields adds the fields of a struct at an offset. Those of a nested struct have its name and a
// dot before theirs, and its tags where they have none.
func (info *InputInfo) addFields(t reflect.Type, offset uintptr, prefix string, outer reflect.StructTag) error {
	for f := range t.Fields() {
		name, tag := prefix+cmp.Or(f.Tag.Get("col"), strings.ToLower(f.Name)), reflect.StructTag(strings.TrimSpace(string(f.Tag+" "+outer)))
		switch {
		case f.Name == "_":
		case f.Type.Kind() == reflect.Struct:
			if err := info.addFields(f.Type, offset+f.Offset, name+".", tag); err != nil {
				return err
			}
		default:
			field, err := inputFieldOf(name, f.Type, tag)
			if err != nil {
				return fmt.Errorf("field %s: %w", f.Name, err)
			}
			info.Fields = append(info.Fields, field)
			info.places = append(info.places, inputPlace{offset + f.Offset, f.Type.Kind()})
		}
	}
	return nil
}

func inputFieldOf(name string, t reflect.Type, tag reflect.StructTag) (f InputField, err error) {
	f = InputField{Name: name, Unit: tag.Get("unit"), Doc: tag.Get("doc")}
	switch k := t.Kind(); {
	case t == reflect.TypeFor[EntityID]():
		f.Type = EntityInput
	case t == reflect.TypeFor[Duration]() || t == reflect.TypeFor[Time]():
		f.Type, f.Unit = DurationInput, "s"
	case k == reflect.Bool:
		f.Type = BoolInput
	case k == reflect.String:
		f.Type = TextInput
	case k == reflect.Float64:
		f.Type = NumberInput
	case k == reflect.Float32:
		f.Type = NumberInput
		f.Min = new(-math.MaxFloat32)
		f.Max = new(float64(math.MaxFloat32))
	case k == reflect.Int || k == reflect.Int64:
		f.Type = WholeInput
	case k == reflect.Uint || k == reflect.Uint64:
		f.Type, f.Min = WholeInput, new(0.0)
	case k >= reflect.Int8 && k <= reflect.Int32:
		f.Type = WholeInput
		f.Min = new(-float64(int64(1) << (t.Bits() - 1)))
		f.Max = new(float64(int64(1)<<(t.Bits()-1) - 1))
	case k >= reflect.Uint8 && k <= reflect.Uint32:
		f.Type = WholeInput
		f.Min = new(0.0)
		f.Max = new(float64(int64(1)<<t.Bits() - 1))
	default:
		return f, fmt.Errorf("type %v: use booleans, numbers, strings, times, IDs and structs of these", t)
	}
	return f, f.readTags(tag)
}

func (f *InputField) readTags(tag reflect.StructTag) error {
	if words := tag.Get("enum"); words != "" {
		if f.Type != TextInput {
			return fmt.Errorf("tag enum: allowed only on a string")
		}
		for word := range strings.SplitSeq(words, ",") {
			f.Enum = append(f.Enum, strings.TrimSpace(word))
		}
	}
	for i, name := range [...]string{"min", "max", "default"} {
		text, ok := tag.Lookup(name)
		if !ok {
			continue
		}
		v, err := f.parseTag(text)
		if err == nil && name != "default" {
			err = f.Check(v) // a bound must not widen that of the Go type
		}
		switch {
		case err != nil:
			return fmt.Errorf("tag %s: %w", name, err)
		case name == "default":
			f.Default = &v
		default:
			*[]**float64{&f.Min, &f.Max}[i] = new(f.magnitude(v))
		}
	}
	return nil
}

func (f *InputField) parseTag(text string) (v InputValue, err error) {
	switch f.Type {
	case TextInput:
		v.Text = text
	case NumberInput:
		v.Number, err = strconv.ParseFloat(text, 64)
	case DurationInput:
		d, err := ParseDuration(text)
		return InputValue{Whole: int64(d)}, err
	case BoolInput:
		set, err := strconv.ParseBool(text)
		if set {
			v.Whole = 1
		}
		return v, err
	default:
		v.Whole, err = strconv.ParseInt(text, 10, 64)
	}
	return v, err
}
