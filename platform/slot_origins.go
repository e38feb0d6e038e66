package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// Origin is a rule or a process that makes a message.
type Origin struct {
	Template Template
	// Period is how long its timers can take from one message to the next, in seconds, as far as
	// that is known before the run.
	Period float64
	// IsOnEvent is set unless timers alone drive it.
	IsOnEvent bool
}

// Origins returns the scripts that make messages of a type. Each begins a chain, which goes on with
// the script whose message triggers it, and so on. It is for Slot.Later.
func (s *Slot) Origins(m *MessageType) [][]Origin {
	return s.compiler.world.origins(m, map[*MessageType]bool{})
}

func (w *World) origins(m *MessageType, seen map[*MessageType]bool) (chains [][]Origin) {
	seen[m] = true
	for _, t := range w.templates {
		for _, r := range m.makers {
			origin, triggers, ok := t.originOf(r)
			if !ok {
				continue
			}
			chains = append(chains, []Origin{origin})
			for _, cause := range w.messages {
				isCause := func(s *signal) bool { return s != nil && s.layout == cause.layout }
				if seen[cause] || !slices.ContainsFunc(triggers, isCause) {
					continue
				}
				for _, rest := range w.origins(cause, seen) {
					chains = append(chains, append([]Origin{origin}, rest...))
				}
			}
		}
	}
	return chains
}

// originOf describes a rule or a process, if it is one of the template, and returns its triggers.
func (t *template) originOf(r *rule) (o Origin, triggers []*signal, ok bool) {
	o.Template = t.handle
	if slices.Contains(t.rules, r) {
		o.Period = longestKnown(r.every) * max(float64(r.stretch), 1)
		o.IsOnEvent = r.every == nil
		return o, r.triggers, true
	}
	pr := firstWith(t.processes, func(pr *process) bool { return pr.rule == r })
	if pr == nil {
		return o, nil, false
	}
	for _, wait := range pr.waits {
		for _, c := range wait.causes {
			o.Period += longestKnown(c.duration)
			o.IsOnEvent = o.IsOnEvent || c.duration == nil
			triggers = append(triggers, c.event)
		}
	}
	return o, triggers, true
}

// longestKnown returns the upper bound of a duration or, if it has none, what it is at least.
func longestKnown(duration *script.Expr) float64 {
	if duration == nil || !duration.OK() {
		return 0
	}
	low, high := duration.Range()
	if math.IsInf(high, 1) {
		return max(low, 0)
	}
	return high
}

// HasScripts reports whether any template has a rule or a process. It is for Slot.Later.
func (s *Slot) HasScripts() bool {
	return slices.ContainsFunc(s.compiler.world.templates, func(t *template) bool {
		return len(t.rules)+len(t.processes) > 0
	})
}
