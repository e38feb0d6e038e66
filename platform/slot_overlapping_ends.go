package platform

import (
	"reflect"
	"unsafe"
)

// This file lets a process wait for a command of a part whose signals do not tell which call they
// end, since several calls can overlap.

// Caller is a process that may wait for the end of its command, or 0 for any other script. It is
// plain data for a state.
type Caller int32

// everyCaller is the receiver of Ends.EndAll.
const everyCaller Caller = -1

// Caller returns who gives the running command.
func (p *Platform) Caller() Caller { return Caller(p.commandingProcess) }

// Ends tells each process of the end of its own call of a command. The process gets a record T.
type Ends[T any] struct {
	ending *ending
	ended  Signal[addressed[T]]
}

type addressed[T any] struct {
	record T
	to     Caller
}

// DefineEnds lets a process wait for a command. Each call must lead to End or EndAll. The wait is
// false if hasFailed holds for the record. hasFailed may be nil.
func DefineEnds[T any](command *Member, hasFailed func(*T) bool) *Ends[T] {
	ended := NewSignal[addressed[T]]()
	ended.s.layout = command.slot.layoutOf(reflect.TypeFor[T]())
	ended.s.addressee = func(it unsafe.Pointer) Caller { return (*addressed[T])(it).to }
	if hasFailed != nil {
		ended.FailsIf(func(a *addressed[T]) bool { return hasFailed(&a.record) })
	}
	e := &Ends[T]{&ending{done: ended.s, announced: ended.s}, ended}
	command.endings = append(command.endings, e.ending)
	return e
}

// TellsSuccess names the signal by which rules learn of a success. Raise it before End.
func (e *Ends[T]) TellsSuccess[U any](done Signal[U]) {
	e.ending.announced = done.s
	done.s.markEnd(endsInSuccess)
}

// TellsFailure is TellsSuccess for a failure.
func (e *Ends[T]) TellsFailure[U any](failed Signal[U]) { failed.s.markEnd(endsInFailure) }

// IsAwaited reports whether a process of the template may wait for a call. It is for handlers and
// Slot.Later.
func (e *Ends[T]) IsAwaited(t Template) bool { return e.ended.Heard(t) }

// End ends the latest call of a caller, which may be 0.
func (e *Ends[T]) End(p *Platform, of Caller, record T) {
	if of != 0 {
		e.ended.Raise(p, addressed[T]{record, of})
	}
}

// EndAll ends the calls of all callers.
func (e *Ends[T]) EndAll(p *Platform, record T) { e.End(p, everyCaller, record) }

// hearOwn is hear for a signal that has an addressee.
func (l *processListener) hearOwn(p *Platform) {
	if to := l.signal.addressee(p.frame.It); to == everyCaller || to == Caller(l.number()) {
		l.hear(p)
	}
}
