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
	ends      endKind
	keeping   keeping
	// outdatedBy holds what KeepUntil was given, and isTrue is what KeepWhile was given.
	outdatedBy []*signal
	isTrue     func(*Platform) bool
	// tellsFailure, unless nil, reports whether a record tells that the command has failed after
	// all.
	tellsFailure func(it unsafe.Pointer) bool
	// addressee is nil unless the signal is from DefineEnds.
	addressee func(it unsafe.Pointer) Caller
	// listeners is indexed by the number of the template. Its parts come before its rules.
	listeners [maxTemplates][]listener
}

// endKind says whether a signal tells of the end of a command.
type endKind uint8

const (
	endsNothing endKind = iota
	endsInSuccess
	endsInFailure
)

// keeping says which occurrences of a signal a process keeps for a later wait.
type keeping uint8

const (
	keepsNone keeping = iota
	keepsAll
	keepsUntil
	keepsWhile
)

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

// RepeatToRules is Repeat for a state of KeepWhile in which the platform starts. Processes see that
// state by themselves.
func (s Signal[T]) RepeatToRules(p *Platform, it T) {
	if rules, _ := s.s.scriptsIn(p.template); len(rules) > 0 && !s.s.isAmong(p, p.queue) {
		*(*T)(p.enqueue(rules, unsafe.Sizeof(it))) = it
	}
}

// RepeatToProcesses is Repeat for a command that gives rules nothing new to react to.
func (s Signal[T]) RepeatToProcesses(p *Platform, it T) {
	if _, processes := s.s.scriptsIn(p.template); len(processes) > 0 {
		*(*T)(p.enqueue(processes, unsafe.Sizeof(it))) = it
	}
}

// scriptsIn returns the listeners that are rules, and the processes that come after them.
func (s *signal) scriptsIn(t *template) (rules, processes []listener) {
	list := s.listeners[t.number]
	first := slices.IndexFunc(list, func(l listener) bool { return l.rank >= ruleRank })
	if first < 0 {
		return nil, nil
	}
	end := first
	for _, r := range t.rules {
		if slices.Contains(r.triggers, s) {
			end++
		}
	}
	return list[first:end], list[end:]
}

// Keep is for a signal that brings news which stay true, as a message does. A process that names
// the signal keeps each occurrence that comes during another wait, until a wait takes it. The
// signals of EndsWith are kept in this way. Any other signal ends only the waits that are under
// way.
func (s Signal[T]) Keep() { s.s.keeping = keepsAll }

// KeepUntil is like Keep, but a process keeps only the latest occurrence, and drops it at the
// signal next, as a grant is dropped at the release.
func (s Signal[T]) KeepUntil[U any](next Signal[U]) {
	s.s.keeping = keepsUntil
	s.s.outdatedBy = append(s.s.outdatedBy, next.s)
}

// KeepWhile is like KeepUntil for a signal that begins a state, such as a breakdown. isTrue tells
// whether the platform is in that state, which it may be from its start. As a later argument of a
// wait, the signal interrupts each wait during the state.
func KeepWhile(s Signal[sim.None], isTrue func(*Platform) bool) {
	s.s.keeping = keepsWhile
	s.s.isTrue = isTrue
}

// markEnd says that the signal ends a command. Such a signal is kept, unless its part says how.
func (s *signal) markEnd(kind endKind) {
	s.ends = kind
	if s.keeping == keepsNone {
		s.keeping = keepsAll
	}
}

// Heard reports whether a part or rule of a template listens. It is for handlers and Slot.Later.
func (s Signal[T]) Heard(t Template) bool {
	return t > 0 && t <= maxTemplates && len(s.s.listeners[t-1]) > 0 &&
		s.s.listeners[t-1][0].rank < overhearRank
}

// FailsIf is for the signal done of EndsWith. A wait for the command is false if the signal's
// record passes the test. Rules, and waits for the signal itself, hear the signal as usual.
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
