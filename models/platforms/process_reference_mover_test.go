package platforms_test

import "github.com/simnode/simnode/sim"

// The mover of the reference goes along a line at a constant speed. So its positions and its fuel
// are durations too.

const fullTank = 4_123_457 * sim.Millisecond

type referenceMover struct {
	// at and fuel are those of the time since.
	at, fuel sim.Duration
	since    sim.Time
	// move is the command in progress, or nil.
	move *referenceMove
	// plans counts the calls of steer, of which only the last has a valid event.
	plans int
}

type referenceMove struct {
	to sim.Duration
	// hasEnded is set once the move's wait is over. failure is empty if the mover had arrived then.
	hasEnded bool
	failure  string
}

func (w *referenceWorld) goTo(to sim.Duration) *referenceMove {
	move := &referenceMove{to: to}
	w.replaceMove(move)
	return move
}

// replaceMove stops the mover if move is nil.
func (w *referenceWorld) replaceMove(move *referenceMove) {
	w.travel()
	w.news = append(w.news, func() {
		for _, p := range w.processes {
			p.hasArrival = false
		}
	})
	if old := w.mover.move; old != nil {
		w.endMove(old, "replaced")
	}
	w.mover.move = move
	w.steer()
}

func (w *referenceWorld) refuel() {
	w.travel()
	w.mover.fuel = fullTank
	if move := w.mover.move; move != nil {
		*move = referenceMove{to: move.to}
	}
	w.steer()
}

// travel brings the mover up to the present.
func (w *referenceWorld) travel() {
	m := &w.mover
	if m.move != nil {
		way := min(w.now.Sub(m.since), m.fuel)
		m.fuel -= way
		if m.move.to < m.at {
			way = -way
		}
		m.at += way
	}
	m.since = w.now
}

func (w *referenceWorld) steer() {
	m := &w.mover
	m.plans++
	plan := m.plans
	switch {
	case m.move == nil:
	case m.at == m.move.to:
		w.news = append(w.news, w.tellArrival)
		w.endMove(m.move, "")
		m.move = nil
	case m.fuel == 0:
		w.endMove(m.move, "empty")
	default:
		takes := min(max(m.move.to-m.at, m.at-m.move.to), m.fuel)
		w.due[w.now.Add(takes)]--
		w.after(takes, func() {
			if m.plans == plan {
				w.hasTie = w.hasTie || w.due[w.now] > 0
				w.travel()
				w.steer()
			}
		})
	}
}

// tellArrival tells the processes that wait for the end of anybody's move.
func (w *referenceWorld) tellArrival() {
	for _, p := range w.processes {
		p.hasArrival = true
		if p.takeArrival() {
			p.resume()
		}
	}
}

// endMove tells the process that waits for a move, if any. An empty tank is not its last
// end, since the move goes on after a refill.
func (w *referenceWorld) endMove(move *referenceMove, failure string) {
	if move.hasEnded && move.failure == failure {
		return
	}
	move.hasEnded, move.failure = true, failure
	w.news = append(w.news, func() {
		if failure == "empty" && w.mover.fuel > 0 { // refilled at this instant, so the move goes on
			return
		}
		for _, p := range w.processes {
			if p.awaits != nil && p.awaits.move == move {
				move.failure = failure // the first end counts, even if another has followed at this instant
				p.resume()
			}
		}
	})
}
