package queues

import (
	"bytes"
	"encoding/binary"
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// Tasks that no responder can take pile up, and each review examines them again. If the cost has a
// veto, a review tests a task against a responder only if at least one of the two is new. Tasks and
// responders are identified by keys that hold everything the veto reads, so tasks or responders
// with equal keys count as one.

// shortBacklog is the number of tasks that cost about as much to check without a sieve as it costs
// to build a sieve.
const shortBacklog = 4

// mismatch records that the veto holds for every pair of a listed task and a listed responder. This
// is a fact about the formula and not about a state, so it stays true when events are undone, and
// in other runs. A mismatch does not change after the review that created it.
type mismatch struct{ tasks, responders map[string]bool }

// sieve finds the tasks that no free responder can take, during one review.
type sieve struct {
	*dispatcher
	known, found mismatch
	// free holds one responder for each key in found.responders.
	// fresh holds the responders in free whose keys are not in known.responders.
	free, fresh []*candidate
	// surveyed is the number of orders at the time when free and fresh were built. Later orders
	// only shorten these lists.
	surveyed int64
	// byDistance is set if the veto reads the distance. Keys must then include the position of the
	// task or responder.
	byDistance bool
	// blank is a candidate in which only Task is set.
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
		c := s.candidate(p, &state.Members[i])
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
