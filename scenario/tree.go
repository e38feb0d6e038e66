package scenario

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// tree is the YAML of a scenario, with the problems that have been found in it.
type tree struct {
	problemList
	file string
	root *node
}

// section returns a top-level section of the file, or an empty one if it is missing. A value that
// is not a mapping is reported and treated as empty.
func (t *tree) section(name string) *node {
	if n := t.root.Present(name); n != nil && n.Kind == yamltree.Mapping {
		return n
	} else if n != nil {
		t.add(n.At, name, faultf("write its keys below it, indented", "expected a mapping, not %v", n.Kind))
	}
	return &node{Kind: yamltree.Mapping}
}

// text returns the text of a single value.
func (t *tree) text(e *entry, path string) (string, bool) {
	if e.Value.Kind != yamltree.Scalar {
		t.add(e.Value.At, path,
			faultf("set a single value, or remove the line",
				"expected a single value, not %v", e.Value.Kind))
		return "", false
	}
	return e.Value.Text, true
}

// readOverridable calls take with each single value that is given for a top-level key. The flag
// comes last, and so overrides the file. A value from --set is passed even if the flag overrides
// it, so that a mistake in the value is still reported.
func (t *tree) readOverridable(key, flag string, take func(*node)) {
	if e := t.root.Get(key); e != nil && (flag == "" || e.Value.At.File == setFlag) {
		if _, ok := t.text(e, key); ok {
			take(e.Value)
		}
	}
	if flag != "" {
		take(&node{Kind: yamltree.Scalar, At: place{File: "--" + key}, Text: flag})
	}
}

// place returns where the field at path was written. If the field is missing, place falls back to
// the nearest enclosing section, and then to the line that names the model.
func (t *tree) place(path string) place {
	at := place{File: t.file, Line: 1, Column: 1}
	n := t.root
	if e := t.root.Get("model"); e != nil {
		at = e.At
	}
	for _, step := range splitPath(path) {
		next := n.Child(step)
		if next == nil {
			return at
		}
		at = next.At
		if e := n.Get(step); e != nil && next.Kind == yamltree.Mapping {
			at = e.At
		}
		n = next
	}
	return at
}

// reject reports a problem at the place where path was written.
func (t *tree) reject(path, help, format string, args ...any) {
	t.add(t.place(path), path, faultf(help, format, args...))
}

// checkFraction reports a fraction of 1 or more, which was probably meant as a percentage.
func (t *tree) checkFraction(path string, x float64, example string) {
	if x >= 1 {
		t.reject(path, "expected a fraction between 0 and 1, such as "+example, "%v is out of range", x)
	}
}

// checkRepeats reports each duplicate in names. show formats a name for the message.
func (t *tree) checkRepeats(path string, names []string, show func(string) string) {
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			t.reject(fmt.Sprintf("%s[%d]", path, i), "keep one", "%s is given twice", show(name))
		}
	}
}
