package platform

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/scenario"
)

// comparison finds why a value differs between two scenarios, through the params, functions, tables
// and files that the value uses.
type comparison struct {
	was, now referents
	// known holds the causes for each referent that has been compared, or is being compared.
	known map[string][]string
}

// referents holds what values can refer to: params as "params.NAME", functions and tables by name.
type referents map[string]scenario.Node

func newComparison(was, now *sources) *comparison {
	return &comparison{was: was.referents(), now: now.referents(), known: map[string][]string{}}
}

func (src *sources) referents() referents {
	all := referents{}
	for _, e := range src.doc.Section("params").Entries() {
		all["params."+e.Key] = e.Value
	}
	for _, e := range slices.Concat(src.entries("functions"), src.entries("tables")) {
		name, _, _ := strings.Cut(e.Key, "(")
		all[strings.TrimSpace(name)] = e.Value
	}
	return all
}

// resolved is sources.resolved for a single value, without noting the use.
func (r referents) resolved(node scenario.Node) scenario.Node {
	if value, ok := r[node.Text()]; ok && strings.HasPrefix(node.Text(), "params.") {
		return value
	}
	return node
}

// causes returns the paths of what makes two values differ, or nothing if they are the same.
func (c *comparison) causes(was, now scenario.Node) (paths []string) {
	sameKey := func(a, b scenario.Entry) bool { return a.Key == b.Key }
	switch {
	case !was.Exists() && !now.Exists():
	case was.IsText() && now.IsText():
		paths = c.causesOfText(c.was.resolved(was), c.now.resolved(now))
	case was.IsList() && now.IsList() && len(was.Items()) == len(now.Items()):
		items := was.Items()
		for i, item := range now.Items() {
			paths = append(paths, c.causes(items[i], item)...)
		}
	case was.IsMapping() && now.IsMapping() && slices.EqualFunc(was.Entries(), now.Entries(), sameKey):
		entries := was.Entries()
		for i, e := range now.Entries() {
			paths = append(paths, c.causes(entries[i].Value, e.Value)...)
		}
	case now.IsText():
		paths = []string{c.now.resolved(now).Path()}
	default:
		paths = []string{cmp.Or(now.Path(), was.Path())}
	}
	return distinct(paths)
}

var paramPattern = regexp.MustCompile(`params[\s)\\]*\.[\s\\]*([\pL_][\pL\d_]*)`)

// drawnTablePattern matches the name of a table from which a script draws.
var drawnTablePattern = regexp.MustCompile(
	`\b(?:choice|empirical)\s*\(\s*(?:table\s*=\s*)?([\pL_][\pL\d_]*)`)

func (c *comparison) causesOfText(was, now scenario.Node) (paths []string) {
	if !sameValue(was, now) {
		return []string{now.Path()}
	}
	for _, g := range paramPattern.FindAllStringSubmatch(now.Text(), -1) {
		paths = append(paths, c.causesOfReferent("params."+g[1])...)
	}
	for _, pattern := range []*regexp.Regexp{callPattern, drawnTablePattern} {
		for _, g := range pattern.FindAllStringSubmatch(now.Text(), -1) {
			paths = append(paths, c.causesOfReferent(g[1])...)
		}
	}
	return paths
}

func (c *comparison) causesOfReferent(name string) []string {
	if paths, ok := c.known[name]; ok {
		return paths
	}
	c.known[name] = nil
	was, now := c.was[name], c.now[name]
	if was.Path() == now.Path() {
		c.known[name] = c.causes(was, now)
	} else { // the path of a function holds its parameters
		c.known[name] = []string{cmp.Or(now.Path(), was.Path())}
	}
	return c.known[name]
}

// sameValue compares two single values: files by their content, and quantities in any unit.
func sameValue(a, b scenario.Node) bool {
	first, isFile := a.FileHash()
	if second, alsoFile := b.FileHash(); isFile && alsoFile {
		return first == second
	}
	if a.Text() == b.Text() {
		return true
	}
	for _, unit := range []string{"", "m", "s", "W", "deg", "m/s", "1/s", "kg"} {
		if x, ok := a.Quantity(unit); ok {
			y, ok := b.Quantity(unit)
			return ok && x == y
		}
	}
	return false
}

// distinct sorts texts, and drops repeated ones.
func distinct(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}
