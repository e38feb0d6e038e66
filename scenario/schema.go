package scenario

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// object is a JSON object; encoding/json writes its keys in order.
type object = map[string]any

// Schema returns the JSON Schema (draft 2020-12) of scenario files that use the given models, for
// editors. Every file that Load accepts is valid under the schema, except for quoted numbers and
// other notations such as percentages. The schema does not check ranges across units, input files
// or the models' own rules.
func Schema(models []sim.Model) ([]byte, error) {
	definitions := object{}
	var names []string
	var rules []any
	own := ownSections(models)
	for _, m := range models {
		fields, err := paramFields(m)
		if err != nil {
			return nil, err
		}
		definitions["params-"+m.Name] = paramsSchema(m, fields)
		names = append(names, m.Name)
		rules = append(rules, modelRule(m, fields, own))
	}
	schema := object{
		"$schema":              "https://json-schema.org/draft/2020-12/schema",
		"title":                "simnode scenario",
		"type":                 "object",
		"required":             []string{"model"},
		"additionalProperties": false,
		"properties": object{
			"model":   object{"enum": names, "description": "The model to run."},
			"title":   object{"type": scalarTypes(), "description": "A title for reports."},
			"seed":    object{"type": "integer", "minimum": 0, "maximum": uint64(math.MaxUint64), "default": 1, "description": "The random seed."},
			"start":   startSchema(),
			"end":     withDoc(object{"anyOf": []any{durationSchema(), dateSchema()}}, "End time of the run (exclusive), such as \"1 d\". Optional if the model sets an end."),
			warmUpKey: warmUpSchema(),
			"space":   spaceSchema(),
			"params":  object{"type": []string{"object", "null"}, "description": "The model's own parameters."},
			"inputs": object{"type": []string{"string", "null"},
				"description": "A table of external inputs, with the columns time, entity, input and their fields."},
			mappingsKey: mappingsSchema(),
			apartKey:    apartSchema(),
			"pace":      paceSchema(),
			"record":    recordSchema(),
			"sweep":     sweepSchema(),
			titlesKey:   titlesSchema(),

			warning.AcceptKey: acceptSchema(),
		},
		"$defs": definitions,
	}
	for _, name := range own {
		schema["properties"].(object)[name] = object{} // The rule of each model decides.
	}
	if len(rules) > 0 {
		schema["allOf"] = rules
	}
	data, err := json.MarshalIndent(schema, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("write the schema: %w", err)
	}
	return append(data, '\n'), nil
}

// ownSections lists the top-level keys that only some of the models have.
func ownSections(models []sim.Model) (names []string) {
	for _, m := range models {
		if r, ok := m.NewParams().(Reader); ok {
			names = append(names, r.Sections()...)
		}
	}
	return names
}

// modelRule ties params and a Reader's sections to the model that the file names, and refuses the
// sections of other models.
func modelRule(m sim.Model, fields []*field, ownSections []string) object {
	properties := object{"params": object{"$ref": "#/$defs/params-" + m.Name}}
	for _, name := range ownSections {
		properties[name] = false
	}
	if r, ok := m.NewParams().(Reader); ok {
		maps.Copy(properties, r.Schema())
	}
	then := object{"properties": properties}
	var required []any
	for _, f := range fields {
		if !f.hasDefault {
			required = append(required, object{"anyOf": []any{requires(f.keys()...), requires("sweep", "vary", "params."+f.name),
				requires("sweep", "table")}})
			then["allOf"] = required
		}
	}
	return object{
		"if":   object{"properties": object{"model": object{"const": m.Name}}, "required": []string{"model"}},
		"then": then,
	}
}

func paramsSchema(m sim.Model, fields []*field) object {
	if _, ok := m.NewParams().(Reader); ok {
		single := object{"type": scalarTypes()}
		text := object{"type": "object", "properties": object{"text": single}, "required": []string{"text"}, "additionalProperties": false}
		return object{"type": []string{"object", "null"}, "additionalProperties": object{"anyOf": []any{single, text}}, "maxProperties": maxOwnParams,
			"description": "The scenario's own parameters, which it uses as params.NAME and a sweep can vary."}
	}
	params := paramSet{fields: fields}
	schema := params.groupSchema("params")
	schema["description"] = m.Summary
	return schema
}

func scalarTypes() []string { return []string{"string", "number", "boolean"} }

func withDoc(s object, doc string) object {
	if doc != "" {
		s["description"] = doc
	}
	return s
}

func (f *field) schema() object {
	s := f.typeSchema()
	doc := f.doc
	if f.kind == tableField {
		doc = sentence(doc, "Path of a table, relative to the scenario, with the columns "+f.columnList()+".")
	}
	if allowed := f.allowedText(); allowed != "" && len(f.enum) == 0 {
		doc = sentence(doc, "Allowed: "+allowed+".")
	}
	withDoc(s, doc)
	if f.hasDefault {
		s["default"] = f.defaultValue()
	}
	return s
}

// sentence appends the sentence more to doc, adding a full stop to doc if it lacks one.
func sentence(doc, more string) string {
	if doc == "" {
		return more
	}
	return strings.TrimSuffix(doc, ".") + ". " + more
}

func (f *field) columnList() string {
	names := make([]string, len(f.columns))
	for i, c := range f.columns {
		names[i] = c.name
		if c.measure.Name != "" {
			names[i] += " (" + c.measure.Name + ")"
		}
	}
	return strings.Join(names, ", ")
}

// defaultValue returns the default as the JSON value that the file would hold.
func (f *field) defaultValue() any {
	switch f.kind {
	case boolField:
		v, fault := f.parseBool(f.defaultText)
		return fault == nil && v.Bool()
	case intField, uintField, floatField:
		if f.measure.Name == "" && json.Valid([]byte(f.defaultText)) {
			return json.Number(f.defaultText)
		}
	case listField:
		return f.defaultItems()
	}
	return f.defaultText
}

func (f *field) defaultItems() []any {
	items := []any{}
	n := f.defaultList()
	if n == nil {
		return items
	}
	for _, i := range n.Items {
		e := *f.elem
		e.defaultText = i.Text
		if e.kind == listField {
			e.defaultText = i.Flow()
		}
		items = append(items, e.defaultValue())
	}
	return items
}

func (f *field) typeSchema() object {
	switch f.kind {
	case boolField:
		return object{"type": "boolean"}
	case textField:
		if len(f.enum) > 0 {
			return object{"enum": f.enum}
		}
		return object{"type": scalarTypes()}
	case durationField:
		return durationSchema()
	case intField, uintField, floatField:
		return f.numberSchema()
	case listField:
		s := object{"type": "array", "items": f.elem.typeSchema()}
		if f.isArray() {
			s["minItems"] = f.typ.Len()
			s["maxItems"] = f.typ.Len()
		}
		return s
	}
	return object{"type": "string"}
}

// numberSchema allows numbers, or text with a unit if the field has one. YAML 1.2 reads 1e6 as a
// number and some editors read it as text, so plain numbers may be both.
func (f *field) numberSchema() object {
	if f.measure.Dimension == quantity.Duration {
		return durationSchema()
	}
	if f.measure.Name != "" {
		return object{"type": "string", "pattern": `^\s*` + numberPattern() + `\s*(` + unitPattern(f.measure) + `)\s*$`,
			"examples": []string{f.measure.Example()}}
	}
	s := object{"type": "number"}
	if f.kind != floatField {
		s["type"] = "integer"
		low, high := f.intBounds()
		s["minimum"], s["maximum"] = json.Number(low.String()), json.Number(high.String())
	}
	if f.min != nil {
		s["minimum"] = f.min.value
	}
	if f.max != nil {
		s["maximum"] = f.max.value
	}
	if f.above != nil {
		s["exclusiveMinimum"] = f.above.value
	}
	if f.measure.Implied != "" {
		s["type"] = []any{s["type"], "string"}
		s["pattern"] = `^\s*` + numberPattern() + `\s*` + quotientPattern
	}
	return s
}

func numberPattern() string { return `[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+)?` }

// quotientPattern matches a unit that is divided by another. Only the loader checks its dimension.
const quotientPattern = `[^/]*(/|per ).+`

// unitPattern matches the units that can be converted to m.
func unitPattern(m quantity.Measure) string {
	names := []string{m.Name}
	for u := range quantity.AllUnits {
		if _, ok := m.Unit(u.Name); ok && u.Name != m.Name {
			names = append(names, u.Name)
		}
	}
	if m.Dimension == quantity.Duration {
		names = append(names, "yr")
	}
	for _, symbol := range slices.Clone(names) {
		names = append(names, units.Spellings()[symbol]...)
	}
	pattern := alternatives(names)
	if strings.Contains(pattern, "/") {
		pattern += "|" + quotientPattern
	}
	return pattern
}

func alternatives(words []string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = regexp.QuoteMeta(w)
	}
	return strings.Join(quoted, "|")
}

// durationSchema allows what sim.ParseDuration reads: one or more numbers, each with a unit.
func durationSchema() object {
	one := `([0-9]+(\.[0-9]*)?|\.[0-9]+) *(m|w|` + unitPattern(quantity.NewMeasure("s")) + `)`
	return object{"type": "string", "pattern": `^\s*` + one + `( *` + one + `)*\s*$`, "examples": []string{"80 ms", "1h30m", "1 d"}}
}

func dateSchema() object {
	return object{"type": "string", "pattern": quantity.DatePattern, "examples": []string{"2024-01-31", "2024-01-31 06:00"}}
}

func startSchema() object {
	inZone := object{"type": "string", "pattern": `^\d{4}.*` + zonePattern, "examples": []string{"2024-01-31 06:00 Europe/Berlin"}}
	return withDoc(object{"anyOf": []any{dateSchema(), inZone}},
		"The date at time 0, with an offset or a time zone. Other dates and times of day are read by its clock.")
}

func lengthsSchema(doc string) object {
	return object{"type": "array", "items": lengthField().typeSchema(), "minItems": 2, "maxItems": 3, "description": doc}
}

func spaceSchema() object {
	angle := func(doc string) object { return withDoc(angleField(180).typeSchema(), doc) }
	kind := func(name string) object { return object{"const": name} }
	plane := object{"kind": kind("plane"), "min": lengthsSchema("The lower corner; default 0."),
		"max": lengthsSchema("The upper corner. The bounds guide the initial partition into regions.")}
	torus := object{"kind": kind("torus"), "min": lengthsSchema("The lower corner; default 0."), "size": lengthsSchema("The length of each axis."),
		"periodic": object{"type": "array", "items": object{"enum": []string{"x", "y", "z"}}, "minItems": 1, "description": "The axes that wrap around; default all."}}
	earth := object{"kind": kind("earth"), "west": angle("Default -180 deg."), "east": angle("Default 180 deg."),
		"south": angle("Default -90 deg."), "north": angle("Default 90 deg.")}
	section := func(properties object, required ...string) object {
		return object{"type": "object", "additionalProperties": false, "properties": properties, "required": required}
	}
	return object{
		"description": "The space of the run. Optional if the model sets one.",
		"oneOf": []any{
			section(plane, "kind", "max"), section(torus, "kind", "size"), section(earth, "kind"),
			object{"type": "null"},
		},
	}
}

func paceSchema() object {
	return object{
		"description": "Maximum simulated seconds per second: 1 is real time, none is as fast as possible. Does not affect results.",
		"default":     NoPace,
		"oneOf":       []any{object{"const": NoPace}, object{"type": "number", "minimum": minPace, "maximum": maxPace}},
	}
}

func recordSchema() object {
	return object{
		"type": []string{"object", "null"}, "additionalProperties": false,
		"description": "What to record.",
		"properties": addAgentSchema(addTrackSchema(object{
			"level": object{"enum": recordLevels(), "default": "statistical",
				"description": "off: nothing; summary: the summary; statistical: also statistics and tables; raw: also every event."},
			"formats": object{"type": "array", "items": object{"enum": recordFormats()}, "minItems": 1, "uniqueItems": true, "default": []string{"csv"}, "description": "Formats of the files."},
			"report":  object{"type": "boolean", "default": true, "description": "Write report.html."},
			"interval": withDoc(durationSchema(),
				"The time that each row of the timeline covers, such as \"1 d\"."),
			"by_label": object{"type": "array", "items": object{"type": "string"}, "uniqueItems": true,
				"description": "The series that get a curve over time for each of their labels."},
			"exact_sums": object{"type": "boolean",
				"description": "Not needed: runs add the values of samples without rounding."},
			"steady_state": object{"type": "boolean", "default": false,
				"description": "The model reaches a steady state, so the report can estimate long-run means."},
			"details": object{"type": "boolean", "default": false, "description": "At level raw, also write the payload and the log lines of each event."},
			"profile": object{"type": "boolean", "default": false,
				"description": "List the wall time by kind, event, part and rule; at level raw, also for each event."},
		})),
	}
}
