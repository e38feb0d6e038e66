package platform

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file shows a platform in the live view and in inspect, by the names that scripts use.

// maxListed is how many elements of a list are shown.
const maxListed = 10

// inspector turns values into the fields that people see, with names in place of handles.
type inspector struct{ world *World }

// detail is a name of a script, compiled.
type detail struct {
	name string
	expr *script.Expr
}

func (t *template) ownFields(p *Platform, own []detail) (fields []sim.Field) {
	w := t.world
	for _, d := range own {
		if d.expr.Type.Kind != script.Handle || d.expr.Handle(&p.frame) != 0 {
			fields = inspector{w}.appendFields(fields, d, &p.frame)
		}
	}
	if groups := p.core.Public.Groups; groups != 0 {
		fields = append(fields, sim.Field{Name: "group", Value: inspector{w}.groupNames(groups)})
	}
	for _, v := range t.vars {
		if p.core.Started || p.core.Given&v.bit != 0 {
			fields = inspector{w}.appendFields(fields, detail{v.Name, v.Variable()}, &p.frame)
		}
	}
	for _, c := range t.carries {
		n := c.initial
		if p.core.Started {
			n = *c.aboard(p)
		}
		fields = append(fields, sim.NumberField("aboard("+w.TemplateName(c.of)+")", float64(n), ""))
	}
	return fields
}

func (in inspector) groupNames(bits uint32) string {
	outside := func(name string) bool { return bits>>slices.Index(in.world.groups, name)&1 == 0 }
	return strings.Join(slices.DeleteFunc(slices.Clone(in.world.groups), outside), ", ")
}

// fields says why a part is not working. Its attributes have no meaning before it has started.
func (s *Slot) fields(p *Platform, attributes []detail) []sim.Field {
	working := boolField("working", p.core.Started && s.Working(p))
	switch {
	case !p.core.Started:
		working.Value, attributes = working.Value+" (not started)", nil
	case s.Failed(p):
		working.Value += " (failed)"
	case p.core.Off&s.bit != 0:
		working.Value += " (switched off)"
	case p.Hidden():
		working.Value += " (dormant)"
	}
	fields := []sim.Field{{Name: "is", Value: s.part.Name}, working}
	for _, d := range attributes {
		fields = inspector{p.world}.appendFields(fields, d, &p.frame)
	}
	return fields
}

func boolField(name string, is bool) sim.Field {
	field := sim.NumberField(name, 0, "")
	field.Value = fmt.Sprint(is)
	if is {
		*field.Number = 1
	}
	return field
}

// appendFields computes a value, and appends it or the fields of a record.
func (in inspector) appendFields(fields []sim.Field, d detail, f *script.Frame) []sim.Field {
	switch e := d.expr; {
	case e.Type.Kind == script.Bool:
		return append(fields, boolField(d.name, e.Bool(f)))
	case e.Type.Kind == script.Number:
		field := sim.NumberField(d.name, e.Number(f), e.Type.Dim.Unit())
		if word := wordFor(e, f); word != "" {
			field = sim.Field{Name: d.name, Value: word}
		}
		return append(fields, field)
	case e.Type == platformType() && e.Handle(f) != 0:
		return append(fields, sim.Field{
			Name:   d.name,
			Value:  fmt.Sprint(e.Handle(f)),
			Entity: true,
			Label:  in.world.valueText(e, f),
		})
	case e.Type.Kind == script.List:
		return in.appendList(fields, d, f)
	case e.Type.Kind == script.Record:
		// The other fields of a record about nobody, such as a missing contact, mean nothing.
		id, ok := e.Type.Layout.Field("id")
		if ok && id.Type == platformType() && id.Load(e.Record).Handle(f) == 0 {
			return in.appendFields(fields, detail{d.name + ".id", id.Load(e.Record)}, f)
		}
		if isMissingTrack(e, f) {
			return append(fields, sim.Field{Name: d.name, Value: "none"})
		}
		return append(fields, in.recordFields(d.name+".", e.Type.Layout.Fields, e.Record(f))...)
	}
	text := cmp.Or(wordFor(d.expr, f), in.world.valueText(d.expr, f), "none")
	return append(fields, sim.Field{Name: d.name, Value: text})
}

// wordFor returns the word that stands for a number or position that is not finite, or else "".
func wordFor(e *script.Expr, f *script.Frame) string {
	var x float64
	switch e.Type.Kind {
	case script.Number:
		x = e.Number(f)
	case script.Position:
		x = e.Vec(f).X
	}
	switch {
	case math.IsNaN(x):
		return "unknown"
	case math.IsInf(x, 1):
		return "infinite"
	case math.IsInf(x, -1):
		return "-infinite"
	}
	return ""
}

// isMissingTrack reports whether a record has an unknown position at an infinite distance, which is
// how a tracker without platforms' IDs says that it has no such track.
func isMissingTrack(record *script.Expr, f *script.Frame) bool {
	wordOf := func(name string) string {
		field, ok := record.Type.Layout.Field(name)
		if !ok {
			return ""
		}
		return wordFor(field.Load(record.Record), f)
	}
	return wordOf("position") == "unknown" && wordOf("distance") == "infinite"
}

func (in inspector) recordFields(
	path string, of []script.Field, record unsafe.Pointer,
) (fields []sim.Field) {
	for _, f := range of {
		fields = in.appendFields(fields,
			detail{path + f.Name, f.Load(func(*script.Frame) unsafe.Pointer { return record })}, nil)
	}
	return fields
}

// withNames puts names in place of the handles in the fields that show a value. The path to the value
// is empty, or ends with a dot.
func (in inspector) withNames(
	fields []sim.Field, path string, t reflect.Type, v unsafe.Pointer,
) []sim.Field {
	replace := func(name string, with ...sim.Field) {
		if i := slices.IndexFunc(fields, func(f sim.Field) bool { return f.Name == name }); i >= 0 {
			fields = slices.Replace(fields, i, i+1, with...)
		}
	}
	write := func(name, text string) { replace(name, sim.Field{Name: name, Value: cmp.Or(text, "none")}) }
	if t.Kind() == reflect.Struct {
		for f := range t.Fields() {
			fields = in.withNames(fields, path+f.Name+".", f.Type, unsafe.Add(v, f.Offset))
		}
	}
	switch name := cmp.Or(strings.TrimSuffix(path, "."), "value"); {
	case handleName(t) != "":
		replace(name, in.recordFields(name, []script.Field{{Type: script.HandleOf(handleName(t))}}, v)...)
	case t == reflect.TypeFor[public]():
		write(path+"Name", in.world.String(Text((*public)(v).Name)))
		write(path+"Status", in.world.String(Text((*public)(v).Status)))
		write(path+"Groups", in.groupNames((*public)(v).Groups))
		write(path+"Side", in.world.handleText(sideName, uint64((*public)(v).side())))
	case t == reflect.TypeFor[Message]() && len(in.world.messages) > 0:
		of := in.world.messages[(*Message)(v).Type]
		write(path+"Type", of.Name) // the words of a part's own message have no layout, and are left out
		replace(path+"Words",
			in.recordFields(path, of.layout.Fields[min(standardFields, len(of.layout.Fields)):], v)...)
	}
	return fields
}

// appendList appends the length of a list and, for each of its first records, links to its
// platforms and one line with the rest.
func (in inspector) appendList(fields []sim.Field, d detail, f *script.Frame) []sim.Field {
	first, n := d.expr.List(f)
	element, size := d.expr.Type.Element()
	layout := element.Layout
	fields = append(fields, sim.NumberField("len("+d.name+")", float64(n), ""))
	for i := range min(n, maxListed) {
		name := fmt.Sprintf("%s[%d]", d.name, i)
		record := func(*script.Frame) unsafe.Pointer { return unsafe.Add(first, uintptr(i)*size) }
		if layout == nil {
			fields = in.appendFields(fields, detail{name, script.Field{Type: element}.Load(record)}, f)
			continue
		}
		var rest []string
		for _, field := range layout.Fields {
			switch e := field.Load(record); {
			case e.Type == platformType():
				fields = in.appendFields(fields, detail{name + "." + field.Name, e}, f)
			case wordFor(e, f) != "":
				rest = append(rest, field.Name+": "+wordFor(e, f))
			case e.Type.Kind == script.Number:
				rest = append(rest,
					strings.TrimSpace(fmt.Sprintf("%s: %.6g %s", field.Name, e.Number(f),
						e.Type.Dim.Unit())))
			case in.world.valueText(e, f) != "":
				rest = append(rest, field.Name+": "+in.world.valueText(e, f))
			}
		}
		if rest != nil {
			fields = append(fields, sim.Field{Name: name, Value: strings.Join(rest, ", ")})
		}
	}
	return fields
}
