package gatekeeper

import (
	"strings"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/participant"
)

// shown returns the federates of a participant that still takes part.
func (k *Keeper) shown(p gate.Participant) []participant.Federate {
	k.mu.Lock()
	defer k.mu.Unlock()
	if list := k.caller(p.Name).federates.Load(); list != nil && p.Gone == "" {
		return *list
	}
	return nil
}

// Federates returns those that the participants have shown.
func (k *Keeper) Federates() (list []participant.Federate) {
	for _, p := range k.owner.Gate().Participants {
		list = append(list, k.shown(p)...)
	}
	return list
}

// Explain adds to a text of gate.State.Waiting the federates for which its participants wait in
// turn. ending says that the run is complete, and waits for all to leave.
func (k *Keeper) Explain(waiting string, ending bool) string {
	if waiting == "" {
		return ""
	}
	var names []string
	state := k.owner.Gate()
	for _, p := range state.Holding(state.ParticipantsFence(), ending) {
		if list := k.shown(p); len(list) > 0 {
			names = append(names, list[0].WaitsFor...)
		}
	}
	switch len(names) {
	case 0:
		return waiting
	case 1:
		return waiting + " (federate " + names[0] + ")"
	}
	return waiting + " (federates " + strings.Join(names, ", ") + ")"
}
