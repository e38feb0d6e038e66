package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/sim"
)

// longWatch is the length of watching.Others from which an agenda is faster than a walk. A shorter
// list has no agenda.
const longWatch = 128

// watchIndex is the memo of a long watching.Others.
type watchIndex struct {
	agenda sim.Agenda[sim.EntityID]
	tally  gaplist.Tally
}

func (w *Watch) insert(p *Platform, s *watching, at int, o watched) {
	if len(s.Others) < gaplist.Long {
		s.Others = slices.Insert(s.Others, at, o)
		return
	}
	s.Others, _ = gaplist.Insert(s.Others, &sim.Memo[watchIndex](p.context, w).tally, at, o)
}

// retestDue has the same effect as retest. It requires that at most one platform's entry has
// changed since the last call of either method. changed is that platform's ID, or 0 if no entry has
// changed.
func (w *Watch) retestDue(p *Platform, s *watching, changed sim.EntityID) {
	if len(s.Others) < longWatch {
		w.retest(p, s)
		return
	}
	index := sim.Memo[watchIndex](p.context, w)
	agenda := &index.agenda
	if agenda.Len() == 0 || agenda.Len() > 2*len(s.Others) {
		agenda.Clear()
		for _, o := range s.Others {
			if !o.IsGapInState() {
				agenda.Add(o.ID, o.Until)
			}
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
		switch {
		case !s.Others[i].isOutForGood():
			agenda.Add(id, s.Others[i].Until)
		case len(s.Others) < gaplist.Long:
			s.Others = slices.Delete(s.Others, i, i+1)
		default:
			s.Others = gaplist.Remove(s.Others, &index.tally, i)
		}
	}
	Reschedule(p, w.wake, &s.Wake, min(s.Review, agenda.Next(s.until)))
	if len(s.Others) < longWatch {
		sim.ForgetMemo(p.context, w)
	}
}

// dropIndex is called when all entries may have changed.
func (w *Watch) dropIndex(p *Platform, s *watching) {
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
