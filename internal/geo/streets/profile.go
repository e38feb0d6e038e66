package streets

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/flaw"
)

const (
	hour = 3600.0
	// kmh is a kilometre an hour in m/s.
	kmh = 1000 / hour
)

// The values that apply where a file gives none.
const (
	usualSpeed   = 50 * kmh
	laneCapacity = 1800 / hour // vehicles a second
	usualB       = 0.15
	usualPower   = 4
)

// The profiles, which choose roads and speeds.
const (
	Cars     = "cars"
	Bicycles = "bicycles"
	Walking  = "walking"
)

// tags returns the value of a key of OpenStreetMap, or "".
type tags = func(key string) string

// first returns the value of the first key that has one.
func first(tag tags, keys ...string) string {
	for _, key := range keys {
		if value := tag(key); value != "" {
			return value
		}
	}
	return ""
}

// class returns the defaults for a kind of highway: the speed in km/h, the capacity of each lane in
// vehicles an hour, and the profiles that may use the road unless its tags say otherwise. The speed
// is 0 if this kind of highway is not a road.
func class(highway string) (speed, capacity float64, users string) {
	const all = Cars + Bicycles + Walking
	switch kind, _, _ := strings.Cut(highway, "_grade"); kind {
	case "motorway":
		return 110, 2000, Cars
	case "motorway_link":
		return 60, 1800, Cars
	case "trunk":
		return 80, 2000, all
	case "trunk_link", "primary", "primary_link", "secondary", "secondary_link", "":
		return 50, 1800, all
	case "tertiary", "tertiary_link":
		return 50, 1500, all
	case "unclassified", "road", "unknown":
		return 40, 1200, all
	case "residential":
		return 30, 1200, all
	case "service":
		return 15, 600, all
	case "living_street":
		return 10, 600, all
	case "track", "path":
		return 15, 600, Bicycles + Walking
	case "cycleway":
		return 15, 600, Bicycles
	case "footway", "pedestrian", "steps", "bridleway", "corridor", "platform":
		return 10, 600, Walking
	}
	return 0, 0, ""
}

// accessKeys returns the keys that open or close a road to a profile, the most specific first.
func accessKeys(profile string) []string {
	switch profile {
	case Cars:
		return []string{"motorcar", "motor_vehicle", "vehicle", "access"}
	case Bicycles:
		return []string{"bicycle", "vehicle", "access"}
	}
	return []string{"foot", "access"}
}

// allowed reports whether the access tags admit a profile. Without such tags, it returns the
// argument usually. The suffix is "", ":forward" or ":backward".
func allowed(tag tags, profile, suffix string, usually bool) bool {
	for _, key := range accessKeys(profile) {
		for value := range strings.SplitSeq(first(tag, key+suffix, key), ";") {
			switch value {
			case "yes", "designated", "permissive", "destination", "official", "customers", "unknown":
				// If this kind of road is not meant for the profile, only a key specific to the
				// profile can open the road.
				return usually || key != "access" && key != "vehicle" && value != "destination"
			}
		}
		if first(tag, key+suffix, key) != "" {
			return false
		}
	}
	return usually
}

// lane is a road in one direction, with speed in m/s and capacity in vehicles a second. It is zero
// if that direction is closed.
type lane struct {
	name                   string
	speed, lanes, capacity float64
}

// lanesOf returns the lanes of a road along its line (0), and against its line (1).
func (b *builder) lanesOf(tag tags) (both [2]lane) {
	speed, capacity, users := class(tag("highway"))
	if speed == 0 || tag("area") == "yes" && b.Profile != Walking {
		return both
	}
	usually := strings.Contains(users, b.Profile)
	if b.Profile == Cars {
		minor := []string{"driveway", "parking_aisle", "drive-through", "emergency_access"}
		usually = usually && !slices.Contains(minor, tag("service"))
	} else {
		usually = usually && tag("motorroad") != "yes"
	}
	way := b.direction(tag)
	for i, side := range []string{":forward", ":backward"} {
		if way == geodata.Backward-i || !allowed(tag, b.Profile, side, usually) {
			continue
		}
		l := lane{name: first(tag, "name", "ref"), lanes: 1, capacity: laneCapacity}
		switch b.Profile {
		case Cars:
			posted := b.speedLimit(first(tag, "maxspeed"+side, "maxspeed"))
			ofZone := zoneSpeed(first(tag, "maxspeed:type", "source:maxspeed", "zone:maxspeed"))
			l.speed = cmp.Or(posted, ofZone, speed*kmh)
			l.lanes = max(b.laneCount(tag, i, way != geodata.BothWays), 1)
			l.capacity = cmp.Or(b.number(tag, "capacity"), l.lanes*capacity) / hour
		case Bicycles:
			l.speed = min(speed, 15) * kmh
		case Walking:
			l.speed = 5 * kmh
		}
		both[i] = l
	}
	return both
}

func (b *builder) direction(tag tags) int {
	against := tag("oneway:bicycle") == "no" ||
		strings.HasPrefix(first(tag, "cycleway", "cycleway:left", "cycleway:right"), "opposite")
	if b.Profile == Walking || b.Profile == Bicycles && against {
		return geodata.BothWays
	} else if b.Profile == Bicycles && tag("oneway:bicycle") == "yes" {
		return geodata.Forward
	}
	way, ok := geodata.Direction(tag)
	if !ok {
		b.doubt("oneway", tag("oneway"), "such a road is open in both directions")
	}
	return way
}

// laneCount returns the lanes in the direction of a line (side 0) or against it, or 0 if unknown.
func (b *builder) laneCount(tag tags, side int, oneWay bool) float64 {
	sides := [2]float64{b.number(tag, "lanes:forward"), b.number(tag, "lanes:backward")}
	all := b.number(tag, "lanes")
	switch {
	case sides[side] > 0:
		return sides[side]
	case oneWay && all == 0 && tag("highway") == "motorway":
		return 2
	case oneWay || sides[1-side] > 0:
		return all - sides[1-side]
	}
	return (all - b.number(tag, "lanes:both_ways")) / 2
}

// number returns the first of a tag's values, or 0.
func (b *builder) number(tag tags, key string) float64 {
	text, _, _ := strings.Cut(tag(key), ";")
	x, err := strconv.ParseFloat(cmp.Or(strings.TrimSpace(text), "0"), 64)
	if err != nil || x != 0 && !(x >= 1e-3 && x <= 1e6) {
		b.doubt(key, tag(key), "such a road has the default of its class")
		return 0
	}
	return x
}

// speedLimit returns the first limit of a list such as "30;50" in m/s, or 0.
func (b *builder) speedLimit(text string) float64 {
	text, _, _ = strings.Cut(text, ";")
	limit, ok := geodata.SpeedLimit(text)
	limit = cmp.Or(limit, zoneSpeed(text))
	if !ok && limit == 0 && text != "signals" && !strings.HasSuffix(text, ":motorway") {
		b.doubt("maxspeed", text, "such a road has the speed of its class")
	}
	return limit
}

var zonePattern = regexp.MustCompile(`^(?:zone:?)?([1-9]\d)$`)

// zoneSpeed returns the limit in m/s that a value such as DE:urban stands for, or 0.
func zoneSpeed(text string) float64 {
	const mph = 1609.344 / hour
	country, zone, _ := strings.Cut(strings.ToLower(text), ":")
	unit := kmh
	urban := 50.0
	rural := 90.0
	switch country {
	case "":
		return 0
	case "walk":
		return 7 * kmh
	case "gb", "uk", "us":
		unit = mph
		urban = 30
		rural = 60
	case "de", "at":
		rural = 100
	case "ch", "dk", "fi", "fr", "nl", "no":
		rural = 80
	case "se", "be-vlg":
		rural = 70
	case "ru", "by":
		urban = 60
	}
	switch zone {
	case "urban", "nsl_restricted":
		return urban * unit
	case "rural", "nsl_single":
		return rural * unit
	case "nsl_dual":
		return 70 * unit
	case "living_street", "walk":
		return 10 * kmh
	case "bicycle_road":
		return 30 * kmh
	}
	if m := zonePattern.FindStringSubmatch(zone); m != nil {
		limit, _ := strconv.Atoi(m[1])
		return float64(limit) * unit
	}
	return 0
}

// doubt warns of the first value of a key that is not understood.
func (b *builder) doubt(key, value, outcome string) {
	if !slices.Contains(b.doubted, key) {
		b.doubted = append(b.doubted, key)
		b.warnf("", "%s has values that are not understood, such as %s: %s",
			key, flaw.Quote(value), outcome)
	}
}
