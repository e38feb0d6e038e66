package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// DefineSignal declares a signal of the part, for rules such as "on: eye.found".
func DefineSignal[T any](s *Slot, name, doc string) Signal[T] {
	s.mustBePart("DefineSignal")
	return Signal[T]{s.addSignal(name, doc, s.layoutOf(reflect.TypeFor[T]()))}
}

func (s *Slot) addSignal(name, doc string, layout *script.Layout) *signal {
	if slices.ContainsFunc(s.signals, func(o *signal) bool { return o.name == name }) {
		s.Errorf("choose another name", "%s has two events called %q", s, name)
	}
	s.signals = append(s.signals, &signal{name: name, doc: doc, layout: layout})
	return s.signals[len(s.signals)-1]
}

// DefineCommonSignal declares a signal that a platform of any template can raise, for rules such as
// "on: rescued". Parts that declare the same name get the same signal.
func DefineCommonSignal[T any](s *Slot, name, doc string) Signal[T] {
	layout := s.layoutOf(reflect.TypeFor[T]())
	common := s.compiler.common
	s.compiler.refs.commonSignal(s, name)
	for _, o := range common.signals {
		if o.name == name && o.layout == layout {
			return Signal[T]{o}
		}
		if o.name == name {
			s.Errorf("rename this part or, if a setting such as effect names the event, change that setting",
				"the platform or another part has an event called %q, with different fields or units", name)
			return Signal[T]{&signal{}}
		}
	}
	return Signal[T]{common.addSignal(name, doc, layout)}
}
