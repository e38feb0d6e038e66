package k8s

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// ParseValues parses the content of a YAML values file.
func ParseValues(data []byte) (map[string]any, error) { return fromYAML(string(data)) }

// ParseValue parses key=value. The value is YAML, or empty for an empty string. The key has the
// syntax of Set.
func ParseValue(assignment string) (map[string]any, error) {
	key, text, ok := strings.Cut(assignment, "=")
	if !ok || key == "" {
		return nil, errors.New("expected key=value, such as storage.size=50Gi")
	}
	values := map[string]any{}
	if text == "" {
		Set(values, key, "")
		return values, nil
	}
	parsed, err := fromYAML("value:\n  " + strings.ReplaceAll(text, "\n", "\n  "))
	if err != nil {
		return nil, fmt.Errorf("the value is not YAML: %w; put text in quotes", err)
	}
	Set(values, key, parsed["value"])
	return values, nil
}

// Set sets the value of a key such as "storage.size". A dot within a name is escaped with a
// backslash.
func Set(values map[string]any, key string, value any) {
	names := split(key)
	for _, name := range names[:len(names)-1] {
		inner, ok := values[name].(map[string]any)
		if !ok {
			inner = map[string]any{}
			values[name] = inner
		}
		values = inner
	}
	values[names[len(names)-1]] = value
}

// Get returns the value of a key, or nil. The key has the syntax of Set.
func Get(values map[string]any, key string) any {
	var value any = values
	for _, name := range split(key) {
		inner, _ := value.(map[string]any)
		value = inner[name]
	}
	return value
}

func split(key string) []string {
	names := strings.Split(strings.ReplaceAll(key, `\.`, "\x00"), ".")
	for i, name := range names {
		names[i] = strings.ReplaceAll(name, "\x00", ".")
	}
	return names
}

// Merge copies the values of from into to. Maps are merged; anything else is replaced.
func Merge(to, from map[string]any) {
	for key, value := range from {
		old, wasMap := to[key].(map[string]any)
		if inner, isMap := value.(map[string]any); isMap && wasMap {
			Merge(old, inner)
		} else {
			to[key] = value
		}
	}
}

func removeNulls(values map[string]any) {
	for key, value := range values {
		switch value := value.(type) {
		case nil:
			delete(values, key)
		case map[string]any:
			removeNulls(value)
		}
	}
}

// AllValues returns the chart's defaults merged with r.Values, and validates them against the
// chart's schema. Integers have type int64, and lists type []any.
func (r Release) AllValues() (map[string]any, error) {
	defaults, err := files{}.Get("values.yaml")
	if err != nil {
		return nil, err
	}
	values, err := fromYAML(defaults)
	if err != nil {
		return nil, err
	}
	given, err := plain(r.Values)
	if err != nil {
		return nil, usage.Errorf("values: %w", err)
	}
	Merge(values, given)
	removeNulls(values)
	schema, err := compileSchema()
	if err != nil {
		return nil, err
	}
	if wrong, ok := errors.AsType[*jsonschema.ValidationError](schema.Validate(values)); ok {
		lines := problems(wrong, schema)
		slices.Sort(lines)
		return nil, usage.Errorf("%s", strings.Join(lines, "\n"))
	}
	return values, nil
}

func compileSchema() (*jsonschema.Schema, error) {
	data, err := chart.ReadFile("chart/values.schema.json")
	if err != nil {
		return nil, err
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	const url = "chart:///values.schema.json"
	c := jsonschema.NewCompiler()
	if err := c.AddResource(url, doc); err != nil {
		return nil, err
	}
	return c.Compile(url)
}

// problems returns a line for each value that the schema rejects.
func problems(e *jsonschema.ValidationError, schema *jsonschema.Schema) (lines []string) {
	for _, cause := range e.Causes {
		lines = append(lines, problems(cause, schema)...)
	}
	if lines != nil {
		return lines
	}
	key := func(more ...string) string { return strings.Join(slices.Concat(e.InstanceLocation, more), ".") }
	switch k := e.ErrorKind.(type) {
	case *kind.AdditionalProperties:
		for _, name := range e.InstanceLocation {
			schema = schema.Properties[name]
		}
		known := slices.Sorted(maps.Keys(schema.Properties))
		for _, name := range k.Properties {
			help := "valid keys are " + strings.Join(known, ", ")
			if near := scenario.Nearest(name, known); near != "" {
				help = fmt.Sprintf("did you mean %q?", near)
			}
			lines = append(lines, fmt.Sprintf("value %s: unknown key; %s", key(name), help))
		}
		return lines
	case *kind.Required:
		return []string{fmt.Sprintf("value %s: must not be null; set it or omit it", key(k.Missing[0]))}
	case *kind.Pattern:
		return []string{fmt.Sprintf("value %s: %.80q is not valid; expected %s", key(), k.Got, expected(schema, e.InstanceLocation, k.Want))}
	}
	return []string{fmt.Sprintf("value %s: %s", key(), e.ErrorKind.LocalizedString(message.NewPrinter(language.English)))}
}

// expected returns the schema's description of a value or, if it has none, the value's pattern.
func expected(schema *jsonschema.Schema, location []string, pattern string) string {
	for _, name := range location {
		inner := schema.Properties[name]
		for _, other := range []any{schema.AdditionalProperties, schema.Items} {
			if s, ok := other.(*jsonschema.Schema); ok && inner == nil {
				inner = s
			}
		}
		if schema = inner; schema.Ref != nil {
			schema = schema.Ref
		}
	}
	return cmp.Or(schema.Description, "a value matching "+pattern)
}
