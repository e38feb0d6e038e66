package streets

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
)

// sideSuffix returns the end of the keys for the direction along a line (0), or against it (1).
func sideSuffix(side int) string { return [2]string{":forward", ":backward"}[side] }

// carLanes returns the lanes that cars may use in one direction. The result is 0 if the tags of
// single lanes reserve all of them, and otherwise at least 1.
func (b *builder) carLanes(tag tags, side int, oneWay bool) float64 {
	all := b.laneCount(tag, side, oneWay)
	listed, reserved := listedLanes(tag, sideSuffix(side))
	if listed == 0 && oneWay {
		listed, reserved = listedLanes(tag, "")
	}
	if listed > 0 {
		// A list also has the lanes for bicycles, which the tag lanes leaves out.
		free := max(listed, math.Floor(all)) - reserved
		if free == 0 {
			return 0
		}
		if reserved > 0 || all == 0 {
			return max(min(free, cmp.Or(all, free)), 1)
		}
	}
	if all <= 1 {
		return 1
	}
	return max(all-b.reservedLanes(tag, side, oneWay), 1)
}

// listedLanes reads tags such as bus:lanes=|designated, which have a value for each lane. It
// returns how many lanes they list, and how many of those are not for cars.
func listedLanes(tag tags, suffix string) (listed, reserved float64) {
	const mostLanes = 64
	var taken [mostLanes]bool
	// Later keys are more specific, and overrule earlier ones.
	keys := []string{"access:lanes", "vehicle:lanes", "psv:lanes", "bus:lanes", "taxi:lanes",
		"hov:lanes", "motor_vehicle:lanes", "motorcar:lanes"}
	count := 0
	for _, key := range keys {
		text := tag(key + suffix)
		if text == "" {
			continue
		}
		isForCars := slices.Contains(accessKeys(Cars), strings.TrimSuffix(key, ":lanes"))
		values := strings.SplitN(text, "|", mostLanes)
		count = max(count, len(values))
		for i, value := range values {
			value = strings.TrimSpace(value)
			if isForCars && value != "" {
				taken[i] = entryOf(value, Cars) == noEntry
			} else if value == "designated" {
				taken[i] = true
			}
		}
	}
	for _, isTaken := range taken[:count] {
		if isTaken {
			reserved++
		}
	}
	return float64(count), reserved
}

// reservedLanes returns how many of the lanes that laneCount gives are for buses, taxis or shared
// cars, by tags such as lanes:psv and busway.
func (b *builder) reservedLanes(tag tags, side int, oneWay bool) float64 {
	given := func(suffix string) float64 {
		public := max(b.number(tag, "lanes:psv"+suffix), b.number(tag, "lanes:bus"+suffix),
			b.number(tag, "lanes:taxi"+suffix))
		return public + b.number(tag, "lanes:hov"+suffix)
	}
	own, other := given(sideSuffix(side)), given(sideSuffix(1-side))
	ownLanes := b.number(tag, "lanes"+sideSuffix(side))
	otherLanes := b.number(tag, "lanes"+sideSuffix(1-side))
	isSplit := ownLanes+otherLanes > 0
	_, listed := listedLanes(tag, "")
	both := cmp.Or(given(""), listed, busways(tag, oneWay))
	switch {
	case own+other > 0 && isSplit:
		return own
	case own+other > 0 && oneWay:
		return own + other
	case own+other > 0:
		// The lanes that remain are shared evenly.
		return (own + other) / 2
	case oneWay && otherLanes > 0:
		// The lanes against a one-way street are for buses, and laneCount has left them out.
		return max(both-otherLanes, 0)
	case oneWay:
		return both
	}
	// An odd lane belongs to the wider side.
	switch cmp.Compare(b.laneCount(tag, side, false), b.laneCount(tag, 1-side, false)) {
	case 1:
		return math.Ceil(both / 2)
	case -1:
		return math.Floor(both / 2)
	}
	return both / 2
}

// busways returns the bus lanes of both directions that the key busway gives.
func busways(tag tags, oneWay bool) (lanes float64) {
	has := func(key string) bool { return tag(key) == "lane" || tag(key) == "opposite_lane" }
	if has("busway:both") || (has("busway") && !oneWay) {
		return 2
	}
	for _, key := range []string{"busway", "busway:left", "busway:right"} {
		if has(key) {
			lanes++
		}
	}
	return lanes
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
	if text == "" {
		return 0
	}
	x, err := strconv.ParseFloat(cmp.Or(strings.TrimSpace(text), "0"), 64)
	if err != nil || (x != 0 && !(x >= 1e-3 && x <= 1e6)) {
		b.doubt(key, tag(key))
		return 0
	}
	return x
}
