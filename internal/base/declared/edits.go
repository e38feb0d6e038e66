package declared

import (
	"reflect"
	"slices"
	"strings"
)

// Edits is what the author of a model has said about its edits, in the order of the calls.
type Edits struct {
	Renames     []Rename
	Drops       []Name
	Conversions []Conversion
}

// Name identifies a declaration, or a field or a column of one.
type Name struct {
	// Sort is a word such as "kind" or "column".
	Sort string
	Name string
	// Owner is set for a field or a column. It is the present name of the declaration, with its sort.
	Owner string
}

// String returns the name as authors and messages write it.
func (n Name) String() string {
	if n.Owner == "" {
		return n.Sort + " " + n.Name
	}
	return n.Sort + " " + n.Name + " of " + n.Owner
}

// Rename gives a declaration another name.
type Rename struct {
	// Mark is stored with a run, to which the rename then no longer applies.
	Mark string
	Was  Name
	Now  string
}

// Conversion computes the values of a declaration from the stored ones.
type Conversion struct {
	// Mark is stored with a run, to which the conversion then no longer applies.
	Mark string
	// Owner is the present name of the declaration, with its sort.
	Owner    string
	Old, New reflect.Type
	// Run takes the encodings of an Old and a New, and returns the latter as the author's function
	// has left it. That function may panic.
	Run func(old, now []byte) ([]byte, error)
}

// Marks returns what a run must store, so that each edit applies to it only once.
func (e Edits) Marks() (marks []string) {
	for _, r := range e.Renames {
		marks = append(marks, r.Mark)
	}
	for _, c := range e.Conversions {
		marks = append(marks, c.Mark)
	}
	return marks
}

// Since leaves out the edits that a stored run has behind it. A drop always stays, since it
// concerns only what the program lacks.
func (e Edits) Since(marks []string) Edits {
	left := slices.Clone(marks)
	isApplied := func(mark string) bool {
		i := slices.Index(left, mark)
		if i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
		return i >= 0
	}
	since := Edits{Drops: e.Drops}
	for _, r := range e.Renames {
		if !isApplied(r.Mark) {
			since.Renames = append(since.Renames, r)
		}
	}
	for _, c := range e.Conversions {
		if !isApplied(c.Mark) {
			since.Conversions = append(since.Conversions, c)
		}
	}
	return since
}

// Renamed returns a name after all renames.
func (e Edits) Renamed(n Name) Name {
	for _, r := range e.Renames {
		if r.Was == n {
			n.Name = r.Now
		}
	}
	return n
}

// Swarm is the sort of the owner of a field in the state of a swarm's agents.
const Swarm = "swarm"

// IsDropped reports whether the author has dropped a name, which must come from Renamed.
func (e Edits) IsDropped(n Name) bool { return slices.Contains(e.Drops, n) }

// EachElement is the step of a path that leads into an array or a slice.
const EachElement = "[]"

// Steps splits a path such as "Beds[].Since" into the names of fields and EachElement.
func Steps(path string) []string {
	path = strings.ReplaceAll(path, EachElement, "."+EachElement)
	return strings.FieldsFunc(path, func(r rune) bool { return r == '.' })
}

// FieldOf returns the stored field of a name, if t is a struct that has one.
func FieldOf(t reflect.Type, name string) (reflect.StructField, bool) {
	if t != nil && t.Kind() == reflect.Struct {
		for f := range t.Fields() {
			if f.Name == name && IsStored(f) {
				return f, true
			}
		}
	}
	return reflect.StructField{}, false
}

// Part returns the type to which one step of a path leads from t, or nil.
func Part(t reflect.Type, step string) reflect.Type {
	isList := t != nil && (t.Kind() == reflect.Array || t.Kind() == reflect.Slice)
	if isList && step == EachElement {
		return t.Elem()
	}
	f, _ := FieldOf(t, step)
	return f.Type
}
