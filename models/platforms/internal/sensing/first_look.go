package sensing

import (
	"cmp"
	"iter"
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// A sensor without scans first looks one lookahead after the start. Until then, scripts read the
// listed platforms that start in its cover, also through a tracker, rather than an empty space.

// expected returns those contacts, and false once the sensor has looked or if it scans.
func (s *sensor) expected(p *platform.Platform) ([]keptContact, bool) {
	if s.watch == nil {
		return nil, false
	}
	contacts, isEarly := s.watch.Expected(p)
	var kept []keptContact
	for _, c := range contacts {
		kept = append(kept, keptContact(c))
	}
	return kept, isEarly
}

// expectIfRead is for Slot.Later.
func (s *sensor) expectIfRead(slot *platform.Slot, members ...string) {
	if s.watch != nil && slices.ContainsFunc(members, slot.Uses) {
		s.watch.Expects()
	}
}

func (s *sensor) count(p *platform.Platform) int {
	if expected, isEarly := s.expected(p); isEarly {
		return len(expected)
	}
	return s.countHeld(p)
}

func (s *sensor) holds(p *platform.Platform, id sim.EntityID) bool {
	if expected, isEarly := s.expected(p); isEarly {
		return slices.ContainsFunc(expected, func(c keptContact) bool { return c.ID == id })
	}
	_, held := s.state.Of(p).find(id)
	return held
}

func (s *sensor) motions(p *platform.Platform) iter.Seq2[sim.EntityID, sim.Motion] {
	if expected, isEarly := s.expected(p); isEarly {
		return (&sensorState{Last: expected}).motions
	}
	return s.state.Of(p).motions
}

// expected returns the state as it will be if the sensors find what they expect, or nil.
func (t *tracker) expected(p *platform.Platform) *trackerState {
	var tracks []keptTrack
	for _, s := range t.exact {
		contacts, _ := s.expected(p)
		for _, c := range contacts {
			tracks = append(tracks, keptTrack{Track: track{platform.Contact(c), 1, c.Time}, Followers: 1, Confirmed: true})
		}
	}
	if tracks == nil || !t.slot.Working(p) {
		return nil
	}
	for k := range t.state.Of(p).confirmed {
		tracks = append(tracks, *k)
	}
	slices.SortStableFunc(tracks, func(a, b keptTrack) int { return cmp.Compare(a.Track.ID, b.Track.ID) })
	return &trackerState{Tracks: slices.CompactFunc(tracks, func(a, b keptTrack) bool { return a.Track.ID == b.Track.ID })}
}

// shown returns the state that scripts read.
func (t *tracker) shown(p *platform.Platform) *trackerState {
	if state := t.expected(p); state != nil {
		return state
	}
	return t.state.Of(p)
}
