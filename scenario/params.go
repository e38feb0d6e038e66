package scenario

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// maxFile is the maximum size, in bytes, of the file that a file parameter names.
const maxFile = 64 << 20

// readParams fills the model's parameters from the file and the defaults.
func (l *loader) readParams() {
	l.params = l.newParams()
	l.tables, l.spellings = map[string]*tableFile{}, spellings{}
	l.calendar.forgetAssumed()
	section := l.section("params")
	l.knownKeys(section, "params", fieldNames(l.fields))
	to := reflect.ValueOf(l.params).Elem()
	for _, f := range l.fields {
		l.readParam(f, section.Get(f.name), to.Field(f.index))
	}
}

// section returns a top-level section of the file, or an empty one if it is missing. A value that
// is not a mapping is reported and treated as empty.
func (l *loader) section(name string) *node {
	if n := l.root.Present(name); n != nil && n.Kind == yamltree.Mapping {
		return n
	} else if n != nil {
		l.add(n.At, name, faultf("write its keys below it, indented", "expected a mapping, not %v", n.Kind))
	}
	return &node{Kind: yamltree.Mapping}
}

func (l *loader) readParam(f *field, e *entry, to reflect.Value) {
	path := join("params", f.name)
	given := e != nil
	switch {
	case given:
	case f.hasDefault:
		e = l.defaultEntry(f)
	case l.root.Present("sweep").Present("vary").Get(path) != nil:
		l.add(l.place("params"), path, faultf("use the sweep command, or choose a value with --set "+path+"=VALUE", "only the sweep gives it a value"))
	case !l.sweeping && l.sweep.Design == tableDesign:
		l.add(l.place("params"), path, faultf("use the sweep command, or choose a value with --set "+path+"=VALUE", "missing, and only a sweep reads sweep.table"))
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
	l.bind(f, path, e.Value, to)
	if given && !l.varies(path) {
		l.checkValueSpaces(f, path, e.Value)
	}
	l.scenario.Settings = append(l.scenario.Settings, Setting{f.name, e.Value.Summary(), given})
}

// defaultEntry returns the default, which paramFields has checked, as if it had been written.
func (l *loader) defaultEntry(f *field) *entry {
	at := l.place("model")
	n := &node{Kind: yamltree.Scalar, At: at, Text: f.defaultText}
	if f.kind == listField && f.defaultText != "" {
		n = f.defaultList()
		n.MoveTo(at)
	}
	return &entry{Key: f.name, At: at, Value: n}
}

// bind reads the value n into to.
func (l *loader) bind(f *field, path string, n *node, to reflect.Value) {
	if f.kind == listField {
		l.bindList(f, path, n, to)
		return
	}
	if n.Kind != yamltree.Scalar {
		l.add(n.At, path, faultf(f.help(), "expected a single value, not %v", n.Kind))
		return
	}
	switch f.kind {
	case fileField:
		l.bindFile(f, path, n, to)
	case tableField:
		l.bindTable(f, path, n, to)
	default:
		v, fault := l.parse(f, l.calendar.elapsed(f, n.Text))
		if fault != nil {
			l.add(n.At, path, fault)
			return
		}
		to.Set(v)
		l.warnOfReading(f, path, n)
	}
}

// bindKey reads a key of the section at path into the variable that to points to. It reports
// whether the key is there and its value is valid.
func (l *loader) bindKey(section *node, path, key string, f *field, to any) bool {
	e, before := section.Get(key), l.count
	if e != nil {
		l.bind(f, join(path, key), e.Value, reflect.ValueOf(to).Elem())
	}
	return e != nil && l.count == before
}

// warnOfReading warns if a valid value could also have been interpreted in another way.
func (l *loader) warnOfReading(f *field, path string, n *node) {
	if assumed := l.calendar.assumption(f, n.Text); assumed != nil {
		l.warn(n.At, path, assumed)
	}
}

// varies reports whether the value at path comes from a list of the sweep.
func (l *loader) varies(path string) bool {
	return l.sweeping && slices.ContainsFunc(l.factors, func(f *factor) bool { return samePath(f.Path, path) })
}

// parse parses a single value of the scenario. For an integer field, 10,000 is accepted and 10.000
// is rejected as ambiguous.
func (l *loader) parse(f *field, text string) (reflect.Value, *fault) {
	if n := quantity.NewNumeral(text); f.mustBeWhole(n) && n.ValidMarks() == quantity.EitherMark {
		if n.AsDecimal() == quantity.DecimalPoint && !l.verbatim() {
			return reflect.Value{}, n.Ambiguity()
		}
		text, _ = n.With(quantity.DecimalPoint)
	}
	v, fault := f.parse(text, false)
	if fault != nil {
		return v, f.withNumberHelp(text, fault)
	}
	return v, nil
}

func (l *loader) bindList(f *field, path string, n *node, to reflect.Value) {
	if n.Kind == yamltree.Scalar && n.Text == "" {
		return // An empty default.
	}
	if n.Kind != yamltree.List {
		l.add(n.At, path, faultf("write it in brackets, such as [1, 2]", "expected a list, not %v", n.Kind))
		return
	}
	list := reflect.MakeSlice(f.typ, len(n.Items), len(n.Items))
	for i, item := range n.Items {
		l.checkComma(f.elem, path, n.Items, i)
		l.bind(f.elem, fmt.Sprintf("%s[%d]", path, i), item, list.Index(i))
	}
	to.Set(list)
}

// checkComma reports a list element that looks like several values without commas, or like the
// thousands group of the previous element.
func (l *loader) checkComma(f *field, path string, items []*node, i int) {
	l.checkElementSpaces(f, path, items, i)
	if item := items[i]; i > 0 && f.numeric() && item.AfterBareComma && quantity.Digits(item.Text) == 3 && item.Text[0] == '0' && !l.verbatim() {
		l.add(item.At, path, faultf("write numbers without thousands commas, and a space between elements",
			"%s is ambiguous: a comma separates the elements of a list", quote(items[i-1].Text+","+item.Text)))
	}
}

func (l *loader) bindFile(f *field, path string, n *node, to reflect.Value) {
	if n.Text == "" && f.hasDefault && f.defaultText == "" {
		return // The empty default means that there is no file.
	}
	if geo := f.tag.Get("geo"); geo == "yes" || geo == "field" {
		l.bindGeographic(path, n, to, geo == "field")
	} else if data, ok := l.readNamed(path, n, maxFile, tooLargeFile(maxFile)); ok {
		to.Set(reflect.ValueOf(sim.File{Name: n.Text, Data: data}))
	}
}

// readNamed returns the content of the file that n names, or reports why it cannot.
func (l *loader) readNamed(path string, n *node, limit int64, tooLarge *fault) (data []byte, ok bool) {
	if !l.openable(path, n, limit, tooLarge) {
		return nil, false
	}
	data, fault := readFile(l.files, n.Text, limit)
	if fault != nil {
		l.add(n.At, path, fault)
	}
	return data, fault == nil
}

// openable reports whether the file named by n exists, is a regular file and has at most limit
// bytes. It does not read the file.
func (l *loader) openable(path string, n *node, limit int64, tooLarge *fault) bool {
	if n.Text == "" || strings.ContainsRune(n.Text, 0) {
		l.add(n.At, path, faultf("paths are relative to the scenario", "expected a file name"))
		return false
	}
	file, fault := withoutKeeping(l.files).open(n.Text)
	if fault != nil {
		if !filepath.IsAbs(n.Text) {
			fault.Help = strings.TrimPrefix(fault.Help+"; paths are relative to the scenario", "; ")
		}
		l.add(n.At, path, fault)
		return false
	}
	defer file.Close()
	if sizeOf(file) > limit {
		l.add(n.At, path, faultf(tooLarge.Help, "%s: %s", quote(n.Text), tooLarge.Text))
		return false
	}
	return true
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
