package node

import (
	"github.com/simnode/simnode/internal/base/exactsum"
	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/sim"
)

// This file holds the actions that a speculator passes to its region unchanged, in groups by the
// reason why they need no entry in the log.

// Queries change nothing that a later event can see: logEvent has already shown the publications
// that are due, and a warning or a failure postpones the event.

func (s *speculator) Position() sim.Vec { return s.region.Position() }

func (s *speculator) See(id sim.EntityID) (sim.Seen, bool) { return s.region.See(id) }

func (s *speculator) SeeNear(id sim.EntityID, radius float64, kinds sim.KindSet) (sim.Seen, bool) {
	return s.region.SeeNear(id, radius, kinds)
}

func (s *speculator) Near(radius float64, kinds sim.KindSet) []sim.Seen {
	return s.region.Near(radius, kinds)
}

func (s *speculator) Nearest(k int, kinds sim.KindSet) []sim.Seen {
	return s.region.Nearest(k, kinds)
}

func (s *speculator) Within(box sim.Box, kinds sim.KindSet) []sim.Seen {
	return s.region.Within(box, kinds)
}

func (s *speculator) Gather(radius float64, kinds sim.KindSet, publicType uint16) []exactsum.Term {
	return s.region.Gather(radius, kinds, publicType)
}

func (s *speculator) NearWhere(radius float64, kinds sim.KindSet, where []sim.Condition) []sim.Seen {
	return s.region.NearWhere(radius, kinds, where)
}

func (s *speculator) CountNear(radius float64, kinds sim.KindSet, where []sim.Condition) int {
	return s.region.CountNear(radius, kinds, where)
}

func (s *speculator) Revision(kinds sim.KindSet) uint64 { return s.region.Revision(kinds) }

func (s *speculator) MissTile(tile uint32) { s.region.MissTile(tile) }

// Observations and lines of the trace have times, by which endLog removes them.

func (s *speculator) Observe(series uint16, op sim.Op, v float64) {
	s.region.Observe(series, op, v)
}

func (s *speculator) ObserveRow(series uint16, size int) []byte {
	return s.region.ObserveRow(series, size)
}

func (s *speculator) Logging() bool { return s.region.Logging() }

func (s *speculator) Log(line string) { s.region.Log(line) }

// A profile includes the time of events that are undone.

func (s *speculator) Timer() *profile.Timer { return s.region.timer }

// The region's blobs log their own changes.

func (s *speculator) NewPayload(b *sim.Body, size int) []byte { return s.region.NewPayload(b, size) }

func (s *speculator) Payload(m *sim.Message) []byte { return s.region.Payload(m) }
