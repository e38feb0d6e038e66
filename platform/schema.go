package platform

import (
	"maps"
	"reflect"
	"strings"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// object is a JSON Schema. Nearly any value may be an expression or a parameter, so the schemas
// check keys, nesting and choices, and leave names, units and ranges to the loader.
type object = map[string]any

func anyShape() object { return object{} }
func single() object   { return object{"type": []string{"string", "number", "boolean", "null"}} }

func oneOrMore() object {
	return object{"type": []string{"string", "number", "boolean", "null", "array"}, "items": single()}
}

func listOf(item object) object { return object{"type": []string{"array", "null"}, "items": item} }

func mappingOf(value object) object {
	return object{"type": []string{"object", "null"}, "additionalProperties": value}
}

// only returns the schema of a mapping that has no other keys.
func only(properties object) object {
	return object{
		"type":                 []string{"object", "null"},
		"additionalProperties": false,
		"properties":           properties,
	}
}

func sameFor(shape object, names ...string) object {
	properties := object{}
	for _, name := range names {
		properties[name] = shape
	}
	return properties
}

func positionShape(otherKeys ...string) object {
	return object{"type": []string{"string", "array", "object", "null"}, "items": single(),
		"minItems": 2, "maxItems": 3,
		"additionalProperties": false,
		"properties":           sameFor(single(), append(otherKeys, "x", "y", "z", "lat", "lon", "alt")...)}
}

// pointsShape is a position, or the points of a file.
func pointsShape() object {
	shape := positionShape("file", "feature")
	shape["properties"].(object)["where"] = mappingOf(oneOrMore())
	return shape
}

func sidesShape() object {
	return object{"type": []string{"string", "array", "object", "null"}, "items": single(),
		"additionalProperties": only(sameFor(oneOrMore(), relationNames()...))}
}

func acceptsShape() object {
	limits := sameFor(single(), "min", "max", "default")
	limits["values"] = oneOrMore()
	return object{"type": []string{"string", "array", "object", "null"}, "items": single(),
		"additionalProperties": object{
			"type": []string{"string", "object", "null"}, "properties": object{renameKey: single()},
			"additionalProperties": only(limits)}}
}

// choiceOf allows the given words, and a parameter that holds one.
func choiceOf(words []string) object {
	allowed := []any{object{"type": "string", "pattern": `^params\.`}, object{"type": "null"}}
	if len(words) > 0 {
		allowed = append(allowed, object{"enum": words})
	}
	return object{"anyOf": allowed}
}

func described(shape object, doc string) object {
	shape = maps.Clone(shape)
	shape["description"] = doc
	return shape
}

// shapesOf returns the schema of each key. Nested holds those that the keys do not have themselves.
func shapesOf(keys []key, nested map[string]object) object {
	properties := object{}
	for _, k := range keys {
		if k.shape == nil {
			k.shape = nested[k.name]
		}
		properties[k.name] = described(k.shape, k.doc)
	}
	return properties
}

func (p *params) Schema() map[string]any {
	entry := only(shapesOf(entryKeys(), nil))
	entry["required"] = []string{"template"}
	template := only(shapesOf(templateKeys(), map[string]object{
		"parts": mappingOf(p.slotSchema(false)), "rules": listOf(only(shapesOf(ruleKeys(), nil)))}))
	return shapesOf(sectionKeys(), map[string]object{
		"services": mappingOf(p.slotSchema(true)), "templates": mappingOf(template),
		"platforms": listOf(entry)})
}

// slotSchema returns the schema of a part or a service, whose settings depend on "is". None is
// required, since a template may inherit it or leave it to those that extend it.
func (p *params) slotSchema(service bool) object {
	var names []string
	var rules []any
	for _, part := range p.catalogue {
		if part.service == service {
			names = append(names, part.Name)
			rules = append(rules, object{
				"if": object{
					"type":       "object",
					"required":   []string{"is"},
					"properties": object{"is": object{"const": part.Name}},
				},
				"then": part.schema()})
		}
	}
	is := described(choiceOf(names), isDoc)
	if !service {
		names = append(names, "none")
	}
	rules = append(rules, object{"if": object{"type": "string"}, "then": choiceOf(names)})
	return object{
		"type":       []string{"string", "object", "null"},
		"properties": object{"is": is},
		"allOf":      rules,
	}
}

func (p Part) schema() object {
	properties := object{"is": described(anyShape(), p.Summary)}
	if !p.service {
		properties["enabled"] = described(single(), enabledDoc)
	}
	for _, f := range settingFields(p.settings) {
		e := describeSetting(f)
		shape := described(settingShape(f), strings.TrimSpace(e.Doc+" ("+e.Facts()+")"))
		properties[e.Name] = shape
		if e.Default != "" {
			shape["default"] = e.Default
		}
	}
	return described(only(properties), p.Summary)
}

func settingShape(f reflect.StructField) object {
	allowed := words(f.Tag.Get("enum"))
	switch f.Type {
	case reflect.TypeFor[scenario.Node](), reflect.TypeFor[Area](), reflect.TypeFor[Route]():
		return anyShape()
	case reflect.TypeFor[sim.Vec]():
		return positionShape()
	case reflect.TypeFor[Selection](), reflect.TypeFor[[]string]():
		shape := oneOrMore()
		if allowed != nil {
			shape["items"] = choiceOf(allowed)
		}
		return shape
	case reflect.TypeFor[string]():
		if allowed != nil {
			return choiceOf(allowed)
		}
	}
	return single()
}
