package participant

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Resolve checks an input against a program, and returns it as the journal holds it, without its
// participant and sequence. bound is the earliest time allowed. The caller must also call
// CheckReceivers.
func (in *Input) Resolve(p *sim.Program, bound sim.Time) (sim.Input, error) {
	info, err := p.Input(in.Name)
	if err != nil {
		return sim.Input{}, err
	}
	out := sim.Input{Time: bound, Name: info.Name}
	if in.Time != nil {
		out.Time = *in.Time
	}
	out.Entity = in.ID
	if !in.isBlock() && (in.ID == 0 || in.Entity != "") {
		out.Entity, err = p.EntityNamed(in.Entity)
	}
	switch {
	case err != nil:
	case out.Time < bound:
		err = fmt.Errorf("its time, %v, is in the past: the earliest is %v", out.Time, bound)
	case out.Time >= p.End:
		err = fmt.Errorf("its time, %v, is not before the end of the run at %v", out.Time, p.End)
	default:
		out.Values, err = in.values(p, info)
	}
	if err == nil && in.isBlock() {
		err = in.pack(p, info, &out)
	} else if err == nil {
		err = info.Check(out.Values)
	}
	if err != nil {
		return sim.Input{}, in.refusal(err)
	}
	return out, nil
}

// refusal names the input before the reason why it is refused.
func (in *Input) refusal(reason error) error {
	if in.isBlock() {
		return fmt.Errorf("input %.70s: %w", in.Name, reason)
	}
	return fmt.Errorf("input %s for %.70q: %w", in.Name, in.Receiver(), reason)
}

// Receiver returns Entity, or else ID as a text.
func (in *Input) Receiver() string {
	if in.Entity != "" || in.ID == 0 {
		return in.Entity
	}
	return strconv.FormatUint(uint64(in.ID), 10)
}

// SetReceiver takes the receiver from a value of JSON. A json.Number is an ID, even if an entity
// has it as its name.
func (in *Input) SetReceiver(v any) {
	if n, ok := v.(json.Number); ok {
		if id, err := strconv.ParseUint(n.String(), 10, 64); err == nil && id > 0 {
			in.Entity, in.ID = "", sim.EntityID(id)
			return
		}
	}
	in.Entity = fmt.Sprint(v)
}

// CheckReceiver returns an error unless the receiver of a resolved input exists, and is of a kind
// that takes it.
func (in *Input) CheckReceiver(p *sim.Program, kind uint16, exists bool) error {
	info, err := p.Input(in.Name)
	if err != nil {
		return err
	}
	if err := checkKind(p, info, kind, exists); err != nil {
		return in.refusal(err)
	}
	return nil
}

func checkKind(p *sim.Program, info *sim.InputInfo, kind uint16, exists bool) error {
	switch {
	case !exists:
		return errors.New("unknown entity: it has been removed, or has never existed")
	case !p.Takes(kind, info):
		return fmt.Errorf("entities of kind %s do not accept this input", p.Kinds[kind].Name)
	}
	return nil
}

// values returns a value for each field, except for those in which the rows of a block differ.
func (in *Input) values(p *sim.Program, info *sim.InputInfo) (list []sim.InputValue, err error) {
	var names []string
	for _, f := range info.Fields {
		names = append(names, f.Name)
	}
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(in.Values)), slices.Sorted(maps.Keys(in.Columns))) {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("unknown field %.70q: %s", name, spelling.Help(name, "fields", names))
		}
	}
	list = make([]sim.InputValue, len(names))
	for i := range info.Fields {
		f := &info.Fields[i]
		_, packed := in.Columns[f.Name]
		if _, listed := in.listOf(f.Name); packed || listed {
			continue
		}
		if list[i], err = valueOrDefault(p, f, in.Values[f.Name]); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// valueOrDefault is valueOf for a value that may be nil. Its error names the field.
func valueOrDefault(p *sim.Program, f *sim.InputField, given any) (v sim.InputValue, err error) {
	switch {
	case given == nil && f.Default == nil:
		return v, fmt.Errorf("%s is missing: expected %s", f.Name, f.Type)
	case given == nil:
		return *f.Default, nil
	}
	if v, err = valueOf(p, f, given); err != nil {
		return v, fmt.Errorf("%s: %w", f.Name, err)
	}
	return v, nil
}

// valueOf converts a Go value, or one that was decoded from JSON. Numbers go by way of their text,
// which is exact.
func valueOf(p *sim.Program, f *sim.InputField, given any) (sim.InputValue, error) {
	number := ""
	switch v := reflect.ValueOf(given); {
	case v.Type() == reflect.TypeFor[json.Number]():
		number = v.String()
	case v.Kind() == reflect.String:
		return scenario.ParseInputValue(p, f, v.String())
	case v.Kind() == reflect.Bool && f.Type == sim.BoolInput:
		return scenario.ParseInputValue(p, f, strconv.FormatBool(v.Bool()))
	case v.CanFloat() && f.Type == sim.NumberInput:
		return sim.InputValue{Number: v.Float()}, nil
	case v.CanFloat() && v.Float() == math.Trunc(v.Float()) && math.Abs(v.Float()) < 1e21:
		number = strconv.FormatFloat(v.Float(), 'f', -1, 64) // as in JSON, so that it can be an ID
	case v.CanFloat() && math.Abs(v.Float()) <= math.MaxFloat64:
		number = strconv.FormatFloat(v.Float(), 'g', -1, 64)
	case v.CanInt():
		number = strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		number = strconv.FormatUint(v.Uint(), 10)
	}
	if number == "" || f.Type == sim.TextInput {
		return sim.InputValue{}, fmt.Errorf("wrong type: expected %s, not %.70s", f.Type, fmt.Sprint(given))
	}
	if id, err := strconv.ParseInt(number, 10, 64); err == nil && f.Type == sim.EntityInput {
		return sim.InputValue{Whole: id}, nil
	}
	return scenario.ParseInputValue(p, f, number)
}

// UnmarshalJSON implements json.Unmarshaler. It keeps numbers exact, and also takes a number as the
// entity.
func (in *Input) UnmarshalJSON(text []byte) error {
	type plain Input
	var v struct {
		plain
		Entity any `json:"entity"`
	}
	if err := decodeExactly(text, &v); err != nil {
		return err
	}
	*in = Input(v.plain)
	if v.Entity != nil {
		in.SetReceiver(v.Entity)
	}
	return nil
}

func decodeExactly(text []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	d.DisallowUnknownFields()
	return d.Decode(v)
}

// portable returns the input with values that mean the same after JSON, which has no NaN and knows
// a duration only as a number.
func (in Input) portable() Input {
	in.Values = maps.Clone(in.Values)
	for name, v := range in.Values {
		in.Values[name] = portableValue(v)
	}
	in.IDs, in.Columns = slices.Clone(in.IDs), maps.Clone(in.Columns)
	for name, numbers := range in.Columns {
		in.Columns[name] = slices.Clone(numbers)
	}
	return in
}

func portableValue(v any) any {
	switch x := v.(type) {
	case sim.Duration, sim.Time, time.Duration:
		return fmt.Sprintf("%d ns", x)
	case float64:
		if math.IsNaN(x) || math.IsInf(x, 0) {
			return fmt.Sprint(x)
		}
	case []any:
		list := make([]any, len(x))
		for i := range x {
			list[i] = portableValue(x[i])
		}
		return list
	}
	return v
}
