package streets

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/osm"
)

// isFerry reports whether a value of the key route, or a class, carries its travellers.
func isFerry(kind string) bool { return kind == "ferry" || kind == "shuttle_train" }

// wayTags returns the tags of a way, with the class that a ferry or its pier has. A pier is a path
// only if it has one of the nodes in landings.
func wayTags(w *osm.Way, landings map[int64]bool) tags {
	tag := withTag(w.Tag, "capacity", "") // Mappers count parking spaces and passengers with it.
	if route := w.Tag("route"); isFerry(route) {
		return withTag(tag, "highway", route)
	}
	if w.Tag("highway") == "" && w.Tag("man_made") == "pier" {
		for _, node := range w.Nodes {
			if landings[node] {
				return withTag(tag, "highway", "path")
			}
		}
	}
	return tag
}

// landingsOf returns the nodes of the ferries.
func landingsOf(d *osm.Data) map[int64]bool {
	landings := map[int64]bool{}
	for i := range d.Ways {
		if w := &d.Ways[i]; w.Tag("route") == "ferry" {
			for _, node := range w.Nodes {
				landings[node] = node >= 0
			}
		}
	}
	return landings
}

// withDuration gives the lanes of a ferry the speed at which its whole length takes its duration.
func (b *builder) withDuration(lanes [2]lane, tag tags, metres func() float64) [2]lane {
	if !(lanes[0].ferry || lanes[1].ferry) || tag("duration") == "" {
		return lanes
	}
	seconds := durationOf(tag("duration"))
	if seconds == 0 {
		b.doubt("duration", tag("duration"))
		return lanes
	}
	for side := range lanes {
		if speed := metres() / seconds; lanes[side].ferry && speed > 0 {
			lanes[side].speed = speed
		}
	}
	return lanes
}

var (
	clockDuration = regexp.MustCompile(`^(?:(\d{1,4}):)?(\d{1,4}(?:\.\d{1,9})?)(?::(\d\d?))?$`)
	isoDuration   = regexp.MustCompile(`^P(?:(\d{1,3})D)?(?:T(?:(\d{1,4})H)?(?:(\d{1,6})M)?(?:(\d{1,7})S)?)?$`)
)

// durationOf returns the seconds in a value such as 20, 0:20, 0:20:00 or PT20M, or else 0.
func durationOf(text string) (seconds float64) {
	text = strings.ToUpper(strings.TrimSpace(text))
	parts := clockDuration.FindStringSubmatch(text)
	if parts == nil {
		parts = isoDuration.FindStringSubmatch(text)
	}
	for i, unit := range []float64{1, 60, hour, 24 * hour} {
		if last := len(parts) - 1; i < last {
			x, _ := strconv.ParseFloat(parts[last-i], 64)
			seconds += fp.Unfused(x * unit)
		}
	}
	return seconds
}
