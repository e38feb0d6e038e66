package streets

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// Units gives the meaning of the numbers in a TNTP network, and of the capacities in a table. A
// field that is set overrides the file's headings.
type Units struct {
	// Seconds is the unit of free-flow times.
	Seconds float64
	// Metres is the unit of lengths.
	Metres float64
	// CapacityPer is "lane" or "link".
	CapacityPer string
	// CapacityFactor converts capacities to vehicles an hour.
	CapacityFactor float64
}

const (
	minute    = 60
	kilometre = 1000
)

var (
	timeHeading     = regexp.MustCompile(`(?:time|fftt)[ _]*[(\[]([^)\]\n]*)[)\]]`)
	lengthHeading   = regexp.MustCompile(`length[ _]*[(\[]([^)\]\n]*)[)\]]`)
	capacityHeading = regexp.MustCompile(`capacity[ _]*[(\[]([^)\]\n]*)[)\]]`)

	perLane = regexp.MustCompile(`[ _]*(per[ _]lane|/ *(lane|ln)\b)|pl$`)
	// ofLane and ofLink match the headings that tell what a capacity is that of.
	ofLane = regexp.MustCompile(
		`lane[ _]capacity|capacity[ _]*([(\[][^)\]\n]*)?(per[ _]lane|/ *(lane|ln)\b|phpl)`)
	ofLink = regexp.MustCompile(`(total|link)[ _]capacity|capacity[ _]*[(\[]?(total|per[ _]link)`)
)

// sizeOf returns the size of a unit in base units, or 0 if the unit is not of the dimension.
func sizeOf(name string, dimension quantity.Dimension) float64 {
	u, known := quantity.SpelledUnit(strings.TrimSpace(name))
	if !known || u.Dimension != dimension {
		return 0
	}
	size, _ := u.Ratio().Float64()
	return size
}

// unitIn returns the size of the first unit of a dimension that such a heading names, or 0.
func unitIn(head string, heading *regexp.Regexp, dimension quantity.Dimension) float64 {
	for _, m := range heading.FindAllStringSubmatch(head, -1) {
		if size := sizeOf(m[1], dimension); size > 0 {
			return size
		}
	}
	return 0
}

// medians returns the median speed and time of the links that take time, in the units of the file.
func (b *builder) medians() (speed, time float64) {
	speeds, times := []float64{0}, []float64{0}
	for _, l := range b.Links {
		if l.FreeTime > 0 {
			speeds = append(speeds, l.Length/l.FreeTime)
			times = append(times, l.FreeTime)
		}
	}
	slices.Sort(speeds)
	slices.Sort(times)
	return speeds[len(speeds)/2], times[len(times)/2]
}

// lengthUnitFor returns the first of some units of length that makes a speed, in such units a
// second, that of a car. It returns 0 if there is none.
func lengthUnitFor(speed float64, units []float64) float64 {
	for _, metres := range units {
		if speed*metres >= 15*kmh && speed*metres <= 130*kmh {
			return metres
		}
	}
	return 0
}

// convertTimesAndLengths converts to seconds and metres, and warns of the units that it guesses.
func (b *builder) convertTimesAndLengths(head string, isPlaced bool) {
	seconds := cmp.Or(b.Units.Seconds, unitIn(head, timeHeading, quantity.Duration))
	metres := cmp.Or(b.Units.Metres, unitIn(head, lengthHeading, "length"))
	if isPlaced {
		metres = b.testLengthUnit(metres, seconds)
	}
	candidates := []float64{kilometre, 1}
	if metres > 0 {
		candidates = []float64{metres}
	}
	if seconds == 0 {
		seconds = b.guessTimeUnit(candidates)
	}
	for i := range b.Links {
		b.Links[i].FreeTime *= seconds
	}
	if metres == 0 {
		metres = b.guessLengthUnit(candidates)
	}
	for i := range b.Links {
		l := &b.Links[i]
		if metres > 0 {
			l.Length *= metres
		} else {
			l.Length = l.FreeTime * usualSpeed
		}
	}
	speed, _ := b.medians()
	if metres > 0 {
		b.notef("times are read in units of %g s and lengths in units of %g m, "+
			"so the median link speed is %.0f km/h", seconds, metres, speed/kmh)
	}
}

// testLengthUnit compares the lengths with the distances between the nodes. It returns the stated
// unit, or else the one that fits, or 0. seconds is the unit of times, or 0.
func (b *builder) testLengthUnit(stated, seconds float64) (metres float64) {
	lengths := make([]float64, len(b.Links))
	lines := make([][]sim.Vec, len(b.Links))
	for i, l := range b.Links {
		lengths[i] = l.Length
		lines[i] = []sim.Vec{b.Junctions[l.From].At, b.Junctions[l.To].At}
	}
	s := surveyOf(lengths, lines, stated)
	if stated > 0 && s.areDegrees { // Other coordinates often have a scale of their own.
		for i := range lengths {
			lengths[i] *= stated
		}
		earth, _ := spaceOf(true)
		b.checkLengths(spansOf(lengths, lines, (&builder{space: earth}).length))
	}
	if stated > 0 || s.lengths.Size == 0 {
		return stated
	}
	speed, _ := b.medians()
	isCarSpeed := func(seconds float64) bool { return lengthUnitFor(speed/seconds, []float64{s.lengths.Size}) > 0 }
	if !isCarSpeed(cmp.Or(seconds, minute)) && !isCarSpeed(cmp.Or(seconds, hour)) {
		return 0
	}
	b.use(feature.FittedLengths)
	b.notef("the lengths are read in %s, which alone fits the coordinates", s.lengths.Name)
	return s.lengths.Size
}

// guessTimeUnit returns minutes, which most networks have. It returns hours if only hours give the
// speeds of cars with one of the units of length, and most links then take less than an hour.
func (b *builder) guessTimeUnit(lengthUnits []float64) (seconds float64) {
	seconds, name := minute, "minutes"
	speed, time := b.medians()
	if time < 1 && lengthUnitFor(speed/minute, lengthUnits) == 0 &&
		lengthUnitFor(speed/hour, lengthUnits) > 0 {
		seconds, name = hour, "hours"
	}
	b.warnf(unitHelp("time_unit: 1 min, 1 h or 1 s", "free_flow_time ("+unitToFillIn+")"),
		"the file specifies no known time unit, so its times are assumed to be in %s", name)
	return seconds
}

// guessLengthUnit returns the one of the units that gives the speeds of cars, or 0.
func (b *builder) guessLengthUnit(units []float64) (metres float64) {
	speed, _ := b.medians()
	metres = lengthUnitFor(speed, units)
	outcome := map[float64]string{
		kilometre: "assumed to be in kilometres",
		1:         "assumed to be in metres",
		0:         "computed from the times at 50 km/h, since they fit neither kilometres nor metres",
	}
	b.warnf(unitHelp("length_unit: 1 km, 1 mi, 1 m or 1 ft", "length ("+unitToFillIn+")"),
		"the file specifies no known length unit, so its lengths are %s", outcome[metres])
	return metres
}

func unitHelp(setting, heading string) string {
	return fmt.Sprintf("in the roads service, set %s; or use a heading such as %q", setting, heading)
}

// convertCapacities converts to vehicles a second on all lanes together, and completes the lanes.
func (b *builder) convertCapacities(head string, hasLanes bool) {
	factor := cmp.Or(b.Units.CapacityFactor, 1)
	if b.Units.CapacityFactor == 0 {
		b.checkCapacityUnit(head)
	}
	isPerLane := b.isPerLane(head, hasLanes)
	for i := range b.Links {
		l := &b.Links[i]
		if isPerLane {
			l.Capacity *= l.Lanes
		}
		l.Capacity = l.Capacity * factor / hour
		l.Lanes = min(max(cmp.Or(l.Lanes, lanesFor(l.Capacity)), 1), 1e6)
	}
	if isPerLane {
		b.notef("capacities are per lane, and are multiplied by the number of lanes")
	}
}

// checkCapacityUnit refuses a heading that names a unit other than vehicles an hour. The share of a
// day's capacity that an hour has is for the user to choose.
func (b *builder) checkCapacityUnit(head string) {
	if m := capacityHeading.FindStringSubmatch(head); m != nil {
		unit := perLane.ReplaceAllString(m[1], "")
		if unit != "" && unit != "total" && sizeOf(unit, "frequency") != 1.0/hour && !b.IgnoresCapacity {
			b.ask(Question{
				Text:   fmt.Sprintf("the capacities have the unit %s, but are read as vehicles per hour", flaw.Quote(m[1])),
				Help:   "in the roads service, set capacity_factor to a conversion factor, or to 1",
				inFile: "convert them to vehicles per hour, and correct the heading",
			})
		}
	}
}

// isPerLane reports whether capacities must be multiplied by the column of lanes.
func (b *builder) isPerLane(head string, hasLanes bool) bool {
	per := b.Units.CapacityPer
	if per == "" && ofLane.MatchString(head) {
		per = "lane"
	} else if per == "" && ofLink.MatchString(head) {
		per = "link"
	}
	var capacities evidence.Capacities
	for _, l := range b.Links {
		capacities.Add(l.Capacity, l.Lanes)
	}
	switch {
	case b.IgnoresCapacity:
	case per == "" && capacities.SeemPerLane():
		b.askIfPerLane()
	case per == "lane" && !hasLanes:
		b.warnf("add a column with the heading lanes, or in the roads service, set capacity_per: link",
			"the capacities are per lane, but there is no lanes column, so each link is assumed to have one lane")
	case per == "" && hasLanes:
		b.warnf("in the roads service, set capacity_per: link, or capacity_per: lane",
			"the file has lanes, and its capacities are assumed to be totals for all lanes")
	}
	return per == "lane" && hasLanes
}
