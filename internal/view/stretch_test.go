package view

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/sim"
)

// stretchedBoat scans every second for a minute, at a stretch of 2 from 10 s, 4 from 20 s and 1 from 30 s.
func stretchedBoat() (*sim.Program, error) {
	type boat struct{ Turn sim.Turn }
	p, err := custom(pacificSpace(), sim.Minute, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		boats := sim.DefineKind[boat](b, "boat", "")
		scan := sim.DefineEvent[sim.None](b, "scan", sim.Planned)
		scans := sim.DefinePeriodic(boats, scan, 8, func(s *boat) *sim.Turn { return &s.Turn })
		sim.Handle(boats, scan, func(c *sim.Context, s *boat, _ sim.None) { scans.Schedule(c, s, sim.Second) })
		scan.Init(b, sim.Add(boats, sim.Vec{}, boat{}), 0, sim.None{})
	})()
	if err == nil {
		const s = sim.Time(sim.Second)
		p.Journal = sim.NewJournal([]sim.Input{journal.Stretch(10*s, 2), journal.Stretch(20*s, 4), journal.Stretch(30*s, 1)})
	}
	return p, err
}

func TestTheViewGivesTheStretchOfTheTimeShown(t *testing.T) {
	live, played := watch(t, stretchedBoat, 1), must(playing(t, recordingOf(t, stretchedBoat, 1)))(t)
	if a := ask[stretchAnswer](live, "stretch", ""); !a.Possible || a.Factor != 1 || a.Account != nil {
		t.Errorf("before the first change, the answer is %+v", a)
	}
	live.goTo(sim.Time(20 * sim.Second))
	if a := ask[stretchAnswer](live, "stretch", ""); a.Factor != 4 || a.Account.Spans[0].To > 20.001 {
		t.Errorf("at the instant of a change, the factor is %d, after %+v", a.Factor, a.Account)
	}
	for _, b := range []*bench{live, played} {
		for _, c := range [][2]int{{40, 1}, {25, 4}, {15, 2}, {5, 1}} {
			b.goTo(sim.Time(sim.Second) * sim.Time(c[0]))
			a := ask[stretchAnswer](b, "stretch", "")
			if !a.Possible || a.Factor != c[1] || !slices.Equal(a.Account.Spans, []stretched.Span{{From: 10, To: 30, Factor: 4}}) {
				t.Errorf("at %d s the answer is %+v with %+v, want the factor %d", c[0], a, a.Account, c[1])
			}
		}
	}
	if a := ask[stretchAnswer](watch(t, pirates(pacificSpace(), 1, sim.Minute), 1), "stretch", ""); a.Possible {
		t.Error("a model without parts that stretch is said to have some")
	}
}
