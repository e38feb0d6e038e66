package control

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// pass advances wall time and returns the largest bound. Members answer pings. If run is set, they
// also answer each grant at once, with a next event at the new bound.
func (d *driver) pass(wall time.Duration, run bool) (most sim.Time) {
	d.t.Helper()
	for i, r := range d.c.Status().Regions {
		if run && r.Effective < r.Given {
			d.report(i, r.Given)
		}
	}
	for end := d.now + wall; d.now < end; {
		d.now += 49 * time.Millisecond
		out := d.step(Tick{})
		for len(out) > 0 {
			var more []Output
			for _, o := range out {
				s, ok := o.(Send)
				if !ok {
					continue
				}
				member := int(s.To[3] - '0')
				switch m := s.Message.(type) {
				case *Ping:
					more = append(more, d.hear(member, &Pong{Header: d.head()})...)
				case *Grants:
					for _, g := range m.Grants {
						if run {
							more = append(more, d.report(g.Region, g.Bound)...)
						}
					}
				}
			}
			out = more
		}
	}
	for _, r := range d.c.Status().Regions {
		most = max(most, r.Given)
	}
	return most
}

func (d *driver) near(what string, got, want sim.Time) {
	d.t.Helper()
	if off := got.Sub(want); off < -sim.Second/2 || off > sim.Second/2 {
		d.t.Errorf("%s the run is at %v, not at %v", what, got, want)
	}
}

func (d *driver) become(to Phase) {
	d.state = must(d.t, d.state, Command{Key: d.now.String(), Move: &Move{Job: "job-1", To: to}})
	d.step(Applied{d.state})
}

// Bounds follow wall time. The run makes up for at most lbts.CatchUp of the time that it loses to a
// pause, slow members or a takeover.
func TestPaceOfAJob(t *testing.T) {
	d, out := newDriverOf(t, Submit{Pace: 3}, Shape{End: sim.Time(sim.Hour), CutEvery: sim.Forever, Lookahead: []sim.Duration{sim.Minute}}, 0, 0)
	d.want(out, "")
	at := func(seconds float64) sim.Time { return sim.Time(sim.FromSeconds(seconds)) }
	d.near("after 10 s", d.pass(10*time.Second, true), at(30))

	d.become(Paused)
	d.near("after a pause of 10 s", d.pass(10*time.Second, true), at(30))
	d.become(Running)
	was := d.pass(time.Second, true)
	d.near("a second later", was, at(33))

	d.pass(10*time.Second, false)
	d.near("a second after 10 s in which no region moved", d.pass(time.Second, true), was.Add(sim.FromSeconds(3+3*lbts.CatchUp.Seconds())))

	held := d.pass(0, true)
	d.lead(2, []sim.Time{held, held}, []sim.Time{held, held})
	d.near("after another coordinator took over", d.pass(time.Second, true), held.Add(3*sim.Second))
}

// Time follows the pace during a long gap between events. A new coordinator continues from the same
// time, and the run does not end early.
func TestPaceWithoutEvents(t *testing.T) {
	d, _ := newDriverOf(t, Submit{Pace: 60}, Shape{End: sim.Time(sim.Hour), CutEvery: sim.Forever, Lookahead: []sim.Duration{sim.Minute}},
		sim.Time(50*sim.Minute), sim.Never)
	d.pass(20*time.Second, false)
	near := func(want sim.Duration) {
		t.Helper()
		if off := d.c.Status().Floor.Sub(sim.Time(want)); off < -2*sim.Minute || off > sim.Minute {
			t.Errorf("the run is at %v, not at %v", d.c.Status().Floor, want)
		}
	}
	near(20 * sim.Minute)
	var held []sim.Time
	for _, r := range d.c.Status().Regions {
		held = append(held, r.Given)
	}
	d.lead(2, held, []sim.Time{sim.Time(50 * sim.Minute), sim.Never})
	near(20 * sim.Minute)
	d.pass(10*time.Second, false)
	near(30 * sim.Minute)
	if d.c.Status().Finish != nil {
		t.Error("the run ends before its time")
	}
}

// A grant was lost with its coordinator, but the recorder had already received the corresponding
// floor. The next coordinator must not take a checkpoint before that floor.
func TestTakeoverKeepsPaceAtRecordedFloor(t *testing.T) {
	far := sim.Time(sim.Minute)
	d, _ := newDriverOf(t, Submit{Pace: 1}, Shape{End: sim.Time(sim.Hour), CutEvery: sim.Forever, Lookahead: []sim.Duration{sim.Second}}, far, far)
	d.floor = sim.Time(5 * sim.Second)
	d.lead(2, make([]sim.Time, 2), []sim.Time{far, far})
	if at := d.c.Status().Floor; at < d.floor {
		t.Errorf("the run is at %v, and %v was recorded", at, d.floor)
	}
}

func TestRecoveryRepeatsWhatParticipantsLetPassAtFullSpeed(t *testing.T) {
	fence := sim.Time(10 * sim.Minute)
	for recoveries, want := range []sim.Time{sim.Time(3 * sim.Second), fence} {
		job := Submit{Pace: 1, Spec: Spec{Participants: []gate.Terms{{Name: "p"}}}}
		d, _ := newDriverOf(t, job, Shape{End: sim.Time(sim.Hour), CutEvery: sim.Forever, Lookahead: []sim.Duration{sim.Hour}}, 0, 0)
		allow := func(until sim.Time) {
			d.state = must(t, d.state, Command{Key: until.String(), Take: &Take{"job-1", gate.Change{Participant: "p", Next: 1, Bound: until}}})
			d.state.Job("job-1").Recoveries = recoveries
			d.step(Applied{d.state})
		}
		allow(fence)
		d.lead(2, make([]sim.Time, 2), make([]sim.Time, 2))
		d.near("after 3 s", d.pass(3*time.Second, true), want)
		allow(2 * fence)
		if at := d.pass(time.Second, true); at <= want || at > want.Add(4*sim.Second+sim.Second/2) {
			t.Errorf("a second later, the run is at %v", at)
		}
	}
}

func TestEventOfAJobIsGrantedWhenItIsDue(t *testing.T) {
	next := sim.Time(246 * sim.Millisecond)
	shape := Shape{End: sim.Time(sim.Hour), CutEvery: sim.Forever, Lookahead: []sim.Duration{sim.Minute}}
	d, _ := newDriverOf(t, Submit{Pace: 2}, shape, next, sim.Never)
	at, needed := d.c.NextDue()
	if want := d.now + 123*time.Millisecond + 1; !needed || at != want {
		t.Fatalf("the coordinator wants to be woken at %v, not at %v", at, want)
	}
	for _, now := range []time.Duration{at - 1, at} {
		d.c.Step(now, Due{})
		if given := d.c.Status().Regions[0].Given; (given > next) != (now == at) {
			t.Errorf("at %v, the bound is %v", now, given)
		}
	}
	d.now = at
	d.become(Paused)
	if _, needed := d.c.NextDue(); needed {
		t.Error("a paused job wakes its coordinator")
	}
}

// The coordinator's own clock skips a standstill, so that no member seems silent. The pace must not.
func TestAStandstillCountsForThePaceOfAJob(t *testing.T) {
	shape := Shape{End: sim.Time(sim.Hour), CutEvery: sim.Forever, Lookahead: []sim.Duration{sim.Minute}}
	d, _ := newDriverOf(t, Submit{Pace: 1}, shape, 0, 0)
	d.pass(5*time.Second, true)
	d.now += 4 * time.Second
	d.near("after 10 s, of which 4 s were a standstill,", d.pass(time.Second, true), sim.Time(7*sim.Second))
	lost := time.Duration(d.c.conductors[0].run.timekeeper.Timing().Lost)
	if lost.Round(time.Second) != 3*time.Second {
		t.Errorf("the job has lost %v, want 3 s", lost)
	}
}
