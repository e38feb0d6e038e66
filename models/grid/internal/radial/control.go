package radial

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Listener is told what happens in the network, in order.
type Listener interface {
	Opened(line int, device Device)
	Closed(line int, device Device)
	// LockedOut says that a recloser has closed onto its fault, and now stays open.
	LockedOut(line int)
	Repaired(line int)
	Interrupted(buses []int, since sim.Time)
	Restored(buses []int)
	// WillRetry says that a recloser will close onto a fault that has just interrupted some buses.
	WillRetry(buses []int, since sim.Time, deadTime sim.Duration)
	// Wake asks for a call of Control.Continue with this ID at a later time.
	Wake(id int, at sim.Time)
}

// Control operates a network at one instant.
type Control struct {
	*Network
	*State
	Now      sim.Time
	Listener Listener
}

// response holds what remains to be done about one fault, in order.
type response struct {
	ID    int
	Steps []step
}

type step struct {
	At sim.Time
	Do action
	// On is the line, link or section that the action names.
	On int
}

// action also orders simultaneous steps. Its values are stored in checkpoints.
type action uint8

const (
	openLink action = iota
	lockOutLine
	repairLine
	freeTieLink
	closeLink
	releaseSection
	// retrySection looks for supply again, since a tie has had time to close.
	retrySection
)

// begin takes the steps that are due, and keeps the others.
func (c Control) begin(steps []step) {
	slices.SortStableFunc(steps, func(a, b step) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Do, b.Do))
	})
	c.NextID++
	c.Responses = append(c.Responses, response{c.NextID, steps})
	c.Continue(c.NextID)
}

// Continue takes the steps for which Listener.Wake has asked.
func (c Control) Continue(id int) {
	at, _ := slices.BinarySearchFunc(c.Responses, id, func(r response, id int) int {
		return cmp.Compare(r.ID, id)
	})
	r := &c.Responses[at]
	var hopeful []int
	for len(r.Steps) > 0 && r.Steps[0].At <= c.Now {
		hopeful = c.take(r.Steps[0], hopeful)
		r.Steps = r.Steps[1:]
	}
	c.restore(hopeful)
	if len(r.Steps) > 0 && r.Steps[0].At != sim.Never {
		c.Listener.Wake(id, r.Steps[0].At)
		return
	}
	c.Responses = slices.Delete(c.Responses, at, at+1)
}

// take takes a step, and appends the sections that it may have given a way to a source.
func (c Control) take(s step, hopeful []int) []int {
	switch s.Do {
	case openLink:
		c.open(s.On)
	case lockOutLine:
		c.Listener.LockedOut(s.On)
	case repairLine:
		c.Listener.Repaired(s.On)
	case freeTieLink:
		c.BrokenTies.remove(s.On)
		return append(hopeful, c.links[s.On].upper, c.links[s.On].lower)
	case closeLink:
		c.Open.remove(s.On)
		if !c.Open.has(s.On) {
			c.Listener.Closed(c.links[s.On].line, c.links[s.On].device)
		}
	case releaseSection:
		c.block(s.On, -1)
		return append(hopeful, s.On)
	case retrySection:
		return append(hopeful, s.On)
	}
	return hopeful
}

func (c Control) open(id int) {
	l := c.links[id]
	if l.device != Tie {
		if !c.Open.has(id) {
			c.Listener.Opened(l.line, l.device)
		}
		c.Open.add(id)
		return
	}
	if section := c.fedBy(id); section != none {
		d := c.stateOf(section)
		d.Feed = none
		c.Disturbed.set(section, d)
		c.Listener.Opened(l.line, Tie)
	}
}
