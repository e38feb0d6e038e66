package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/sim"
)

// MoveFailure says why a move has not reached its end.
type MoveFailure uint8

const (
	// TargetLost is the failure of a chase whose target is gone or cannot be found.
	TargetLost MoveFailure = iota
	// StoreEmpty is the failure of a mover that has nothing to move on.
	StoreEmpty
	// NoWay is the failure of a mover that knows no way to go.
	NoWay
	// moveReplaced is the failure that MoveEnds.Replace reports.
	moveReplaced
	// carrierRefused is the failure of a dock whose carrier is full or gone.
	carrierRefused
	moveFailures
)

// word is what scripts read as it.reason.
func (f MoveFailure) word() string {
	return [...]string{"lost", "empty", "no_way", "replaced", "refused"}[f]
}

func (f MoveFailure) explanation() string {
	return [...]string{
		"its target is lost",
		"its store is empty",
		"it has no way to go",
		"another command has replaced this one",
		"the carrier has refused it",
	}[f]
}

// moveEnd is the record that a process gets after a move.
type moveEnd struct {
	Target   sim.EntityID `param:"target" doc:"the platform that it has chased, or nobody"`
	Position sim.Vec      `param:"position" doc:"where it is"`
	Reason   Text         `param:"reason" enum:"lost,empty,no_way,replaced,refused" doc:"why the move has failed"`
}

// moveNews is a moveEnd with a further field, which scripts do not see.
type moveNews struct {
	moveEnd
	// giver is the value of Platform.commandingProcess when the signal was raised.
	giver int32
}

// MoveEnds lets a process wait for the commands of a mover, as in wait(move.go(site)). A mover
// carries out one command at a time, and each command replaces the one before it.
type MoveEnds struct {
	slot *Slot
	// arrived is the event that rules know.
	arrived *signal
	// done, failed and replaced concern the command in progress, and declined one that never began.
	done, failed, replaced, declined Signal[moveNews]
	// reasons is filled in once a process waits for a command.
	reasons [moveFailures]Text
	// hasSupply is what GoesOnWhile was given, or nil.
	hasSupply func(*Platform) bool
}

// DefineMoveEnds is for a part with the role MoverRole, whose signal of success is arrived.
func DefineMoveEnds[T any](s *Slot, arrived Signal[T]) *MoveEnds {
	m := &MoveEnds{
		slot:     s,
		arrived:  arrived.s,
		done:     NewSignal[moveNews](),
		failed:   NewSignal[moveNews](),
		replaced: NewSignal[moveNews](),
		declined: NewSignal[moveNews](),
	}
	arrived.KeepUntil(m.replaced)
	arrived.s.markEnd(endsInSuccess)
	return m
}

// TellsFailure is for a signal by which rules learn that a move has failed. Like arrived, it is
// kept for a process until the mover's next command.
func (m *MoveEnds) TellsFailure[T any](failed Signal[T]) {
	failed.KeepUntil(m.replaced)
	failed.s.markEnd(endsInFailure)
}

// Add lets a process wait for a command. endless may be nil. It returns what to change in a call
// that would never end, or "" for a call that ends.
func (m *MoveEnds) Add(command *Member, endless func(Use) string) {
	command.endings = append(command.endings, &ending{
		done:      m.done.s,
		announced: m.arrived,
		refusals:  []*signal{m.failed.s, m.replaced.s, m.declined.s},
		move:      m,
		endless:   endless,
	})
}

// prepare declares the record moveEnd and the texts of its reasons. It is called only for a wait on
// a move, so that other scenarios do not get these texts.
func (m *MoveEnds) prepare() {
	m.done.s.layout = m.slot.layoutOf(reflect.TypeFor[moveEnd]())
	for f := range moveFailures {
		m.reasons[f] = m.slot.World().Text(f.word())
	}
}

// Replace must be called at the start of each command that replaces the one before it, including
// commands that have no end.
func (m *MoveEnds) Replace(p *Platform) { m.raise(p, m.replaced, 0, moveReplaced) }

// Arrive ends the command in progress with success. Call it after raising the signal arrived.
// target is 0 unless the command is a chase.
func (m *MoveEnds) Arrive(p *Platform, target sim.EntityID) {
	if m.done.Heard(p.Template()) {
		m.done.Raise(p, moveNews{moveEnd: moveEnd{Target: target, Position: p.Position()}})
	}
}

// Dock replaces Arrive for a mover that has reached a carrier and called Platform.Board. If the
// carrier has yet to answer, its answer ends the command: see EndWithBoarding.
func (m *MoveEnds) Dock(p *Platform, carrier sim.EntityID) {
	if r := p.ride(); r == nil || r.Stage != rideAsking {
		m.Arrive(p, carrier)
	}
}

// EndWithBoarding lets the carrier's answer end a dock. isIdle reports whether the mover has been
// given no other command since. It is for Slot.Later.
func (m *MoveEnds) EndWithBoarding(isIdle func(*Platform) bool) {
	t := m.slot.template
	if t.ride.template == nil || !m.done.Heard(t.handle) {
		return
	}
	t.world.boarding.boarded.s.listen(t, listener{uint64(m.slot.bit), func(p *Platform) {
		if isIdle(p) {
			m.Arrive(p, (*carrierNews)(p.frame.It).Carrier)
		}
	}})
	t.world.boarding.refused.s.listen(t, listener{uint64(m.slot.bit), func(p *Platform) {
		if isIdle(p) {
			m.Fail(p, (*carrierNews)(p.frame.It).Carrier, carrierRefused)
		}
	}})
}

// Fail ends the wait for the command in progress. It may be called again for the same command.
func (m *MoveEnds) Fail(p *Platform, target sim.EntityID, why MoveFailure) {
	m.raise(p, m.failed, target, why)
}

// Decline ends the wait for a command that the mover has rejected without calling Replace, so that
// the earlier command goes on.
func (m *MoveEnds) Decline(p *Platform, why MoveFailure) { m.raise(p, m.declined, 0, why) }

// GoesOnWhile is for a mover that resumes its command after the failure StoreEmpty. hasSupply
// reports whether it has something to move on.
func (m *MoveEnds) GoesOnWhile(hasSupply func(*Platform) bool) { m.hasSupply = hasSupply }

// stalls reports whether the signal s, which is being heard, tells of a failure that a refill
// mends. m may be nil.
func (m *MoveEnds) stalls(p *Platform, s *signal) bool {
	return m != nil && m.hasSupply != nil && s == m.failed.s &&
		(*moveNews)(p.frame.It).Reason == m.reasons[StoreEmpty]
}

// IsAwaited reports whether the running command is one whose end a process waits for.
func (m *MoveEnds) IsAwaited(p *Platform) bool { return p.awaitsCommand }

// explain says why a move has failed.
func (m *MoveEnds) explain(end *moveEnd) string {
	return MoveFailure(slices.Index(m.reasons[:], end.Reason)).explanation()
}

func (m *MoveEnds) raise(p *Platform, s Signal[moveNews], target sim.EntityID, why MoveFailure) {
	if s.Heard(p.Template()) {
		s.Raise(p, moveNews{moveEnd{target, p.Position(), m.reasons[why]}, p.commandingProcess})
	}
}

// concerns reports whether the signal s, which is being heard, is about the move for which pr
// waits. replaced is about that move only if the new command is not from pr, and declined only if
// the declined command is from pr.
func (m *MoveEnds) concerns(p *Platform, s *signal, pr *process) bool {
	switch s {
	case m.replaced.s:
		return (*moveNews)(p.frame.It).giver != pr.number()
	case m.declined.s:
		return (*moveNews)(p.frame.It).giver == pr.number()
	}
	return true
}
