package gatekeeper

import (
	"slices"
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
// turn. It returns any other text as it is.
func (k *Keeper) Explain(waiting string) string {
	if !gate.IsWaiting(waiting) {
		return waiting
	}
	var names []string
	for _, p := range k.owner.Gate().Participants {
		if list := k.shown(p); len(list) > 0 && slices.Contains(strings.Fields(strings.ReplaceAll(waiting, ",", " ")), p.Name) {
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
