package streets

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// entry is how far a road or a node admits a profile. A greater value admits more.
type entry int

const (
	noEntry entry = iota
	// unknownEntry stands for a value that is not understood, and is treated as localEntry.
	unknownEntry
	// localEntry admits no through traffic.
	localEntry
	freeEntry
)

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

// entryOf returns the meaning of one value of an access key.
func entryOf(value, profile string) entry {
	switch value {
	case "yes", "designated", "permissive", "public", "optional_sidepath":
		return freeEntry
	case "destination", "customers", "residents", "visitors", "discouraged", "limited", "unknown":
		return localEntry
	case "official": // an older word for a designated path, and on a road for officials only
		if profile == Cars {
			return noEntry
		}
		return freeEntry
	case "foot":
		if profile == Walking {
			return freeEntry
		}
		return noEntry
	case "", "no", "private", "permit", "license", "restricted", "employees", "military",
		"delivery", "service", "agricultural", "forestry", "emergency", "emergency_vehicle",
		"psv", "bus", "minibus", "taxi", "share_taxi", "use_sidepath", "dismount":
		return noEntry
	}
	return unknownEntry
}

// access returns what the most specific access tag allows, and the tag's key. Without such a tag,
// the entry is free and the key is empty. The side is "", ":forward" or ":backward".
func (b *builder) access(tag tags, side string) (_ entry, key string) {
	for _, key := range accessKeys(b.Profile) {
		text := first(tag, key+side, key)
		if text == "" {
			continue
		}
		most := noEntry
		for value := range strings.SplitSeq(text, ";") {
			most = max(most, entryOf(strings.TrimSpace(value), b.Profile))
		}
		return most, key
	}
	return freeEntry, ""
}

// isSpecific reports whether an access key can open a kind of road, or of barrier, that is not
// meant for the profile. Mappers who write access=yes on a footway do not think of cars.
func isSpecific(key string) bool { return key != "" && key != "access" && key != "vehicle" }

// roadEntry returns how far one side of a road admits the profile. The argument usually is set if
// this kind of road is meant for the profile.
func (b *builder) roadEntry(tag tags, side string, usually bool) entry {
	e, key := b.access(tag, side)
	if !usually && (!isSpecific(key) || e != freeEntry) {
		return noEntry
	}
	if e == unknownEntry {
		b.doubt(key, first(tag, key+side, key))
		return localEntry
	}
	return e
}

// nodeEntry returns how far the profile may pass a node of a road.
func (b *builder) nodeEntry(tag tags) entry {
	barrier := tag("barrier")
	if barrier == "" && tag("highway") == "crossing" {
		return freeEntry // The access tags of a crossing are about the way across the road.
	}
	if b.Profile == Cars && isTooSmall(tag) {
		return noEntry
	}
	e, key := b.access(tag, "")
	if e == unknownEntry {
		b.doubt(key, tag(key))
		e = localEntry
	}
	// Access through a wall implies an opening, whatever the key.
	if isSpecific(key) || (key != "" && isWall(barrier)) {
		return e
	}
	return min(e, b.barrierEntry(tag))
}

func isWall(barrier string) bool {
	walls := []string{"wall", "retaining_wall", "city_wall", "fence", "hedge"}
	return slices.Contains(walls, barrier)
}

// barrierEntry returns how far a barrier without access tags lets the profile pass.
func (b *builder) barrierEntry(tag tags) entry {
	barrier := tag("barrier")
	passes := b.Profile != Cars
	switch barrier {
	case "", "no", "entrance", "arch", "sally_port", "cattle_grid", "toll_booth", "border_control",
		"checkpoint", "height_restrictor":
		passes = true
	case "gate", "sliding_gate", "hampshire_gate", "bump_gate":
		passes = tag("locked") != "yes"
	case "lift_gate", "swing_gate":
		passes = passes || tag("locked") != "yes"
	case "kerb":
		isLow := slices.Contains([]string{"lowered", "flush", "rolled", "no"}, tag("kerb"))
		passes = passes || isLow || tag("highway") == "crossing"
	case "bollard":
		if !passes && tag("bollard") == "rising" {
			return localEntry
		}
	case "stile", "turnstile", "full-height_turnstile", "kissing_gate":
		passes = b.Profile == Walking
	case "yes", "block", "jersey_barrier", "cycle_barrier", "motorcycle_barrier", "bus_trap",
		"sump_buster", "chain", "rope", "bar", "barrier_board", "planter", "log", "debris", "ditch",
		"guard_rail", "tank_trap", "spikes", "wicket_gate", "horse_stile":
	default:
		if isWall(barrier) {
			// An audible fence keeps only livestock in.
			passes = strings.HasPrefix(tag("sensory"), "audi")
		} else {
			b.doubt("barrier", barrier)
		}
	}
	if passes {
		return freeEntry
	}
	return noEntry
}

// isImpassable reports whether a road is out of use, whatever its access tags.
func isImpassable(tag tags) bool {
	return tag("construction") == "yes" || tag("impassable") == "yes" ||
		tag("status") == "impassable" || tag("smoothness") == "impassable"
}

// isTooSmall reports whether a limit of size or weight keeps out an ordinary car.
func isTooSmall(tag tags) bool {
	const (
		height = 1.8
		width  = 1.901 // A car of 1.9 m needs a gap that is wider.
		length = 4.5
		tonnes = 2
	)
	below := func(least float64, keys ...string) bool {
		return slices.ContainsFunc(keys, func(key string) bool {
			limit := dimension(tag(key))
			return limit > 0 && limit < least
		})
	}
	// On a node or on a line without a class, a width may be that of a post or of a pen.
	speed, _, _ := class(tag("highway"))
	isRoad := tag("highway") != "" && speed > 0
	return below(height, "maxheight", "maxheight:physical") ||
		below(width, "maxwidth", "maxwidth:physical") ||
		(isRoad && below(width, "width", "est_width")) ||
		below(length, "maxlength") || below(tonnes, "maxweight", "maxweightrating")
}

var dimensionPattern = regexp.MustCompile(
	`^(\d+(?:\.\d+)?) ?(|m|t|kg|lbs|st|ft|')(?: ?(\d+(?:\.\d+)?)")?$`)

// dimension returns a size in metres or a weight in tonnes, or 0 for a text such as "default".
func dimension(text string) float64 {
	if text == "" {
		return 0
	}
	m := dimensionPattern.FindStringSubmatch(text)
	if m == nil {
		return 0
	}
	x, _ := strconv.ParseFloat(m[1], 64)
	switch m[2] {
	case "kg":
		return x / 1000
	case "lbs":
		return x / 2204.62
	case "st":
		return x / 1.10231
	case "ft", "'":
		inches, _ := strconv.ParseFloat(m[3], 64)
		return (x + inches/12) * 0.3048
	}
	return x
}
