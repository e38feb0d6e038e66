package platform

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/script"
)

// This file gives a process the trays of its inbox.

// addInbox must run when all scripts of the template are compiled. A process that waits only for
// durations, conditions and its own commands gets no inbox.
func (pr *process) addInbox(t *template, listeners []*processListener) {
	for name, event := range t.signals() {
		if event.keeping == keepsNone || !pr.awaitsEvent(func(s *signal) bool { return s == event }) {
			continue
		}
		if own := pr.ownCommandOf(event); own != nil && own.isOnlySource() {
			continue
		}
		kept := pr.addTray(t, name, event)
		firstWith(listeners, func(l *processListener) bool { return l.signal == event }).tray = kept
		for _, s := range event.outdatedBy {
			s.listen(t, listener{run: kept.clear})
		}
		if event.ends != endsNothing {
			pr.clearAtCommands(kept)
		}
	}
	pr.lookAgain = []listener{{run: timed(pr.label, pr.takeOldest)}}
}

// isOnlySource reports whether the event of the command can only follow a call by the process. A
// part whose calls overlap may also act by itself.
func (own *ownCommand) isOnlySource() bool {
	isByOther := func(u Use) bool { return u.rule != own.process.rule }
	isGivenByOther := func(m *Member) bool { return m.run != nil && slices.ContainsFunc(m.uses, isByOther) }
	return own.ending.done.addressee == nil && !slices.ContainsFunc(own.slot.members, isGivenByOther)
}

func (pr *process) addTray(t *template, name string, event *signal) *tray {
	field := fmt.Sprintf("process_%d_inbox_%s", pr.number(), strings.ReplaceAll(name, ".", "_"))
	kept := &tray{
		event:   event,
		name:    name,
		part:    firstWith(t.slots, func(s *Slot) bool { return slices.Contains(s.signals, event) }),
		entries: State[trayState]{t, t.addField(field, reflect.TypeFor[trayState]())},
		width:   1 + int(event.layout.Size+7)/8,
		padding: t.compiler.records.padding[event.layout],
		takers:  make([]int, len(pr.waits)+1),
	}
	for _, w := range pr.waits {
		for _, i := range w.events {
			if w.causes[i].event == event && !w.causes[i].isForCommandUnderWay() {
				w.causes[i].tray = kept
				pr.countTaker(kept, w)
			}
		}
	}
	pr.inbox = append(pr.inbox, kept)
	return kept
}

// noteGuards must run while the wait is compiled.
func (w *processWait) noteGuards(t *template) {
	for _, i := range w.events {
		name, _ := w.Name(i)
		part, _, _ := strings.Cut(name, ".")
		readsPart := func(test script.Test) bool { return slices.Contains(test.Names, part) }
		w.causes[i].isGuarded = slices.ContainsFunc(t.compiler.scripts.Tests, readsPart)
	}
}

// isForCommandUnderWay reports whether the cause is as in "if saw.loaded: wait(saw.done)". The
// process has just looked at the part, so the end of an earlier command is not what it means.
func (c *cause) isForCommandUnderWay() bool {
	return c.isGuarded && c.event.ends == endsInSuccess && c.event.keeping == keepsAll
}

// countTaker counts a wait for the tray's event at each wait from which the process can get there.
func (pr *process) countTaker(kept *tray, taker *processWait) {
	takes := 1
	if taker.loops > 0 {
		takes = maxKept + 1
	}
	for _, w := range pr.waits {
		if w.Earliest <= taker.Number {
			kept.takers[w.Number] += takes
		}
	}
}

// clearAtCommands makes each command of the process drop the ends of its part's earlier commands,
// which the process would take for the end of its own.
func (pr *process) clearAtCommands(kept *tray) {
	for _, call := range pr.calls {
		isUnannounced := call.member.endings[0].announced.addressee != nil
		if call.member.slot == kept.part && !isUnannounced {
			call.clears = append(call.clears, listener{run: kept.clear})
		}
	}
}
