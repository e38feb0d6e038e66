package replicate

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// shape holds the properties of a program that a checkpoint's entities and events depend on.
type shape struct {
	kinds, events, layers, series []string
	// entities holds the kind of each initial entity; initial counts the initial events.
	entities []uint16
	initial  int
	space    sim.Space
	limits   sim.Limits
}

func shapeOf(p *sim.Program) shape {
	s := shape{entities: p.EntityKind, initial: len(p.Initial), space: p.Space, limits: p.Limits, layers: p.Layers()}
	for _, k := range p.Kinds {
		s.kinds = append(s.kinds, k.Name)
	}
	for _, e := range p.Events {
		s.events = append(s.events, e.Name)
	}
	for _, info := range p.Series {
		s.series = append(s.series, fmt.Sprint(info.Name, info.Labels))
	}
	return s
}

func (s shape) visibility() sim.Duration { return max(s.limits.Visibility, s.limits.Lookahead) }

// admits returns an error if a run with shape s cannot continue with shape now.
func (s shape) admits(now shape) error {
	changed := func(what string, was, now any) error {
		return fmt.Errorf("%s was %+v and is now %+v: do not change the parameters that determine it", what, was, now)
	}
	switch speed := now.limits.Speed; {
	case !slices.Equal(s.kinds, now.kinds):
		return changed("the list of kinds", s.kinds, now.kinds)
	case !slices.Equal(s.events, now.events):
		return changed("the list of event types", s.events, now.events)
	case !slices.Equal(s.layers, now.layers):
		return changed("the list of steps, grids, fields and totals", s.layers, now.layers)
	case len(s.series) != len(now.series):
		return changed("the number of series", len(s.series), len(now.series))
	case len(s.entities) != len(now.entities):
		return changed("the number of initial entities", len(s.entities), len(now.entities))
	case s.initial != now.initial:
		return changed("the number of initial events", s.initial, now.initial)
	case s.space != now.space:
		return changed("the space", s.space, now.space)
	case s.limits.Lookahead != now.limits.Lookahead:
		return changed("the lookahead", s.limits.Lookahead, now.limits.Lookahead)
	case s.visibility() != now.visibility():
		return changed("the visibility delay", s.visibility(), now.visibility())
	// Motions under way could exceed a lower speed limit.
	case speed > 0 && (s.limits.Speed == 0 || speed < s.limits.Speed):
		return changed("the speed limit in m/s", s.limits.Speed, speed)
	}
	for i, series := range s.series {
		if series != now.series[i] {
			return changed("a series with its labels", series, now.series[i])
		}
	}
	for i, kind := range s.entities {
		if kind != now.entities[i] {
			return changed(fmt.Sprintf("the kind of entity %d", i+1), s.kinds[kind], s.kinds[now.entities[i]])
		}
	}
	return nil
}
