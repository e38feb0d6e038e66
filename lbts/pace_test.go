package lbts

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// TestPaceBoundsSpeed draws runs that are at times faster and at times slower than their pace, and
// that are held and suspended.
func TestPaceBoundsSpeed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		factor := rapid.SampledFrom([]float64{1e-3, 0.3, 1, 60, 1e6}).Draw(t, "factor")
		at := sim.Time(rapid.Int64Range(0, int64(sim.Hour)).Draw(t, "at"))
		now := time.Duration(0)
		p := NewPace(factor, at, now)
		reached, counted := at, time.Duration(0)
		for range rapid.IntRange(1, 200).Draw(t, "steps") {
			step := time.Duration(rapid.Int64Range(0, int64(3*time.Second)).Draw(t, "step"))
			now += step
			before := p.Line()
			if rapid.IntRange(0, 9).Draw(t, "what") == 0 {
				p.Hold(now)
				if p.Line() != before {
					t.Fatalf("held, the line moves from %v to %v", before, p.Line())
				}
				continue
			}
			p.Move(now, reached)
			counted += min(step, CatchUp)
			if p.Line() < before {
				t.Fatalf("the line falls from %v to %v", before, p.Line())
			}
			if most := at.Add(sim.FromSeconds(counted.Seconds()*factor) + sim.Microsecond); p.Line() > most {
				t.Fatalf("after %v the line is at %v, beyond %v", counted, p.Line(), most)
			}
			if p.Line() > before && p.Line() > reached.Add(p.Room()) {
				t.Fatalf("the line is at %v, farther than %v beyond what was reached, %v", p.Line(), p.Room(), reached)
			}
			reached += sim.Time(rapid.Float64Range(0, 1).Draw(t, "done") * float64(p.Line()-reached))
		}
	})
}

// Many small moves put the cap where one large move would.
func TestPaceIsKept(t *testing.T) {
	p := NewPace(1.0/3, 0, 0)
	for i := range 90_000 {
		p.Move(time.Duration(i+1)*time.Millisecond, p.Line())
	}
	if want := sim.Time(30 * sim.Second); p.Line() != want {
		t.Errorf("after 90 s at a third of real time the line is at %v, not %v", p.Line(), want)
	}
	p.Lift(sim.Time(sim.Minute))
	p.Move(91*time.Second, sim.Never)
	if want := sim.Time(sim.Minute).Add(sim.Second / 3); p.Line() != want {
		t.Errorf("a second after it was lifted to 1m the line is at %v, not %v", p.Line(), want)
	}
}

func TestNoPace(t *testing.T) {
	var p Pace
	p.Move(time.Second, 0)
	p.Lift(5)
	if p.Line() != sim.Never || p.Room() != sim.Forever {
		t.Errorf("the zero value has its line at %v and room for %v", p.Line(), p.Room())
	}
}

func TestLag(t *testing.T) {
	var l Lag
	for i, c := range []struct {
		wall, simulated, pace float64
		want                  time.Duration
	}{
		{0, 0, 10, 0}, {1, 9, 10, 0}, // jitter
		{2, 10, 10, time.Second}, {4, 10, 10, 3 * time.Second}, {5, 40, 10, time.Second},
		{6, 90, 10, 0}, {7, 90, 10, time.Second}, // being early earns no credit
		{8, 90, 0, 0}, {60, 90, 10, 0}, {61, 100, 10, 0}, // a pause does not count
	} {
		got := l.Move(time.Duration(c.wall)*time.Second, sim.Time(sim.FromSeconds(c.simulated)), c.pace)
		if got.Round(time.Millisecond) != c.want {
			t.Errorf("step %d: %v late, want %v", i, got, c.want)
		}
	}
}
