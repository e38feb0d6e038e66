package roads

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Trip is one vehicle's trip between two junctions. Its departure time is relative to the start of
// an iteration.
type Trip struct {
	Depart   sim.Time
	From, To int32
	// Number counts the trips from 1, in the order in which they were given.
	Number int32
}

// Demand collects trips.
type Demand struct {
	Trips []Trip
	// Circular is the number of trips that were left out because they end where they start.
	Circular float64
	// Profile holds the weight of each hour, for trips without a time.
	Profile []float64
	// Scale multiplies all numbers of trips.
	Scale float64
	Rand  *sim.Rand
	// fractions holds the fractional trips lost to rounding, for pairs of junctions.
	fractions []fraction
	// owed is the total number of trips lost to rounding so far. Later calls of Add make up for it.
	owed float64
}

type fraction struct {
	from, to int32
	trips    float64
}

// ByProfile is the departure of trips that are spread evenly over the hours of the profile.
const ByProfile sim.Time = -1

// Add adds trips between two zones, each a list of junctions. It reports false, and adds none, if
// there would be more than MaxTrips.
func (d *Demand) Add(from, to []int32, trips float64, depart sim.Time) bool {
	trips = fp.Unfused(trips * d.Scale)
	single := len(from) == 1 && len(to) == 1
	if single && from[0] == to[0] {
		d.Circular += trips
		return true
	}
	whole := max(math.Round(trips+d.owed), 0)
	if whole > float64(MaxTrips-len(d.Trips)) {
		return false
	}
	d.owed += trips - whole
	if single && trips != whole {
		d.fractions = append(d.fractions, fraction{from[0], to[0], trips - whole})
	}
	offset := 0.0
	if depart == ByProfile {
		offset = fp.Unfused(d.Rand.Float64())
	}
	for i := range int(whole) {
		trip := Trip{
			Depart: depart,
			From:   d.pick(from),
			To:     d.pick(to),
			Number: int32(len(d.Trips) + 1),
		}
		for trip.From == trip.To {
			trip.From, trip.To = d.pick(from), d.pick(to)
		}
		if depart == ByProfile {
			trip.Depart = d.timeAt((float64(i) + offset) / whole)
		}
		d.Trips = append(d.Trips, trip)
	}
	return true
}

func (d *Demand) pick(junctions []int32) int32 {
	if len(junctions) == 1 {
		return junctions[0]
	}
	return junctions[d.Rand.IntN(int64(len(junctions)))]
}

// timeAt returns the time by which a share of the profile's trips has started.
func (d *Demand) timeAt(share float64) sim.Time {
	total := 0.0
	for _, weight := range d.Profile {
		total += weight
	}
	hour := 0
	left := fp.Unfused(share * total)
	for ; hour < len(d.Profile)-1 && left >= d.Profile[hour]; hour++ {
		left -= d.Profile[hour]
	}
	within := sim.Hour - 1
	if left < d.Profile[hour] {
		within = min(sim.FromSeconds(left/d.Profile[hour]*3600), within)
	}
	return sim.Time(sim.Hour.Mul(int64(hour)) + within)
}

// Hours returns the number of whole hours within which all trips start.
func (d *Demand) Hours() int {
	last := sim.Time(0)
	for _, trip := range d.Trips {
		last = max(last, trip.Depart)
	}
	return int(last/sim.Time(sim.Hour)) + 1
}
