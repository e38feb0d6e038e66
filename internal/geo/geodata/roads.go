package geodata

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// VertexKey is equal for positions at which lines are joined.
func VertexKey(p sim.Vec, earth bool) [2]int64 {
	if earth {
		const turn = 360e7
		return [2]int64{(fp.Int64(math.Round(p.X*1e7)) + turn) % turn, fp.Int64(math.Round(p.Y * 1e7))}
	}
	return [2]int64{fp.Int64(math.Round(p.X * 1e3)), fp.Int64(math.Round(p.Y * 1e3))}
}

// Tag returns a property, or "".
func (f *Feature) Tag(key string) string { return f.Properties[key] }

// The directions in which a line may be driven.
const (
	BothWays = iota
	Forward
	Backward
)

// Direction reads the tags that make a road one-way. It also knows F, T and B, from the shapefiles
// of Geofabrik.
func Direction(tag func(key string) string) (way int, ok bool) {
	switch strings.ToLower(strings.TrimSpace(tag("oneway"))) {
	case "yes", "true", "1", "f":
		return Forward, true
	case "-1", "reverse", "t":
		return Backward, true
	case "no", "false", "0", "b":
		return BothWays, true
	case "":
		if j := tag("junction"); j == "roundabout" || j == "circular" || tag("highway") == "motorway" {
			return Forward, true
		}
		return BothWays, true
	}
	return BothWays, false
}

var speedPattern = regexp.MustCompile(`^(\d{1,4}(?:\.\d+)?) ?(|km/h|kmh|kph|mph|knots|kt|m/s)$`)

// SpeedLimit returns m/s, or 0 for no limit.
func SpeedLimit(text string) (limit float64, ok bool) {
	text = strings.ToLower(strings.TrimSpace(text))
	m := speedPattern.FindStringSubmatch(text)
	if m == nil {
		return 0, text == "" || text == "none"
	}
	limit, _ = strconv.ParseFloat(m[1], 64)
	switch m[2] {
	case "m/s":
		return limit, true
	case "mph":
		return limit * 1609.344 / 3600, true
	case "knots", "kt":
		return limit * 1852 / 3600, true
	}
	return limit * 1000 / 3600, true
}
