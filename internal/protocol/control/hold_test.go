package control

import (
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

func TestHoldWhereNoEventIsNear(t *testing.T) {
	const minute = sim.Time(sim.Minute)
	d, _ := newDriverOf(t, Submit{Pace: 1e-30}, Shape{End: 60 * minute, CutEvery: sim.Forever, Lookahead: []sim.Duration{sim.Minute}}, 50*minute, sim.Never)
	hold := func(until, want sim.Time) {
		t.Helper()
		d.step(Hold{Job: "job-1", Until: until, Paused: d.state.Applied})
		for range 5 { // the driver runs to the next bound each time
			d.pass(time.Second, true)
		}
		if at := d.c.Position(); !at.Held || at.Now != want {
			t.Errorf("held until %v: %+v, expected %v", until, at, want)
		}
	}
	// The first hold overtakes the state in which the job is paused.
	d.state = must(t, d.state, Command{Key: "pause", Move: &Move{Job: "job-1", To: Paused}})
	hold(5*minute, 5*minute)
	d.step(Applied{d.state})
	hold(20*minute, 20*minute)
	hold(0, 20*minute)

	d.become(Running)
	d.pass(time.Second, true)
	if at := d.c.Position(); at.Steered || at.Now != 20*minute {
		t.Errorf("resumed at its pace: %+v", at)
	}
	d.become(Paused)
	hold(55*minute, 55*minute)
	d.lead(2, []sim.Time{55 * minute, 55 * minute}, []sim.Time{57 * minute, sim.Never})
	if at := d.c.Position(); at.Steered || at.Now != 55*minute {
		t.Errorf("under another coordinator: %+v", at)
	}

	d.step(Hold{Job: "job-1", Until: sim.Never, Paused: d.state.Applied})
	d.report(0, sim.Never)
	if f := d.c.Status().Finish; f == nil || f.How != EndReached {
		t.Errorf("held beyond its end: %+v", f)
	}
}
