package feed

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// mapping turns the cells of a line into an input. The run checks the values.
type mapping struct {
	spec *Spec
	// entity and input are those of a line that names none, or empty.
	entity, input string
	// fields holds the fields of all inputs by name.
	fields map[string]*sim.InputField
	inputs []*sim.InputInfo
	// columns holds the meanings of the columns that are used, by their names in lower case.
	columns map[string][]column
}

func newMapping(s *Spec, d *participant.Description) (*mapping, error) {
	m := &mapping{spec: s, entity: s.entity, input: s.input, inputs: d.Inputs, fields: map[string]*sim.InputField{}, columns: map[string][]column{}}
	var inputs, fields []string
	for _, info := range d.Inputs {
		inputs = append(inputs, info.Name)
		for i, f := range info.Fields {
			if m.fields[f.Name] == nil {
				fields = append(fields, f.Name)
			}
			if m.fields[f.Name] == nil || info.Name == s.input {
				m.fields[f.Name] = &info.Fields[i]
			}
		}
	}
	switch {
	case len(inputs) == 0:
		return nil, errors.New("the scenario takes no inputs: `simnode docs docs/reference/inputs.md` shows how a model or a platform declares them")
	case s.input != "" && !slices.Contains(inputs, s.input):
		return nil, fmt.Errorf("unknown input %q: %s", s.input, spelling.Help(s.input, "inputs", inputs))
	case len(inputs) == 1:
		m.input = inputs[0]
	}
	if _, err := (&sim.Program{Names: d.Names}).EntityNamed(s.entity); s.entity != "" && err != nil {
		return nil, fmt.Errorf("%w; for a column of entities, use entity-column", err)
	}
	for name := range d.Names {
		if len(d.Names) == 1 && s.entity == "" {
			m.entity = name
		}
	}
	for _, c := range s.columns {
		if err := m.check(c, fields); err != nil {
			return nil, err
		}
	}
	m.addColumns(fields)
	return m, nil
}

// check returns an error if an option names an unknown field, or a unit that does not suit it.
func (m *mapping) check(c column, fields []string) error {
	f := m.fields[c.field]
	switch {
	case c.field == "time":
		f = &sim.InputField{Type: sim.DurationInput}
	case c.field == "entity" || c.field == "input":
		f = &sim.InputField{Type: sim.TextInput}
	case f == nil:
		return fmt.Errorf("%q is neither an option nor a field of an input: %s", c.field,
			spelling.Help(c.field, "fields and options", slices.Concat(fields, m.spec.optionNames)))
	}
	if c.unit != "" && !isNumeric(f) {
		return fmt.Errorf("%s takes no unit: write %[1]s=COLUMN, with a trailing colon if the column name contains a colon", c.field)
	}
	if c.unit == "" {
		return nil
	}
	if _, err := scenario.ParseInputValue(nil, f, "0 "+c.unit); err != nil {
		return fmt.Errorf("the unit of %s: %w", c.field, err)
	}
	return nil
}

func isNumeric(f *sim.InputField) bool {
	return f.Type == sim.NumberInput || f.Type == sim.WholeInput || f.Type == sim.DurationInput
}

// addColumns gives each field the column that an option names, or else that of its own name.
func (m *mapping) addColumns(fields []string) {
	all := []column{{field: "time", name: "time_s", unit: "s"}, {field: "time", name: "time_ns", unit: "ns"}, {field: "time", name: "timestamp"}}
	for _, name := range append(fields, "time", "entity", "input") {
		all = append(all, column{field: name, name: name})
	}
	all = slices.DeleteFunc(all, func(c column) bool {
		return (c.field == "time" && m.spec.untimed) || (c.field == "entity" && m.spec.entity != "") || (c.field == "input" && m.spec.input != "") ||
			slices.ContainsFunc(m.spec.columns, func(o column) bool { return o.field == c.field || strings.EqualFold(o.name, c.name) })
	})
	for _, c := range append(all, m.spec.columns...) {
		key := strings.ToLower(c.name)
		m.columns[key] = append(m.columns[key], c)
	}
}

// withUnit matches a heading such as "speed (kt)" or "speed [kt]".
var withUnit = regexp.MustCompile(`^(.+?) *[(\[]([^()\[\]]+)[)\]]$`)

// meanings returns what a column stands for, and the unit in its heading.
func (m *mapping) meanings(heading string) (list []column, unit string) {
	if list = m.columns[strings.ToLower(heading)]; list == nil && strings.ContainsAny(heading, "([") {
		if g := withUnit.FindStringSubmatch(heading); g != nil {
			return m.columns[strings.ToLower(g[1])], g[2]
		}
	}
	return list, ""
}

func (m *mapping) isUsed(heading string) bool {
	list, _ := m.meanings(heading)
	return list != nil
}

// reading is what a line says.
type reading struct {
	input participant.Input
	// time is empty if the line has none.
	time, timeUnit string
	// unused lists the columns that mean nothing.
	unused []string
}

// read maps the cells of a line. decimalComma says that a comma does not separate them.
func (m *mapping) read(cells []cell, decimalComma bool) (r reading, err error) {
	r.input = participant.Input{Entity: m.entity, Name: m.input, Values: map[string]any{}}
	for _, at := range cells {
		list, unit := m.meanings(at.column)
		if list == nil {
			r.unused = append(r.unused, at.column)
		}
		for _, c := range list {
			c.unit = cmp.Or(c.unit, unit)
			if _, isList := at.value.([]any); isList {
				return r, fmt.Errorf("%.40q is a list: expected one value", at.column)
			}
			switch text := fmt.Sprint(at.value); {
			case c.field == "time":
				r.time, r.timeUnit = withPoint(text, decimalComma), c.unit
			case c.field == "entity":
				r.input.Entity = text
			case c.field == "input":
				r.input.Name = text
			case r.input.Values[c.field] != nil:
				return r, fmt.Errorf("two columns supply %s: keep one", c.field)
			default:
				r.input.Values[c.field] = c.value(m.fields[c.field], at.value, decimalComma)
			}
		}
	}
	switch {
	case r.input.Entity == "":
		err = errors.New("it specifies no entity: add the column entity, or the option entity=NAME")
	case r.input.Name == "":
		err = errors.New("it specifies no input: add the column input, or the option input=NAME")
	case r.time == "" && slices.ContainsFunc(m.spec.columns, func(c column) bool { return c.field == "time" }):
		err = errors.New("it has no value in the column specified by the time option")
	}
	return r, err
}

// value returns a value as the run takes it.
func (c *column) value(f *sim.InputField, v any, decimalComma bool) any {
	text, isText := v.(string)
	if n, ok := v.(json.Number); ok {
		text = n.String()
	} else if !isText {
		return v
	}
	if !isNumeric(f) {
		return text
	}
	text = withPoint(text, decimalComma)
	if _, err := strconv.ParseFloat(text, 64); err != nil { // it has a unit of its own, or the run refuses it
		return text
	}
	return strings.TrimSpace(text + " " + c.unit)
}

func withPoint(text string, decimalComma bool) string {
	if decimalComma && !strings.Contains(text, ".") {
		return strings.Replace(text, ",", ".", 1)
	}
	return text
}
