package schema

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
)

// A swarm keeps copies of its agents in many places of its blocks and of their events, none of
// which the author has declared. So messages and edits name an agent's fields by the swarm.

const swarmPackage = module + "swarm"

// swarmOfKind returns the name of the swarm whose blocks have a kind, or "".
func (d *Description) swarmOfKind(number int) string {
	p := &d.program
	if number < len(p.Agents) && p.Agents[number] != nil && p.States[number].PkgPath() == swarmPackage {
		return d.Kinds[number].Name
	}
	return ""
}

// swarmOfEvent returns the name of the swarm that has declared an event, or "".
func (d *Description) swarmOfEvent(name string) string {
	for i, k := range d.Kinds {
		if d.swarmOfKind(i) != "" && (name == k.Name+".parcel" || strings.HasPrefix(name, k.Name+".blocks.")) {
			return k.Name
		}
	}
	return ""
}

// ofAgent returns the place as a part of the state of a swarm's agent, if it is one, and otherwise
// as it is.
func (p place) ofAgent() (_ place, ok bool) {
	within := func(path string) (string, bool) {
		_, rest, ok := strings.Cut(path, ".State") // no other field of a swarm begins like that
		return strings.TrimPrefix(rest, "."), ok
	}
	path, ok := within(p.path)
	if p.swarm == "" || !ok {
		return p, false
	}
	stored, _ := within(p.stored)
	return place{owner: declared.Swarm + " " + p.swarm, whole: "the agents' state", path: path, stored: stored}, true
}

// shown returns the place as messages name it.
func (p place) shown() place {
	p, _ = p.ofAgent()
	return p
}

// onceForSwarms leaves out the repetitions of a phrase, which the copies of an agent's state cause.
func onceForSwarms(phrases []string) (kept []string) {
	for _, phrase := range phrases {
		if !slices.Contains(kept, phrase) {
			kept = append(kept, phrase)
		}
	}
	return kept
}
