package roads

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// Signal is the plan of the lights at the end of a link: they turn green at Start in every Cycle,
// and stay so for Green. The zero value is always green.
type Signal struct {
	Cycle, Start, Green sim.Duration
	// Assumed is set if the plan is not the scenario's own.
	Assumed bool
}

// signalSet lets links with equal plans share one Signal, which then stays in the cache.
type signalSet map[Signal]*Signal

func (set signalSet) shared(s *Signal) *Signal {
	if set[*s] == nil {
		set[*s] = s
	}
	return set[*s]
}

// intoCycle returns how long ago the lights last turned green.
func (s *Signal) intoCycle(t sim.Time) sim.Duration {
	return (sim.Duration(t) + s.Cycle - s.Start%s.Cycle) % s.Cycle
}

// greenFrom returns the first time from t on at which the lights are green. s may be nil.
func (s *Signal) greenFrom(t sim.Time) sim.Time {
	if s == nil {
		return t
	}
	if into := s.intoCycle(t); into >= s.Green {
		return t.Add(s.Cycle - into)
	}
	return t
}

// afterGreen returns the time at which d of green time has passed since t. The lights must be green
// at t. s may be nil.
func (s *Signal) afterGreen(t sim.Time, d sim.Duration) sim.Time {
	if s == nil {
		return t.Add(d)
	}
	redPhases := int64((s.intoCycle(t) + d) / s.Green)
	return t.Add(d).Add((s.Cycle - s.Green).Mul(redPhases))
}

// meanWait returns the seconds that a lone vehicle waits on average. s may be nil.
func (s *Signal) meanWait() float64 {
	if s == nil {
		return 0
	}
	red := (s.Cycle - s.Green).Seconds()
	return red * red / (2 * s.Cycle.Seconds())
}

// badLuck returns by how much the mean wait of so many lone vehicles may exceed meanWait by chance.
// For one vehicle, it is the rest of the red phase. s may be nil.
func (s *Signal) badLuck(vehicles int32) sim.Duration {
	if s == nil {
		return 0
	}
	rest := s.Cycle - s.Green - sim.FromSeconds(s.meanWait())
	return sim.FromSeconds(rest.Seconds() / math.Sqrt(float64(vehicles)))
}

// clearance is how long all lights are red between the two phases of UsualSignals.
const clearance = 3 * sim.Second

// widestCrossing is the length in metres up to which a link between two sets of lights counts as
// part of one crossing. Such a link gets no lights, because they would limit the vehicles that turn
// in each cycle to the few that fit on the link.
const widestCrossing = 40

// UsualSignals returns a plan for each link, which is zero unless the link ends at lights. Roads
// from north and south are green in the first half of the cycle, and the other roads in the second
// half. This keeps all junctions of one wide crossing in step.
func UsualSignals(net *streets.Network, earth bool, cycle sim.Duration) []Signal {
	// Measure directions from the widest road of each junction, in case the streets run diagonally.
	widest := make([]*streets.Link, len(net.Junctions))
	for i := range net.Links {
		l := &net.Links[i]
		if l.Signal && (widest[l.To] == nil || l.Capacity > widest[l.To].Capacity) {
			widest[l.To] = l
		}
	}
	plans := make([]Signal, len(net.Links))
	for i := range net.Links {
		l := &net.Links[i]
		if l.Signal && (widest[l.From] == nil || l.Length > widestCrossing) {
			skew := math.Remainder(quarterTurns(widest[l.To], earth), 1)
			phase := sim.Duration(math.Round(quarterTurns(l, earth)-skew)) & 1
			plans[i] = Signal{Cycle: cycle, Start: phase * cycle / 2, Green: cycle/2 - clearance, Assumed: true}
		}
	}
	return plans
}

// quarterTurns returns the course at the end of a link, in right angles from north.
func quarterTurns(l *streets.Link, earth bool) float64 {
	from, to := l.Shape[len(l.Shape)-2], l.Shape[len(l.Shape)-1]
	east := to.X - from.X
	if earth {
		east = math.Remainder(east, 360) * fp.Cos(to.Y*math.Pi/180)
	}
	return fp.Atan2(east, to.Y-from.Y) / (math.Pi / 2)
}
