package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// condition is one item of a needs or unless tag. It holds if
//
//	NAME               the parameter is not zero, false or empty
//	NAME>N             its value, or its number of rows or elements, is above N
//	NAME=WORD          its text is WORD
//	TABLE.COLUMN=WORD  a row has WORD in that column
//	A|B                either holds
type condition struct {
	param, column *field
	// operator is "", ">" or "=".
	operator string
	word     string
	above    float64
	// or is the alternative, if any.
	or *condition
}

// setConditions reads the tags needs and unless of f, which refer to the model's parameters.
func (f *field) setConditions(params []*field) (err error) {
	if f.needs, err = parseConditions(f.tag.Get("needs"), params); err != nil {
		return fmt.Errorf("tag needs: %w", err)
	}
	if f.unless, err = parseConditions(f.tag.Get("unless"), params); err != nil {
		return fmt.Errorf("tag unless: %w", err)
	}
	for _, c := range f.columns {
		if err := c.setConditions(params); err != nil {
			return fmt.Errorf("column %s: %w", c.name, err)
		}
	}
	return nil
}

func parseConditions(tag string, params []*field) (list []condition, err error) {
	for _, text := range strings.FieldsFunc(tag, func(r rune) bool { return r == ',' }) {
		c, err := parseCondition(text, params)
		if err != nil {
			return nil, err
		}
		list = append(list, c)
	}
	return list, nil
}

func parseCondition(text string, params []*field) (c condition, err error) {
	if first, rest, ok := strings.Cut(text, "|"); ok {
		or, err := parseCondition(rest, params)
		if err == nil {
			c, err = parseCondition(first, params)
		}
		c.or = &or
		return c, err
	}
	path := text
	if i := strings.IndexAny(text, "=>"); i >= 0 {
		path = text[:i]
		c.operator = text[i : i+1]
		c.word = strings.TrimSpace(text[i+1:])
	}
	name, column, inTable := cutColumn(strings.TrimSpace(path), params)
	if c.param, err = findField(params, "parameter", name); err != nil {
		return c, err
	}
	compared := c.param
	if inTable {
		if c.column, err = findField(c.param.columns, "column", column); err != nil {
			return c, err
		}
		compared = c.column
	}
	switch {
	case c.operator == "=" && compared.kind == textField:
		if _, fault := compared.parseText(c.word); fault != nil {
			return c, fmt.Errorf("%s; %s", fault.Text, fault.Help)
		}
		return c, nil
	case c.operator == ">" && !inTable && compared.kind != durationField:
		if c.above, err = strconv.ParseFloat(c.word, 64); err == nil {
			return c, nil
		}
	case c.operator == "" && !inTable:
		return c, nil
	}
	return c, fmt.Errorf("%s: expected NAME, NAME>NUMBER or, for text, NAME=WORD or TABLE.COLUMN=WORD", quote(text))
}

// cutColumn splits the path of a condition into a parameter and its column, if there is one.
func cutColumn(path string, params []*field) (name, column string, inTable bool) {
	for _, f := range params {
		if f.group != "" && within(path, f.name) {
			column, inTable = strings.CutPrefix(path, f.name+".")
			return f.name, column, inTable
		}
	}
	return strings.Cut(path, ".")
}

func findField(fields []*field, what, name string) (*field, error) {
	names := fieldNames(fields)
	if i := slices.Index(names, name); i >= 0 {
		return fields[i], nil
	}
	return nil, fmt.Errorf("unknown %s %s; %s", what, quote(name), choiceHelp(name, what+"s", names))
}

func fieldNames(fields []*field) []string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.name
	}
	return names
}

// holds evaluates the condition on the value of its parameter.
func (c condition) holds(v reflect.Value) bool {
	switch {
	case c.column != nil:
		for _, row := range rowsIn(v) {
			if row.FieldByIndex(c.column.path).String() == c.word {
				return true
			}
		}
		return false
	case c.operator == "=":
		return v.String() == c.word
	case c.param.streamed:
		return float64(v.Interface().(streamedValue).Len()) > c.above
	case v.Kind() == reflect.Slice, v.Kind() == reflect.Array && c.operator == ">":
		return float64(v.Len()) > c.above
	case c.operator == ">":
		return magnitude(v) > c.above
	}
	return !v.IsZero()
}

// describe returns a phrase saying that the condition holds or, if holds is false, that it does
// not.
func (c condition) describe(holds bool) string {
	yes, no := "is set", "is not set"
	switch kind := c.param.kind; {
	case c.column != nil:
		row := fmt.Sprintf(" row with %s %s", c.column.name, c.word)
		yes, no = "has a"+row, "has no"+row
	case c.operator == "=":
		yes, no = "is "+c.word, "is not "+c.word
	case c.operator == ">" && (kind == tableField || kind == listField):
		length := map[fieldKind]string{tableField: " row(s)", listField: " element(s)"}[kind]
		yes, no = "has more than "+c.word+length, "has no more than "+c.word+length
	case c.operator == ">":
		yes, no = "is above "+c.word, "is not above "+c.word
	case kind == tableField:
		yes, no = "is given", "is not given"
	case kind == boolField:
		yes, no = "is true", "is false"
	case c.param.numeric():
		yes, no = "is not 0", "is 0"
	}
	if c.or != nil {
		yes, no = yes+" or "+c.or.describe(true), no+" and "+c.or.describe(false)
	}
	if holds {
		return join("params", c.param.name) + " " + yes
	}
	return join("params", c.param.name) + " " + no
}

func describeAll(list []condition) string {
	parts := make([]string, len(list))
	for i, c := range list {
		parts[i] = c.describe(true)
	}
	return strings.Join(parts, " and ")
}

// whyUnused says why the model ignores a parameter or column, or returns "" if it does not.
func (ps *paramSet) whyUnused(f *field) string {
	var fails func(c condition) bool
	fails = func(c condition) bool { return !c.holds(ps.valueOf(c.param)) && (c.or == nil || fails(*c.or)) }
	if i := slices.IndexFunc(f.needs, fails); i >= 0 {
		return f.needs[i].describe(false)
	}
	if slices.ContainsFunc(f.unless, fails) {
		return ""
	}
	return describeAll(f.unless)
}

// usedText says when the model uses a parameter or column, or returns "" if it always does.
func (f *field) usedText() string {
	var parts []string
	if len(f.needs) > 0 {
		parts = append(parts, "used only if "+describeAll(f.needs))
	}
	if len(f.unless) > 0 {
		parts = append(parts, "not used if "+describeAll(f.unless))
	}
	return strings.Join(parts, "; ")
}
