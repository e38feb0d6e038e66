package refpages

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// schema is the part of a JSON Schema that the page shows.
type schema struct {
	Description          string
	Type, Default, Const any
	Enum, Examples       []any
	Properties           map[string]schema
	Items                *schema
	AdditionalProperties *schema
	OneOf, AnyOf         []schema
	Definitions          map[string]schema `json:"$defs"`
}

// UnmarshalJSON also accepts the schemas true and false, which describe nothing.
func (s *schema) UnmarshalJSON(data []byte) error {
	if data[0] != '{' {
		return nil
	}
	type fields schema
	return json.Unmarshal(data, (*fields)(s))
}

// ScenarioKeys returns the page of the keys in the JSON Schema of scenario files.
func ScenarioKeys(jsonSchema []byte) (string, error) {
	var root schema
	if err := json.Unmarshal(jsonSchema, &root); err != nil {
		return "", err
	}
	b := newPage("Scenario keys",
		"These are the keys of a scenario file, and the parameters of each built-in model.\n"+
			"The model `platforms` has further keys, which are listed with [its parts](parts.md).\n"+
			"`simnode schema` prints all keys as a JSON Schema, for editors.")
	writeKeys := func(rows [][]string) { writeTable(b, rows, "Key", "Value", "Default", "Meaning") }
	keys := slices.Sorted(maps.Keys(root.Properties))
	var top [][]string
	for _, key := range keys {
		if s := root.Properties[key]; s.Description != "" {
			top = append(top, s.row(key))
		}
	}
	writeKeys(top)
	for _, key := range keys {
		s := root.Properties[key]
		if rows := s.rowsBelow(key); rows != nil {
			fmt.Fprintf(b, "\n## %s\n\n%s\n", key, markdownText(s.Description))
			writeKeys(rows)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(root.Definitions)) {
		s := root.Definitions[name]
		if model, ok := strings.CutPrefix(name, "params-"); ok && len(s.Properties) > 0 {
			fmt.Fprintf(b, "\n## Parameters of %s\n\nModel `%[1]s`: %s.\n", model, markdownText(s.Description))
			writeKeys(s.rowsBelow("params"))
		}
	}
	return b.String(), nil
}

// rowsBelow returns a row for each key below path, at any depth.
func (s schema) rowsBelow(path string) (rows [][]string) {
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		inner := s.Properties[key]
		row := inner.row(path + "." + key)
		if kind := s.Properties["kind"].Const; kind != nil && key != "kind" {
			row[0] += fmt.Sprintf(" (%v)", kind)
		}
		rows = append(rows, row)
		rows = append(rows, inner.rowsBelow(path+"."+key)...)
	}
	if s.Items != nil {
		rows = append(rows, s.Items.rowsBelow(path+"[]")...)
	}
	if s.AdditionalProperties != nil {
		rows = append(rows, s.AdditionalProperties.rowsBelow(path+".NAME")...)
	}
	for _, choice := range slices.Concat(s.OneOf, s.AnyOf) {
		rows = append(rows, choice.rowsBelow(path)...)
	}
	return rows
}

func (s schema) row(path string) []string {
	return []string{"`" + path + "`", s.values(), literal(s.Default), markdownText(s.Description)}
}

// values says what a key may be set to.
func (s schema) values() string {
	var choices []string
	for _, value := range s.Enum {
		choices = append(choices, literal(value))
	}
	for _, choice := range slices.Concat(s.OneOf, s.AnyOf) {
		choices = append(choices, choice.values())
	}
	choices = slices.DeleteFunc(slices.Compact(choices), func(c string) bool { return c == "" })
	switch {
	case len(choices) > 0:
		return strings.Join(choices, ", ")
	case s.Const != nil:
		return literal(s.Const)
	case len(s.Examples) > 0:
		return "such as " + literal(s.Examples[0])
	}
	usual := s.Type
	if types, ok := s.Type.([]any); ok {
		usual = types[0]
	}
	return map[any]string{
		"string": "text", "number": "number", "integer": "whole number",
		"boolean": "`true`, `false`", "array": "list", "object": "mapping",
	}[usual]
}

// literal shows a value as code. It shows nothing for a missing or empty value.
func literal(value any) string {
	if value == nil || value == "" {
		return ""
	}
	data, _ := json.Marshal(value) // the value came from JSON
	return "`" + strings.Trim(string(data), `"`) + "`"
}
