package streets

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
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
	case "ferry": // The capacity is that of a boat for 50 cars every quarter of an hour.
		return 5, 200, all
	case "shuttle_train":
		return 10, 200, Cars
	}
	return 0, 0, ""
}

// isKnownNonRoad reports whether a kind of highway that class lacks is left out on purpose.
func isKnownNonRoad(highway string) bool {
	return slices.Contains([]string{
		"construction", "proposed", "planned", "abandoned", "disused", "razed", "no", "busway",
		"bus_guideway", "bus_stop", "raceway", "escape", "emergency_bay", "rest_area", "services",
		"elevator", "ladder", "via_ferrata", "crossing", "traffic_island", "trail",
	}, highway)
}

// classOf returns a value such as "Living Street" as OpenStreetMap spells it.
func classOf(value string) string { return strings.ReplaceAll(strings.ToLower(value), " ", "_") }

// isRoadClass reports whether a value is a class that tells one road from another.
func isRoadClass(value string) bool {
	speed, _, _ := class(classOf(value))
	return speed > 0 && !slices.Contains([]string{"", "road", "unknown"}, classOf(value))
}

// isKnownClass reports whether a value has one meaning as a class. A city's trail may be a path.
func isKnownClass(value string) bool {
	speed, _, _ := class(classOf(value))
	return speed > 0 || (isKnownNonRoad(classOf(value)) && classOf(value) != "trail")
}

// lane is a road in one direction, with speed in m/s and capacity in vehicles a second. It is zero
// if that direction is closed.
type lane struct {
	name                   string
	speed, lanes, capacity float64
	// local is set if through traffic is banned.
	local bool
	// noSpeed is set if the road has neither a speed limit nor a class.
	noSpeed bool
	// ferry is set if travellers are carried.
	ferry bool
}

// lanesOf returns the lanes of a road along its line (0), and against its line (1).
func (b *builder) lanesOf(tag tags) (both [2]lane) {
	speed, _, _ := class(tag("highway"))
	if speed == 0 && !isKnownNonRoad(tag("highway")) {
		b.doubt("highway", tag("highway"))
	}
	if speed == 0 || (tag("area") == "yes" && b.Profile != Walking) {
		return both
	}
	usually := b.isMeantFor(tag)
	entries := [2]entry{
		b.roadEntry(tag, ":forward", usually),
		b.roadEntry(tag, ":backward", usually),
	}
	if entries == [2]entry{} || isImpassable(tag) || (b.Profile == Cars && isTooSmall(tag)) {
		return both
	}
	allowed := b.directions(tag)
	for side := range both {
		if !allowed[side] || entries[side] == noEntry {
			continue
		}
		lanes := 1.0
		if b.Profile == Cars {
			lanes = b.carLanes(tag, side, !allowed[1-side])
		}
		if lanes > 0 {
			both[side] = b.laneOf(tag, side, lanes)
			both[side].name = nameOf(tag)
			both[side].local = entries[side] == localEntry
		}
	}
	if both != [2]lane{} && b.hasCondition(tag) {
		b.losses.conditional++
	}
	return both
}

// isMeantFor reports whether the profile may use this kind of road without access tags.
func (b *builder) isMeantFor(tag tags) bool {
	_, _, users := class(tag("highway"))
	usually := strings.Contains(users, b.Profile)
	if b.Profile == Cars {
		minor := []string{"driveway", "parking_aisle", "drive-through", "emergency_access"}
		return usually && !slices.Contains(minor, tag("service"))
	}
	ridden := []string{"track", "lane", "shared", "share_busway", "sharrow", "opposite"}
	if b.Profile == Bicycles && hasCycleway(tag, ridden...) {
		return true
	}
	return usually && tag("motorroad") != "yes"
}

// hasCycleway reports whether a cycleway along a road is of a kind with one of some prefixes.
func hasCycleway(tag tags, kinds ...string) bool {
	for _, key := range []string{"cycleway", "cycleway:left", "cycleway:right", "cycleway:both"} {
		value := tag(key)
		isOf := func(kind string) bool { return strings.HasPrefix(value, kind) }
		if slices.ContainsFunc(kinds, isOf) {
			return true
		}
	}
	return false
}

// laneOf returns the speed and capacity of an open side of a road that has so many lanes.
func (b *builder) laneOf(tag tags, side int, lanes float64) lane {
	speed, capacity, _ := class(tag("highway"))
	if isFerry(tag("highway")) {
		b.use(feature.Ferry)
		if b.Profile != Cars {
			return lane{speed: speed * kmh, lanes: 1, capacity: laneCapacity, ferry: true}
		}
		capacity = cmp.Or(b.number(tag, "capacity"), capacity)
		return lane{speed: speed * kmh, lanes: 1, capacity: capacity / hour, ferry: true}
	}
	switch b.Profile {
	case Bicycles:
		return lane{speed: min(speed, 15) * kmh, lanes: 1, capacity: laneCapacity}
	case Walking:
		return lane{speed: 5 * kmh, lanes: 1, capacity: laneCapacity}
	}
	posted := b.speedLimit(first(tag, "maxspeed"+sideSuffix(side), "maxspeed"))
	ofZone := zoneSpeed(first(tag, "maxspeed:type", "source:maxspeed", "zone:maxspeed"))
	ofSide := b.number(tag, "capacity"+sideSuffix(side))
	if ofSide > 0 {
		b.use(feature.RoadProperties)
	}
	return lane{
		speed:    cmp.Or(posted, ofZone, speed*kmh),
		lanes:    lanes,
		capacity: cmp.Or(ofSide, b.number(tag, "capacity"), lanes*capacity) / hour,
		noSpeed:  tag("highway") == "" && posted == 0 && ofZone == 0,
	}
}

// nameOf prefers the name of a bridge or tunnel to that of its street. The bridge then becomes a
// link of its own, which a scenario can close by name.
func nameOf(tag tags) string {
	return first(tag, "bridge:name", "bridge_name", "tunnel:name", "tunnel_name", "name", "ref")
}

// directions reports whether the profile may go along a line (0), and against the line (1).
func (b *builder) directions(tag tags) [2]bool {
	var value string
	switch b.Profile {
	case Cars:
		value = first(tag, "oneway:motorcar", "oneway:motor_vehicle", "oneway:vehicle", "oneway")
	case Bicycles:
		value = first(tag, "oneway:bicycle", "oneway:vehicle", "oneway")
		if tag("oneway:bicycle") == "" && hasContraflow(tag) {
			value = "no"
		}
	case Walking:
		value = cmp.Or(tag("oneway:foot"), "no")
	}
	switch value {
	case "alternating": // The two directions take turns.
		value = ""
	case "reversible":
		b.losses.reversible++
		return [2]bool{}
	case evidence.Closed:
		return [2]bool{}
	}
	way, ok := geodata.Direction(withTag(tag, "oneway", value))
	if !ok {
		b.doubt("oneway", value)
	}
	return [2]bool{way != geodata.Backward, way != geodata.Forward}
}

// hasContraflow reports whether a cycleway leads against a one-way street.
func hasContraflow(tag tags) bool {
	against := func(key string) bool { return tag(key) == "-1" || tag(key) == "no" }
	return hasCycleway(tag, "opposite") ||
		against("cycleway:left:oneway") || against("cycleway:right:oneway")
}

// withTag returns tags in which one key has another value.
func withTag(tag tags, key, value string) tags {
	return func(wanted string) string {
		if wanted == key {
			return value
		}
		return tag(wanted)
	}
}

// hasCondition reports whether a rule that matters to the profile holds only at times.
func (b *builder) hasCondition(tag tags) bool {
	switch b.Profile {
	case Cars:
		return first(tag, "motorcar:conditional", "motor_vehicle:conditional",
			"vehicle:conditional", "access:conditional", "oneway:conditional",
			"maxspeed:conditional", "lanes:conditional", "lanes:psv:conditional",
			"lanes:bus:conditional", "psv:lanes:conditional", "bus:lanes:conditional") != ""
	case Bicycles:
		return first(tag, "bicycle:conditional", "vehicle:conditional", "access:conditional") != ""
	}
	return first(tag, "foot:conditional", "access:conditional") != ""
}

// lacksFrontage reports whether nobody can enter or leave a road along its length.
func lacksFrontage(tag tags) bool {
	return strings.HasPrefix(tag("highway"), "motorway") || tag("motorroad") == "yes" ||
		isFerry(tag("highway")) || isOffGround(tag)
}

// isOffGround reports whether a road is a bridge or a tunnel.
func isOffGround(tag tags) bool {
	is := func(key string) bool {
		// Geofabrik writes F for no. A passage through a building lies among the houses.
		plain := []string{"", "no", "f", "false", "0", "building_passage"}
		return !slices.Contains(plain, strings.ToLower(tag(key)))
	}
	return is("tunnel") || is("bridge")
}

// speedLimit returns the first limit of a list such as "30;50" in m/s, or 0.
func (b *builder) speedLimit(text string) float64 {
	text, _, _ = strings.Cut(text, ";")
	limit, ok := geodata.SpeedLimit(text)
	limit = cmp.Or(limit, zoneSpeed(text))
	if !ok && limit == 0 && text != "signals" && !strings.HasSuffix(text, ":motorway") {
		b.doubt("maxspeed", text)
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
