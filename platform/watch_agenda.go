package platform

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// longWatch is the length of watching.Others from which an agenda is faster than a walk. A shorter
// list has no agenda.
const longWatch = 128

// retestDue has the same effect as retest. It requires that at most one platform's entry has
// changed since the last call of either method. changed is that platform's ID, or 0 if no entry has
// changed.
func (w *Watch) retestDue(p *Platform, s *watching, changed sim.EntityID) {
	if len(s.Others) < longWatch {
		w.retest(p, s)
		return
	}
	agenda := sim.Memo[sim.Agenda[sim.EntityID]](p.context, w)
	if agenda.Len() == 0 || agenda.Len() > 2*len(s.Others) {
		agenda.Clear()
		for _, o := range s.Others {
			agenda.Add(o.ID, o.Until)
		}
	}
	due := agenda.TakeDue(append(make([]sim.EntityID, 0, 8), changed), p.Now())
	slices.Sort(due)
	for _, id := range slices.Compact(due) {
		i, known := s.find(id)
		if !known {
			continue
		}
		if s.Others[i].Until <= p.Now() {
			w.look(p, s, id)
		}
		if s.Others[i].isOutForGood() {
			s.Others = slices.Delete(s.Others, i, i+1)
		} else {
			agenda.Add(id, s.Others[i].Until)
		}
	}
	Reschedule(p, w.wake, &s.Wake, min(s.Review, agenda.Next(s.until)))
	if len(s.Others) < longWatch {
		sim.ForgetMemo(p.context, w)
	}
}

// dropAgenda is called before all entries change.
func (w *Watch) dropAgenda(p *Platform, s *watching) {
	if len(s.Others) >= longWatch {
		sim.ForgetMemo(p.context, w)
	}
}

// until returns when a platform must be tested again.
func (s *watching) until(id sim.EntityID) sim.Time {
	if i, known := s.find(id); known {
		return s.Others[i].Until
	}
	return sim.Never
}
