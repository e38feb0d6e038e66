package scenario

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/workbook"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// Node is a value in a Document, or the lack of one. Its methods that expect a list, a mapping or
// a single value report any other, and accept a missing one as empty.
type Node struct {
	doc *Document
	// node is nil if the value is missing. It then has the place of what should hold it.
	node *node
	path string
	// key is the place of the value's key, if it has one.
	key place
}

// Entry is a key of a mapping with its value.
type Entry struct {
	Key   string
	Value Node
}

// Exists reports whether the value was written, and is not null.
func (v Node) Exists() bool { return v.node != nil && v.node.Kind != yamltree.Null }

// Written reports whether the value or its key was written.
func (v Node) Written() bool { return v.node != nil }

// IsText reports whether it is a single value, such as a word or a number.
func (v Node) IsText() bool { return v.node != nil && v.node.Kind == yamltree.Scalar }

// IsList reports whether the value is a list.
func (v Node) IsList() bool { return v.node != nil && v.node.Kind == yamltree.List }

// IsMapping reports whether the value is a mapping.
func (v Node) IsMapping() bool { return v.node != nil && v.node.Kind == yamltree.Mapping }

// Included reports whether the value is in another file than the scenario.
func (v Node) Included() bool { return v.origin().name != "" }

// Path returns the keys that lead to the value, such as "templates.drone.side".
func (v Node) Path() string { return v.path }

func (v Node) expect(kind yamltree.Kind, help string) bool {
	if v.Exists() && v.node.Kind != kind {
		v.Errorf(help, "expected %v, not %v", kind, v.node.Kind)
	}
	return v.Exists() && v.node.Kind == kind
}

// Text returns a single value.
func (v Node) Text() string {
	if !v.expect(yamltree.Scalar, "") {
		return ""
	}
	return v.node.Text
}

// Items returns the elements of a list. A single value counts as a list of one.
func (v Node) Items() (items []Node) {
	if v.IsText() {
		return []Node{v}
	}
	if v.expect(yamltree.List, "begin each element with \"- \", or write them in [ ]") {
		for i, n := range v.node.Items {
			items = append(items, Node{v.doc, n, fmt.Sprintf("%s[%d]", v.path, i), n.At})
		}
	}
	return items
}

// Entries returns the entries of a mapping in their order.
func (v Node) Entries() (entries []Entry) {
	if v.expect(yamltree.Mapping, "write {key: value}, or the keys below it, indented") {
		for _, e := range v.node.Entries {
			entries = append(entries, Entry{e.Key, Node{v.doc, e.Value, join(v.path, e.Key), e.At}})
		}
	}
	return entries
}

// Get returns the value of a key. It is missing if v is not a mapping.
func (v Node) Get(key string) Node {
	if e := v.node.Get(key); e != nil {
		return Node{v.doc, e.Value, join(v.path, key), e.At}
	}
	return Node{v.doc, nil, join(v.path, key), v.Key().place()}
}

// Key returns a value at the place of v's key, for reports.
func (v Node) Key() Node {
	if v.key.File != "" {
		v.node = nil
	}
	return v
}

// With returns a single value at the place of v, such as a default.
func (v Node) With(text string) Node {
	v.node = &node{Kind: yamltree.Scalar, At: v.place(), Text: text, MadeUp: true}
	return v
}

// Known reports the keys of a mapping that are not among the given ones.
func (v Node) Known(keys ...string) {
	for _, e := range v.Entries() {
		if !slices.Contains(keys, e.Key) {
			e.Value.Key().Errorf(keyHelp(v.node.Get(e.Key))+choiceHelp(e.Key, "keys here", keys), "unknown key")
		}
	}
}

// Words returns all single values in v, at any depth.
func (v Node) Words() (texts []string) {
	v.node.Walk(func(n *node) {
		if n.Kind == yamltree.Scalar {
			texts = append(texts, n.Text)
		}
	})
	return texts
}

// Quantity returns a single value in a unit, if it is in one of the notations of scenarios. It
// reports nothing. A duration is in seconds.
func (v Node) Quantity(unit string) (float64, bool) {
	f := field{name: v.path[strings.LastIndex(v.path, ".")+1:], kind: floatField, typ: reflect.TypeFor[float64](), measure: quantity.NewMeasure(unit)}
	if !v.IsText() || f.measure.Own() {
		return 0, false
	}
	f.setNotation()
	x, fault := f.parse(v.node.Text, false)
	if fault != nil {
		return 0, false
	}
	return x.Float(), true
}

// Time returns a single value as a point in time, if it is a duration, a time of day or a date. It
// reports only a date that cannot be used, and refuses a time that has two meanings.
func (v Node) Time() (sim.Time, bool) {
	if !v.IsText() {
		return 0, false
	}
	v.doc.mu.Lock()
	calendar := v.doc.calendar
	calendar.keepsLengths = false // A model's corrections say what becomes of its stored runs.
	d, fault := calendar.parseEnd(v.node.Text)
	doubt := calendar.assumption(endField(), v.node.Text)
	v.doc.mu.Unlock()
	if fault == nil && doubt != nil {
		v.doc.warn(endField().assumptionCode(v.node.Text, doubt), v.place(), v.path, doubt)
	}
	if fault != nil && quantity.LooksLikeDate(v.node.Text) {
		v.doc.report(v.place(), v.path, fault)
		return 0, true
	}
	return sim.Time(d), fault == nil
}

// Errorf reports a problem with the value. Help says what is allowed, and may be empty.
func (v Node) Errorf(help, format string, args ...any) {
	v.doc.report(v.place(), v.path, faultf(help, format, args...))
}

// Warn warns of a value that is not used, or may be misread. The code is as in sim.Final.Warn, and
// the subject is the path of the value.
func (v Node) Warn(code, help, format string, args ...any) {
	v.doc.warn(code, v.place(), v.path, faultf(help, format, args...))
}

// Warnf is Warn with the code "other".
func (v Node) Warnf(help, format string, args ...any) { v.Warn(warning.Other, help, format, args...) }

// Where names the place of the value as file:line:column. It leaves out the file's directory, so
// that it is the same wherever a scenario runs.
func (v Node) Where() string {
	at := v.place()
	if at.Line == 0 {
		return at.File + " " + v.path
	}
	return workbook.Position(filepath.Base(at.File), at.Line, at.Column)
}

func (v Node) place() place {
	switch {
	case v.Exists() || (v.node != nil && v.key.File == ""):
		return v.node.At
	case v.key.File != "":
		return v.key
	}
	return place{File: v.doc.file, Line: 1, Column: 1}
}

func (v Node) origin() origin {
	files := v.doc.files
	files.mu.Lock()
	defer files.mu.Unlock()
	return files.origins[v.place().File]
}

// At returns a value at the place of a character of a single value, for reports.
func (v Node) At(offset int) Node {
	at, lines := v.place(), v.origin().lines
	if !v.IsText() || v.node.MadeUp || at.Line < 1 || at.Line > len(lines) {
		return v
	}
	return Node{v.doc, nil, v.path, yamltree.Locate(lines, at, v.node.Text, offset)}
}
