package scenario

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// paramSet is the parameters of a model: their declarations, their values, and where the rows of
// their tables were read.
type paramSet struct {
	fields []*field
	// params points to the struct that holds the values.
	params any
	tables map[string]*tableFile
	// areOwn is set if the scenario declares the parameters, so that any file may be a table.
	areOwn bool
	// spellings is shared by the tables, so that a name is the same in all of them.
	spellings spellings
}

// readParams fills the model's parameters from the file and the defaults.
func (l *loader) readParams() {
	l.params = l.newParams()
	l.tables, l.spellings = map[string]*tableFile{}, spellings{}
	l.calendar.forgetAssumed()
	l.checkParamKeys(l.section("params"), "params")
	for _, f := range l.fields {
		l.readParam(f, l.givenParam(f.name), l.valueOf(f))
	}
	l.warnings = withoutReadColumns(l.warnings, slices.Collect(maps.Values(l.tables)))
}

func (l *loader) readParam(f *field, e *entry, to reflect.Value) {
	path := join("params", f.name)
	given := e != nil
	switch {
	case given:
	case f.hasDefault:
		e = l.defaultEntry(f)
	case l.root.Present("sweep").Present("vary").Get(path) != nil:
		l.add(l.place("params"), path, faultf("use the sweep command, or choose a value with ",
			"it has a value only in a sweep").Advise(diagnosis.Set(path+"=VALUE")))
	case !l.sweeping && l.sweep.Design == tableDesign:
		l.add(l.place("params"), path, faultf("use the sweep command, or choose a value with ",
			"missing, and only a sweep reads sweep.table").Advise(diagnosis.Set(path+"=VALUE")))
	default:
		l.add(l.place("params"), path, faultf(f.help(), "missing, and it has no default"))
	}
	if e == nil {
		return
	}
	if !given {
		l.files.allowBuiltin(e.Value.Text)
	}
	if e.Value.Kind == yamltree.Null && given {
		l.add(e.At, path, faultf(f.noValueHelp(), "has no value"))
		return
	}
	warnings := l.warnings
	l.bind(f, path, e.Value, to)
	if f.kind == floatField && l.varies(path) {
		l.warnings = warnings // The sweep has warned of its values as the user wrote them.
	}
	if given && !l.varies(path) {
		l.checkValueSpaces(f, path, e.Value)
	}
	l.scenario.Settings = append(l.scenario.Settings, Setting{f.name, e.Value.Summary(), given})
}

// defaultEntry returns the default, which paramFields has checked, as if it had been written.
func (t *tree) defaultEntry(f *field) *entry {
	at := t.place("model")
	n := &node{Kind: yamltree.Scalar, At: at, Text: f.defaultText}
	if f.kind == listField && f.defaultText != "" {
		n = f.defaultList()
		n.MoveTo(at)
	}
	return &entry{Key: f.name, At: at, Value: n}
}

// varies reports whether the value at path comes from a list of the sweep.
func (plan *sweepPlan) varies(path string) bool {
	return plan.sweeping && slices.ContainsFunc(plan.factors, func(f *factor) bool { return samePath(f.Path, path) })
}

// help says what a value of the field looks like.
func (f *field) help() string {
	parts := []string{"expected " + f.valueText()}
	switch f.kind {
	case textField:
		if len(f.enum) > 0 {
			parts = []string{"allowed: " + spelling.List(f.enum)}
		}
	case intField, uintField, floatField, durationField:
		if f.measure.Name != "" {
			parts = []string{f.measure.Expected()}
		} else if f.kind == floatField {
			parts = []string{"expected a number"}
		}
		if r := f.rangeText(); r != "" {
			parts = append(parts, r)
		}
	case fileField, tableField:
		parts = append(parts, "a path relative to the scenario")
	}
	if f.doc != "" {
		parts = append(parts, "description: "+f.doc)
	}
	return strings.Join(parts, "; ")
}

func (f *field) noValueHelp() string {
	if f.hasDefault {
		return fmt.Sprintf("set a value, or remove the line to use the default %s", quote(f.defaultText))
	}
	return f.help()
}

// misplacedHelp suggests the section in which a key belongs, if it resembles no key of the section
// where it was written.
func (ps *paramSet) misplacedHelp(path, key string, allowed []string) string {
	switch param := Nearest(key, fieldNames(ps.fields)); {
	case ps.paramAt(path+"."+key) != nil:
		return "write the members of a group below it, indented; "
	case Nearest(key, allowed) != "":
	case path == "" && param != "":
		return fmt.Sprintf("did you mean %q? ", join("params", param))
	case path == "params" && slices.Contains(sections(), key):
		return fmt.Sprintf("did you mean %q outside params? ", key)
	}
	return ""
}

// shallowParams returns a copy of the parameters that shares their lists and tables.
func (ps *paramSet) shallowParams() any {
	params := reflect.New(reflect.TypeOf(ps.params).Elem())
	params.Elem().Set(reflect.ValueOf(ps.params).Elem())
	return params.Interface()
}

func (ps *paramSet) valueOf(f *field) reflect.Value {
	return reflect.ValueOf(ps.params).Elem().FieldByIndex(f.path)
}
