package platform

import (
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario"
)

// The files compile_analysis*.go fill in the analysis for the editor. Unless one is requested,
// compilation.analysis and compilation.refs are nil.

// beginAnalysis prepares for the analysis, if the document asks for one.
func (c *compiler) beginAnalysis() {
	c.analysis = c.doc.Analysis()
	if c.analysis == nil {
		return
	}
	if c.analysis.Request.WithReferences {
		c.refs = newReferences(c)
		c.source.refs = c.refs
		c.scripts.Observer = scriptObserver{c.refs}
	}
	c.doc.CompleteAnalysisWith(c.completeAnalysis)
}

// completeAnalysis adds what can wait until the whole scenario is compiled.
func (c *compiler) completeAnalysis() {
	for _, side := range sideColours(c.world.sides.names) {
		c.analysis.Sides = append(c.analysis.Sides, analysis.Side(side))
	}
	for _, d := range c.definitions.list {
		c.analysis.Templates = append(c.analysis.Templates, c.describeTemplate(d))
	}
	newSuggester(c).suggestAll()
	if c.refs != nil {
		c.analysis.References = c.refs.complete()
	}
}

// startsFew reports whether the editor wants to start a few platforms, even despite problems.
func (c *compilation) startsFew() bool {
	return c.analysis != nil && c.analysis.Request.Start != nil
}

// starts reports whether the platform with an ID takes part in the run.
func (c *compilation) starts(id int) bool {
	return !c.startsFew() || slices.Contains(c.analysis.Request.Start, strconv.Itoa(id))
}

func (c *compiler) describeTemplate(d *definition) analysis.Template {
	ancestors := d.line[:len(d.line)-1]
	t := analysis.Template{
		Name:      d.name,
		Doc:       strings.Join(d.node.Get("doc").Words(), " "),
		Included:  d.node.Included(),
		Ancestors: []string{},
		Inherited: c.unbuiltTemplate(ancestors).mergedValues(),
		Merged:    c.unbuiltTemplate(d.line).mergedValues(),
	}
	for _, ancestor := range ancestors {
		t.Ancestors = append(t.Ancestors, ancestor.name)
	}
	if side := lastWritten(d.line, "side"); side.IsText() {
		t.Side = c.source.resolved(side).Text()
	}
	if t.Included {
		t.File = d.node.Key().Where()
		t.Value = asWritten(d.node)
	}
	return t
}

// unbuiltTemplate merges a line of definitions, but installs no part and declares nothing.
func (c *compiler) unbuiltTemplate(line []*definition) *template {
	t := &template{world: c.world, compiler: c, line: line}
	for _, d := range line {
		t.addParts(d.node.Get("parts").Entries())
	}
	t.findParts()
	return t
}

// lastWritten returns the value of a key in the last definition that has one.
func lastWritten(line []*definition, key string) scenario.Node {
	for _, d := range slices.Backward(line) {
		if node := d.node.Get(key); node.Exists() {
			return node
		}
	}
	return scenario.Node{}
}

// mergedValues returns the values that a template has from its line of definitions.
func (t *template) mergedValues() (values analysis.Mapping) {
	for _, key := range templateKeyNames() {
		last := lastWritten(t.line, key)
		var value analysis.Value
		switch {
		case !last.Exists() || slices.Contains([]string{"extends", "doc", "rules", "process"}, key):
			continue
		case key == "parts":
			value = t.mergedParts()
		case key == "group":
			value = t.mergedGroups()
		case last.IsMapping():
			value = asMapping(t.merged(key))
		default:
			value = asWritten(last)
		}
		values = append(values, analysis.Entry{Key: key, Value: value})
	}
	return values
}

func (t *template) mergedParts() (parts analysis.Mapping) {
	for _, s := range t.slots {
		parts = append(parts, analysis.Entry{Key: s.name, Value: asMapping(s.settings)})
	}
	return parts
}

func (t *template) mergedGroups() analysis.List {
	var groups []scenario.Node
	for _, d := range t.line {
		groups = append(groups, d.node.Get("group").Items()...)
	}
	return asList(groups)
}

func asWritten(node scenario.Node) analysis.Value {
	switch {
	case node.IsText():
		return analysis.Scalar(node.Text())
	case node.IsList():
		return asList(node.Items())
	}
	return asMapping(node.Entries())
}

func asList(items []scenario.Node) analysis.List {
	list := analysis.List{}
	for _, item := range items {
		list = append(list, asWritten(item))
	}
	return list
}

func asMapping(entries []scenario.Entry) (mapping analysis.Mapping) {
	for _, e := range entries {
		mapping = append(mapping, analysis.Entry{Key: e.Key, Value: asWritten(e.Value)})
	}
	return mapping
}
