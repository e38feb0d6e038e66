package tagcheck

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// param is a parameter or a column. Its tags are followed by those of its groups.
type param struct {
	reflect.StructField
	owner    reflect.Type
	path     string
	isColumn bool
}

// promises returns a refusal for each tag added or fork that cannot do what it says.
func promises(t reflect.Type) (warnings []string) {
	all := paramsOf(t, "", "")
	for _, p := range all {
		var flaws []string
		if p.isColumn && p.Tag.Get("fork") == "no" {
			flaws = append(flaws, `fork:"no" has no effect on a column: put it on the table`)
		}
		if p.isAdded() && !p.hasZeroDefault() && !p.needsAddition(all) {
			flaws = append(flaws, fmt.Sprintf(`added:"yes" says that earlier scenarios do not change, `+
				"but they get the default %q: make zero the default and the old behaviour, let it need "+
				"another addition, or remove the tag", p.Tag.Get("default")))
		}
		warnings = append(warnings, findings{flaws: flaws}.about(p.owner, p.StructField)...)
	}
	return warnings
}

func paramsOf(t reflect.Type, prefix string, inherited reflect.StructTag) (list []param) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		if !f.IsExported() {
			continue
		}
		path := prefix + cmp.Or(f.Tag.Get("param"), strings.ToLower(f.Name))
		f.Tag += " " + inherited
		list = append(list, param{f, t, path, false})
		inner, isTable := contents(f.Type)
		if !isTable {
			list = append(list, paramsOf(inner, path+".", f.Tag)...)
		} else if inner.Kind() == reflect.Struct {
			for _, column := range reflect.VisibleFields(inner) {
				list = append(list, param{column, inner, path + "." + column.Tag.Get("col"), true})
			}
		}
	}
	return list
}

func (p param) isAdded() bool { return p.Tag.Get("added") == "yes" }

// hasZeroDefault reports whether the default is missing, empty, false, or a zero in any unit.
func (p param) hasZeroDefault() bool {
	text := strings.TrimSpace(p.Tag.Get("default"))
	switch kind := p.Type.Kind(); {
	case text == "" || kind == reflect.Array:
		return !strings.ContainsAny(text, "123456789")
	case kind == reflect.String:
		return false
	case kind == reflect.Bool:
		return !isIn("true yes on 1", strings.ToLower(text))
	case kind == reflect.Slice:
		return text == "[]"
	}
	rest := strings.TrimLeft(text, "+-0.:")
	return rest == "" || (rest != text && !strings.ContainsAny(rest[:1], "123456789"))
}

// needsAddition reports whether p is used only in scenarios that set an addition. A column with
// any condition is read only in those.
func (p param) needsAddition(all []param) bool {
	needs := p.Tag.Get("needs")
	if p.isColumn {
		return needs != ""
	}
	words := strings.FieldsFunc(needs, func(r rune) bool { return strings.ContainsRune(",|<>= ", r) })
	return slices.ContainsFunc(all, func(other param) bool {
		return other.isAdded() && slices.ContainsFunc(words, func(word string) bool {
			return word == other.path || strings.HasPrefix(word, other.path+".")
		})
	})
}
