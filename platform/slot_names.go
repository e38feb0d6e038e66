package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario"
)

// This file lets a part tell the editor how it depends on the names in a scenario.

// Refers declares that a value within a setting holds one or more names which the part looks up
// itself, so that the editor can rename them. The kind is as for the tag names; see DefinePart.
// With the kind "choice", the names are among those of the part's own DeclareChoices.
func (s *Slot) Refers(node scenario.Node, kind string) {
	r := s.compiler.refs
	if r == nil {
		return
	}
	if analysis.Kind(kind) == analysis.ChoiceKind {
		r.useChoices(s, node)
		return
	}
	r.later = append(r.later, func() { r.useAll(node, analysis.Kind(kind)) })
}

// DeclareChoices says that a setting lists names which belong to this part, as the states of a
// machine do. The editor then renames each name together with the attribute, signal, gauge and value
// of Member.Choices that has the name. An attribute or signal may have one of the prefixes before
// the name.
func (s *Slot) DeclareChoices(list scenario.Node, prefixes ...string) {
	a := s.compiler.analysis
	if a == nil {
		return
	}
	for _, item := range singleValues(list) {
		if at, ok := item.Position(0); ok && !slices.Contains(a.Choices, at.Field) {
			a.Choices = append(a.Choices, at.Field)
		}
	}
	s.compiler.refs.declareChoices(s, list, prefixes)
}

// DeclareShared says that a setting holds a name on which parts only have to agree, as radios do
// on a network. The kind is a noun of your own, such as "network". Equal names of one kind are
// renamed together.
func (s *Slot) DeclareShared(node scenario.Node, kind string) {
	s.compiler.refs.declareShared(node, analysis.Kind(kind))
}

// NameOr returns the text of a setting or, if the setting is omitted, the name of the part. Use
// NameOr where the name affects results, as the name of a random stream does. Before the editor
// renames the part, it writes the old name into the setting.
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

// namesKind returns the value of a setting's struct tag "names".
func (s *Slot) namesKind(setting string) analysis.Kind {
	for _, f := range settingFields(s.part.settings) {
		if settingName(f) == setting {
			return analysis.Kind(f.Tag.Get("names"))
		}
	}
	return ""
}
