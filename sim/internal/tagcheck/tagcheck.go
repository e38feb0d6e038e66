// Package tagcheck finds the struct tags of a model that have no effect.
package tagcheck

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/warning"
)

const (
	// known are the tags that simnode reads.
	known = "above added also col default doc enum fork geo hash heading key max min needs of optional " +
		"param required size step stored synonyms table time unit unless was zero"
	// foreign are the tags of libraries that a model is likely to use too.
	foreign = "bson csv db json mapstructure msgpack parquet protobuf toml validate xml yaml"
	// switches are the tags that act only with the value "yes".
	switches = "added fork hash key optional required table"
)

func isIn(list, word string) bool { return slices.Contains(strings.Fields(list), word) }

// Fields returns a warning for each misspelt or malformed tag of a struct.
func Fields(t reflect.Type) (warnings []string) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		_, flaws := review(f.Tag)
		warnings = append(warnings, about(t, f, flaws)...)
	}
	return warnings
}

// Params is Fields for the parameters of a model, their groups and the rows of their tables. It
// also names the tagged fields that no scenario can set, and the tags that cannot keep their promise.
func Params(t reflect.Type) []string { return append(params(t, false), promises(t)...) }

func params(t reflect.Type, isRow bool) (warnings []string) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		isTagged, flaws := review(f.Tag)
		switch {
		case isTagged && !f.IsExported():
			flaws = append(flaws, "it is unexported, so it gets neither the scenario's value nor "+
				"its default: begin its name with a capital letter")
		case isTagged && isRow && f.Tag.Get("col") == "" && f.Tag.Get("of") == "":
			flaws = append(flaws, "it has no tag col, so it is not read from the table: add one")
		case f.IsExported() && !isRow:
			warnings = append(warnings, params(contents(f.Type))...)
		}
		warnings = append(warnings, about(t, f, flaws)...)
	}
	return warnings
}

// contents returns the type of the rows of a table, or else t.
func contents(t reflect.Type) (_ reflect.Type, isRow bool) {
	if t.Kind() == reflect.Slice {
		return t.Elem(), true
	}
	if rows, ok := reflect.New(t).Interface().(interface{ RowType() reflect.Type }); ok {
		return rows.RowType(), true
	}
	return t, false
}

func about(t reflect.Type, f reflect.StructField, flaws []string) (warnings []string) {
	name := strings.TrimPrefix(t.Name()+"."+f.Name, ".")
	for _, flaw := range flaws {
		warnings = append(warnings, warning.Markf(warning.WrongTag, name, "field %s: %s", name, flaw))
	}
	return warnings
}

// review reads tags as package reflect does, and reports whether any of them is simnode's.
func review(tags reflect.StructTag) (isTagged bool, flaws []string) {
	var seen []string
	for rest := strings.TrimSpace(string(tags)); rest != ""; rest = strings.TrimLeft(rest, " ") {
		key, after, _ := strings.Cut(rest, ":")
		quoted, err := strconv.QuotedPrefix(after)
		if err != nil || quoted[0] != '"' || key == "" || strings.ContainsAny(key, " \t\n\",;") {
			return isTagged, append(flaws, fmt.Sprintf("its tags cannot be read from `%s` on: "+
				`write each as name:"value", with only a space between them`, rest))
		}
		switch {
		case isIn(foreign, key):
		case !isIn(known, key):
			flaws = append(flaws, fmt.Sprintf("the tag %s is unknown and has no effect: %s",
				key, spelling.Help(key, "tags", strings.Fields(known))))
		case slices.Contains(seen, key):
			flaws = append(flaws, fmt.Sprintf("the second tag %s has no effect: keep one", key))
		case isIn(switches, key) && quoted != `"yes"` && quoted != `"no"`:
			flaws = append(flaws, fmt.Sprintf(`%s:%s has no effect: write "yes" or "no"`, key, quoted))
		}
		isTagged = isTagged || isIn(known, key)
		seen = append(seen, key)
		rest = after[len(quoted):]
	}
	return isTagged, flaws
}
