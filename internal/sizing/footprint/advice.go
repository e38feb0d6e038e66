package footprint

import (
	"fmt"
	"runtime/debug"
	"sync"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/sim"
)

// This file tells users that memory is short, and decides when paging is worth their attention.

// Saving returns the bytes that paging would take out of memory. It is 0 if the program pages
// already, or if that is less than a third of the program.
func Saving(p *sim.Program) uint64 {
	bytes := PageableOf(p).Bytes
	if !paging.Supported || Pages(p) || bytes < Of(p)/3 {
		return 0
	}
	return bytes
}

// PagingAdvice returns a clause to append to a message about lack of memory, or "". A saving of
// less than a quarter of the memory that was too little is not the cause.
func PagingAdvice(saving, memory uint64) string {
	if !paging.Supported || saving <= negligible || saving < memory/4 {
		return ""
	}
	return fmt.Sprintf("; --paging would keep %s of states in a file on disk", bytesize.Format(saving))
}

// Room describes where a program is about to run.
type Room struct {
	// Free is the memory of each of Shares places, among which the entities are divided.
	Free   uint64
	Shares int
	// Pages is set if the run will page, although the program may be an outline that does not.
	Pages bool
}

// Shortage returns a notice if a program is unlikely to fit, and otherwise "".
func (r Room) Shortage(p *sim.Program) string {
	shares := uint64(max(r.Shares, 1))
	need, saving := Rest(p), Saving(p)
	if r.Pages && p.IsPartial() && !Pages(p) {
		need -= PageableOf(p).Bytes
	}
	if need /= shares; need <= negligible || need+need/3 <= r.Free {
		return ""
	}
	text := fmt.Sprintf("the run may be killed for lack of memory: its entities need about %s more, and %s is free",
		bytesize.Format(need+need/3), bytesize.Format(r.Free))
	saving /= shares
	advice := PagingAdvice(saving, r.Free)
	switch {
	case advice != "" && !r.Pages && need <= r.Free+saving:
		return text + advice
	case OfAgents(p)/shares > need/2:
		return text + "; the agents of swarms cannot be paged, so use more memory, more machines or fewer agents"
	}
	return text + "; use more memory or more machines, or make the model smaller"
}

// Alarm says, once, that a run on this machine is short of memory, since a process that is killed
// cannot say why. It stops nothing: the run may fit after all. It is safe for concurrent use.
type Alarm struct {
	mu sync.Mutex
	// say is nil once the alarm has given its warning or is off.
	say   func(string)
	guard *Guard
	// hasRung is set once the alarm has given its warning.
	hasRung bool
	// pageable counts the bytes of the states that paging would save, and unchecked those of the
	// entities since the last look at the memory.
	pageable, unchecked uint64
}

// NewAlarm returns an alarm for the growth of the process from now on.
func NewAlarm(say func(string)) *Alarm {
	return &Alarm{say: say, guard: NewGuard()}
}

// Adding implements paging.Observer.
func (a *Alarm) Adding(entities int, size uintptr, canBePaged bool) {
	const checkEvery = 1 << 20
	a.mu.Lock()
	defer a.mu.Unlock()
	if canBePaged {
		a.pageable += uint64(entities) * uint64(size)
	}
	if a.unchecked += uint64(entities) * uint64(size+entityBytes); a.unchecked < checkEvery || a.say == nil {
		return
	}
	a.unchecked = 0
	if a.guard.Check() == nil {
		return
	}
	grown, left := a.guard.read()
	advice := PagingAdvice(a.pageable, grown+left)
	if advice != "" {
		advice += ", and those still to come"
	}
	a.ring(fmt.Sprintf("the run may be killed for lack of memory: setup has taken %s so far, and %s is free%s",
		bytesize.Format(grown), bytesize.Format(left), advice))
}

// HasRoom implements paging.Observer.
func (a *Alarm) HasRoom(bytes uint64) bool { return Check(bytes) == nil }

// Finish gives the warning if a program that is set up is unlikely to fit, and turns the alarm off.
func (a *Alarm) Finish(p *sim.Program, pages bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.say != nil {
		a.ring(ShortageHere(p, 1, pages))
	}
}

// HasRung reports whether the alarm has given its warning.
func (a *Alarm) HasRung() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.hasRung
}

func (a *Alarm) ring(text string) {
	if text != "" {
		a.say(text)
		a.hasRung = true
	}
	a.say = nil
}

// ShortageHere is Room.Shortage for this process, which runs one of several shares of a program.
func ShortageHere(p *sim.Program, shares int, pages bool) string {
	room := Room{Shares: shares, Pages: pages}
	if room.Shortage(p) == "" { // the program is negligible
		return ""
	}
	room.Free = Free()
	if room.Shortage(p) == "" {
		return ""
	}
	debug.FreeOSMemory() // garbage counts as used until it is returned
	room.Free = Free()
	return room.Shortage(p)
}
