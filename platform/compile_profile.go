package platform

import (
	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/internal/rules/script"
)

// In a profiled run, the functions of parts and rules are wrapped in timers as they are declared.
// Otherwise their labels are nil, and the functions stay as they are.

// label returns the part's label in the profile, or nil.
func (s *Slot) label() *profile.Label {
	if s.profiled == nil && s.compiler.doc.Profiled() {
		s.profiled = &profile.Label{
			Kind:  s.template.name,
			Name:  s.name,
			Place: s.at.Key().Where(),
			Class: profile.Part,
		}
	}
	return s.profiled
}

// setLabel gives the rule its label in the profile, if the run has one.
func (r *rule) setLabel(t *template) {
	if t.compiler.doc.Profiled() {
		r.label = &profile.Label{
			Kind:  t.name,
			Name:  r.name[len(t.name)+1:],
			Place: r.node.Where(),
			Class: profile.Rule,
		}
	}
}

// timeTrigger times the condition or the rate of a compiled rule.
func (r *rule) timeTrigger() {
	r.await = timed(r.label, r.await)
	if r.label == nil || r.when == nil || r.when.Const {
		return
	}
	when := *r.when // a variable's expression is shared by all its uses
	when.Bool = timedExpr(r.label, when.Bool)
	when.Next = timedExpr(r.label, when.Next)
	r.when = &when
}

func timed(l *profile.Label, f func(*Platform)) func(*Platform) {
	if l == nil || f == nil {
		return f
	}
	return func(p *Platform) {
		timer := p.context.Timer()
		outer := timer.Enter(l)
		f(p)
		timer.Leave(outer)
	}
}

func timedWith[A any](l *profile.Label, f func(*Platform, A)) func(*Platform, A) {
	if l == nil || f == nil {
		return f
	}
	return func(p *Platform, argument A) {
		timer := p.context.Timer()
		outer := timer.Enter(l)
		f(p, argument)
		timer.Leave(outer)
	}
}

func timedTest(l *profile.Label, f func(*Platform) bool) func(*Platform) bool {
	if l == nil || f == nil {
		return f
	}
	return func(p *Platform) bool {
		timer := p.context.Timer()
		defer timer.Leave(timer.Enter(l))
		return f(p)
	}
}

func timedExpr[R any](l *profile.Label, f func(*script.Frame) R) func(*script.Frame) R {
	if f == nil {
		return nil
	}
	return func(frame *script.Frame) R {
		timer := platformOf(frame).context.Timer()
		defer timer.Leave(timer.Enter(l))
		return f(frame)
	}
}
