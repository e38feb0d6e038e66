package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario"
)

// definitions holds all templates as they were written, and finds their ancestors.
type definitions struct {
	source *sources
	list   []*definition
}

// definition is a template as it was written.
type definition struct {
	name string
	node scenario.Node
	// line holds the definition's ancestors, parents before children, and then the definition
	// itself. It is nil until trace has computed it.
	line     []*definition
	visiting bool
	extended bool
	// incomplete is set if a problem has hidden an ancestor, or some of what the definition declares.
	incomplete bool
}

func (defs *definitions) named(name string) *definition {
	return firstWith(defs.list, func(d *definition) bool { return d.name == name })
}

func (defs *definitions) names() []string {
	return namesOf(defs.list, func(d *definition) string { return d.name })
}

// namedAt returns the definition that a node names, or nil.
func (defs *definitions) namedAt(node scenario.Node) *definition {
	name := defs.source.resolved(node).Text()
	d := defs.named(name)
	defs.source.refs.value(node, analysis.TemplateKind.Named(name))
	if d == nil && node.IsText() {
		node.Errorf(spelling.Help(name, "templates", defs.names()), "unknown template %q", name)
	}
	return d
}

// trace finds the ancestors of a definition.
func (defs *definitions) trace(d *definition) {
	if d.line != nil {
		return
	}
	d.visiting = true
	var line []*definition
	before := defs.source.doc.Problems()
	parents := d.node.Get("extends").Items()
	d.incomplete = d.incomplete || defs.source.doc.Problems() > before
	for _, item := range parents {
		parent := defs.namedAt(item)
		if parent != nil && parent.visiting {
			item.Errorf("remove one extends", "%s extends itself", parent.name)
		}
		if parent == nil || parent.visiting {
			d.incomplete = true
			continue
		}
		defs.trace(parent)
		parent.extended = true
		line = append(line, slices.DeleteFunc(slices.Clone(parent.line), func(a *definition) bool {
			return slices.Contains(line, a)
		})...)
		if len(line) > maxAncestors {
			item.Errorf("merge some", "a template has at most %d ancestors", maxAncestors)
			line = nil
		}
	}
	d.line = append(line, d)
	d.visiting = false
}
