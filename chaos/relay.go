package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

// relayShare says that one of every relayShare seeds has relays, as otherwise only large jobs do.
const relayShare = 5

func (s *settings) drawRelays(r *stream) {
	s.relays = nodeloop.Relays{Group: pick(r, 2, 3, 8), Hold: r.in(0, pick(r, time.Millisecond, 20*time.Millisecond))}
}

// armRelay schedules the iteration in which a relay passes on the reports that it holds.
func (p *process) armRelay() {
	if wait := p.loop.Wait(); wait > 0 && !p.relayArmed {
		p.relayArmed = true
		p.later(wait, func() { p.nextIteration(func() { p.relayArmed = false }) })
	}
}

// inspectEnvelope counts an envelope that has several letters, and lets the mutant alter it.
func (w *world) inspectEnvelope(in control.Input) {
	if e, ok := in.(control.Heard).Message.(*control.Envelope); ok && isShared(e) {
		w.truth.sharedEnvelopes++
		if w.mutant != nil && w.mutant.envelope != nil {
			w.mutant.envelope(e)
		}
	}
}

// isShared reports whether an envelope has several letters, other than the coordinator's for one member.
func isShared(e *control.Envelope) bool {
	first := e.Letters[0]
	isOthers := func(l control.Letter) bool { return l.Member != first.Member || control.ForCoordinator(l.Message) }
	return slices.ContainsFunc(e.Letters[1:], isOthers)
}

func relayMutants() []*Mutant {
	return []*Mutant{
		{Name: "a relay drops the reports that it holds for a newer letter", envelope: func(e *control.Envelope) {
			if control.ForCoordinator(e.Letters[0].Message) {
				e.Letters = e.Letters[len(e.Letters)-1:]
			}
		}},
		{Name: "a relay hands out grants to one member only", envelope: func(e *control.Envelope) {
			first := e.Letters[0].Member
			e.Letters = slices.DeleteFunc(e.Letters, func(l control.Letter) bool {
				return !control.ForCoordinator(l.Message) && l.Member != first
			})
		}},
	}
}
