package lbts

import (
	"time"

	"github.com/simnode/simnode/internal/live/governor"
)

// waitsForParticipant reports whether the run has come to a fence that is not the governor's alone.
func (s Standing) waitsForParticipant() bool {
	return s.next() == s.Fence && s.Governor != governor.Fencing
}

// catchUp returns the wall time that the run may make up for, when gap has passed since its pace
// last moved. A run that stretches can get back to its schedule after a burst of work, or after its
// machine has stood still, but not after a wait for a participant.
func (s Standing) catchUp(gap time.Duration) time.Duration {
	hasStoodStill := gap > CatchUp // during a wait, the pace moves many times a second
	if s.Governor == governor.Absent || (s.waitsForParticipant() && !hasStoodStill) {
		return CatchUp
	}
	return governor.CatchUp
}

// Gauge returns the part of a governor's reading that the pace knows, as of the last Note.
func (k *Timekeeper) Gauge(p *Pace) governor.Reading {
	r := governor.Reading{Paused: k.last.Paused, Line: p.Line(), Work: k.work, Events: k.last.Events}
	if next := k.last.next(); p.factor > 0 && next < p.line {
		r.Behind = p.behind(next)
	}
	return r
}
