package scenario

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/reading/quantity"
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
func (v Node) Exists() bool { return v.node != nil && v.node.kind != nullNode }

// Written reports whether the value or its key was written.
func (v Node) Written() bool { return v.node != nil }

// IsText reports whether it is a single value, such as a word or a number.
func (v Node) IsText() bool { return v.node != nil && v.node.kind == scalarNode }

// IsList reports whether the value is a list.
func (v Node) IsList() bool { return v.node != nil && v.node.kind == listNode }

// IsMapping reports whether the value is a mapping.
func (v Node) IsMapping() bool { return v.node != nil && v.node.kind == mapNode }

// Included reports whether the value is in another file than the scenario.
func (v Node) Included() bool { return v.origin().name != "" }

// Path returns the keys that lead to the value, such as "templates.drone.side".
func (v Node) Path() string { return v.path }

func (v Node) expect(kind nodeKind, help string) bool {
	if v.Exists() && v.node.kind != kind {
		v.Errorf(help, "expected %v, not %v", kind, v.node.kind)
	}
	return v.Exists() && v.node.kind == kind
}

// Text returns a single value.
func (v Node) Text() string {
	if !v.expect(scalarNode, "") {
		return ""
	}
	return v.node.text
}

// Items returns the elements of a list. A single value counts as a list of one.
func (v Node) Items() (items []Node) {
	if v.IsText() {
		return []Node{v}
	}
	if v.expect(listNode, "begin each element with \"- \", or write them in [ ]") {
		for i, n := range v.node.items {
			items = append(items, Node{v.doc, n, fmt.Sprintf("%s[%d]", v.path, i), n.at})
		}
	}
	return items
}

// Entries returns the entries of a mapping in their order.
func (v Node) Entries() (entries []Entry) {
	if v.expect(mapNode, "write {key: value}, or the keys below it, indented") {
		for _, e := range v.node.entries {
			entries = append(entries, Entry{e.key, Node{v.doc, e.value, join(v.path, e.key), e.at}})
		}
	}
	return entries
}

// Get returns the value of a key. It is missing if v is not a mapping.
func (v Node) Get(key string) Node {
	if e := v.node.get(key); e != nil {
		return Node{v.doc, e.value, join(v.path, key), e.at}
	}
	return Node{v.doc, nil, join(v.path, key), v.Key().place()}
}

// Key returns a value at the place of v's key, for reports.
func (v Node) Key() Node {
	if v.key.file != "" {
		v.node = nil
	}
	return v
}

// With returns a single value at the place of v, such as a default.
func (v Node) With(text string) Node {
	v.node = &node{kind: scalarNode, at: v.place(), text: text, madeUp: true}
	return v
}

// Known reports the keys of a mapping that are not among the given ones.
func (v Node) Known(keys ...string) {
	for _, e := range v.Entries() {
		if !contains(keys, e.Key) {
			e.Value.Key().Errorf(keyHelp(v.node.get(e.Key))+choiceHelp(e.Key, "keys here", keys), "unknown key")
		}
	}
}

// Words returns all single values in v, at any depth.
func (v Node) Words() (texts []string) {
	var add func(n *node)
	add = func(n *node) {
		if n.kind == scalarNode {
			texts = append(texts, n.text)
		}
		for _, item := range n.items {
			add(item)
		}
		for _, e := range n.entries {
			add(e.value)
		}
	}
	if v.node != nil {
		add(v.node)
	}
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
	x, fault := f.parse(v.node.text, false)
	if fault != nil {
		return 0, false
	}
	return x.Float(), true
}

// Time returns a single value as a point in time, if it is a duration, a time of day or a date. It
// reports only a date that cannot be used, and warns of a second reading.
func (v Node) Time() (sim.Time, bool) {
	if !v.IsText() {
		return 0, false
	}
	v.doc.mu.Lock()
	l := loader{calendar: v.doc.calendar}
	d, fault := l.parseEnd(v.node.text)
	doubt := l.calendar.assumption(endField(), v.node.text)
	v.doc.calendar.used = l.calendar.used || doubt != nil
	v.doc.mu.Unlock()
	if fault == nil && doubt != nil {
		v.doc.report(v.place(), v.path, doubt, true)
	}
	if fault != nil && quantity.LooksLikeDate(v.node.text) {
		v.doc.report(v.place(), v.path, fault, false)
		return 0, true
	}
	return sim.Time(d), fault == nil
}

// Errorf reports a problem with the value. Help says what is allowed, and may be empty.
func (v Node) Errorf(help, format string, args ...any) {
	v.doc.report(v.place(), v.path, faultf(help, format, args...), false)
}

// Warnf warns of a value that is not used, or may be misread.
func (v Node) Warnf(help, format string, args ...any) {
	v.doc.report(v.place(), v.path, faultf(help, format, args...), true)
}

// Where names the place of the value as file:line:column. It leaves out the file's directory, so
// that it is the same wherever a scenario runs.
func (v Node) Where() string {
	at := v.place()
	if at.line == 0 {
		return at.file + " " + v.path
	}
	return fmt.Sprintf("%s:%d:%d", filepath.Base(at.file), at.line, at.column)
}

func (v Node) place() place {
	switch {
	case v.Exists() || v.node != nil && v.key.file == "":
		return v.node.at
	case v.key.file != "":
		return v.key
	}
	return place{v.doc.file, 1, 1}
}

func (v Node) origin() origin {
	files := v.doc.files
	files.mu.Lock()
	defer files.mu.Unlock()
	return files.origins[v.place().file]
}

// At returns a value at the place of a character of a single value, for reports.
func (v Node) At(offset int) Node {
	at, lines := v.place(), v.origin().lines
	if !v.IsText() || v.node.madeUp || at.line < 1 || at.line > len(lines) {
		return v
	}
	text := []rune(v.node.text)
	return Node{v.doc, nil, v.path, locate(lines, at, text[:min(offset+1, len(text))])}
}

// locate returns the place of the last character of text, with which the value at a place begins.
// Whatever the style of YAML, the file has its visible characters in the same order.
func locate(lines []string, at place, text []rune) place {
	source := []rune(lines[at.line-1])
	line, i, escapes := at.line, min(at.column-1, len(source)), false
	switch {
	case i == len(source):
	case source[i] == '|' || source[i] == '>':
		i = len(source)
	case source[i] == '"' || source[i] == '\'':
		escapes = source[i] == '"'
		i++
	}
	for _, r := range text {
		for found := unicode.IsSpace(r); !found; i++ {
			for ; i >= len(source); line, i = line+1, 0 {
				if line == len(lines) {
					return at
				}
				source = []rune(lines[line])
			}
			if escapes && source[i] == '\\' && i+1 < len(source) {
				if i++; source[i] == 'n' || source[i] == 't' {
					continue
				}
			}
			if found = source[i] == r; found {
				at.line, at.column = line, i+1
			}
		}
	}
	return at
}

// rejoinCalls finds the calls that YAML has split at a comma, as in {do: f(a, b)}. It reports each,
// and puts it together so that nothing else is reported of its pieces.
func rejoinCalls(n *node, path string, r *problemList) {
	if n == nil {
		return
	}
	for i := 0; i < len(n.items); i++ {
		at := fmt.Sprintf("%s[%d]", path, i)
		pieces := rejoin(n.items[i], at, r, len(n.items)-i-1, func(k int) (string, bool) {
			return n.items[i+1+k].text, n.items[i+1+k].kind == scalarNode
		})
		n.items = append(n.items[:i+1], n.items[i+1+pieces:]...)
		rejoinCalls(n.items[i], at, r)
	}
	for i := 0; i < len(n.entries); i++ {
		e := n.entries[i]
		pieces := rejoin(e.value, join(path, e.key), r, len(n.entries)-i-1, func(k int) (string, bool) {
			return n.entries[i+1+k].key, n.entries[i+1+k].value.kind == nullNode
		})
		n.entries = append(n.entries[:i+1], n.entries[i+1+pieces:]...)
		rejoinCalls(e.value, join(path, e.key), r)
	}
}

// rejoin appends to a single value the pieces that close its brackets, and returns their number.
func rejoin(n *node, path string, r *problemList, most int, piece func(k int) (string, bool)) int {
	open := func(text string) bool { return strings.Count(text, "(") > strings.Count(text, ")") }
	text, k := n.text, 0
	for ; open(text); k++ {
		if k == most {
			return 0
		}
		next, ok := piece(k)
		if !ok {
			return 0
		}
		text += ", " + next
	}
	if k > 0 {
		n.text = text
		r.add(n.at, path, faultf("put it in quotes: "+quote(text), "inside { } and [ ], YAML ends a value at the first comma"))
	}
	return k
}
