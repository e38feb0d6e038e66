package analysis

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// Template is a template with what it inherits.
type Template struct {
	Name     string `json:"name"`
	Doc      string `json:"doc"`
	Side     string `json:"side"`
	Included bool   `json:"included"`
	// File is the place of an included template, as "file:line:column".
	File string `json:"file,omitempty"`
	// Value is an included template as it is written.
	Value Value `json:"value,omitempty"`
	// Ancestors names the templates that this one extends, each after its own ancestors.
	Ancestors []string `json:"ancestors"`
	// Inherited holds what the ancestors give the template, except for rules.
	Inherited Value `json:"inherited"`
	// Merged holds what the template gives its platforms, except for rules.
	Merged Value `json:"merged"`
}

// Value is a value of YAML: a Scalar, a List or a Mapping.
type Value interface{ isValue() }

type (
	// Scalar is a single value as it is written.
	Scalar string
	// List is a list of values.
	List []Value
	// Mapping holds entries in the order of the file.
	Mapping []Entry
)

// Entry is a key of a mapping with its value.
type Entry struct {
	Key   string
	Value Value
}

func (Scalar) isValue()  {}
func (List) isValue()    {}
func (Mapping) isValue() {}

// MarshalJSON writes an object whose keys keep their order.
func (m Mapping) MarshalJSON() ([]byte, error) {
	members := make([][]byte, len(m))
	for i, e := range m {
		key, _ := json.Marshal(e.Key) // a string never fails
		value, err := json.Marshal(e.Value)
		if err != nil {
			return nil, err
		}
		members[i] = fmt.Appendf(nil, "%s:%s", key, value)
	}
	return fmt.Appendf(nil, "{%s}", bytes.Join(members, []byte(","))), nil
}
