package scenario

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// mostTrackedAgents keeps the snapshots of a swarm within a chunk of a recording.
const mostTrackedAgents = 1_000_000

func trackAgentsField() *field {
	return &field{kind: intField, typ: reflect.TypeFor[int](), measure: quantity.NewMeasure(""),
		min: &limit{"1", 1}, max: &limit{"1000000", mostTrackedAgents}}
}

func trackAgentsSchema() object {
	return object{"type": "integer", "minimum": 1, "maximum": mostTrackedAgents, "default": declared.TrackedByDefault,
		"description": "The most agents of a swarm that are tracked at a time; a larger swarm gives a stable sample."}
}

// namedAgents returns agents.Selection.Kinds for the kinds that record.track_kinds names.
func (s *trackSettings) namedAgents(t *agents.Table) (kinds uint64) {
	for i, name := range t.Kinds {
		if slices.Contains(s.kinds, name) {
			kinds |= 1 << i
		}
	}
	return kinds
}

// chooseAgents completes the tracks of a program with the settings for its swarms.
func (rr recordReader) chooseAgents(p *sim.Program) (warnings []placedWarning) {
	s, d := &rr.tracks, p.Declared()
	some := false
	for kind, t := range d.Agents {
		if t == nil || !p.Tracks.Kinds[kind] {
			continue
		}
		some = true
		all := uint64(1)<<len(t.Kinds) - 1
		if named := s.namedAgents(t); named != all && !slices.Contains(s.kinds, t.Name) {
			d.Tracked.Kinds[kind] = named
		}
		if !slices.ContainsFunc(p.Steps.Phases, func(phase sim.PhaseInfo) bool { return phase.Kinds&(1<<kind) != 0 }) {
			warnings = append(warnings, newWarning(warning.IncompleteOutput,
				rr.place("record.tracks"), "record.tracks",
				faultf("give the kind a handler with sim.OnPhase", "the tracks of the agents of kind %s "+
					"may be incomplete, because agents are recorded after the phases in which their kind acts", t.Name)))
		}
	}
	switch {
	case s.agents == 0:
	case some:
		d.Tracked.Most = s.agents
	default:
		warnings = append(warnings, newWarning(warning.UnusedInput,
			rr.place("record.track_agents"), "record.track_agents",
			faultf("remove it", "not used, because no swarm is tracked")))
	}
	return warnings
}
