package platform

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// signal is something that happens in a platform, and that parts and rules can listen to.
type signal struct {
	name, doc string
	layout    *script.Layout
	standard  bool
	// endsCommand is set if it tells that a command has succeeded.
	endsCommand bool
	// lasts is what Lasts was given, or nil.
	lasts func(*Platform) bool
	// tellsFailure, unless nil, reports whether a record tells that the command has failed after all.
	tellsFailure func(it unsafe.Pointer) bool
	// listeners is indexed by the number of the template. Its parts come before its rules.
	listeners [maxTemplates][]listener
}

type listener struct {
	// rank is the bit of a part's slot, and above all those for a rule.
	rank uint64
	run  func(*Platform)
}

const ruleRank, overhearRank = 1 << 32, 1 << 33

// isFailure applies Signal.FailsIf to the signal, which is being heard.
func (s *signal) isFailure(p *Platform) bool {
	return s.tellsFailure != nil && s.tellsFailure(p.frame.It)
}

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

// NewSignal returns a signal that rules do not know, for other parts to listen to.
func NewSignal[T any]() Signal[T] { return Signal[T]{&signal{}} }

// Raise queues the signal, if anything listens to it.
func (s Signal[T]) Raise(p *Platform, it T) {
	if list := s.s.listeners[p.template.number]; len(list) > 0 {
		*(*T)(p.enqueue(list, unsafe.Sizeof(it))) = it
	}
}

// Repeat queues the signal for scripts only, after a command whose aim is reached already.
// Rules can repeat a signal only once in an event, so that a rule on it does not trigger itself.
func (s Signal[T]) Repeat(p *Platform, it T) {
	list := s.s.listeners[p.template.number]
	first := slices.IndexFunc(list, func(l listener) bool { return l.rank >= ruleRank })
	if first >= 0 && (p.inProcess || !s.s.isAmong(p, p.queue)) {
		*(*T)(p.enqueue(list[first:], unsafe.Sizeof(it))) = it
	}
}

// Lasts says that a signal begins a state, such as a breakdown, and that lasts tells whether the
// platform is in that state. A process that begins to wait for the signal then goes on at once.
func Lasts(s Signal[sim.None], lasts func(*Platform) bool) { s.s.lasts = lasts }

// Heard reports whether a part or rule of a template listens. It is for handlers and Slot.Later.
func (s Signal[T]) Heard(t Template) bool {
	return t > 0 && t <= maxTemplates && len(s.s.listeners[t-1]) > 0 &&
		s.s.listeners[t-1][0].rank < overhearRank
}

// FailsIf is for the signal done of EndsWith. A wait for the command is false if the signal's record
// passes the test. Rules, and waits for the signal itself, hear the signal as usual.
func (s Signal[T]) FailsIf(test func(it *T) bool) {
	s.s.tellsFailure = func(it unsafe.Pointer) bool { return test((*T)(it)) }
}

// Listen makes a part listen to a signal of its platform. The record is valid during the call.
func (s Signal[T]) Listen(part *Slot, h func(p *Platform, it *T)) {
	run := timed(part.label(), func(p *Platform) { h(p, (*T)(p.frame.It)) })
	s.s.listen(part.template, listener{uint64(part.bit), run})
}

// Overhear is Listen for a handler that changes nothing. It comes last, and Heard ignores it.
func (s Signal[T]) Overhear(part *Slot, h func(p *Platform, it *T)) {
	run := timed(part.label(), func(p *Platform) { h(p, (*T)(p.frame.It)) })
	s.s.listen(part.template, listener{overhearRank, run})
}
