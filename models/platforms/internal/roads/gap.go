package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// The gap is the share of their time that trips could have saved by other routes. It is estimated
// from a sample of the trips, because each takes a search.

const (
	// largeGap is the gap above which a run warns, unless its scenario asks for another.
	largeGap = 0.05
	// A jam that holds up everybody makes any saving look small. So savings are also compared with
	// longestRatio times the time on empty roads.
	longestRatio = 3
	// One jam may be lost in the mean of a large town. So at most one in misledOneIn trips may be
	// able to save more than largeSaving milliseconds, if that is also a quarter of its time.
	largeSaving = 180_000
	misledOneIn = 100
	// The sample has a tenth of the trips, within these limits.
	smallestSample = 300
	largestSample  = 1000
)

// savings sums what some trips could have saved. Its times are in milliseconds.
type savings struct {
	Trips int64
	// Misled counts the trips with a large saving.
	Misled int64
	// Alone is the time that the routes would take without delays.
	Alone       int64
	Time, Saved int64
}

func (s *savings) add(more savings) {
	s.Trips += more.Trips
	s.Misled += more.Misled
	s.Alone += more.Alone
	s.Time += more.Time
	s.Saved += more.Saved
}

// gap is NaN without trips.
func (s savings) gap() float64 { return float64(s.Saved) / float64(s.Time) }

// exceed reports whether the routes are further from an equilibrium than a gap allows.
func (s savings) exceed(gap float64) bool {
	allowed := gap * float64(min(s.Time, longestRatio*s.Alone))
	return float64(s.Saved) > allowed || s.misleadMany()
}

func (s savings) misleadMany() bool { return s.Misled*misledOneIn > s.Trips }

// isSampled reports whether a trip is in the sample. Steps of the golden ratio spread the sample
// evenly, even over a table that repeats a pattern.
func (p *planning) isSampled(trip int32) bool {
	t := p.traffic
	size := min(max(len(t.trips)/10, smallestSample), largestSample)
	if t.converges() {
		size = largestSample
	}
	place := uint64(uint32(t.trips[trip].index) * 0x9e3779b9)
	return place*uint64(len(t.trips))>>32 < uint64(size)
}

// savingsOf returns what the trip of a journey could have saved under some delays.
func (p *planning) savingsOf(j *journey, d *delays) finding {
	t := p.traffic
	if !j.hasRoute() {
		return finding{}
	}
	route := t.router.unpack(make([]int32, 0, 256), *j)
	q := p.queryOf(j.Vehicle.trip())
	s := finding{savings: savings{Trips: 1, Alone: t.router.costOf(q, route)}}
	q.delays = d
	if t.isCutOff(q, route) { // the vehicle has left this route for an unknown detour
		return finding{}
	}
	s.Time = t.router.costOf(q, route)
	p.findFaster(q, *j, nil, func(fastest []int32, cost int64) {
		s.Saved = max(s.Time-cost, 0)
		if s.Saved > 0 {
			s.route, s.faster = slices.Clone(route), slices.Clone(fastest)
		}
	})
	if s.Saved > max(largeSaving, s.Time/4) {
		s.Misled = 1
	}
	return s
}

// survey holds the savings at one end of a run.
type survey struct {
	savings
	findings []finding
}

func (p *planning) lastSurvey(f *sim.Final) *survey { return p.surveyed.get(f, p.takeSurvey) }

// takeSurvey finds what the trips of the last iteration could have saved. If a change has surprised
// them, their routes are judged by the delays of the iteration before. An assignment has no survey.
func (p *planning) takeSurvey(f *sim.Final) *survey {
	t := p.traffic
	all := &survey{}
	reached := f.End - t.startOf(int32(t.Iterations-1))
	if reached <= 0 || t.assigned != nil {
		return all
	}
	var measured delays
	if t.Iterations == 1 || !t.hasSurprises() {
		measured = t.lastDelays(f)
	}
	var searches []func() finding
	if t.Iterations == 1 {
		for trip := range int32(len(t.trips)) {
			if t.trips[trip].Depart < reached && p.isSampled(trip) {
				searches = append(searches, func() finding {
					return p.savingsOf(new(p.firstPlan(trip).Journey), &measured)
				})
			}
		}
	} else {
		p.plannerEnds.Each(f, func(_ sim.EntityID, s plannerEnd) {
			d := &measured
			if t.hasSurprises() {
				d = &s.Delays
			}
			for _, j := range s.Journeys {
				if t.trips[j.Vehicle.trip()].Depart < reached {
					searches = append(searches, func() finding { return p.savingsOf(&j, d) })
				}
			}
		})
	}
	each := make([]finding, len(searches))
	f.Team.Each(len(searches), func(i int) { each[i] = searches[i]() })
	for _, one := range each {
		if one.Trips > 0 {
			all.add(one.savings)
			all.findings = append(all.findings, one)
		}
	}
	return all
}
