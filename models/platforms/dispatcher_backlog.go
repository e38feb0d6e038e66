package platforms

import (
	"bytes"
	"encoding/binary"
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// Tasks that nobody can take pile up, and each review meets them again. If the cost has a veto, a
// review tests only the pairs of a task and a responder of which one is new. Both are known by keys
// that hold all that the veto reads of them, so those that are alike count as one.

// shortBacklog is how many tasks cost about as much without a sieve as making one does.
const shortBacklog = 4

// mismatch says that the veto holds for each of some tasks with each of some responders. That is a
// fact about the formula and not about a state, so it stays true when events are undone, and in
// other runs. It does not change after the review that has made it.
type mismatch struct{ tasks, responders map[string]bool }

// sieve finds the tasks that no free responder can take, during one review.
type sieve struct {
	*dispatcher
	known, found mismatch
	// free has a responder for each key in found. fresh has the responders whose key is not known.
	free, fresh []*candidate
	// surveyed is the number of orders when both lists were made. Later orders only shorten them.
	surveyed int64
	// byDistance is set if the veto reads the distance, so that keys need both of its ends.
	byDistance bool
	// blank is zero but for its task.
	blank candidate
	key   []byte
}

func (d *dispatcher) newSieve(p *platform.Platform) *sieve {
	s := &sieve{dispatcher: d}
	if known, ok := d.mismatches.Load(p.ID()); ok {
		s.known = known.(mismatch)
	}
	s.found.tasks = make(map[string]bool, len(s.known.tasks))
	if d.place != nil {
		far := candidate{Contact: platform.Contact{Distance: 1}}
		s.byDistance = !bytes.Equal(d.veto.AppendKey(nil, &far), d.veto.AppendKey(nil, &s.blank))
	}
	s.survey(p)
	return s
}

// survey lists the free responders.
func (s *sieve) survey(p *platform.Platform) {
	state := s.state.Of(p)
	s.surveyed = state.Orders
	s.free, s.fresh = s.free[:0], s.fresh[:0]
	s.found.responders = make(map[string]bool, len(s.known.responders))
	for i := range state.Members {
		if state.Members[i].Busy {
			continue
		}
		c := state.Members[i].candidate(p)
		s.key = s.veto.AppendKey(s.key[:0], &c)
		if s.byDistance {
			s.key = appendPosition(s.key, c.Position)
		}
		if s.found.responders[string(s.key)] {
			continue
		}
		s.found.responders[string(s.key)] = true
		kept := c
		s.free = append(s.free, &kept)
		if !s.known.responders[string(s.key)] {
			s.fresh = append(s.fresh, &kept)
		}
	}
}

// rejects reports whether the veto holds for a task with every free responder.
func (s *sieve) rejects(p *platform.Platform, task *platform.Message) bool {
	if s.surveyed != s.state.Of(p).Orders {
		s.survey(p)
	}
	s.blank.Task = *task
	s.key = s.veto.AppendKey(s.key[:0], &s.blank)
	if s.byDistance {
		s.key = appendPosition(s.key, *s.place(task))
	}
	if s.found.tasks[string(s.key)] {
		return true
	}
	untested := s.free
	if s.known.tasks[string(s.key)] {
		untested = s.fresh
	}
	for _, c := range untested {
		s.offer(p, c, task)
		if !s.veto.Holds(p, c) {
			return false
		}
	}
	s.found.tasks[string(s.key)] = true
	return true
}

func appendPosition(key []byte, at sim.Vec) []byte {
	for _, x := range [...]float64{at.X, at.Y, at.Z} {
		key = binary.LittleEndian.AppendUint64(key, math.Float64bits(x))
	}
	return key
}
