// Package paramstruct lists and copies the parameters in the struct of a Go model.
package paramstruct

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// Param is a parameter. Its Index starts at the model's struct, and its Tag is followed by the tags
// of the groups that contain it.
type Param struct {
	reflect.StructField
	// Path is the name in a scenario without "params.", such as "contacts.home".
	Path string
	// Group is the path of the parameter's group, or empty.
	Group string
}

// List returns the parameters of a struct in order, with each group replaced by its members.
func List(t reflect.Type) ([]Param, error) {
	return membersOf(Param{StructField: reflect.StructField{Type: t}})
}

func membersOf(group Param) (list []Param, _ error) {
	for field := range group.Type.Fields() {
		if !field.IsExported() {
			continue
		}
		name := cmp.Or(field.Tag.Get("param"), strings.ToLower(field.Name))
		p := Param{StructField: field, Path: name, Group: group.Path}
		if group.Path != "" {
			p.Path = group.Path + "." + name
			p.Index = slices.Concat(group.Index, field.Index)
			p.Tag = reflect.StructTag(fmt.Sprintf("param:%q %s %s", name, field.Tag, group.Tag))
		}
		isGroup := IsGroup(field.Type)
		if (isGroup || p.Group != "") && strings.ContainsAny(name, ".[]") {
			return nil, fmt.Errorf("parameter %s: remove the dots and brackets from %q", p.Path, name)
		}
		if !isGroup {
			list = append(list, p)
			continue
		}
		if _, has := field.Tag.Lookup("default"); has {
			return nil, fmt.Errorf("group %s: move the tag default to its members", p.Path)
		}
		members, err := membersOf(p)
		if err != nil {
			return nil, err
		}
		list = append(list, members...)
	}
	return list, nil
}

// IsGroup reports whether a field of type t is a group of parameters: a struct with exported fields
// that is neither a file nor a streamed table.
func IsGroup(t reflect.Type) bool {
	type streamed interface{ RowType() reflect.Type }
	if t.Kind() != reflect.Struct || t == reflect.TypeFor[sim.File]() {
		return false
	}
	return !t.Implements(reflect.TypeFor[streamed]()) &&
		slices.ContainsFunc(slices.Collect(t.Fields()), reflect.StructField.IsExported)
}

// Unshare replaces the slices in a parameter by copies, so that a setup may change them.
func Unshare(param reflect.Value) {
	if param.Type() == reflect.TypeFor[sim.File]() {
		param = param.FieldByName("Data")
	}
	if param.Kind() == reflect.Slice && !param.IsNil() {
		param.Set(reflect.AppendSlice(reflect.MakeSlice(param.Type(), 0, param.Len()), param))
	}
	if IsList(param.Type()) && IsList(param.Type().Elem()) {
		for i := range param.Len() {
			Unshare(param.Index(i))
		}
	}
}

// IsList reports whether t is a slice or an array.
func IsList(t reflect.Type) bool { return t.Kind() == reflect.Slice || t.Kind() == reflect.Array }
