package roads

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Trip is one vehicle's trip between two junctions. Its departure time is relative to the start of
// an iteration.
type Trip struct {
	Depart   sim.Time
	From, To int32
	// Number is the trip's row in the table of trips, counted from 1. The copies that a scale makes
	// of a row share the number. Other trips are numbered consecutively after the last row.
	Number int32
	// index is the trip's place in Demand.Trips.
	index int32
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
	// Numbered is the highest Trip.Number so far, including rows that have given no trip.
	Numbered int32
	// followsProfile is set once trips have been spread over the profile.
	followsProfile bool
	// periods holds those over which trips have been spread.
	periods  map[Window]bool
	rounding rounding
	// fractions holds the fractional trips lost to rounding, for pairs of junctions.
	fractions []fraction
}

type fraction struct {
	from, to int32
	trips    float64
}

// ByProfile is the departure of trips that are spread evenly over the hours of the profile.
const ByProfile sim.Time = -1

// Add adds trips between two zones, each an ascending list of junctions. It reports false, and adds
// none, if there would be more than MaxTrips.
func (d *Demand) Add(from, to []int32, trips float64, depart sim.Time) bool {
	return d.AddDuring(from, to, trips, Window{depart, depart})
}

// AddDuring is Add for trips that are spread evenly over a period, unless it begins at ByProfile.
func (d *Demand) AddDuring(from, to []int32, trips float64, period Window) bool {
	if isCircular(from, to) {
		d.Circular += fp.Unfused(trips * d.Scale)
		return true
	}
	if trips*d.Scale > 0 {
		d.noteBusy(period)
	}
	first := len(d.Trips)
	ok := d.draw(from, to, trips, period)
	for i := first; i < len(d.Trips); i++ {
		d.Numbered++
		d.Trips[i].Number = d.Numbered
	}
	return ok
}

// noteBusy notes that trips are spread over a period, whether or not any is drawn.
func (d *Demand) noteBusy(period Window) {
	switch {
	case period.From == ByProfile:
		d.followsProfile = true
	case period.From == period.Until:
	case d.periods == nil:
		d.periods = map[Window]bool{period: true}
	default:
		d.periods[period] = true
	}
}

// AddRow is like Add for the next row of the table of trips.
func (d *Demand) AddRow(from, to []int32, depart sim.Time) bool {
	d.Numbered++
	first := len(d.Trips)
	// Even a circular row makes its draws, so that the later rows do not depend on the network.
	ok := d.draw(from, to, 1, Window{depart, depart})
	if isCircular(from, to) {
		d.Circular += d.Scale
		d.Trips = d.Trips[:first]
	}
	return ok
}

func isCircular(from, to []int32) bool { return len(from) == 1 && len(to) == 1 && from[0] == to[0] }

// draw scales and rounds a number of trips, and appends so many. The number of draws does not
// depend on the junctions, so that two networks get the same trips as far as possible.
func (d *Demand) draw(from, to []int32, trips float64, period Window) bool {
	if d.Rand == nil {
		d.Rand = new(sim.Rand)
	}
	trips = fp.Unfused(trips * d.Scale)
	whole := d.rounding.next(trips, d.Rand)
	if whole > float64(MaxTrips-len(d.Trips)) {
		return false
	}
	if trips != whole && len(from) == 1 && len(to) == 1 && from[0] != to[0] {
		d.fractions = append(d.fractions, fraction{from[0], to[0], trips - whole})
	}
	offset := 0.0
	if (period.From == ByProfile || period.From < period.Until) && trips > 0 {
		offset = fp.Unfused(d.Rand.Float64())
	}
	for i := range int(whole) {
		trip := Trip{Number: d.Numbered}
		trip.From, trip.To = d.pickEnds(from, to)
		trip.Depart = d.departure(period, (float64(i)+offset)/whole)
		d.Trips = append(d.Trips, trip)
	}
	return true
}

// rounding rounds a sequence of numbers at random, by Chromy's sequential method (1979). Each
// number is rounded up with the probability of its fraction, whatever the order, and yet the sum of
// the results stays within 1 of the true sum.
type rounding struct {
	// fraction is the fractional part of the true sum.
	fraction float64
	// ahead is 1 if the sum of the results is the true sum rounded up, and 0 if rounded down.
	ahead float64
}

func (r *rounding) next(x float64, rand *sim.Rand) float64 {
	whole := math.Floor(x)
	if whole == x {
		return whole
	}
	before := *r
	r.fraction += x - whole
	chance := rand.Float64()
	if r.fraction >= 1 {
		r.fraction--
		whole++
		if chance*before.fraction >= r.fraction {
			r.ahead = 0
		}
	} else if chance*(1-before.fraction) < r.fraction-before.fraction {
		r.ahead = 1
	}
	return whole + r.ahead - before.ahead
}

// pickEnds returns a junction of each zone. The two differ, unless the zones leave no choice.
func (d *Demand) pickEnds(from, to []int32) (origin, destination int32) {
	first, second := d.Rand.Float64(), d.Rand.Float64()
	if len(to) == 1 {
		return pickOther(from, first, to[0]), to[0]
	}
	origin = from[int(first*float64(len(from)))]
	return origin, pickOther(to, second, origin)
}

// pickOther returns the junction at a share of an ascending list, from which it leaves out one.
func pickOther(junctions []int32, share float64, leftOut int32) int32 {
	gap, isListed := slices.BinarySearch(junctions, leftOut)
	if !isListed || len(junctions) == 1 {
		return junctions[int(share*float64(len(junctions)))]
	}
	i := int(share * float64(len(junctions)-1))
	if i >= gap {
		i++
	}
	return junctions[i]
}

// departure returns the time by which a share of the trips of a period has started.
func (d *Demand) departure(period Window, share float64) sim.Time {
	if period.From == ByProfile {
		return d.timeAt(share)
	}
	length := period.Until.Sub(period.From)
	return period.From.Add(min(sim.FromSeconds(share*length.Seconds()), max(length-1, 0)))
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

// Hours returns the number of whole hours from time 0 within which all trips start.
func (d *Demand) Hours() int {
	last := sim.Time(0)
	for _, trip := range d.Trips {
		last = max(last, trip.Depart)
	}
	return int(last/sim.Time(sim.Hour)) + 1
}

// BusyHours returns the least number of hours, each from any time on, that hold all departures.
// Every period, and every hour of the profile that has a weight, counts whether or not a trip was
// drawn in it.
func (d *Demand) BusyHours() int {
	times := make([]sim.Time, len(d.Trips))
	for i, trip := range d.Trips {
		times[i] = trip.Depart
	}
	for hour, weight := range d.Profile {
		if d.followsProfile && weight > 0 {
			start := sim.Time(sim.Hour.Mul(int64(hour)))
			times = append(times, start, start.Add(sim.Hour-1))
		}
	}
	times = append(times, d.timesOfPeriods()...)
	slices.Sort(times)
	hours := 0
	covered := sim.Time(0)
	for _, at := range times {
		if at >= covered {
			hours++
			covered = at.Add(sim.Hour)
		}
	}
	return max(hours, 1)
}

// timesOfPeriods returns the first and the last moment of each hour of the periods, in order.
func (d *Demand) timesOfPeriods() (times []sim.Time) {
	byStart := func(a, b Window) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Until, b.Until)) }
	covered := sim.Time(0)
	for _, period := range slices.SortedFunc(maps.Keys(d.periods), byStart) {
		for at := max(period.From, covered); at < period.Until; at = covered {
			covered = min(at.Add(sim.Hour), period.Until)
			times = append(times, at, covered-1)
		}
	}
	return times
}

// SimulatedHours returns the whole hours from time 0 in which a trip departs, which a period
// touches, or to which the profile gives a weight.
func (d *Demand) SimulatedHours() (hours []Window) {
	ofPeriods := d.timesOfPeriods()
	count := max(d.Hours(), len(d.Profile))
	if len(ofPeriods) > 0 {
		count = max(count, int(slices.Max(ofPeriods)/sim.Time(sim.Hour))+1)
	}
	isBusy := make([]bool, count)
	for hour, weight := range d.Profile {
		isBusy[hour] = d.followsProfile && weight > 0
	}
	for _, trip := range d.Trips {
		isBusy[trip.Depart/sim.Time(sim.Hour)] = true
	}
	for _, at := range ofPeriods {
		isBusy[at/sim.Time(sim.Hour)] = true
	}
	for hour, busy := range isBusy {
		if busy {
			from := sim.Time(sim.Hour.Mul(int64(hour)))
			hours = append(hours, Window{from, from.Add(sim.Hour)})
		}
	}
	return hours
}
