package platform

import (
	"reflect"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

func describeSetting(f reflect.StructField) manual.Entry {
	e := manual.Entry{Name: settingName(f), Type: handleName(f.Type), Doc: f.Tag.Get("doc")}
	describeTag(&e, f.Tag)
	switch reflect.New(f.Type).Interface().(type) {
	case formula:
		e.Type, e.Unit = numberIn(f.Tag.Get("unit"))
		e.Note = "may vary"
		if f.Tag.Get("enum") != "" {
			e.Allowed = strings.TrimPrefix(rangeText(f.Tag)+", or ",
				", ") + alternatives(words(f.Tag.Get("enum")))
		}
	case *float64:
		e.Type, e.Unit = numberIn(f.Tag.Get("unit"))
	case *sim.Duration:
		e.Type, e.Unit = numberIn("s")
	case *int, *Stretch:
		e.Type = "whole number"
	case *bool:
		e.Type = "true or false"
	case *string:
		e.Type = "text"
	case *[]string:
		e.Type = "one or more text values"
	case *sim.Vec:
		e.Type = "position"
	case **MessageType:
		e.Type = "type of message"
	case *Selection:
		e.Type = "templates, sides, groups or relations"
	}
	if reading := readingText(f); reading != "" {
		e.Note = "may vary, " + reading
	}
	return e
}

// describeTag adds what the tags of a setting or an argument say.
func describeTag(e *manual.Entry, tag reflect.StructTag) {
	text, hasDefault := tag.Lookup("default")
	e.Default, e.Required = text, !hasDefault && tag.Get("optional") != "yes"
	e.Allowed = rangeText(tag)
	if tag.Get("enum") != "" {
		e.Allowed = alternatives(words(tag.Get("enum")))
	}
}

func rangeText(tag reflect.StructTag) string {
	var said []string
	for _, key := range limitTags() {
		if text, ok := tag.Lookup(key[0]); ok {
			said = append(said, key[1]+text)
		}
	}
	return strings.Join(said, " and ")
}

func alternatives(words []string) string {
	if n := len(words) - 1; n > 0 {
		return strings.Join(words[:n], ", ") + " or " + words[n]
	}
	return strings.Join(words, "")
}

// numberIn returns the type in words and the unit of a number whose tag has a unit.
func numberIn(tag string) (name, unit string) {
	if rest, isOwn := strings.CutPrefix(tag, "own"); isOwn {
		return "number", ownUnit + rest
	}
	_, dim, _ := units.Parse(tag)
	return dimensionName(dim), dim.Unit()
}

func dimensionName(dim units.Dim) string {
	for _, q := range units.Quantities() {
		if q.Dim == dim {
			return q.Name
		}
	}
	return "number"
}

func describeValue(name, doc string, t script.Type) manual.Entry {
	e := manual.Entry{Name: name, Doc: doc}
	switch t.Kind {
	case script.Number:
		e.Type, e.Unit = dimensionName(t.Dim), t.Dim.Unit()
	case script.Handle:
		e.Type = t.Name
	case script.Bool:
		e.Type = "true or false"
	case script.Position:
		e.Type = "position"
	case script.List:
		e.Type, e.Fields = "list of records", describeFields(t.Layout)
	case script.Record:
		e.Type, e.Fields = "record", describeFields(t.Layout)
		if t.Layout.Name == reflect.TypeFor[Message]().Name() {
			e.Type = "message"
		}
	}
	return e
}

func describeFields(l *script.Layout) (fields []manual.Entry) {
	for _, f := range l.Fields {
		fields = append(fields, describeValue(f.Name, f.Doc, f.Type))
	}
	for _, d := range l.Derived {
		fields = append(fields, describeValue(d.Name, d.Doc, d.Get(script.It(l), nil).Type))
	}
	return fields
}

func describeSignals(signals []*signal, standard bool) (events []manual.Entry) {
	for _, s := range signals {
		e := manual.Entry{Name: s.name, Doc: s.doc, Fields: describeFields(s.layout)}
		if strings.Contains(s.name, anyMessage) {
			e.Note = "one for each type under messages"
		}
		if s.layout.Name == anyMessage {
			e.Fields = append(e.Fields,
				manual.Entry{Name: "FIELD", Doc: "each field that the type declares"})
		}
		if s.standard == standard {
			events = append(events, e)
		}
	}
	return events
}

func (m *Member) describe() manual.Entry {
	e := describeValue(m.name, m.doc, m.result)
	switch {
	case m.rate != nil:
		e.Note = "changes at a steady rate, and a condition can wait for it"
	case m.drifts:
		e.Note = "changes between events, but a condition cannot wait for it"
	}
	if m.args == nil {
		e.Allowed = alternatives(m.choices.Texts)
		return e
	}
	var list string
	for i, a := range m.args {
		arg, written := describeValue(a.Name, a.Doc, a.Type), a.Name
		describeTag(&arg, a.tag)
		if i == 0 && m.choices.Texts != nil {
			arg.Allowed = alternatives(m.choices.Texts)
		}
		if i > 0 {
			written = ", " + written
		}
		if !arg.Required {
			written = "[" + written + "]"
		}
		e.Arguments, list = append(e.Arguments, arg), list+written
	}
	e.Call = m.name + "(" + list + ")"
	return e
}
