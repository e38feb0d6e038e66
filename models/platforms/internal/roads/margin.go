package roads

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// The iterations stop short of the equilibrium, so results are off by an error that replications
// share. Its margins are estimated from the sample that gives the gap.

const (
	// marginFactor turns a saving into a margin. A trip that leaves a jam gains its saving, and the
	// trips behind it gain again. In generated towns, the mean time was up to 1.7 savings off.
	marginFactor = 2
	// exactGap is the gap of an assignment below which its results count as exact.
	exactGap = 1e-6
	// tightestGap is the lowest gap that is advised for queues. Whole vehicles that switch at random
	// seldom get below it.
	tightestGap = 0.002
)

// finding is what one trip of the sample could have saved. Its routes are nil if that is nothing.
type finding struct {
	savings
	route, faster []int32
}

// switching returns the share of such trips that may take the faster route in equilibrium. A delay
// falls at least in proportion to its traffic, so the saving is gone once that share has left.
func (x *finding) switching() float64 {
	return float64(x.Saved) / float64(max(x.Time-x.Alone, x.Saved, 1))
}

// margin returns that of a result of the traffic.
func (t *Traffic) margin(f *sim.Final, size float64) sim.Margin {
	if t.assigned != nil {
		m := sim.Margin{Size: size, Setting: "the gap of " + t.Name, Reached: t.assigned.Gap}
		if t.assigned.Unmet {
			m.Tightest = m.Reached
		}
		return m
	}
	m := sim.Margin{Size: size, Setting: "until_gap of " + t.Name, Tightest: tightestGap}
	if s := t.plans.lastSurvey(f); s.Time > 0 {
		m.Reached = s.gap()
		if t.hasRunOut(f) && s.exceed(t.UntilGap) {
			m.Tightest = max(m.Reached, tightestGap)
		}
	}
	return m
}

func (t *Traffic) isExact() bool { return t.assigned != nil && t.assigned.Gap <= exactGap }

// timeMargin returns how far the mean time of a trip may be off, in seconds.
func (t *Traffic) timeMargin(f *sim.Final) float64 {
	if t.assigned != nil {
		times := t.tripTime.Of(f)
		return marginFactor * t.assigned.Gap * times.Sum / float64(max(times.Count, 1))
	}
	s := t.plans.lastSurvey(f)
	return marginFactor * float64(s.Saved) / float64(max(s.Trips, 1)) / 1000
}

// quantileMargin is timeMargin for a quantile. The longest trips often have the greatest savings.
func (t *Traffic) quantileMargin(f *sim.Final, p float64) float64 {
	var times, fastest []int64
	for _, x := range t.plans.lastSurvey(f).findings {
		times = append(times, x.Time)
		fastest = append(fastest, x.Time-x.Saved)
	}
	if len(times) == 0 {
		return t.timeMargin(f)
	}
	slices.Sort(times)
	slices.Sort(fastest)
	i := int(p * float64(len(times)))
	return max(marginFactor*float64(times[i]-fastest[i])/1000, t.timeMargin(f))
}

// perSampled returns the number of the run's trips that each trip of the sample stands for.
func (t *Traffic) perSampled(f *sim.Final) float64 {
	return float64(t.tripTime.Of(f).Count) / float64(max(t.plans.lastSurvey(f).Trips, 1))
}

// distanceMargin returns how far the distance of all vehicles may be off, in metres.
func (t *Traffic) distanceMargin(f *sim.Final) (metres float64) {
	lengthOf := func(route []int32) (sum float64) {
		for _, link := range route {
			sum += t.Network.Links[link].Length
		}
		return sum
	}
	for _, x := range t.plans.lastSurvey(f).findings {
		metres += fp.Unfused(x.switching() * math.Abs(lengthOf(x.faster)-lengthOf(x.route)))
	}
	return metres * t.perSampled(f)
}

// linkMargins returns how far the vehicles of each link may be off.
func (t *Traffic) linkMargins(f *sim.Final) []float64 {
	gains := make([]float64, len(t.Network.Links))
	for _, x := range t.plans.lastSurvey(f).findings {
		for _, link := range x.faster {
			if !slices.Contains(x.route, link) {
				gains[link] += x.switching()
			}
		}
		for _, link := range x.route {
			if !slices.Contains(x.faster, link) {
				gains[link] -= x.switching()
			}
		}
	}
	each := t.scaledUp(t.perSampled(f))
	for link, gain := range gains {
		gains[link] = each * math.Abs(gain)
	}
	return gains
}

// margin returns how far the flow of a section may be off, given the margins of the links.
func (s *Section) margin(byLink []float64) (vehicles float64) {
	for _, road := range s.Roads {
		most := 0.0
		for _, link := range road {
			most = max(most, byLink[link])
		}
		vehicles += most
	}
	return vehicles
}

// Margins returns how far the results may be off, by their full names. flows has the sections of
// further results.
func (t *Traffic) Margins(f *sim.Final, flows map[string][]Section, counts *Counts) map[string]sim.Margin {
	if t.isExact() {
		return nil
	}
	byLink := t.linkMargins(f)
	sizes := counts.margins(f, byLink)
	sizes["trip_time"] = t.timeMargin(f)
	sizes["trip_time_median"] = t.quantileMargin(f, 0.5)
	sizes["trip_time_p90"] = t.quantileMargin(f, 0.9)
	sizes["trip_time_p95"] = t.quantileMargin(f, 0.95)
	sizes["distance"] = t.distanceMargin(f)
	for name, sections := range flows {
		for _, s := range sections {
			sizes[name] += s.margin(byLink)
		}
	}
	series := "series." + t.Name + ".trip_time"
	margins := map[string]sim.Margin{
		series + ".mean": t.margin(f, t.timeMargin(f)),
		series + ".sum":  t.margin(f, t.timeMargin(f)*float64(t.tripTime.Of(f).Count)),
	}
	for name, size := range sizes {
		margins[t.Name+"."+name] = t.margin(f, size)
	}
	return margins
}

// margins returns how far the measures of the fit may be off, given the margins of the links.
func (c *Counts) margins(f *sim.Final, byLink []float64) map[string]float64 {
	sizes := map[string]float64{}
	if len(c.List) == 0 {
		return sizes
	}
	simulated, distances := c.Compare(f)
	for i, count := range c.List {
		flow, margin := simulated[i].Vehicles, count.margin(byLink)
		fewer := fp.Unfused(count.geh(max(flow-margin, 0), count.Vehicles))
		more := fp.Unfused(count.geh(flow+margin, count.Vehicles))
		off := max(math.Abs(fewer-distances[i]), math.Abs(more-distances[i]))
		sizes["geh"] += off / float64(len(c.List))
		if math.Abs(distances[i]-goodFit) < off {
			sizes["geh_below_5"] += 1 / float64(len(c.List))
		}
	}
	return sizes
}
