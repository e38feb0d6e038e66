package platform

import (
	"reflect"

	"github.com/simnode/simnode/internal/rules/script"
)

// argument compiles one argument of a member. It returns nil for an optional one that is left out.
// The law is nil unless the argument may be the length of a wait.
func (s *Slot) argument(
	c *script.Call, a argument, use *Use, first bool, m *Member,
) (value *script.Expr, law *script.Law) {
	text, hasDefault := a.tag.Lookup("default")
	choices := m.choices
	if !first || choices.Texts == nil {
		choices = script.Choices{Texts: words(a.tag.Get("enum"))}
	}
	compile := func() *script.Expr { return c.ArgAmong(a.Name, a.Type, choices) }
	switch {
	case !c.Has(a.Name) && hasDefault:
		return s.compiler.values.fixed(s.at.With(text), script.Want{Type: a.Type, Choices: choices}), nil
	case !c.Has(a.Name) && a.tag.Get("optional") == "yes":
		return nil, nil
	case a.Type.Layout != nil && a.Type.Layout == s.layoutOf(reflect.TypeFor[Message]()):
		value := c.Any(a.Name, a.Type)
		use.Message = s.compiler.messages.ofType(value.Type)
		if use.Message == nil && value.OK() {
			return c.Report("create one by calling its name; declare it under messages",
				"%s needs a message, not %v", c.Name, value.Type), nil
		}
		return value, nil
	case m.takesTime(a):
		value, law = s.compiler.scripts.Law(compile)
	default:
		value = compile()
		if m.run != nil && value.Type.Kind != script.Record {
			s.keeps(value)
		}
	}
	s.compiler.refs.argument(s, value)
	if limit, bounded := s.limitOf(a.tag, a.Type); bounded && value.OK() {
		value = limit.enforce(limit.postponed(value, c.Place), func(f *script.Frame, problem string) {
			c.Fail(f, "%s of %s: %s", a.Name, c.Name, problem)
		})
	}
	return value, law
}

// takesTime reports whether the member is a part's command, and the argument a time.
func (m *Member) takesTime(a argument) bool {
	isTime := a.Held == script.AsTicks || a.tag.Get("unit") == "s"
	return isTime && m.run != nil && !m.slot.part.service
}

// waitOf returns the wait whose length is an argument of the command.
func (m *Member) waitOf(argument string) *wait {
	if m.waits == nil {
		m.waits = map[string]*wait{}
	}
	if m.waits[argument] == nil {
		m.waits[argument] = m.slot.template.newWait(m.slot.name + "." + m.name + "." + argument)
	}
	return m.waits[argument]
}

// forgetUnlessMany is for a call whose length is not random.
func (w *wait) forgetUnlessMany(f *script.Frame) {
	if w.isRecorded() && w.isRedrawn && !w.isMany {
		w.forget(platformOf(f))
	}
}
