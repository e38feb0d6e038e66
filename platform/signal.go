package platform

import (
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
)

// signal is something that happens in a platform, and that parts and rules can listen to.
type signal struct {
	name, doc string
	layout    *script.Layout
	standard  bool
	// listeners is indexed by the number of the template. Its parts come before its rules.
	listeners [maxTemplates][]listener
}

type listener struct {
	// rank is the bit of a part's slot, and above all those for a rule.
	rank uint64
	run  func(*Platform)
}

const ruleRank, overhearRank = 1 << 32, 1 << 33

func (s *signal) listen(t *template, l listener) {
	list := s.listeners[t.number]
	i := len(list)
	for i > 0 && list[i-1].rank > l.rank {
		i--
	}
	s.listeners[t.number] = slices.Insert(list, i, l)
}

// Signal is an event within a platform. It comes with a record T, which rules know as "it".
type Signal[T any] struct{ s *signal }

// DefineSignal declares a signal of the part, for rules such as "on: eye.found".
func DefineSignal[T any](s *Slot, name, doc string) Signal[T] {
	s.mustBePart("DefineSignal")
	return Signal[T]{s.addSignal(name, doc, s.layoutOf(reflect.TypeFor[T]()))}
}

// NewSignal returns a signal that rules do not know, for other parts to listen to.
func NewSignal[T any]() Signal[T] { return Signal[T]{&signal{}} }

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
	layout, common := s.layoutOf(reflect.TypeFor[T]()), s.world.common
	for _, o := range common.signals {
		if o.name == name && o.layout == layout {
			return Signal[T]{o}
		}
		if o.name == name {
			s.Errorf("rename this part or, if a setting such as effect names the event, change that",
				"the platform or another part has an event called %q, with other fields or units", name)
			return Signal[T]{&signal{}}
		}
	}
	return Signal[T]{common.addSignal(name, doc, layout)}
}

// Raise queues the signal, if anything listens to it.
func (s Signal[T]) Raise(p *Platform, it T) {
	if list := s.s.listeners[p.template.number]; len(list) > 0 {
		*(*T)(p.enqueue(list, unsafe.Sizeof(it))) = it
	}
}

// Heard reports whether a part or rule of a template listens. It is for handlers and Slot.Later.
func (s Signal[T]) Heard(t Template) bool {
	return t > 0 && t <= maxTemplates && len(s.s.listeners[t-1]) > 0 && s.s.listeners[t-1][0].rank < overhearRank
}

// Listen makes a part listen to a signal of its platform. The record is valid during the call.
func (s Signal[T]) Listen(part *Slot, h func(p *Platform, it *T)) {
	s.s.listen(part.template, listener{uint64(part.bit), func(p *Platform) { h(p, (*T)(p.frame.It)) }})
}

// Overhear is Listen for a handler that changes nothing. It comes last, and Heard ignores it.
func (s Signal[T]) Overhear(part *Slot, h func(p *Platform, it *T)) {
	s.s.listen(part.template, listener{overhearRank, func(p *Platform) { h(p, (*T)(p.frame.It)) }})
}
