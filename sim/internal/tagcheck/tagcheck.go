// Package tagcheck finds the struct tags of a model that have no effect.
package tagcheck

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
)

const (
	// known are the tags that simnode reads.
	known = "above added also col default doc enum fork geo hash heading key max min needs of optional " +
		"param required size step stored synonyms table time unit unless was zero"
	// foreign are the tags of libraries that a model is likely to use too.
	foreign = "bson csv db form json mapstructure msgpack parquet protobuf toml validate xml yaml"
	// switches are the tags that act only with the value "yes".
	switches = "added fork hash key optional required table"
)

func isIn(list, word string) bool { return slices.Contains(strings.Fields(list), word) }

// Fields returns a refusal for each misspelt or malformed tag of a struct, and a warning for each
// that may be another library's.
func Fields(t reflect.Type) (warnings []string) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		warnings = append(warnings, review(f.Tag).about(t, f)...)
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
		found := review(f.Tag)
		switch {
		case found.isTagged && !f.IsExported():
			found.flaws = append(found.flaws, "it is unexported, so it gets neither the scenario's value nor "+
				"its default: begin its name with a capital letter, or remove its tags")
		case found.isTagged && isRow && f.Tag.Get("col") == "" && f.Tag.Get("of") == "":
			found.flaws = append(found.flaws, "it has no tag col, so it is not read from the table: "+
				"add one, or remove its other tags")
		case f.IsExported() && !isRow:
			warnings = append(warnings, params(contents(f.Type))...)
		}
		warnings = append(warnings, found.about(t, f)...)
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

// findings describes the tags of one field.
type findings struct {
	// isTagged is set if any of the tags is simnode's.
	isTagged bool
	// flaws say what is wrong.
	flaws []string
	// unknown holds the tags that resemble none of simnode's, and so may be another library's.
	unknown []string
}

func (found findings) about(t reflect.Type, f reflect.StructField) (warnings []string) {
	name := strings.TrimPrefix(t.Name()+"."+f.Name, ".")
	for _, flaw := range found.flaws {
		warnings = append(warnings, warning.Markf(warning.Refused, name, "field %s: %s", name, flaw))
	}
	for _, key := range found.unknown {
		warnings = append(warnings, warning.Markf(warning.UnusedInput, name, "field %s: %s", name, unknown(key)))
	}
	return warnings
}

func unknown(key string) string {
	return fmt.Sprintf("the tag %s is unknown and has no effect: %s",
		key, spelling.Help(key, "tags", strings.Fields(known)))
}

// isMisspelt reports whether a key is one slip of the hand away from a tag of simnode. Short keys
// are that close by chance.
func isMisspelt(key string) bool {
	letters := []rune(strings.ToLower(key))
	return slices.ContainsFunc(strings.Fields(known), func(tag string) bool {
		slips := spelling.Distance(letters, []rune(tag))
		return slips == 0 || (slips == 1 && len(letters) > 2 && len(tag) > 2)
	})
}

// review reads tags as package reflect does.
func review(tags reflect.StructTag) (found findings) {
	flaw := func(format string, args ...any) { found.flaws = append(found.flaws, fmt.Sprintf(format, args...)) }
	var seen []string
	for rest := strings.TrimSpace(string(tags)); rest != ""; rest = strings.TrimLeft(rest, " ") {
		key, after, _ := strings.Cut(rest, ":")
		quoted, err := strconv.QuotedPrefix(after)
		if err != nil || quoted[0] != '"' || key == "" || strings.ContainsAny(key, " \t\n\",;") {
			flaw("its tags cannot be read from `%s` on: "+
				`write each as name:"value", with only a space between them`, rest)
			return found
		}
		switch {
		case isIn(foreign, key):
		case !isIn(known, key) && isMisspelt(key):
			flaw("%s", unknown(key))
		case !isIn(known, key):
			found.unknown = append(found.unknown, key)
		case slices.Contains(seen, key):
			flaw("the second tag %s has no effect: keep one", key)
		case isIn(switches, key) && quoted != `"yes"` && quoted != `"no"`:
			flaw(`%s:%s has no effect: write "yes" or "no"`, key, quoted)
		}
		found.isTagged = found.isTagged || isIn(known, key)
		seen = append(seen, key)
		rest = after[len(quoted):]
	}
	return found
}
