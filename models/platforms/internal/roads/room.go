package roads

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// The junction at the start of a link counts the room on the link, and the junction at the end
// returns the room of the vehicles that leave. Most links have far more room than their traffic
// needs, so the end collects room, and returns it in one event.
//
// The end owes less than half of the link's spare room that its queue does not take. So the start
// can only lack room that is owed while more vehicles are driving on the link than its capacity lets
// out meanwhile. Those vehicles will arrive, and their arrival returns the room. Behind a long
// queue, nothing is owed.

// vacancy tells a junction by how much the room on one of its exits has changed.
type vacancy struct{ Exit, Room int32 }

// queueWeight is how much spare room each waiting vehicle stands for. A queue shows that the flow
// exceeds the capacity, so the vehicles that drive towards the queue take spare room too.
const queueWeight = 4

// mostSpare limits link.spare, so that port.Owed cannot overflow.
const mostSpare = 2 * math.MaxUint8

// vacate is called at the end of a link, with the number of vehicles that have left the link. That
// is 0 if the link's queue has only grown, and -1 for a vehicle that has come without taking room.
func (t *Traffic) vacate(c *sim.Context, s *junction, l *link, left int32) {
	p := s.port(l.queue)
	owed := int32(p.Owed) + left
	waiting := 0
	if p.Queued {
		waiting = len(s.waiting(l.queue))
	}
	if owed >= 0 && 2*int(owed)+queueWeight*waiting < int(l.spare) {
		p.Owed = uint8(owed)
		return
	}
	t.repay(c, p, l, left)
}

// repay is vacate that leaves nothing owed.
func (t *Traffic) repay(c *sim.Context, p *port, l *link, left int32) {
	t.returnRoom(c, l, int32(p.Owed)+left)
	p.Owed = 0
}

// returnRoom tells the junction at the start of a link that the link has more room. Any junction may
// call it.
func (t *Traffic) returnRoom(c *sim.Context, l *link, room int32) {
	if room != 0 && t.assigned == nil {
		t.vacated.Send(c, t.entityOf(l.from), Reaction, vacancy{l.exit, room})
	}
}

func (t *Traffic) takeVacancy(c *sim.Context, s *junction, v vacancy) {
	p := s.port(v.Exit)
	p.Room += v.Room
	// A timetable can withhold room, so a vehicle may be waiting although the exit was not full.
	if (p.Room <= v.Room || t.schedule != nil) && s.Busy > 0 {
		t.serve(c, s)
	}
}
