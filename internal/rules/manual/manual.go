// Package manual holds the reference of a model whose platforms are made of parts. Package platform
// derives it from the code, and the command parts prints it. Its JSON keys are an interface.
package manual

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/simnode/simnode/sim"
)

// source is implemented by the parameters of such a model.
type source interface{ Manual() []Topic }

// Has reports whether a model is made of parts.
func Has(m sim.Model) bool {
	_, ok := m.NewParams().(source)
	return ok
}

// Of returns the parts of a model that has any, then its services, and then the other topics.
func Of(m sim.Model) []Topic { return m.NewParams().(source).Manual() }

// The kinds of topics.
const (
	Part    = "part"
	Service = "service"
	Other   = "topic"
)

// Topic describes a part, a service, or names and keys that belong to neither.
type Topic struct {
	Name    string `json:"name"`
	Kind    string `json:"kind"`
	Role    string `json:"role,omitempty"`
	Summary string `json:"summary"`
	Doc     string `json:"doc,omitempty"`
	Version int    `json:"version,omitempty"`
	Author  string `json:"author,omitempty"`
	Example string `json:"example,omitempty"`
	// Incomplete is set if the part could not be installed, so that names may be missing.
	Incomplete bool `json:"incomplete,omitempty"`

	Keys       []Entry `json:"keys,omitempty"`
	Settings   []Entry `json:"settings,omitempty"`
	Attributes []Entry `json:"attributes,omitempty"`
	Functions  []Entry `json:"functions,omitempty"`
	Commands   []Entry `json:"commands,omitempty"`
	Events     []Entry `json:"events,omitempty"`
	// CommonEvents are written without the name of a part, in the rules of any template.
	CommonEvents []Entry `json:"common_events,omitempty"`
}

// Entry describes a name.
type Entry struct {
	Name string `json:"name"`
	// Call is how a function or command is written, such as "go(to[, speed])".
	Call string `json:"call,omitempty"`
	Type string `json:"type,omitempty"`
	// Unit is the base unit of a number.
	Unit     string `json:"unit,omitempty"`
	Allowed  string `json:"allowed,omitempty"`
	Default  string `json:"default,omitempty"`
	Required bool   `json:"required,omitempty"`
	// Note says when a value is computed or changes, or what the name depends on.
	Note      string  `json:"note,omitempty"`
	Doc       string  `json:"doc,omitempty"`
	Arguments []Entry `json:"arguments,omitempty"`
	// Fields are those of the value, of its elements, or of "it" in an event or a setting.
	Fields []Entry `json:"fields,omitempty"`
}

// Section is the entries of one sort.
type Section struct {
	Title   string
	Entries []Entry
	// Record is what scripts write before the dot of a field, if that is always the same.
	Record string
}

// Sections returns those that are not empty.
func (t Topic) Sections() (list []Section) {
	for _, s := range []Section{
		{"Keys", t.Keys, ""},
		{"Settings", t.Settings, "it"},
		{"Attributes", t.Attributes, ""},
		{"Functions", t.Functions, ""},
		{"Commands", t.Commands, ""},
		{"Events", t.Events, "it"},
		{"Events of any platform", t.CommonEvents, "it"},
	} {
		if len(s.Entries) > 0 {
			list = append(list, s)
		}
	}
	return list
}

// Origin says what a part or service is, and who wrote it. It is empty for other topics.
func (t Topic) Origin() string {
	if t.Kind == Other {
		return ""
	}
	text := "A " + t.Kind
	if t.Role != "" {
		text += " with the role " + t.Role
	}
	text += fmt.Sprint(", version ", t.Version)
	if t.Author != "" {
		text += ", by " + t.Author
	}
	return text + "."
}

// FieldsLike returns the name of an earlier entry that has the same fields as e, or "". A record
// such as a contact is long, and need be shown only once in a topic.
func (t Topic) FieldsLike(e *Entry) string {
	const short = 2
	for _, s := range t.Sections() {
		for i := range s.Entries {
			if &s.Entries[i] == e {
				return ""
			}
			if len(e.Fields) > short && reflect.DeepEqual(s.Entries[i].Fields, e.Fields) {
				return s.Entries[i].Name
			}
		}
	}
	return ""
}

// Facts lists the type, range and default in one line.
func (e Entry) Facts() string {
	var facts []string
	add := func(prefix, text string) {
		if text != "" {
			facts = append(facts, prefix+text)
		}
	}
	if e.Type == "number" && e.Unit != "" {
		add("number in ", e.Unit)
	} else {
		add("", e.Type)
	}
	add("", e.Allowed)
	add("default ", e.Default)
	if e.Required {
		add("", "required")
	}
	add("", e.Note)
	return strings.Join(facts, "; ")
}
