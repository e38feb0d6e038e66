package roads

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// Ending stops a run without an end of its own once all traffic has arrived. An entity counts the
// trips of the last iteration that have ended, and looks at the count just before each time at
// which the run may stop. The junctions sum their trips, and tell the entity just in time for that.
// The entity also exists in a run with an end, so that a stored run can be given one.
type Ending struct {
	// planned is the earliest time at which the run stops.
	planned sim.Time
	// latest is the time at which the run stops even if vehicles are left. It is 0 if the run has
	// an end of its own.
	latest sim.Time
	// step is the time between two chances to stop. It divides planned and latest.
	step sim.Duration

	traffics []*Traffic
	counter  sim.EntityID
	ended    sim.Event[int32]
	stop     sim.Event[sim.None]
}

// tripCounter is the state of an Ending's entity.
type tripCounter struct{ Ended int64 }

const (
	// A run lasts at most longestOverrun longer than planned, and at most mostLaps times as long.
	// Without a limit, a jam that never clears would make a run that never ends.
	longestOverrun = 3 * sim.Day
	mostLaps       = 100
	// notice is how long before a stop the junctions must be told, to write their last rows.
	notice = Reaction + 1
)

// NewEnding returns the ending of a run whose traffic is planned to last until the given time. If
// the run has no end, NewEnding declares when it may stop.
func NewEnding(b *sim.Builder, planned sim.Time) *Ending {
	e := endingAt(planned)
	if b.End() != sim.Never {
		return e
	}
	laps := min(int64((longestOverrun-1)/sim.Duration(planned))+2, mostLaps)
	e.latest = sim.Time(sim.Duration(planned).Mul(laps))
	b.SetEnd(planned)
	b.SetLatestEnd(e.latest)
	b.SetStopEvery(e.step)
	return e
}

// endingAt returns the ending of a run that has an end of its own.
func endingAt(planned sim.Time) *Ending {
	e := &Ending{planned: planned, step: sim.Duration(planned)}
	if planned%100 == 0 {
		e.step /= 100
	}
	return e
}

// Waits reports whether the run waits for its traffic to arrive. e may be nil.
func (e *Ending) Waits() bool { return e != nil && e.latest > 0 }

// remedy returns the advice for a run that has ended too early for some trips. e may be nil.
func (e *Ending) remedy(f *sim.Final) string {
	if e.Waits() && f.End >= e.latest {
		return "a run without an end waits only until " + e.latest.String() +
			", so set a later end or lower the demand"
	}
	return "set a later end, or omit the end so that the run waits for them"
}

// joinEnding makes the run wait for the traffic, and adds the counter unless other traffic has.
func (t *Traffic) joinEnding() {
	if t.Ending == nil {
		t.Ending = endingAt(t.startOf(int32(t.Iterations)))
	}
	e := t.Ending
	e.traffics = append(e.traffics, t)
	if len(e.traffics) == 1 {
		e.addCounter(t)
	}
	if !e.Waits() {
		return
	}
	counted := t.startOf(int32(t.Iterations - 1)).Add(t.Interval.Mul(MaxIntervals))
	e.latest = max(min(e.latest, counted-counted%sim.Time(e.step)), e.planned)
	for _, each := range e.traffics {
		each.end = e.latest
	}
}

func (e *Ending) addCounter(t *Traffic) {
	kind := sim.DefineKind[tripCounter](t.builder, t.Name+".counter",
		"counts the trips that have ended, to know when the run is over")
	sim.Draw(kind, sim.Style[tripCounter]{Internal: true})
	e.ended = defineEvent(t, kind, "trips_ended", sim.Interaction,
		func(_ *sim.Context, s *tripCounter, trips int32) { s.Ended += int64(trips) })
	e.stop = defineEvent(t, kind, "end_run", sim.Statistics,
		func(c *sim.Context, _ *tripCounter, _ sim.None) {
			if e.Waits() {
				c.Stop()
			}
		})
	check := defineEvent(t, kind, "check_end", sim.Statistics, e.check)
	sim.OnStart(kind, func(c *sim.Context, _ *tripCounter) {
		check.ScheduleAt(c, e.planned-sim.Time(notice), sim.None{})
	})
	at := t.placeOfCounter()
	e.counter = sim.Add(kind, at, tripCounter{})
	t.builder.ExpectHub(at)
}

// placeOfCounter returns the corner of the network that is farthest from the first region. The
// counter's node hears from all others, so it should have little traffic, and not be the recorder.
func (t *Traffic) placeOfCounter() sim.Vec {
	northEast := func(a, b streets.Junction) int { return cmp.Compare(a.At.X+a.At.Y, b.At.X+b.At.Y) }
	return slices.MaxFunc(t.Network.Junctions, northEast).At
}

// countTrip notes that a trip of the last iteration has arrived at a junction, or has no route from
// there.
func (t *Traffic) countTrip(c *sim.Context, s *junction) {
	if s.Ended == 0 {
		t.telling.ScheduleAt(c, t.Ending.lastCall(c.Now()), sim.None{})
	}
	s.Ended++
}

func (t *Traffic) tellEnded(c *sim.Context, s *junction, _ sim.None) {
	t.Ending.ended.Send(c, t.Ending.counter, Reaction, s.Ended)
	s.Ended = 0
}

// lastCall returns the first time from now on at which an event that is sent to the counter arrives
// just in time for a check.
func (e *Ending) lastCall(now sim.Time) sim.Time {
	first := e.planned - sim.Time(notice+Reaction)
	if now <= first {
		return first
	}
	steps := (now.Sub(first) + e.step - 1) / e.step
	return first.Add(e.step.Mul(int64(steps)))
}

// check decides whether the run stops at the next chance.
func (e *Ending) check(c *sim.Context, s *tripCounter, _ sim.None) {
	if !e.Waits() {
		return
	}
	trips := int64(0)
	for _, t := range e.traffics {
		trips += int64(len(t.trips))
	}
	end := c.Now().Add(notice)
	if s.Ended < trips && end < e.latest {
		c.Again(e.step)
		return
	}
	for _, t := range e.traffics {
		t.reportLastInterval(c, end)
	}
	e.stop.ScheduleAt(c, end-1, sim.None{})
}

// reportLastInterval makes all junctions write the rows of an interval that the end cuts short.
// Junctions do that by themselves at the end of a whole interval, and at Traffic.end.
func (t *Traffic) reportLastInterval(c *sim.Context, end sim.Time) {
	if end == t.end || end.Sub(t.startOf(int32(t.Iterations-1)))%t.Interval == 0 {
		return
	}
	for j := range t.Network.Junctions {
		t.report.Send(c, t.entityOf(int32(j)), (end - 1).Sub(c.Now()), sim.None{})
	}
}
