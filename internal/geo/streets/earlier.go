package streets

import (
	"cmp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/geo/geodata"
)

// This file holds the rules before ruleset.RoadNetworks. Stored runs depend on them.

// earlierLanes is lanesOf by the earlier rules.
func (b *builder) earlierLanes(tag tags) (both [2]lane) {
	speed, _, users := class(tag("highway"))
	if speed == 0 || (tag("area") == "yes" && b.Profile != Walking) {
		return both
	}
	usually := strings.Contains(users, b.Profile)
	if b.Profile == Cars {
		minor := []string{"driveway", "parking_aisle", "drive-through", "emergency_access"}
		usually = usually && !slices.Contains(minor, tag("service"))
	} else {
		usually = usually && tag("motorroad") != "yes"
	}
	way := earlierDirection(tag, b.Profile)
	for side := range both {
		allowed := earlierAllowed(tag, b.Profile, sideSuffix(side), usually)
		if !allowed || way == geodata.Backward-side {
			continue
		}
		both[side] = b.laneOf(tag, side, max(b.laneCount(tag, side, way != geodata.BothWays), 1))
		both[side].name = cmp.Or(tag("name"), tag("ref"))
	}
	return both
}

func earlierDirection(tag tags, profile string) int {
	against := tag("oneway:bicycle") == "no" ||
		strings.HasPrefix(first(tag, "cycleway", "cycleway:left", "cycleway:right"), "opposite")
	if profile == Walking || (profile == Bicycles && against) {
		return geodata.BothWays
	} else if profile == Bicycles && tag("oneway:bicycle") == "yes" {
		return geodata.Forward
	}
	way, _ := geodata.Direction(tag)
	return way
}

func earlierAllowed(tag tags, profile, side string, usually bool) bool {
	for _, key := range accessKeys(profile) {
		text := first(tag, key+side, key)
		for value := range strings.SplitSeq(text, ";") {
			switch value {
			case "yes", "designated", "permissive", "destination", "official",
				"customers", "unknown":
				return usually || (isSpecific(key) && value != "destination")
			}
		}
		if text != "" {
			return false
		}
	}
	return usually
}

// earlierNodeEntry is nodeEntry by the earlier rules.
func earlierNodeEntry(tag tags, profile string) entry {
	barrier := tag("barrier")
	usually := profile != Cars || (barrier != "bollard" && barrier != "block")
	if barrier == "" || earlierAllowed(tag, profile, "", usually) {
		return freeEntry
	}
	return noEntry
}
