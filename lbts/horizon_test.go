package lbts

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// Whatever its history, the horizon settles at about one span of work, but never at fewer floor
// advances than the workers need to run in parallel.
func TestHorizonFollowsTheSpeed(t *testing.T) {
	const span = 100 * time.Millisecond
	rapid.Check(t, func(t *rapid.T) {
		workers := rapid.IntRange(1, 16).Draw(t, "workers")
		h := NewHorizon(span, workers, 0, 0)
		now, floor := time.Duration(0), sim.Time(0)
		for range 3 {
			step := sim.Duration(rapid.Int64Range(1, int64(sim.Hour)).Draw(t, "step"))
			cost := time.Duration(rapid.IntRange(1, 1000).Draw(t, "ms")) * time.Millisecond
			for range 1000 {
				now, floor = now+cost, floor.Add(step)
				if h.Move(now, floor); h.Line() <= floor {
					t.Fatalf("the line is at %v, the floor at %v", h.Line(), floor)
				}
			}
			want := max(int((span+cost-1)/cost), movesPerWorker*workers)
			if got := int(h.Line().Sub(floor) / step); got != want {
				t.Fatalf("the horizon is %d steps wide, want %d", got, want)
			}
		}
	})
}

func TestHorizonIgnoresIdleTime(t *testing.T) {
	h := NewHorizon(time.Second, 2, 0, 0)
	h.Move(time.Minute, sim.Time(sim.Hour))
	if got := h.Line().Sub(sim.Time(sim.Hour)); got != 2 {
		t.Errorf("%v wide after one jump, want 2 ns", got)
	}
	if h.Move(time.Minute, sim.Never); h.Line() != sim.Never {
		t.Errorf("the line is at %v when nothing is left to run", h.Line())
	}
}

// Each widening takes a round of messages with all members of a job.
func TestTheHorizonOfManyWorkersWidensInFewMoves(t *testing.T) {
	const span = 250 * time.Millisecond
	for _, c := range []struct {
		workers int
		round   time.Duration
		moves   int
	}{
		{4, time.Millisecond, 30},
		{16, time.Millisecond, 10},
		{64, time.Millisecond, 6},
		{64, span / 4, 30}, // slow events must not be granted for long
	} {
		h, moves := NewHorizon(span, c.workers, 0, 0), 0
		for ; h.width < sim.Second; moves++ {
			h.Move(time.Duration(moves+1)*c.round, h.Line())
		}
		if moves != c.moves {
			t.Errorf("%d workers with rounds of %v need %d moves for a second, want %d", c.workers, c.round, moves, c.moves)
		}
	}
}
