package scenario

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// The members of a group are ordinary parameters with names such as "contacts.home". Only the
// scenario's tree and its schema are nested.

// givenParam returns the entry that gives a parameter its value, or nil.
func (t *tree) givenParam(name string) *entry {
	section := t.root.Present("params")
	for section.Get(name) == nil {
		group, rest, nested := strings.Cut(name, ".")
		if !nested {
			return nil
		}
		section = section.Present(group)
		name = rest
	}
	return section.Get(name)
}

// keys returns the keys that lead from the top of a scenario to a parameter.
func (f *field) keys() []string {
	if f.group == "" {
		return []string{"params", f.name}
	}
	return splitPath("params." + f.name)
}

// keysBelow returns the keys of "params" or of the group at path, and nil for any other path.
func (ps *paramSet) keysBelow(path string) (below []string) {
	steps := splitPath(path)
	n := len(steps)
	for _, f := range ps.fields {
		keys := f.keys()
		if len(keys) > n && slices.Equal(keys[:n], steps) && !slices.Contains(below, keys[n]) {
			below = append(below, keys[n])
		}
	}
	return below
}

// isGroup reports whether a path such as "params.contacts" names a group.
func (ps *paramSet) isGroup(path string) bool {
	return strings.HasPrefix(path, "params.") && ps.keysBelow(path) != nil
}

// checkParamKeys reports the unknown keys in the section at path, and in the groups below it.
func (b *binder) checkParamKeys(section *node, path string) {
	keys := b.keysBelow(path)
	b.knownKeys(section, path, keys)
	for _, key := range keys {
		inner := path + "." + key
		switch n := section.Present(key); {
		case n == nil || !b.isGroup(inner):
		case n.Kind == yamltree.Mapping:
			b.checkParamKeys(n, inner)
		default:
			b.add(n.At, inner, faultf("its keys are "+strings.Join(b.keysBelow(inner), ", "),
				"expected a mapping, not %v", n.Kind))
		}
	}
}

// setMembers overrides the members of a group that the mapping v names, and keeps the others.
func (b *binder) setMembers(at place, group string, v *node) *fault {
	for _, e := range v.Entries {
		if f := b.set(at, group+"."+e.Key, e.Value); f != nil {
			return f
		}
	}
	return nil
}

// groupSchema returns the schema of "params" or of the group at path.
func (ps *paramSet) groupSchema(path string) object {
	properties := object{}
	for _, key := range ps.keysBelow(path) {
		inner := path + "." + key
		if f := ps.paramAt(inner); f != nil {
			properties[key] = f.schema()
		} else {
			properties[key] = ps.groupSchema(inner)
		}
	}
	return object{
		"type": []string{"object", "null"}, "additionalProperties": false, "properties": properties,
	}
}

// paramAt returns the parameter with a path such as "params.contacts.home", or nil.
func (ps *paramSet) paramAt(path string) *field {
	for _, f := range ps.fields {
		if "params."+f.name == path {
			return f
		}
	}
	return nil
}
