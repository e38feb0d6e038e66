package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// selectTemplates implements World.Select.
func (c *compiler) selectTemplates(templates ...Template) Selection {
	s := &selection{templates: []string{}, aboard: true}
	for _, t := range templates {
		s.templates = append(s.templates, c.world.TemplateName(t))
	}
	c.selections = append(c.selections, s)
	return Selection{s}
}

func (c *compiler) selection(node scenario.Node) Selection {
	s := &selection{}
	for _, item := range node.Items() {
		name := c.source.resolved(item).Text()
		is := func(typeName string) (uint64, bool) {
			e := c.names.global(name, script.HandleOf(typeName))
			if e != nil && e.Type == script.HandleOf(typeName) {
				c.refs.value(item, analysis.Kind(typeName).Named(name))
				return e.Handle(nil), true
			}
			return 0, false
		}
		if c.definitions.named(name) != nil {
			c.refs.value(item, analysis.TemplateKind.Named(name))
			s.templates = append(s.templates, name)
		} else if side, ok := is(sideName); ok {
			s.sides |= 1 << side
		} else if group, ok := is(groupName); ok {
			s.groups |= Group(group).bit()
		} else if relation, ok := is(relationName); ok {
			s.relations |= 1 << relation
			c.deferred.later = append(c.deferred.later, func() {
				if !s.idle {
					c.checkRelation(item, s, Relation(relation))
				}
			})
		} else if item.IsText() {
			names := slices.Concat(c.definitions.names(), c.world.sides.names, c.world.groups,
				relationNames())
			item.Errorf(spelling.Help(name, "", names), "%q is not a template, side, group or relation", name)
		}
	}
	c.selections = append(c.selections, s)
	return Selection{s}
}

func (s *selection) resolve(w *World) {
	for _, t := range w.templates {
		if s.templates == nil || slices.ContainsFunc(s.templates, t.is) {
			s.kinds |= t.kind.Set()
		}
	}
}
