package lbts

import (
	"math"
	"time"

	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/sim"
)

// Notice is the wall time before its fence at which a paced run tells how far it has come. A
// participant that raises the fence within that time delays no event.
const Notice = 20 * time.Millisecond

const (
	// leastRest is the least wall time between two wakings of a run for events, so that dense
	// events run in batches.
	leastRest = 500 * time.Microsecond
	// farBehind is the lateness from which a run's speed matters more than its next event.
	farBehind = 25 * time.Millisecond
	// longestWall stands for any longer wall time, and leaves room for sums.
	longestWall = math.MaxInt64 / 4
)

// Standing says how far a paced run has come, and what it has to do next.
type Standing struct {
	// Floor is the time of the next event, and Cut that of the next cut or the end.
	Floor, Cut sim.Time
	// Fence is the time up to which participants let the run go, or Never.
	Fence sim.Time
	// Events is the number of events handled, from any origin.
	Events uint64
	// Paused is set while wall time does not count for the pace.
	Paused bool
	// Ending is set once the run only waits for its last checkpoint or for participants to leave.
	Ending bool
	// Governor says whether the run changes its own stretch, and waits at Fence only for that.
	Governor governor.Role
}

// next returns the first time at which the run has something to do.
func (s Standing) next() sim.Time { return min(s.Floor, s.Cut, s.Fence) }

// isHeld reports whether the pace stands still. It starts when all participants have let time pass,
// so that the time they take to join makes no event late.
func (s Standing) isHeld() bool { return s.Paused || s.Fence == 0 }

// NextMove returns the wall time at which Move should be called if the standing does not change. It
// reports false if Move would have no effect.
func (p *Pace) NextMove(s Standing) (time.Duration, bool) {
	if p.factor == 0 || s.isHeld() {
		return 0, false
	}
	next := s.next()
	if next < p.line {
		// While one region is busy, the events of others become due.
		return p.seen + min(max(p.behind(next), 2*leastRest), farBehind), true
	}
	if notice := s.Fence - sim.Time(p.in(Notice)); s.Fence != sim.Never && notice > p.line {
		next = min(next, notice)
	}
	return max(p.due(next.Add(1)), p.restUntil, p.seen+1), true
}

// IsKept reports whether there is a pace, and a run with this floor is not far behind it.
func (p *Pace) IsKept(floor sim.Time) bool { return p.factor > 0 && p.behind(floor) < farBehind }

// behind returns the wall time between t and the cap.
func (p *Pace) behind(t sim.Time) time.Duration { return p.wall(p.line.Sub(t)) }

// due returns the wall time at which the cap is at t.
func (p *Pace) due(t sim.Time) time.Duration { return p.seen - p.spent + p.wall(t.Sub(p.from)) }

// wall returns the wall time in which d passes.
func (p *Pace) wall(d sim.Duration) time.Duration {
	return time.Duration(min(max(math.Ceil(float64(d)/p.factor), -longestWall), longestWall))
}
