package platform

import (
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario"
)

// This file lets a part tell the editor how it depends on the names in a scenario.

// Refers declares that a value within a setting holds one or more names which the part looks up
// itself, so that the editor can rename them. The kind is as for the tag names; see DefinePart.
func (s *Slot) Refers(node scenario.Node, kind string) {
	r := s.compiler.refs
	if r == nil {
		return
	}
	r.later = append(r.later, func() { r.useAll(node, analysis.Kind(kind)) })
}

// NameOr returns the text of a setting or, if that is left out, the name of the part. Use it where
// the name affects results, as that of a random stream does. Before the editor renames the part, it
// writes the old name into the setting.
func (s *Slot) NameOr(setting string) string {
	c := s.compiler
	if node := s.Setting(setting); node.Exists() {
		return c.source.resolved(node).Text()
	}
	if c.refs != nil {
		is := scenario.Entry{Key: "is", Value: s.Setting("is")}
		beside, _ := is.KeyNode().Position(0)
		c.analysis.Defaults = append(c.analysis.Defaults,
			analysis.Default{Of: s.symbol(), Setting: setting, Beside: beside})
	}
	return s.name
}

func (s *Slot) symbol() analysis.Symbol {
	if s.template == s.compiler.services {
		return analysis.ServiceKind.Named(s.name)
	}
	return analysis.PartKind.In(s.template.name, s.name)
}

// keyNode returns the name of the part where the scenario has it.
func (s *Slot) keyNode() scenario.Node { return scenario.Entry{Key: s.name, Value: s.at}.KeyNode() }

// namesKind returns the tag names of a setting.
func (s *Slot) namesKind(setting string) analysis.Kind {
	for _, f := range settingFields(s.part.settings) {
		if settingName(f) == setting {
			return analysis.Kind(f.Tag.Get("names"))
		}
	}
	return ""
}
