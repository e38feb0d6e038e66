package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// A junction has a queue for each entry, followed by a driveway for each exit. Nearly all of them are
// empty nearly always, so the junction's state holds only those in which vehicles wait.

type queue struct {
	Waiting []waiter
	// Probed is the time at which the queue last sent a probe for a gridlock.
	Probed sim.Time
	// Index is link.queue for an entry, and junction.Entries + link.exit for a driveway.
	Index int32
	// Parking is set if the queue may hold a guest whose destination lies on the link.
	Parking bool
}

// waiter is a vehicle at the end of a link, or in a driveway.
type waiter struct {
	Journey journey
	Arrived sim.Time
	// Guest is the entity that the vehicle stands for, or 0; see Gate. For a guest, vehicle.Trip
	// holds the ticket, and vehicle.Turns holds request.Permit and request.Beyond.
	Guest sim.EntityID
}

func (w *waiter) next() int32 { return w.Journey.Vehicle.Next }

// busy returns the queues in which vehicles wait, in the order in which they have formed.
func (s *junction) busy() []queue { return s.Queues[:s.Busy] }

// queue returns queue k, or nil if it is empty. The pointer is valid until a queue forms or empties.
func (s *junction) queue(k int32) *queue {
	busy := s.busy()
	for i := range busy {
		if busy[i].Index == k {
			return &busy[i]
		}
	}
	return nil
}

// waiting returns the vehicles in queue k.
func (s *junction) waiting(k int32) []waiter {
	if q := s.queue(k); q != nil {
		return q.Waiting
	}
	return nil
}

// add puts a vehicle at the end of queue k, and returns the queue.
func (s *junction) add(k int32, w *waiter) *queue {
	q := s.queue(k)
	if q == nil {
		q = s.form(k)
	}
	q.Waiting = append(q.Waiting, *w)
	return q
}

// form makes queue k busy, with the memory of a queue that has emptied.
func (s *junction) form(k int32) *queue {
	if int(s.Busy) == len(s.Queues) {
		s.Queues = append(s.Queues, queue{})
	}
	q := &s.Queues[s.Busy]
	s.Busy++
	q.Index = k
	q.Probed = 0
	q.Parking = false
	if k < s.Entries {
		s.port(k).Queued = true
	}
	return q
}

// take removes vehicle i from a queue.
func (s *junction) take(q *queue, i int) waiter {
	w := q.Waiting[i]
	// Deleting in place lets a short queue reuse its memory. Reslicing avoids copying a long queue
	// for each vehicle.
	if len(q.Waiting) <= 8 || i > 0 {
		q.Waiting = slices.Delete(q.Waiting, i, i+1)
	} else {
		q.Waiting = q.Waiting[1:]
	}
	s.dropIfEmpty(q)
	return w
}

// dropIfEmpty moves a busy queue that has emptied behind the busy queues.
func (s *junction) dropIfEmpty(q *queue) {
	if len(q.Waiting) > 0 {
		return
	}
	if q.Index < s.Entries {
		s.port(q.Index).Queued = false
	}
	s.Busy--
	for i := range s.Busy {
		if len(s.Queues[i].Waiting) == 0 {
			s.Queues[i], s.Queues[i+1] = s.Queues[i+1], s.Queues[i]
		}
	}
}
