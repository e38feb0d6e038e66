package scenario

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// setFlag is the file name in the place of a value that comes from an override.
const setFlag = "--set"

// splitPath splits "params.report[2]" or "params.report.2" into its steps.
func splitPath(path string) []string {
	path = strings.ReplaceAll(strings.ReplaceAll(path, "[", "."), "]", "")
	if path == "" {
		return nil
	}
	return strings.Split(path, ".")
}

// applySets applies the overrides of the model if only is "model", and all other overrides if only
// is empty. Unknown keys are reported later, when all keys are checked.
func (b *binder) applySets(only string) {
	for _, s := range b.options.Set {
		path, value, ok := strings.Cut(s, "=")
		path = strings.TrimSpace(path)
		at := place{File: setFlag}
		if (path == "model") != (only == "model") {
			continue
		}
		if !ok || path == "" {
			b.add(at, join("", s), malformedOverride("missing %s", missingPart(ok)))
			continue
		}
		if !isPath(path) {
			b.add(at, join("", path), malformedOverride("%s is not a valid path", quote(path)))
			continue
		}
		v := b.parseSet(at, path, value)
		if v == nil {
			continue
		}
		b.checkPercentSign(path, v)
		if f := b.set(at, path, v); f != nil {
			b.add(at, path, f)
		}
	}
}

// isPath reports whether s is a well-formed path.
func isPath(s string) bool {
	steps := splitPath(s)
	odd := func(r rune) bool { return !unicode.IsPrint(r) || r == utf8.RuneError }
	return len(s) <= 200 && len(steps) > 0 && !slices.Contains(steps, "") && !strings.ContainsFunc(s, odd)
}

func missingPart(hasSign bool) string {
	if hasSign {
		return "path before \"=\""
	}
	return "\"=\""
}

// parseSet parses the value of an override, and sets the place of all its nodes to at.
func (t *tree) parseSet(at place, path, value string) *node {
	if len(value) > yamltree.MaxBytes {
		t.add(at, path, faultf("", "the value is larger than %s", bytesize.MiB(yamltree.MaxBytes)))
		return nil
	}
	var r problemList
	v := parseYAML(at.File, []byte(value), &r)
	for _, p := range r.list {
		t.add(at, path, faultf(p.Help, "%s", p.Text))
	}
	if v == nil || r.count > 0 {
		return nil
	}
	v.MoveTo(at)
	return v
}

// set stores v at path, creating any missing sections.
func (b *binder) set(at place, path string, v *node) *fault {
	if v.Kind == yamltree.Mapping && b.isGroup(path) {
		return b.setMembers(at, path, v)
	}
	steps := b.steps(path)
	n := b.root
	for i, step := range steps[:len(steps)-1] {
		if next := n.Child(step); next != nil && next.Kind != yamltree.Null {
			n = next
			continue
		}
		next := b.defaultList(steps[:i+1])
		if next == nil {
			next = &node{Kind: yamltree.Mapping, At: at}
		}
		if f := n.Put(at, step, next); f != nil {
			return f
		}
		n = next
	}
	return n.Put(at, steps[len(steps)-1], v)
}

// defaultList returns the default of the list parameter at steps, so that an override can set its
// elements. It returns nil if there is none.
func (ps *paramSet) defaultList(steps []string) *node {
	f := ps.paramAt(strings.Join(steps, "."))
	if f == nil || f.kind != listField || !f.hasDefault {
		return nil
	}
	n := f.defaultList()
	n.MoveTo(place{File: setFlag})
	return n
}

func malformedOverride(format string, args ...any) *fault {
	return faultf("write path=value, as in ", format, args...).Advise(diagnosis.Set("params.radars=10"))
}
