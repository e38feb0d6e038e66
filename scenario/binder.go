package scenario

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// binder applies the overrides to a tree, and turns its nodes into Go values: numbers with units,
// lists, files and tables. The reader of each section works through a binder.
type binder struct {
	tree
	paramSet
	options  Options
	files    source
	calendar calendar
	mappings mappings
}

// maxFile is the maximum size, in bytes, of the file that a file parameter names.
const maxFile = 64 << 20

// bind reads the value n into to.
func (b *binder) bind(f *field, path string, n *node, to reflect.Value) {
	if f.kind == listField {
		b.bindList(f, path, n, to)
		return
	}
	if n.Kind != yamltree.Scalar {
		b.add(n.At, path, faultf(f.help(), "expected a single value, not %v", n.Kind))
		return
	}
	switch f.kind {
	case fileField:
		b.bindFile(f, path, n, to)
	case tableField:
		b.bindTable(f, path, n, to)
	default:
		v, fault := b.parse(f, b.calendar.elapsed(f, n.Text))
		if fault != nil {
			b.add(n.At, path, fault)
			return
		}
		to.Set(v)
		b.warnOfReading(f, path, n)
	}
}

// bindKey reads a key of the section at path, and stores its value through the pointer to. It
// reports whether the key is present and its value is valid.
func (b *binder) bindKey(section *node, path, key string, f *field, to any) bool {
	e := section.Get(key)
	before := b.count
	if e != nil {
		b.bind(f, join(path, key), e.Value, reflect.ValueOf(to).Elem())
	}
	return e != nil && b.count == before
}

// warnOfReading warns if a valid value could also have been interpreted in another way.
func (b *binder) warnOfReading(f *field, path string, n *node) {
	if assumed := b.calendar.assumption(f, n.Text); assumed != nil {
		b.warn(f.assumptionCode(n.Text, assumed), n.At, path, assumed)
	}
}

// parse parses a single value of the scenario. For an integer field, 10,000 is accepted and 10.000
// is rejected as ambiguous.
func (b *binder) parse(f *field, text string) (reflect.Value, *fault) {
	if n := quantity.NewNumeral(text); f.mustBeWhole(n) && n.ValidMarks() == quantity.EitherMark {
		if n.AsDecimal() == quantity.DecimalPoint && !b.verbatim() {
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

func (b *binder) bindList(f *field, path string, n *node, to reflect.Value) {
	mayBeEmpty := !f.isArray() || (f.hasDefault && f.defaultText == "")
	if n.Kind == yamltree.Scalar && n.Text == "" && mayBeEmpty {
		return // An empty default.
	}
	if at, problem := f.checkShape(n); problem != nil {
		b.add(at, path, problem)
		return
	}
	list := reflect.New(f.typ).Elem()
	if !f.isArray() {
		list = reflect.MakeSlice(f.typ, len(n.Items), len(n.Items))
	}
	for i, item := range n.Items {
		b.checkComma(f.elem, path, n.Items, i)
		b.bind(f.elem, fmt.Sprintf("%s[%d]", path, i), item, list.Index(i))
	}
	to.Set(list)
}

// checkComma reports a list element that looks like several values without commas, or like the
// thousands group of the previous element.
func (b *binder) checkComma(f *field, path string, items []*node, i int) {
	b.checkElementSpaces(f, path, items, i)
	item := items[i]
	if i > 0 && f.numeric() && item.AfterBareComma && quantity.Digits(item.Text) == 3 &&
		item.Text[0] == '0' && !b.verbatim() {
		b.add(item.At, path, faultf("write numbers without thousands commas, and a space between elements",
			"%s is ambiguous: a comma separates the elements of a list",
			quote(items[i-1].Text+","+item.Text)))
	}
}

func (b *binder) bindFile(f *field, path string, n *node, to reflect.Value) {
	if n.Text == "" && f.hasDefault && f.defaultText == "" {
		return // The empty default means that there is no file.
	}
	if geo := f.tag.Get("geo"); geo == "yes" || geo == "field" {
		b.bindGeographic(path, n, to, geo == "field")
	} else if data, ok := b.readNamed(path, n, maxFile, tooLargeFile(n.Text, maxFile)); ok {
		if refusal := refuseDirectory(n.Text, data); refusal != nil && !b.areOwn {
			b.add(n.At, path, refusal)
		}
		data, problem := b.fileData(path, n.Text, data)
		if problem != nil {
			b.add(n.At, path, problem)
		}
		to.Set(reflect.ValueOf(sim.File{Name: n.Text, Data: data}))
	}
}

// readNamed returns the content of the file that n names, or reports why it cannot.
func (b *binder) readNamed(path string, n *node, limit int64, tooLarge *fault) (data []byte, ok bool) {
	if !b.openable(path, n, limit, tooLarge) {
		return nil, false
	}
	data, fault := readFile(b.files, n.Text, limit)
	if fault != nil {
		b.add(n.At, path, fault)
	}
	return data, fault == nil
}

// openable reports whether the file named by n exists, is a regular file and has at most limit
// bytes. It does not read the file.
func (b *binder) openable(path string, n *node, limit int64, tooLarge *fault) bool {
	if n.Text == "" || strings.ContainsRune(n.Text, 0) {
		b.add(n.At, path, faultf("paths are relative to the scenario", "expected a file name"))
		return false
	}
	file, fault := withoutKeeping(b.files).open(fileOf(b.files, n.Text))
	if fault != nil {
		if !filepath.IsAbs(n.Text) {
			fault.Help = strings.TrimPrefix(fault.Help+"; paths are relative to the scenario", "; ")
		}
		b.add(n.At, path, fault)
		return false
	}
	defer file.Close()
	if sizeOf(file) > limit {
		b.add(n.At, path, faultf(tooLarge.Help, "%s: %s", quote(n.Text), tooLarge.Text))
		return false
	}
	b.warnOfPart(path, n, file)
	return true
}

// knownKeys reports the keys of a section that are not among the allowed ones.
func (b *binder) knownKeys(n *node, path string, allowed []string) {
	for _, e := range n.Entries {
		if !slices.Contains(allowed, e.Key) {
			help := keyHelp(e) + b.misplacedHelp(path, e.Key, allowed) + choiceHelp(e.Key,
				"keys here", allowed)
			b.add(e.At, join(path, e.Key), faultf(help, "unknown key"))
		}
	}
}

// keyHelp returns a hint for an unknown key that comes from a no-break space or a comma in a
// number.
func keyHelp(e *entry) string {
	switch {
	case textfile.PlainSpaces(e.Key) != e.Key:
		return "replace its no-break space with a plain one; "
	case quantity.Digits(e.Key) > 0 && e.Value.Kind == yamltree.Null:
		return "a comma ends a value inside { }: write numbers without decimal or thousands commas; "
	}
	return ""
}

// readKeys fills a tagged struct from the mapping n, and reports whether it found no problems. The
// argument to points to the struct. The keys in others are allowed, but left for the caller to
// read.
func (b *binder) readKeys(n *node, path string, to any, others ...string) bool {
	before := b.count
	v := reflect.ValueOf(to).Elem()
	for i, f := range keyFields(v.Type()) {
		others = append(others, f.name)
		if value := n.Present(f.name); value != nil {
			b.bind(f, join(path, f.name), value, v.Field(i))
		}
	}
	if n.Kind != yamltree.Mapping {
		b.add(n.At, path, faultf("its keys are "+strings.Join(others, ", "),
			"expected a mapping, not %v", n.Kind))
	}
	b.knownKeys(n, path, others)
	return b.count == before
}
